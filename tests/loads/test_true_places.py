# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whole teams whose orders, tables and robots disagree about where a load is."""

import json
import math
from contextlib import ExitStack
from dataclasses import replace

import pytest
from tests.releases.older import OF_0_6, baseline_of_0_6
from tests.virtual_plant import RACK, step, write_plant

from muster.core.ledger.features import SUPPORTED
from muster.core.types import TaskState
from muster.testing import VirtualTeam

pytestmark = pytest.mark.parametrize('squads', ['aa', 'ab'])
CYCLE = step('command', station='press', command='cycle')


def plant(folder, squads, loads, stations, **handling):
    file = write_plant(folder, squads, stations=stations)
    return VirtualTeam(file, loads=loads, handling=handling, strict=True)


def counts(team):
    return {one.name: one.count for one in team.client.stations()}


def is_near(team, load, x, y):
    at = team.locate_load(load).pose
    return abs(complex(at.x - x, at.y - y)) < 0.4


def test_a_named_tote_empties_the_slot_that_had_it(tmp_path, squads):
    rack = {name: one | {'count': 1} for name, one in RACK.items()}
    with plant(tmp_path, squads, {'A': 'slot_1', 'B': 'slot_2'}, rack) as team:
        pick = step('pick', 'rack', parameters={'parcel': 'B'})
        task = team.client.submit_mission([pick, step('drop', 'bin')], retries=0).wait(200)
        assert task.state is TaskState.DONE and counts(team) == {'slot_1': 1, 'slot_2': 0}


def test_a_delivery_whose_load_is_at_its_goal_takes_nothing_from_its_source(tmp_path, squads):
    stations = {'conveyor': {'capacity': 2, 'count': 2}, 'press': {'capacity': 2}}
    with plant(tmp_path, squads, {'A': 'conveyor', 'B': 'conveyor'}, stations) as team:
        for _ in range(2):
            order = team.client.submit(
                'carry_parcel', ['conveyor', 'press'], parameters={'parcel': 'A'}
            )
            assert order.wait(200).state is TaskState.DONE
            assert counts(team) == {'conveyor': 1, 'press': 1}


def test_a_robot_that_is_taken_over_in_a_doorway_keeps_its_load(tmp_path, squads):
    file, world = write_plant(tmp_path, squads), tmp_path / 'world.yaml'
    walls = [{'start': [2, y], 'end': [2, 5 * y]} for y in (-0.6, 0.6)]
    world.write_text(json.dumps(json.loads(world.read_text()) | {'walls': walls}))
    with VirtualTeam(file, loads={'T': 'conveyor'}, strict=True) as team:
        order = team.client.submit('carry_parcel', ['conveyor', 'slot_1'], robot='r1')
        team.run_until(lambda: is_near(team, 'T', 2, 0))
        team.client.perform('take_control', robot='r1')
        team.run(25)
        assert team.locate_load('T').carrier == 'r1' and is_near(team, 'T', 2, 0)
        team.client.perform('help_retry', robot='r1')
        assert order.wait(100).state is TaskState.DONE and team.locate_load('T').place == 'slot_1'


def test_a_mission_that_is_revived_on_its_last_leg_is_done(tmp_path, squads):
    legs = [step('pick', 's1'), step('drop', 'press'), step('pick', 'press'), step('drop', 'n2')]
    with plant(tmp_path, squads, {'T': 's1'}, {'press': {}}) as team:
        order = team.client.submit_mission(legs)
        team.run_until(
            lambda: team.locate_load('T').pose.x > 6 or team.locate_load('T').pose.y > 2
        )
        order.cancel()
        team.run(10)
        heir = team.client.perform('revive', task_id=order.id).task_id
        assert team.client.wait(heir, 100).state is TaskState.DONE
        assert team.locate_load('T').place == 'n2'


def test_a_station_that_is_reported_overfull_stays_full_until_all_has_left(tmp_path, squads):
    with plant(tmp_path, squads, {'A': 'press', 'B': 'press'}, {'press': {}}) as team:
        team.client.report_station('press', 'full', loads=['A', 'B'])
        for load, goal, left in ('A', 'conveyor', 1), ('B', 'bin', 0):
            order = team.client.submit(
                'carry_parcel', ['press', goal], parameters={'parcel': load}
            )
            assert order.wait(200).state is TaskState.DONE and counts(team) == {'press': left}


def test_a_delivery_to_the_coordinates_of_a_running_machine_waits(tmp_path, squads):
    with plant(tmp_path, squads, {'T': 's1'}, {'press': {}}) as team:
        team.client.submit_mission([CYCLE], robot='r2')
        team.run_until(lambda: team.client.stations()[0].command)
        number = team.client.stations()[0].command.number
        team.client.report_command('press', number, 'sent')
        order = team.client.submit('carry_parcel', ['s1', '4,-2'])
        team.run(50)
        assert team.locate_load('T').place != 'press'
        carrier = team.pose(team.locate_load('T').carrier)
        assert math.dist((carrier.x, carrier.y), (4, -2)) > 1
        team.client.report_command('press', number, 'done')
        assert order.wait(100).state is TaskState.DONE and counts(team) == {'press': 1}


