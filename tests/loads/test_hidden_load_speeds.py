# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A load that the hands do not sense limits the speed too: in a box, or put on by a machine."""

import pytest
from tests.virtual_plant import Plant, step

from muster.core.types import TaskState, separation

from .test_containers import FILL, GEAR, shop
from .test_load_speeds import LIMIT, is_over, top_speeds


@pytest.mark.parametrize('squads', ['a', 'ab'])
@pytest.mark.parametrize('is_by_name', [True, False])
def test_a_box_is_carried_as_slowly_as_its_contents(tmp_path, squads, is_by_name):
    kinds = {'glass': {'max_speed': LIMIT, 'loads': ['gear'] * is_by_name}}
    with shop(tmp_path, {'box_1': 'gauge'}, squads=squads, load_kinds=kinds) as team:
        fill = FILL[0] | {'parameters': GEAR}, FILL[1]
        packing = team.client.submit_mission(
            fill, robot='r1', load_kind='glass' * (not is_by_name)
        )
        assert packing.wait(200).state is TaskState.DONE
        robot, box = f'r{len(squads)}', {'parcel': 'box_1'}
        task = team.client.submit('carry_parcel', ['gauge', 'bin'], parameters=box, robot=robot)
        loaded, _ = top_speeds(team, is_over(team, task.id), 'box_1')
        assert loaded == pytest.approx(LIMIT, rel=0.03)


@pytest.mark.parametrize('squads', ['a', 'ab'])
@pytest.mark.parametrize('is_cancelled', [False, True])
def test_a_dispensed_load_slows_its_robot(tmp_path, squads, is_cancelled):
    with Plant(
        tmp_path, squads, stations={'press': {}}, load_kinds={'glass': {'max_speed': LIMIT}}
    ) as plant:
        dispense = step('command', station='press', command='dispense')
        steps = step('go_to', 'press'), dispense, step('confirm'), step('go_to', 'n0')
        order = plant.client.submit_mission(steps, robot='r1', load_kind='glass')
        plant.run_until(lambda: plant.station('press').command, 120)
        for outcome in 'sent', 'done':
            plant.client.report_command('press', plant.station('press').command.number, outcome)
        plant.run(3)
        if is_cancelled:
            order.cancel()
            plant.client.submit('go_to', ['n0'], robot='r1')
        else:
            order.confirm()
        speeds = []
        for _ in range(20):
            before = plant.pose('r1')
            plant.run(1)
            speeds.append(separation(before, plant.pose('r1')))
        assert max(speeds) == pytest.approx(LIMIT, rel=0.03)


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_a_robot_learns_no_speed_from_a_box_with_slow_contents(tmp_path, squads):
    kinds = {'glass': {'max_speed': LIMIT}}
    with shop(
        tmp_path, {'box_1': 'gauge'}, squads=squads, load_kinds=kinds, learning=True
    ) as team:
        fill = FILL[0] | {'parameters': GEAR}, FILL[1]
        packing = team.client.submit_mission(fill, robot='r1', load_kind='glass')
        assert packing.wait(200).state is TaskState.DONE
        robot, box = f'r{len(squads)}', {'parcel': 'box_1'}
        task = team.client.submit('carry_parcel', ['gauge', 'bin'], parameters=box, robot=robot)
        assert task.wait(300).state is TaskState.DONE
        team.run(60)
        assert not team.simulation.ledger.learned.parameters
        assert (
            team.client.submit('go_to', ['gauge'], robot=robot).wait(200).state is TaskState.DONE
        )
        team.run_until(lambda: team.simulation.ledger.learned.parameters, 60)
