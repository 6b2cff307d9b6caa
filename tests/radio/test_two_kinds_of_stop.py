# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stop ends only by its own release, and no machine starts while all robots are stopped."""

import json

import pytest
from click.testing import CliRunner
from tests.virtual_plant import Plant, step

from muster.cli.main import cli
from muster.client import OutcomeUnknownError, RefusedError
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.table import OpenStop
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

CYCLE = step('command', station='press', command='cycle')


def stopped(team):
    return [name for name, one in team.simulation.robots.items() if one.body.is_stopped]


def pending_command(plant):
    plant.client.submit_mission([step('go_to', 's0'), CYCLE])
    plant.run_until(lambda: plant.station('press').command)
    return plant.station('press').command.number


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
def test_a_release_of_all_names_the_robot_that_it_leaves_stopped(tmp_path, squads):
    with Plant(tmp_path, squads) as plant:
        order = plant.client.submit('go_to', ['s1'], robot='r1')
        plant.client.estop('r1')
        plant.client.estop()
        report = plant.client.release_estop()
        assert (report.done, report.still_stopped) == (('r2', 'r3'), ('r1',))
        plant.switch_off('r1')
        plant.switch_on('r1')
        plant.run(8)
        assert stopped(plant) == ['r1']
        assert plant.client.release_estop('r1').done == ('r1',)
        plant.finish(order)


def test_a_robot_that_is_off_for_repair_is_named_and_stays_stopped(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        plant.client.estop('r1')
        plant.switch_off('r1')
        with pytest.raises(OutcomeUnknownError, match='r1: still stopped'):
            plant.client.release_estop()
        plant.switch_on('r1')
        plant.run(8)
        assert stopped(plant) == ['r1']


def test_a_vehicle_that_was_stopped_by_name_needs_its_own_release():
    with VirtualTeam('mixed') as team:
        vehicle = team.simulation.fleet.vehicles['agv_1']
        team.client.estop()
        assert 'agv_1' in team.client.release_estop().done
        team.run_until(lambda: not vehicle.is_paused, 5)
        team.client.estop('agv_1')
        team.client.estop()
        assert team.client.release_estop().still_stopped == ('agv_1',)
        team.run(5)
        assert vehicle.is_paused and not stopped(team)
        team.client.release_estop('agv_1')
        team.run_until(lambda: not vehicle.is_paused, 5)


def test_the_command_lists_who_is_still_stopped(tmp_path):
    with Plant(tmp_path, 'aa') as plant:
        plant.client.estop('r2')

        def release(*more):
            words = ['estop', '--all', '--release', *more]
            result = CliRunner().invoke(cli, words, obj=plant.transport())
            assert result.exit_code == 0, result.output
            return result.stdout

        assert 'muster estop r2 --release' in release()
        told = json.loads(release('--json'))
        assert (told['done'], told['still_stopped']) == (['r1'], ['r2'])


@pytest.mark.parametrize('squads', ['aa', 'ab'])
@pytest.mark.parametrize('robots', [(), ('r1', 'r2')])
def test_a_command_waits_while_all_robots_are_stopped(tmp_path, squads, robots):
    with Plant(tmp_path, squads, stations={'press': {}}) as plant:
        number = pending_command(plant)
        plant.client.estop(*robots)
        for wait_s in (0, 40):
            plant.run(wait_s)
            with pytest.raises(RefusedError, match='stopped'):
                plant.client.report_command('press', number, 'sent')
        plant.client.release_estop(*robots)
        plant.client.report_command('press', number, 'sent')
        assert plant.station('press').command.state == 'sent'


def test_only_the_end_of_a_stop_of_all_frees_the_machines(tmp_path):
    with Plant(tmp_path, 'aa', stations={'press': {}}) as plant:
        number = pending_command(plant)
        plant.client.estop('r2')
        plant.client.estop()
        plant.client.release_estop('r1')
        with pytest.raises(RefusedError, match='stopped'):
            plant.client.report_command('press', number, 'sent')
        plant.client.release_estop()
        plant.client.report_command('press', number, 'sent')
        plant.client.estop()
        plant.client.report_command('press', number, 'done')


def test_the_checker_finds_a_robot_that_a_release_of_all_has_freed(tmp_path, monkeypatch):
    monkeypatch.setattr(OpenStop, 'is_by_name', False)
    with pytest.raises(InvariantViolationError, match=r'^I19 '), Plant(tmp_path) as plant:
        plant.client.estop('r1')
        plant.client.release_estop()
        plant.client.submit('go_to', ['s1']).wait(30)


def test_the_checker_finds_a_machine_that_starts_in_a_stop(tmp_path, monkeypatch):
    monkeypatch.setattr(StopKeeper, 'is_team_stopped', lambda *_: False)
    plant = Plant(tmp_path, stations={'press': {}})
    with pytest.raises(InvariantViolationError, match=r'^I19 .*press'), plant:
        number = pending_command(plant)
        plant.client.estop()
        plant.run(3)
        plant.client.report_command('press', number, 'sent')
