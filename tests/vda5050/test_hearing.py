# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What vehicles and other fleet controls send, good and bad."""

from __future__ import annotations

import json
import math
import random
import sys
from pathlib import Path

import msgspec
import pytest
import yaml

from muster.core.coordinator.base.effects import Warn
from muster.core.services.vehicles.types.messages import (
    ActionStatus,
    Connection,
    Factsheet,
    VehicleError,
    VehicleNews,
    VehicleState,
)
from muster.core.types import Pose2D
from muster.extensions.vehicles.vda5050.codec import MOST_BYTES, QUIET_S
from muster.sites import load_site
from muster.sites.writing import world_text

from .files import LIF
from .peer import codec_for, header, hear, node, position, state, state_of_3

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / 'tools'))

from fuzz.mangling import mangled

REFUSAL = {
    'errorType': 'orderUpdateError',
    'errorLevel': 'WARNING',
    'errorReferences': [{'referenceKey': 'orderId', 'referenceValue': 'o'}],
}
BUSY = state(
    orderId='o',
    orderUpdateId=3,
    lastNodeId='a',
    lastNodeSequenceId=2,
    nodeStates=[node('b', 4), node('x', 6, 4.5), node('c', 8, 6, is_released=False)],
    actionStates=[{'actionId': 'pick', 'actionStatus': 'INITIALIZING'}],
    driving=True,
    errors=[REFUSAL, {'errorType': 'motor', 'errorLevel': 'FATAL', 'errorDescription': 'hot'}],
)
SHEET = header() | {
    'typeSpecification': {'maxLoadMass': 50},
    'physicalParameters': {'speedMax': 1.5, 'width': 0.6, 'length': 0.8},
    'protocolFeatures': {
        'agvActions': [
            {'actionType': 'pick', 'actionScopes': ['NODE']},
            {'actionType': 'startPause', 'actionScopes': ['INSTANT']},
        ]
    },
}
OTHERS = header() | {'orderId': 'o', 'orderUpdateId': 0}


def xs(news: VehicleState) -> list[float]:
    return [at.x for at in news.base]


def test_a_state_is_read(tmp_path):
    assert hear(codec_for(tmp_path), 'state', BUSY) == VehicleState(
        order_id='o',
        update=3,
        last_sequence=2,
        pose=Pose2D(1, 0, 0.5),
        base=(Pose2D(3, 0), Pose2D(4.5, 0)),
        nodes_left=3,
        actions={'pick': ActionStatus.RUNNING},
        is_driving=True,
        battery=0.8,
        lacks_pause=True,
        errors=(
            VehicleError('orderUpdateError', is_refusal=True, order_id='o'),
            VehicleError('motor', 'hot', is_fatal=True),
        ),
    )


def test_a_state_of_3_says_the_same(tmp_path):
    codec = codec_for(tmp_path, version='3.0')
    assert hear(codec, 'state', state_of_3()) == hear(codec_for(tmp_path), 'state', state())
    news = hear(
        codec,
        'state',
        state_of_3(
            instantActionStates=[{'actionId': 'i', 'actionStatus': 'FINISHED'}],
            errors=[{'errorType': 'OTHER_ORDER_ACTIVE', 'errorLevel': 'WARNING'}],
            operatingMode='INTERVENED',
            safetyState={'activeEmergencyStop': 'MANUAL'},
        ),
    )
    assert news.actions == {'i': ActionStatus.FINISHED}
    assert (news.errors[0].is_refusal, news.is_automatic, news.is_estopped) == (True, False, True)


def test_a_vehicle_without_a_position_is_at_its_last_node_unless_it_is_lost(tmp_path):
    codec = codec_for(tmp_path)
    assert hear(codec, 'state', state(agvPosition=None, lastNodeId='b')).pose == Pose2D(3, 0)
    lost = position(1) | {'positionInitialized': False}
    assert hear(codec, 'state', state(agvPosition=lost, lastNodeId='b')).pose is None


