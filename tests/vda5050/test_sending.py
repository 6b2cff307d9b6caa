# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What we send: valid against the official schemas, and with the ids that the vehicle knows.

`vda5050-sdk` ships the schemas of 2.1. All versions are checked if VDA5050_SCHEMAS names a folder
with the specification's `json_schemas` of each as `2.0`, `2.1` and `3.0`.
"""

from __future__ import annotations

import json
import os
from importlib.metadata import distribution
from itertools import pairwise
from pathlib import Path

import jsonschema
import pytest
import yaml
from msgspec.structs import replace

from muster.core.services.vehicles.types import messages
from muster.core.services.vehicles.types.messages import (
    Action,
    InstantAction,
    OrderNode,
    VehicleOrder,
)
from muster.core.types import Pose2D
from muster.dashboard.editor.edits import Put, Remove, edited
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import walking_only_of
from muster.sites import load_site
from muster.sites.writing import world_text

from .files import LIF, WORLD
from .peer import ORDER, codec_for, hear, position, sent, state, state_of_3

VERSIONS = ('2.0', '2.1', '3.0')
INSTANT = (
    *(messages.CANCEL_ORDER, messages.START_PAUSE, messages.STOP_PAUSE),
    *(messages.STOP_CHARGING, messages.STATE_REQUEST, messages.FACTSHEET_REQUEST),
)
COMMANDS = (
    ORDER,
    replace(ORDER, action=None),
    replace(ORDER, update=1, nodes=ORDER.nodes[1:]),
    replace(ORDER, nodes=ORDER.nodes[:1], action=Action('a', messages.START_CHARGING)),
    *(InstantAction('i', kind) for kind in INSTANT),
)


def validator(version: str, topic: str) -> jsonschema.Validator:
    if folder := os.environ.get('VDA5050_SCHEMAS'):
        path = Path(folder, version, f'{topic}.schema')
    elif version == '2.1':
        path = distribution('vda5050-sdk').locate_file(f'vda5050/validation/schemas/{topic}.json')
    else:
        pytest.skip(f'VDA5050_SCHEMAS does not name the schemas of {version}')
    return jsonschema.Draft202012Validator(json.loads(path.read_text(encoding='utf-8')))


@pytest.mark.parametrize('version', VERSIONS)
def test_every_kind_of_message_is_valid(tmp_path, version):
    codec = codec_for(tmp_path, version=version, maps={'any': 'hall'})
    for command in COMMANDS:
        topic, payload, is_retained = codec.encode('cart', command, 1e9)
        judge, message = validator(version, topic.rpartition('/')[2]), json.loads(payload)
        judge.validate(message)
        assert not judge.is_valid(message | {'headerId': 'one'})
        assert not is_retained


@pytest.mark.parametrize('version', VERSIONS)
def test_the_states_that_these_tests_read_are_valid_too(version):
    validator(version, 'state').validate(state_of_3() if version == '3.0' else state())


def test_an_order_has_a_base_a_horizon_and_its_action(tmp_path):
    order = sent(codec_for(tmp_path, maps={'any': 'hall'}), ORDER)
    assert order['timestamp'] == '2001-09-09T01:46:40.250Z'
    assert (order['version'], order['serialNumber']) == ('2.0.0', '007')
    nodes, edges = order['nodes'], order['edges']
    assert [(one['sequenceId'], one['released']) for one in edges] == [(1, True), (3, False)]
    assert [(one['startNodeId'], one['endNodeId']) for one in edges] == list(
        pairwise(one['nodeId'] for one in nodes)
    )
    assert [one.get('maxSpeed') for one in edges] == [0.5, None]
    turns = [one['nodePosition'].get('theta') for one in nodes]
    assert turns == [None, None, pytest.approx(-2.283, abs=0.001)]
    (action,) = nodes[-1]['actions']
    assert (action['actionId'], action['blockingType']) == ('pick-1', 'HARD')
    assert {'key': 'loadType', 'value': 'EPAL'} in action['actionParameters']


def test_a_successor_repeats_an_order_and_header_ids_count_per_topic(tmp_path):
    first, second = (codec_for(tmp_path, maps={'any': 'hall'}) for _ in range(2))
    numbers = [sent(first, one)['headerId'] for one in (ORDER, InstantAction('i', 'x'), ORDER)]
    assert numbers == [1, 1, 2]
    assert sent(first, ORDER) | {'headerId': 1} == sent(second, ORDER)


@pytest.mark.parametrize('version', VERSIONS)
def test_instant_actions_of_2_have_both_keys(tmp_path, version):
    message = sent(codec_for(tmp_path, version=version), InstantAction('i', 'cancelOrder'))
    assert message['actions'][0]['actionType'] == 'cancelOrder'
    assert message.get('instantActions') == (None if version == '3.0' else message['actions'])


def test_a_vehicle_of_3_is_told_to_clear_a_long_list_of_instant_actions(tmp_path):
    codec = codec_for(tmp_path, version='3.0')
    kept = [{'actionId': str(number), 'actionStatus': 'FINISHED'} for number in range(50)]
    hear(codec, 'state', state_of_3(instantActionStates=kept))
    message = sent(codec, InstantAction('i', 'stateRequest'))
    kinds = [one['actionType'] for one in message['actions']]
    assert kinds == ['clearInstantActions', 'stateRequest']
    assert len({one['actionId'] for one in message['actions']}) == 2


def test_a_watched_vehicle_is_sent_nothing(tmp_path):
    codec = codec_for(tmp_path, control='watch')
    assert not any(codec.encode('cart', command, 0.0) for command in COMMANDS)


def test_without_a_map_id_an_order_waits_for_that_of_the_vehicle(tmp_path):
    codec = codec_for(tmp_path)
    assert codec.encode('cart', ORDER, 0.0) is None
    hear(codec, 'state', state(agvPosition=position(1, map_id='local')))
    assert {one['nodePosition']['mapId'] for one in sent(codec, ORDER)['nodes']} == {'local'}


def test_levels_are_maps_unless_the_vehicle_has_its_own(tmp_path):
    world = WORLD | {'levels': {'L1': {'elevation': 0}, 'L2': {'elevation': 4}}}
    codec = codec_for(tmp_path, world, maps={'L2': 'upstairs'})
    for level, map_id in (('L1', 'L1'), ('L2', 'upstairs')):
        order = VehicleOrder('o', 0, (OrderNode('', 0, Pose2D(0, 0, 0, level), True),))
        assert sent(codec, order)['nodes'][0]['nodePosition']['mapId'] == map_id
        assert hear(codec, 'state', state(agvPosition=position(0, 0, map_id))).pose.level == level


def ids_along(codec, world: World, *places: str):
    nodes = (OrderNode(one, 2 * n, world.pose_of(one), True) for n, one in enumerate(places))
    order = sent(codec, VehicleOrder('o', 0, tuple(nodes)))
    return (
        [(one['nodeId'], one['nodePosition']['mapId']) for one in order['nodes']],
        [one['edgeId'] for one in order['edges']],
    )


def test_the_ids_on_the_wire_are_those_of_a_lif_file(tmp_path):
    # The sample's edges have the ids that muster would give them, so they get others here.
    file = tmp_path / 'plant.json'
    file.write_text(LIF.read_text().replace('"edgeId": "', '"edgeId": "0 é: '), encoding='utf-8')
    world = load_site(file).world
    codec = codec_for(tmp_path, yaml.safe_load(world_text(world)))
    layouts = json.loads(file.read_bytes())['layouts']
    maps = {one['nodeId']: one['mapId'] for layout in layouts for one in layout['nodes']}
    edges = [one for layout in layouts for one in layout['edges']]
    edges = [
        one for one in edges if {one['startNodeId'], one['endNodeId']} != {'D', 'E'}
    ]  # a lift
    assert len(world.layout) == sum(one['edgeId'].startswith('0') for one in edges) > 0
    for edge in edges:
        a, b = edge['startNodeId'], edge['endNodeId']
        assert ids_along(codec, world, a, b) == ([(a, maps[a]), (b, maps[b])], [edge['edgeId']])
    assert world.bends() == world.places.keys() - maps.keys()


def test_ids_outlast_a_rename_and_vehicles_keep_to_the_layout(tmp_path):
    world = load_site(LIF).world
    codec = codec_for(tmp_path, yaml.safe_load(world_text(world)))
    before = ids_along(codec, world, 'A', 'B')
    rename = Put('places', 'gate', world.places['B'].model_dump(), old='B')
    renamed = World.model_validate(edited(world, rename)[0])
    codec.use_site(renamed, {'B': 'gate'})
    assert ids_along(codec, renamed, 'A', 'gate') == ids_along(codec, world, 'A', 'B') == before
    assert not walking_only_of(renamed)
    cut = World.model_validate(edited(world, Remove('places', 'B_C_1'))[0])
    assert walking_only_of(cut) == {('B_C_2', 'B_C_3'), ('B_C_3', 'C')}
