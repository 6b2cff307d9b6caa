# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A taken robot can be driven out of work that it could not stop and resume."""

import pytest
from tests.virtual_plant import Plant, step, work

from muster.core.types import TaskState, separation

pytestmark = pytest.mark.parametrize('squads', ['aa', 'aab'])


def take(team):
    team.client.perform('take_control', robot='r1')
    team.run(3)


def drive_back(team, speed=-0.3):
    before, ticket = team.pose('r1'), ''
    for _ in range(60):
        ticket = team.client.drive('r1', speed, 0.0, 0.0, ticket=ticket).ticket
        team.run(0.1)
    team.run(2)
    assert separation(before, team.pose('r1')) > 0.8


def give_back(team):
    team.client.perform('help_retry', robot='r1')


def dose(team):
    steps = [step('go_to', 's1'), work('dose', s=20, once=True), step('go_to', 's2')]
    order = team.client.submit_mission(steps, robot='r1')
    team.run_until(lambda: team.worked)
    take(team)
    return order


def command_in(team, state):
    def found():
        command = team.station('press').command
        return command if command and command.state == state else None

    team.run_until(found)
    return found().number


def test_a_once_step_goes_on_while_nobody_drives(tmp_path, squads):
    with Plant(tmp_path, squads) as team:
        order = dose(team)
        team.client.drive('r1', 0.0, 0.0, 0.0, ticket=team.client.drive('r1', 0, 0, 0).ticket)
        team.run(25)
        drive_back(team)
        give_back(team)
        assert team.finish(order).attempt % 1000 == 1 and team.worked == ['dose']


def test_a_person_decides_a_once_step_that_they_have_driven_away_from(tmp_path, squads):
    with Plant(tmp_path, squads) as team:
        order = dose(team)
        drive_back(team)
        give_back(team)
        team.alert('outcome_unknown')
        team.client.perform('confirm', task_id=order.id, step='2', outcome='done')
        team.finish(order)
        assert team.worked == ['dose']


@pytest.mark.parametrize('may_stay', [False, True])
def test_a_machine_ends_its_cycle_without_the_robot(tmp_path, squads, may_stay):
    cycle = step('command', station='press', command='cycle', may_stay=may_stay)
    steps = [step('pick', 'conveyor'), step('drop', 'press'), cycle]
    steps += [step('pick', 'press'), step('drop', 'slot_1')]
    with Plant(tmp_path, squads, {'P': 'conveyor'}, stations={'press': {}}) as team:
        order = team.client.submit_mission(steps, robot='r1')
        number = command_in(team, 'pending')
        team.client.report_command('press', number, 'sent')
        take(team)
        drive_back(team, -0.3 if may_stay else 0.3)  # Having walked out, it faces away.
        team.client.report_command('press', number, 'done')
        give_back(team)
        team.finish(order)
        assert (team.place_of('P'), team.station('press').command.number) == ('slot_1', number)


@pytest.mark.parametrize('is_sent', [False, True])
def test_no_machine_counts_on_a_robot_that_was_driven_away(tmp_path, squads, is_sent):
    ingest = step('command', station='press', command='ingest')
    steps = [step('pick', 'conveyor'), step('go_to', 'press'), ingest]
    with Plant(tmp_path, squads, {'P': 'conveyor'}, stations={'press': {}}) as team:
        order = team.client.submit_mission(steps, robot='r1')
        number = command_in(team, 'pending')
        if is_sent:
            team.client.report_command('press', number, 'sent')
        take(team)
        drive_back(team)
        if is_sent:
            team.client.report_command('press', number, 'done')
        team.run(3)
        assert not team.station('press').command.is_open
        assert team.client.task(order.id).state is TaskState.PENDING
        assert [one.name for one in team.client.loads() if one.location != 'handed_over'] == ['P']


def test_a_robot_is_driven_away_from_its_partner(tmp_path, squads):
    with Plant(tmp_path, squads) as team:
        order = team.client.submit('go_to', ['s2'], robots_needed=2)
        team.run_until(lambda: team.pose('r1').x > 2)
        take(team)
        drive_back(team)
        assert team.client.task(order.id).state is not TaskState.DONE
        give_back(team)
        team.finish(order)
