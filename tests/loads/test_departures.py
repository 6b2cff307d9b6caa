# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No work waits for good on a robot that has left the team."""

import json

import pytest
from tests.loads.plant import step, write_team

from muster.core.types import TaskState
from muster.testing import VirtualTeam

DISPENSE = {'kind': 'command', 'station': 'press', 'command': 'dispense'}
CODES = 'tasks_blocked', 'stray_load', 'task_keeps_failing', 'station_blocked'


def named(team):
    """The second task also claims the only room at the press."""
    team.client.submit('go_to', ['n0'], robot='r0')
    team.client.submit('carry_parcel', ['conveyor', 'press'], robot='r0')
    team.client.submit('carry_parcel', ['bin', 'press'])
    team.run(2)


def clean_up(team):
    steps = [step('go_to', 'n0'), step('go_to', 'n2')]
    task = team.client.submit_mission(steps, robot='r0', on_cancel=[step('go_to', 'n1')])
    team.run(4)
    return task.cancel


def load_aboard(team):
    team.client.submit_mission([step('go_to', 'press'), DISPENSE, step('go_to', 'n0')])
    team.run_until(lambda: team.simulation.ledger.stations['press'].command)
    number = team.simulation.ledger.stations['press'].command.number
    for outcome in 'sent', 'done':
        team.client.report_command('press', number, outcome)
    team.run(3)
    assert [one.holder for one in team.client.loads()] == ['r0']


def load_in_hands(team):
    team.client.submit('carry_parcel', ['conveyor', 'press'])
    team.run_until(lambda: team.locate_load('a').carrier == 'r0' and team.pose('r0').x > -0.5)


def load_just_lifted(team):
    task = team.client.submit('carry_parcel', ['conveyor', 'press'])
    team.run_until(lambda: team.client.loads())
    return task.cancel


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('begin', [named, clean_up, load_aboard, load_in_hands, load_just_lifted])
def test_work_ends_by_itself_or_by_the_remedy_of_an_alert(begin, squads, tmp_path):
    file = write_team(tmp_path, starts=('s0', 'n2'))
    fields = json.loads(file.read_text()) | {'stations': {'press': {}}}
    fields['witnesses'] = [{'name': f'w{n}', 'squad': 'q0'} for n in range(squads)]
    fields['robots'][1]['squad'] = f'q{squads - 1}'
    fields['coordination'] = {'report_s': 1, 'heartbeat_s': 1, 'detection_s': 3, 'lease_s': 5}
    fields['coordination'] |= {'election_min_s': 3, 'election_max_s': 4}
    file.write_text(json.dumps(fields))
    loads, handling = {'a': 'conveyor', 'b': 'bin'}, {'holds_on': True, 'sight_m': 3}
    with VirtualTeam(file, loads=loads, handling=handling, start=1.8e9) as team:
        then = begin(team)
        team.cut_power('r0')
        team.run(15)
        team.client.leave('r0')
        if then:
            then()
        team.move('r0', (-4, 7))
        team.run(5)
        team.client.clear_floor('r0')
        for _ in range(30):
            team.run(8)
            apply_remedies(team)
            if is_settled(team):
                break
        assert is_settled(team)
        assert not any(one.claims for one in team.client.stations())
        assert begin is not named or team.client.task('task_0003').state is TaskState.DONE


def apply_remedies(team):
    for alert in team.client.alerts():
        for remedy in alert.remedies[:1] if alert.code in CODES else ():
            if remedy.operation == 'remove_load' and 'a' in team.true_loads():
                team.remove_load('a')
            team.client.apply_remedy(remedy)


def is_settled(team):
    are_over = all(one.state.is_final for one in team.simulation.ledger.tasks.values())
    return are_over and all(one.holder != 'r0' for one in team.client.loads())
