# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A machine starts only if no robot is within its reach, and nobody enters while it runs (I21)."""

import math

import pytest
from tests.jobs.line import Line, command
from tests.jobs.line import step as ledger_step
from tests.virtual_plant import GRID, SPURS, SQUADS, Plant, step, work

from muster.client import RefusedError
from muster.core.coordinator.requests.reception import STARTING_S
from muster.core.floor import reservations
from muster.core.floor.fences import Fence
from muster.core.ledger import commands as c
from muster.core.ledger.features import BASELINE
from muster.core.refusals import NEEDS_UPGRADE
from muster.core.stations import Reach
from muster.core.types import TaskState
from muster.core.waits import WaitKind
from muster.simulation.referees.referee import InvariantViolationError

CYCLE = step('command', station='press', command='cycle')
LOAD = step('pick', 'conveyor'), step('drop', 'press')
UNLOAD = step('pick', 'press'), step('drop', 'slot_1')


def shop(folder, squads='aaa', **press):
    return Plant(folder, squads, {'part': 'conveyor'}, stations={'press': press})


def off(plant, robot, place='press'):
    pose = plant.pose(robot)
    return math.dist((pose.x, pose.y), (GRID | SPURS)[place][:2])


def nearest(plant, place='press'):
    return min(off(plant, robot, place) for robot in plant.simulation.robots)


def start(plant):
    plant.run_until(lambda: (one := plant.station('press').command) and one.is_open, 120)
    number = plant.station('press').command.number
    plant.client.report_command('press', number, 'sent')
    return number


def run_cycle(plant, seconds, place='press'):
    """Play the press, and return the least distance of any robot during the cycle."""
    number, metres = start(plant), []
    for _ in range(2 * seconds):
        metres.append(nearest(plant, place))
        plant.run(0.5)
    plant.client.report_command('press', number, 'done')
    return min(metres)


def fall(plant, robot):
    plant.inject('torque_loss', robot, severity=1.0)
    plant.inject('push', robot, severity=200)


@pytest.mark.parametrize('squads', SQUADS)
def test_the_robot_of_a_mission_stands_clear_by_itself(tmp_path, squads):
    with shop(tmp_path, squads) as plant:
        order = plant.client.submit_mission([*LOAD, CYCLE, *UNLOAD])
        assert 1.25 < run_cycle(plant, 5) < 2
        assert plant.finish(order).attempt % 1000 == 1
        assert plant.place_of('part') == 'slot_1'


@pytest.mark.parametrize('squads', SQUADS)
def test_the_timeout_of_a_command_does_not_count_the_wait_for_its_robot(tmp_path, squads):
    with shop(tmp_path, squads, reach_m=5) as plant:
        order = plant.client.submit_mission([step('go_to', 'press'), CYCLE | {'timeout_s': 4}])
        run_cycle(plant, 3)
        plant.finish(order)


@pytest.mark.parametrize('reach_m', [2.5, 5])
def test_a_station_states_its_reach_and_idle_robots_leave_it(tmp_path, reach_m):
    with shop(tmp_path, reach_m=reach_m) as plant:
        plant.finish(plant.client.submit('go_to', ['s1'], robot='r2'))
        order = plant.client.submit_mission([step('go_to', 'press'), CYCLE], robot='r1')
        assert run_cycle(plant, 3) > reach_m
        plant.finish(order)


def test_a_machine_reaches_from_all_its_stations(tmp_path):
    stations = {name: {'machine': 'line'} for name in ('press', 'gauge')}
    with Plant(tmp_path, 'aaa', stations=stations) as plant:
        plant.finish(plant.client.submit('go_to', ['gauge'], robot='r2'))
        plant.client.submit_mission([CYCLE], robot='r1')
        assert run_cycle(plant, 3, 'gauge') > 1.25


@pytest.mark.parametrize('rule', [{'may_stay': True}, {'command': 'dispense', 'transfer': 'none'}])
def test_a_step_may_let_its_own_robot_stay_but_no_other(tmp_path, rule):
    with shop(tmp_path) as plant:
        order = plant.client.submit_mission([step('go_to', 'press'), CYCLE | rule], robot='r1')
        plant.run_until(lambda: off(plant, 'r1') < 2)
        visit = plant.client.submit('go_to', ['press'], robot='r2')
        number = start(plant)
        plant.run(20)
        assert off(plant, 'r1') < 0.3 and off(plant, 'r2') > 1.25
        plant.client.report_command('press', number, 'done')
        plant.finish(order)
        plant.finish(visit)


