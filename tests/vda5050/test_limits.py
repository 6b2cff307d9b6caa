# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Messages keep to the optional parameters and the lengths that a factsheet states."""

import pytest

from muster.core.services.vehicles.types.messages import (
    FACTSHEET_REQUEST,
    STATE_REQUEST,
    ActionStatus,
    InstantAction,
)
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.types import Pose2D

from .peer import ORDER, codec_for, header, hear, node, sent, state
from .test_sending import validator

AT = 'order.nodes.nodePosition'


def codec_with(folder, parameters=(), version='2.1', kind='AUTONOMOUS', **limits):
    codec = codec_for(folder, version=version, maps={'any': 'hall'})
    listed = [{'parameter': name, 'support': how} for name, how in dict(parameters).items()]
    sheet = {
        'typeSpecification': {'navigationTypes': [kind]},
        'physicalParameters': {'speedMax': 0.4},
        'protocolLimits': limits,
        'protocolFeatures': {'optionalParameters': listed},
    }
    hear(codec, 'factsheet', header() | sheet)
    return codec


def test_parameters_that_are_not_listed_are_left_out(tmp_path):
    order = sent(codec_with(tmp_path, {AT: 'SUPPORTED'}), ORDER)
    validator('2.1', 'order').validate(order)
    assert all(one['nodePosition'].keys() == {'x', 'y', 'mapId'} for one in order['nodes'])
    assert not any('maxSpeed' in one for one in order['edges'])


def test_a_line_guided_vehicle_gets_no_positions_unless_it_lists_them(tmp_path):
    codec = codec_with(
        tmp_path, {'order.edges.maxSpeed': 'SUPPORTED'}, kind='PHYSICAL_LINE_GUIDED'
    )
    order = sent(codec, ORDER)
    assert not any('nodePosition' in one for one in order['nodes'])
    assert order['edges'][0]['maxSpeed'] == 0.5


@pytest.mark.parametrize(('version', 'speed'), [('2.1', 'maxSpeed'), ('3.0', 'maximumSpeed')])
def test_required_parameters_are_everywhere(tmp_path, version, speed):
    names = (
        f'{AT}.theta',
        f'{AT}.allowedDeviationTheta',
        f'order.edges.{speed}',
        'order.edges.length',
    )
    order = sent(codec_with(tmp_path, dict.fromkeys(names, 'REQUIRED'), version), ORDER)
    for one in order['nodes']:
        assert one['nodePosition'].keys() >= {'theta', 'allowedDeviationTheta'}
    assert [(one[speed], one['length']) for one in order['edges']] == [(0.5, 2.0), (0.4, 3.0)]


@pytest.mark.parametrize('strings', [{'idLen': 12}, {'maximumIdLength': 12}])
def test_a_state_shows_a_shortened_instant_action_with_its_own_id(tmp_path, strings):
    codec = codec_with(tmp_path, maxStringLens=strings)
    (action,) = sent(codec, InstantAction('0123456789abcdef-1', STATE_REQUEST))['actions']
    assert len(action['actionId']) <= 12
    shown = [{'actionId': action['actionId'], 'actionStatus': 'FINISHED'}]
    news = hear(codec, 'state', state(actionStates=shown))
    assert news.actions == {'0123456789abcdef-1': ActionStatus.FINISHED}


def test_the_request_for_a_factsheet_fits_every_vehicle(tmp_path):
    (action,) = sent(codec_for(tmp_path), InstantAction('abc-1', FACTSHEET_REQUEST))['actions']
    assert action['actionId'].isdecimal() and len(action['actionId']) <= 6


def test_another_member_knows_the_numbers_of_nodes(tmp_path):
    first, other = (codec_with(tmp_path, maxStringLens={'idNumericalOnly': True}) for _ in 'ab')
    name = sent(first, ORDER)['nodes'][1]['nodeId']
    assert name.isdecimal()
    (at,) = hear(other, 'state', state(nodeStates=[node(name, 2)])).base
    assert Pose2D(at.x, at.y) == Pose2D(3, 0)


@pytest.mark.parametrize('epoch', [0, 99_990, 2**62])
def test_short_order_ids_keep_their_sequence_and_tell_other_orders_apart(epoch):
    record = VehicleRecord(epoch=epoch, radius_m=0.5, speed=1.0, orders=250_000)
    numbers = range(249_980, 250_020)
    assert [record.number_of(record.order_id(one, 6)) for one in numbers] == list(numbers)
    assert record.number_of(record.order_id(200_000, 6)) == record.number_of('4711') == 0


@pytest.mark.parametrize(
    'limits',
    [
        {'maxStringLens': {'msgLen': 300}},
        {'maxStringLens': {'enumLen': 6}},
        {'maxArrayLens': {'actions.actionsParameters': 2}},
    ],
)
def test_an_order_beyond_a_limit_is_not_sent_and_raises_an_alert(tmp_path, limits):
    codec = codec_with(tmp_path, **limits)
    assert codec.encode('cart', ORDER, 1e9) is None
    assert 'factsheet' in codec.tick(0.0).text
    assert codec.encode('cart', InstantAction('i', 'startPause'), 1e9) is not None