def test_retained_factsheets_and_last_wills_are_read(tmp_path):
    codec = codec_for(tmp_path)
    radius_m = math.hypot(0.8, 0.3)  # it may report the middle of one end
    sheet = Factsheet(
        speed=1.5, radius_m=radius_m, lacks_outline=True, payload_kg=50, actions=('pick',)
    )
    assert hear(codec, 'factsheet', SHEET, retained=True) == sheet
    forks = {'agvGeometry': {'envelopes2d': [{'polygonPoints': [{'x': -1.2, 'y': 0.5}]}]}}
    assert hear(codec, 'factsheet', SHEET | forks).radius_m == pytest.approx(1.3)
    assert hear(codec, 'factsheet', header()) == Factsheet()
    online, will = header(9, 9) | {'connectionState': 'ONLINE'}, header(0, 0)
    assert hear(codec, 'connection', online, retained=True) == Connection(True)
    for word in ('CONNECTIONBROKEN', 'CONNECTION_BROKEN', 'OFFLINE'):
        assert hear(codec, 'connection', will | {'connectionState': word}) == Connection(False)


@pytest.mark.parametrize(
    ('payload', 'is_retained'),
    [
        (b'', False),
        (b'{"orderId": "\xff"}', False),
        (b'{"x":' + b'[' * 100_000, False),
        (json.dumps(state(9, 9, padding='x' * MOST_BYTES)).encode(), False),
        (state(9, 9, agvPosition=position(float('nan'))), False),
        (state(9, 9, agvPosition=position(1e9)), False),
        (state(9, 9, agvPosition=position(1, map_id='elsewhere')), False),
        (state(9, 9, nodeStates=[node('n', 2, 1e300)]), False),
        (state(9, 9, safetyState={}), False),
        (state(9, 9, serialNumber='008'), False),
        (state(9, 9), True),
        (state(4, 5), False),
        (state(6, 4), False),
    ],
    ids=lambda _: '',
)
def test_a_bad_or_stale_state_is_dropped_with_an_alert(tmp_path, payload, is_retained):
    codec = codec_for(tmp_path, maps={'any': 'hall'})
    hear(codec, 'state', state(5, 5))
    alert = hear(codec, 'state', payload, retained=is_retained)
    assert isinstance(alert, Warn)
    assert alert.is_active
    assert hear(codec, 'state', payload, retained=is_retained) is None  # no flood of alerts
    assert isinstance(hear(codec, 'state', state(6, 6)), VehicleState)
    assert codec.tick(1.0) is None
    end = codec.tick(QUIET_S)
    assert (end.code, end.is_active) == (alert.code, False)


def test_a_vehicle_that_restarts_is_heard(tmp_path):
    codec = codec_for(tmp_path)

    def is_taken(number: int, second: float, now: float) -> bool:
        return isinstance(hear(codec, 'state', state(number, second), now), VehicleState)

    assert is_taken(500, 30, now=0)
    assert is_taken(0, 40, now=1)
    assert not is_taken(0, 20, now=2)
    hear(codec, 'connection', header() | {'connectionState': 'ONLINE'})
    assert is_taken(0, 20, now=3)
    # Its clock is set back, and it says nothing about that.
    assert [is_taken(n, n, now=10 + n) for n in (1, 2, 3, 4)] == [False, False, True, True]
    # One old message that is repeated stays old.
    assert not any(is_taken(1, 1, now) for now in range(20, 30))


def test_a_timestamp_may_lack_its_zone(tmp_path):
    codec = codec_for(tmp_path)
    hear(codec, 'state', state(1, 1))
    later = state(2, timestamp='2001-01-01T00:00:02.123456789')
    assert isinstance(hear(codec, 'state', later), VehicleState)