def test_work_without_a_stop_is_done_where_the_robot_stood(tmp_path):
    with shop(tmp_path, 'a') as plant:
        steps = [step('pick', 'conveyor'), step('go_to', 'press'), CYCLE, CYCLE, work('wipe')]
        order = plant.client.submit_mission([*steps, step('drop', 'slot_1')])
        assert run_cycle(plant, 1) > 1.25 and run_cycle(plant, 3) > 1.25
        assert plant.locate_load('part').carrier
        plant.finish(order)
        at = plant.log[0]['pose']
        assert math.dist((at.x, at.y), SPURS['press'][:2]) < 0.3


@pytest.mark.parametrize('loses_leader', [False, True])
def test_a_queue_waits_outside_for_a_long_cycle(tmp_path, loses_leader):
    with shop(tmp_path, 'aaaa') as plant:
        plant.client.submit_mission([CYCLE | {'duration_s': 200}], robot='r1')
        number = start(plant)
        robots = sorted({'r2', 'r3', 'r4'} - {plant.leader})[:2]
        visits = [plant.client.submit('go_to', ['press'], robot=name) for name in robots]
        if loses_leader:
            plant.run(3)
            plant.switch_off(leader := plant.leader)
            plant.run(10)
            plant.switch_on(leader)
        for _ in range(110):
            plant.run(1)
            assert nearest(plant) > 1.25
        waits = [plant.client.status().robots[name].wait for name in robots]
        assert {(one.kind, one.blocked_by) for one in waits} == {(WaitKind.STATION, 'press')}
        assert not plant.client.alerts()
        plant.client.report_command('press', number, 'done')
        assert [plant.finish(one).attempt for one in visits] == [1, 1]


def test_a_robot_without_a_leader_stops_before_a_reach(tmp_path):
    with shop(tmp_path) as plant:
        plant.client.submit_mission([CYCLE | {'duration_s': 200}], robot='r3')
        number = start(plant)
        robot = min({'r1', 'r2'} - {plant.leader})
        options = {'robot': robot, 'exclusive': False}
        visit = plant.client.submit('go_to', ['press'], **options)
        plant.run(2)
        plant.inject('roaming', robot, severity=45, period_s=9000, duration_s=45)
        plant.run(40)
        assert 1.25 < off(plant, robot) < 2
        plant.run(10)
        plant.client.report_command('press', number, 'done')
        plant.finish(visit)


def test_robots_without_a_leader_leave_work_in_a_reach_for_later(tmp_path):
    with shop(tmp_path) as plant:
        options = {'robot': 'r1', 'exclusive': False, 'earliest_start': plant.now + 90}
        visit = plant.client.submit('go_to', ['press'], priority=200, **options)
        plant.client.submit('go_to', ['conveyor'], **options)
        plant.run(1)
        for robot in 'r2', 'r3':
            plant.switch_off(robot)
        plant.run(110)
        assert off(plant, 'r1', 'conveyor') < 0.3
        plant.switch_on('r2')
        plant.finish(visit)


def test_a_route_goes_round_a_machine_that_runs(tmp_path):
    with Plant(tmp_path, 'aaa', stations={'press': {'reach_m': 3}}) as plant:
        plant.client.submit_mission([CYCLE], robot='r3')
        start(plant)
        plant.finish(plant.client.submit('go_to', ['s2'], robot='r1'))


@pytest.mark.parametrize('squads', SQUADS)
def test_a_fallen_robot_holds_a_command_up_until_its_floor_is_cleared(tmp_path, squads):
    with shop(tmp_path, squads) as plant:
        order = plant.client.submit_mission([*LOAD, step('go_to', 's2'), CYCLE, *UNLOAD])
        plant.run_until(lambda: plant.place_of('part') == 'press' and nearest(plant) > 1.3, 90)
        fall(plant, robot := plant.client.task(order.id).progress.robot)
        assert robot in plant.alert('station_blocked').text
        plant.switch_off(robot)
        plant.run(60)
        assert plant.station('press').command is None and plant.alert('station_blocked')
        plant.move(robot, 'bin')
        plant.client.clear_floor(robot)
        run_cycle(plant, 1)
        plant.finish(order)


