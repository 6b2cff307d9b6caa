# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each of the newer checkers finds a planted bug, which fails the run."""

import contextlib
import json

import pytest
from click.testing import CliRunner
from tests.virtual_plant import Plant, step, work, write_plant

from muster.cli.commands.rehearse import rehearse
from muster.client import OutcomeUnknownError
from muster.core.progress.alerts import RobotAlerts
from muster.core.stations import StationCommand
from muster.core.stops.keeper import StopKeeper
from muster.execution.safeguards.return_walk import ReturnWalk
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

COLD = {'kind': 'no_radio', 'polygon': [[2, -3], [6, -3], [6, 1.5], [2, 1.5]]}
CYCLE = step('command', station='conveyor', command='cycle')
DELIVERY = step('pick', 'conveyor'), step('go_to', 's1'), step('drop')


def breaks(invariant):
    return pytest.raises(InvariantViolationError, match=f'^{invariant} ')


@pytest.fixture
def never_walks_back(tmp_path, monkeypatch):
    """The file of a team that walks out of a marked area to report a step, and stays outside."""
    monkeypatch.setattr(ReturnWalk, 'leave', lambda *_, **__: None)
    team, world = write_plant(tmp_path, 'aaa'), tmp_path / 'world.yaml'
    world.write_text(json.dumps(json.loads(world.read_text()) | {'areas': {'cold': COLD}}))
    return team


@pytest.mark.parametrize('has_radio', [True, False])
def test_a_body_that_ignores_a_stop_breaks_i19(tmp_path, monkeypatch, has_radio):
    monkeypatch.setattr(StopKeeper, 'stop', lambda *_: None)
    with breaks('I19'), Plant(tmp_path, 'aaa') as plant:
        plant.client.submit('go_to', ['slot_1'], robot='r1')
        plant.run(2)
        if not has_radio:
            plant.inject('roaming', 'r1', severity=9, period_s=500)
        with contextlib.suppress(OutcomeUnknownError):
            plant.client.estop('r1')
        plant.run(15)


def test_a_step_at_the_wrong_place_breaks_i20(never_walks_back):
    with breaks('I20'), VirtualTeam(never_walks_back) as team:
        team.client.submit_mission([step('go_to', 's1'), step('work')]).wait(60)


@pytest.mark.parametrize('options', [{}, {'strict': False}])
def test_a_drop_at_the_wrong_place_is_raised(never_walks_back, options):
    with (
        breaks('I20'),
        VirtualTeam(never_walks_back, loads={'tote': 'conveyor'}, **options) as team,
    ):
        team.client.submit_mission(DELIVERY).wait(90)


@pytest.mark.parametrize('keys', [{}, {'strict': False}])
def test_a_broken_invariant_fails_a_rehearsal(never_walks_back, keys):
    task = {'name': 'job', 'at': 1, 'kind': 'mission', 'steps': DELIVERY}
    scenario = {'title': 'cold', 'team': './team.yaml', 'time_limit_s': 90, 'tasks': [task]}
    file = never_walks_back.with_name('scenario.yaml')
    file.write_text(json.dumps(scenario | keys))
    result = CliRunner().invoke(rehearse, [str(file), '--seeds', '1', '--json'])
    told = json.loads(result.stdout)
    assert result.exit_code == 1
    assert 'I20' in told['failure']['violation']
    unchecked = {one.split()[0] for one in told['unchecked']}
    assert 'I13' in unchecked and not {'I15', 'I16'} & unchecked


def test_work_in_a_running_machine_breaks_i21_whatever_the_ledger_says(tmp_path, monkeypatch):
    with breaks('I21'), Plant(tmp_path, stations={'conveyor': {}}) as plant:
        order = plant.client.submit_mission([step('go_to', 's0'), CYCLE])
        plant.run_until(lambda: plant.station('conveyor').command)
        plant.client.report_command('conveyor', plant.station('conveyor').command.number, 'sent')
        monkeypatch.setattr(StationCommand, 'is_open', False)
        order.cancel()
        plant.client.submit_mission([work('reach in', 'conveyor', station='conveyor')]).wait(60)


def test_a_task_that_a_free_robot_never_begins_breaks_i15(tmp_path, monkeypatch):
    monkeypatch.setattr('muster.core.coordinator.execution.activities.next_work', lambda *_: None)
    with breaks('I1[56]'), Plant(tmp_path) as plant:
        plant.client.submit('go_to', ['slot_1'])
        plant.run(100)


def test_a_robot_that_is_down_without_an_alert_breaks_i16(tmp_path, monkeypatch, caplog):
    monkeypatch.setattr(RobotAlerts, 'lines', lambda *_: [])
    with breaks('I16'), Plant(tmp_path, 'aaa') as plant:
        plant.switch_off('r3')
        plant.run(90)
    assert f'start={plant.start}' in caplog.text


@pytest.mark.parametrize(('end', 'waits'), [(Plant.cut_power, True), (Plant.switch_off, False)])
def test_teammates_wait_only_for_a_robot_whose_power_was_cut(tmp_path, end, waits):
    with Plant(tmp_path, 'aaa', loads={'tote': 'conveyor'}) as plant:
        order = plant.client.submit('carry_parcel', ['conveyor', 'slot_1'])
        plant.run_until(lambda: plant.locate_load('tote').carrier == 'r1')
        end(plant, 'r1')
        plant.run(10)
        assert (plant.client.task(order.id).robot == 'r1') is waits


def test_a_seed_repeats_at_another_time_of_day(tmp_path, monkeypatch):
    def times_of_events(now):
        monkeypatch.setattr('time.time', lambda: now)
        with VirtualTeam(write_plant(tmp_path, 'aaa')) as team:
            for place in 'conveyor', 'bin', 'gauge':
                team.client.submit('go_to', [place]).wait(60)
        return [line.split()[0] for line in team.trace]

    assert times_of_events(1.8e9) == times_of_events(1.8e9 + 4567.8)