def test_what_another_system_releases_is_known_before_the_vehicle_says_so(tmp_path):
    codec = codec_for(tmp_path, control='watch')
    hear(codec, 'state', state())
    route = [node('n0', 0, 1), node('n1', 2, 2), node('n2', 4, 4, is_released=False)]
    assert xs(hear(codec, 'order', OTHERS | {'nodes': route})) == [1, 2]
    assert xs(hear(codec, 'state', state(2, 1))) == [1, 2]
    bare = [node('n1', 2), node('n2', 4, is_released=False)]
    assert xs(hear(codec, 'state', state(3, 2, orderId='o', nodeStates=bare))) == [2]
    update = {'orderUpdateId': 1, 'nodes': [node('n1', 2, 2), node('n2', 4, 5)]}
    assert xs(hear(codec, 'order', OTHERS | update)) == [2, 5]
    moved = hear(codec, 'visualization', header(1, 3) | {'agvPosition': position(1.5)})
    assert (moved.pose.x, xs(moved), moved.order_id) == (1.5, [2, 5], 'o')
    assert hear(codec, 'state', state(4, 2.5, orderId='o', nodeStates=bare)).pose.x == 1.5
    done = state(5, 4, orderId='o', orderUpdateId=1, lastNodeSequenceId=4)
    assert xs(hear(codec, 'state', done)) == []
    assert hear(codec, 'order', OTHERS | update) is None


def test_an_order_that_the_vehicle_never_takes_is_forgotten(tmp_path):
    codec = codec_for(tmp_path, control='watch')
    assert xs(hear(codec, 'order', OTHERS | {'nodes': [node('b', 0)]})) == [3]
    assert xs(hear(codec, 'state', state(), now=30.0)) == []


def test_a_base_follows_the_curves_of_the_layout(tmp_path):
    world = load_site(LIF).world
    codec = codec_for(tmp_path, yaml.safe_load(world_text(world)), control='watch')
    news = hear(codec, 'state', state(agvPosition=None, lastNodeId='B', nodeStates=[node('C', 2)]))
    assert news.base == tuple(map(world.pose_of, ('B_C_1', 'B_C_2', 'B_C_3', 'C')))


@pytest.mark.parametrize(
    ('topic', 'fields'),
    [
        ('state', BUSY),
        ('state', state_of_3()),
        ('factsheet', SHEET),
        ('order', OTHERS | {'nodes': BUSY['nodeStates']}),
        ('visualization', header() | {'agvPosition': position(1)}),
        ('connection', header() | {'connectionState': 'ONLINE'}),
    ],
)
def test_whatever_arrives_gives_news_that_can_be_passed_on_or_an_alert(
    tmp_path, breadth, topic, fields
):
    codec, rng = codec_for(tmp_path, control='watch'), random.Random(1)
    kinds = set()
    for number in range(breadth(500, soak=20_000)):
        payload = json.dumps(mangled(rng, fields), default=str).encode()
        if number % 5 == 0:
            at = rng.randrange(len(payload))
            payload = payload[:at] + rng.randbytes(1) + payload[at + 1 :]
        news = hear(codec, topic, payload, now=100.0 * number)
        kinds.add(isinstance(news, Warn))
        if news is not None and not isinstance(news, Warn):
            assert msgspec.msgpack.decode(msgspec.msgpack.encode(news), type=VehicleNews) == news
    assert kinds == {True, False}


@pytest.mark.parametrize(
    ('limits', 'read'),
    [
        ({'maxArrayLens': {'order.nodes': 5, 'order.edges': 0}}, (5, 0, 0)),
        ({'maximumArrayLengths': {'order.nodes': 9, 'order.edges': 3}}, (4, 0, 0)),
        ({'maxArrayLens': {'stateNodeStates': 3}, 'timing': {'minOrderInterval': 2}}, (0, 3, 2)),
        ({'timing': {'minimumOrderInterval': 0.5}}, (0, 0, 0.5)),
        ({'maxArrayLens': {'order.nodes': None, 'order.edges': -1}, 'timing': []}, (0, 0, 0)),
        ('none', (0, 0, 0)),
    ],
)
def test_the_limits_of_a_factsheet_are_read(tmp_path, limits, read):
    sheet = hear(codec_for(tmp_path), 'factsheet', SHEET | {'protocolLimits': limits})
    assert (sheet.most_nodes, sheet.most_base, sheet.order_interval_s) == read