def test_a_mission_is_not_begun_again_while_a_paused_robot_is_within_reach(tmp_path):
    fields = {'stations': {'press': {'reach_m': 2}}, 'progress': {'station': {'give_back_s': 10}}}
    with Plant(tmp_path, 'aa', **fields) as plant:
        plant.finish(plant.client.submit('go_to', ['s1'], robot='r2'))
        plant.client.pause_robot('r2')
        steps = step('go_to', 'conveyor'), CYCLE | {'command': 'dispense', 'transfer': 'to_robot'}
        order = plant.client.submit_mission(steps)
        assert 'r2' in plant.alert('station_blocked').text
        assert plant.client.task(order.id).attempt == 1
        plant.client.resume_robot('r2')
        run_cycle(plant, 1)
        plant.finish(order)


def test_a_command_is_not_sent_once_a_robot_has_fallen_into_the_reach(tmp_path):
    with shop(tmp_path) as plant:
        plant.finish(plant.client.submit('go_to', ['s1'], robot='r2'))
        plant.client.submit_mission([CYCLE], robot='r1')
        plant.run_until(lambda: plant.station('press').command)
        assert plant.station('press').may_start
        fall(plant, 'r2')
        plant.run(3)
        assert not plant.station('press').may_start
        with pytest.raises(RefusedError, match='r2'):
            start(plant)
        assert 'r2' in plant.alert('station_blocked').text


def test_only_a_command_lets_a_robot_stay(tmp_path):
    with shop(tmp_path, 'a') as plant, pytest.raises(RefusedError, match='may_stay'):
        plant.client.submit_mission([step('go_to', 'press', may_stay=True), CYCLE])


def test_the_checker_finds_a_robot_that_walks_into_a_cycle(tmp_path, monkeypatch):
    monkeypatch.setattr(reservations, '_fence_on', lambda *_: '')
    monkeypatch.setattr(Fence, 'is_entered', lambda *_: False)
    with pytest.raises(InvariantViolationError, match=r'^I21 .*r2'), shop(tmp_path) as plant:
        plant.client.submit_mission([CYCLE], robot='r1')
        start(plant)
        plant.client.submit('go_to', ['press'], robot='r2').wait(60)


def test_no_grant_enters_a_fence_whatever_is_planned(tmp_path, monkeypatch):
    monkeypatch.setattr(Fence, 'is_entered', lambda *_: False)
    with shop(tmp_path) as plant:
        plant.client.submit_mission([CYCLE], robot='r1')
        number = start(plant)
        visit = plant.client.submit('go_to', ['press'], robot='r2')
        plant.run(40)
        assert 1.25 < off(plant, 'r2') < 3
        plant.client.report_command('press', number, 'done')
        plant.finish(visit)


def test_a_report_of_the_reach_does_not_outlast_its_command():
    line = Line(press={'reach': Reach()})
    task = line.submit(ledger_step('go_to', 'far'), command('press'), ledger_step('go_to', 'far'))
    line.apply(c.SetFloor({}, {'press': ()}))
    assert line.run(task) and line.ledger.stations['press'].command is None
    line.apply(c.SetFloor({}, {'press': ('other',)}))
    assert line.ledger.stations['press'].command is None
    line.apply(c.SetFloor({}, {'press': ()}))
    line.answer('press')
    assert line.run(task).state is TaskState.DONE
    line.run(line.submit(command('press')))
    assert line.ledger.stations['press'].open_command is None


@pytest.mark.parametrize('squads', ['a', 'aaa', 'aab'])
def test_a_step_may_stay_in_the_first_request_of_a_team(tmp_path, squads):
    with shop(tmp_path, squads) as plant:
        assert plant.client.submit_mission([step('go_to', 'press'), CYCLE | {'may_stay': True}])


def test_a_team_with_an_older_robot_keeps_the_older_rule(tmp_path, monkeypatch):
    monkeypatch.setattr('muster.core.ledger.features._ALL', BASELINE)
    with shop(tmp_path, 'a') as plant:
        plant.run(STARTING_S)
        with pytest.raises(RefusedError) as refused:
            plant.client.submit_mission([CYCLE | {'may_stay': True}])
        assert refused.value.code == NEEDS_UPGRADE
        order = plant.client.submit_mission([step('go_to', 'press'), CYCLE])
        assert run_cycle(plant, 1) < 0.3
        plant.finish(order)