def test_a_tote_that_nobody_has_reported_is_not_covered_by_another(tmp_path, squads):
    with plant(tmp_path, squads, {'T': 's1', 'U': 'press'}, {'press': {}}, sight_m=4) as team:
        order = team.client.submit('carry_parcel', ['s1', 'press'], parameters={'parcel': 'T'})
        team.run_until(lambda: 'station_blocked' in [x.code for x in team.client.alerts()], 120)
        assert team.locate_load('T').place != 'press' and counts(team) == {'press': 1}
        team.remove_load('U')
        team.client.report_station('press', 'empty')
        assert order.wait(100).state is TaskState.DONE and team.locate_load('T').place == 'press'


def test_a_robot_that_restarts_in_a_machine_holds_up_its_command_until_it_has_left(
    tmp_path, squads
):
    with plant(tmp_path, squads, {'T': 's1'}, {'press': {}}, release_s=2) as team:
        order = team.client.submit('carry_parcel', ['s1', 'press'], robot='r1')
        team.run_until(lambda: is_near(team, 'T', 4, -2))
        team.client.estop('r1')
        team.switch_off('r1')
        team.run(1)
        team.switch_on('r1')
        team.run(10)
        order.cancel()
        team.client.submit_mission([CYCLE], robot='r2')
        team.run(45)
        assert team.locate_load('T').carrier == 'r1' and not team.client.stations()[0].command
        assert [(x.holder, x.is_assumed) for x in team.client.loads()] == [('r1', False)]
        assert 'station_blocked' in [one.code for one in team.client.alerts()]
        team.client.release_estop('r1')
        team.run_until(lambda: team.client.stations()[0].command, 60)
        team.run_until(lambda: not team.locate_load('T').carrier, 60)
        assert team.locate_load('T').place != 'press' and counts(team) == {'press': 0}


@pytest.mark.parametrize('is_lost', [False, True])
def test_a_task_waits_for_the_load_of_a_stopped_robot_until_that_is_lost(
    tmp_path, squads, is_lost
):
    file = write_plant(tmp_path, {'aa': 'aaa', 'ab': 'aaab'}[squads])
    with VirtualTeam(file, loads={'T': 'conveyor'}, strict=True) as team:
        order = team.client.submit('carry_parcel', ['conveyor', 'slot_1'], retries=0)
        team.run_until(lambda: is_near(team, 'T', 2, 0))
        team.client.estop('r1')
        team.run(15)
        assert team.locate_load('T').carrier == 'r1'
        assert team.simulation.ledger.job_wait(order.id).blocked_by == 'r1'
        if is_lost:
            team.switch_off('r1')
            team.run_until(lambda: not team.simulation.ledger.job_wait(order.id), 30)
        else:
            team.client.release_estop('r1')
            assert order.wait(100).state is TaskState.DONE


@pytest.mark.slow
def test_a_team_of_release_0_6_is_stopped_and_upgraded_whole_while_it_moves_loads(
    tmp_path, squads
):
    file = write_plant(
        tmp_path,
        {'aa': 'aaa', 'ab': 'aaab'}[squads],
        stations={
            name: {'capacity': 6, 'count': 6 * (name == 'bin')} for name in ('bin', 'gauge')
        },
    )
    team = VirtualTeam(file, loads={f'T{n}': 'bin' for n in range(6)}, strict=True)
    robots = team.simulation.robots
    for robot in robots.values():
        robot.config = replace(robot.config, features=OF_0_6)

    def order():
        return team.client.submit_mission([step('pick', 'bin'), step('drop', 'gauge')])

    with ExitStack() as stack:
        with baseline_of_0_6():
            stack.enter_context(team)
            assert order().wait(300).state is TaskState.DONE
            task = order()
            team.run_until(lambda: any(x.carrier for x in team.true_loads().values()))
            team.run(4)
            assert team.simulation.ledger.enabled == OF_0_6
            for name in robots:
                team.switch_off(name)
        for name, robot in robots.items():
            robot.config = replace(robot.config, features=SUPPORTED)
            team.switch_on(name)
        assert task.wait(300).state is TaskState.DONE
        assert team.simulation.ledger.all_have(SUPPORTED)
        assert 'other_release' not in {one.code for one in team.client.alerts()}
        assert order().wait(300).state is TaskState.DONE
        places = [one.place for one in team.true_loads().values()]
        assert counts(team) == {name: places.count(name) for name in ('bin', 'gauge')}
        assert places.count('gauge') == 3


@pytest.mark.parametrize(('first', 'second'), [('slot_1', 'rack'), ('rack', 'slot_1')])
def test_a_given_up_load_is_fetched_from_its_slot_or_its_group(tmp_path, squads, first, second):
    stations = {'slot_1': {'group': 'rack', 'count': 1}, 'slot_2': {'group': 'rack', 'count': 0}}
    with plant(tmp_path, squads, {'tote': 'slot_1'}, stations) as team:
        order = team.client.submit_mission([step('pick', first), step('drop', 'bin')])
        team.run_until(lambda: team.locate_load('tote').carrier, 60)
        team.run(0.5)
        order.cancel()
        team.run_until(lambda: not team.locate_load('tote').carrier, 30)
        task = team.client.submit_mission([step('pick', second), step('drop', 'bin')]).wait(120)
        assert task.state is TaskState.DONE and team.locate_load('tote').place == 'bin'
