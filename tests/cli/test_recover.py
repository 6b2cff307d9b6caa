# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster recover`, from the loss of a majority to a team that works again: real logs, virtual
time."""

from __future__ import annotations

import getpass
import json
import shutil
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from runtime.disked_team import DiskedTeam

from muster.cli.main import cli
from muster.client.exits import ExitCode
from muster.core.coordinator.base.effects import Warn
from muster.runtime.storage.wal import WriteAheadLog

SURVIVORS = ('--survivors', 'r1,r2')


def run(*arguments: object) -> Result:
    return CliRunner().invoke(cli, ['recover', *map(str, arguments)])


@pytest.fixture
def team(tmp_path: Path) -> DiskedTeam:
    """Five robots with a task that r1 and r2 know, all dead."""
    team = DiskedTeam(tmp_path, 5)
    for name in team.robots:
        team.boot(name)
    team.run(3.0)
    team.submit('door')
    team.run(1.0)
    for name in team.robots:
        team.kill(name)
    return team


def test_it_tells_what_would_be_lost_and_changes_nothing(team: DiskedTeam) -> None:
    folder = team.folder / 'r1'
    before = {path: path.read_bytes() for path in folder.glob('*.wal')}
    result = run(folder, *SURVIVORS)
    assert result.exit_code == ExitCode.FAILED
    assert 'Removed permanently: r3, r4, r5.' in result.stderr
    assert 'task_0001' in result.stderr
    assert 'Nothing was changed. To recover, add --i-accept-data-loss.' in result.stderr
    assert {path: path.read_bytes() for path in folder.glob('*.wal')} == before


def test_the_survivors_go_on_and_it_is_known_for_ever(team: DiskedTeam) -> None:
    for name in ('r1', 'r2'):
        team.boot(name)
    team.run(10.0)
    assert not any(team[name].machine.team_view(team.instant) for name in ('r1', 'r2'))
    for name in ('r1', 'r2'):
        team.kill(name)

    accepted = ('--i-accept-data-loss', '--because', 'a fire')
    done = run(team.folder / 'r1', *SURVIVORS, *accepted)
    assert done.exit_code == ExitCode.OK, done.output
    assert 'The team is now r1, r2.' in done.output
    for name in ('r1', 'r2'):
        team.boot(name)
    team.run(10.0)
    assert team.leader == 'r1'
    assert team.reply('door').accepted
    team.submit('window')
    team.run(1.0)
    assert team.reply('window').accepted
    (event,) = team['r1'].reports('team_recovered')
    assert f'{getpass.getuser()}@' in event.detail
    assert event.detail.endswith('had r1, r2 go on without r3, r4, r5: a fire')
    (reminder,) = (one for one in team['r1'].asked_for(Warn) if one.code == 'team_recovered')
    assert 'r3, r4, r5' in reminder.text and '--join' in reminder.text

    team.kill('r2')
    team.boot('r2')
    team.run(3.0)
    assert [one.reason for one in team['r2'].machine.ledger.recoveries] == ['a fire']
    for name in ('r1', 'r2'):
        team.kill(name)
    assert 'Earlier recovery, ' in run(team.folder / 'r2', *SURVIVORS).stderr


LOST = ('r3', 'r4', 'r5')


def recovered(team: DiskedTeam, is_wiped: bool) -> None:
    assert run(team.folder / 'r1', *SURVIVORS, '--i-accept-data-loss').exit_code == ExitCode.OK
    for name in LOST:
        team[name].effects.clear()
        if is_wiped:
            shutil.rmtree(team.folder / name)


def assert_told_to_join(team: DiskedTeam) -> None:
    for name in LOST:
        alerts = [one for one in team[name].asked_for(Warn) if one.code == 'left_team']
        assert alerts[-1].is_active and '--join' in alerts[-1].text
        assert not team[name].machine.replica.is_leader


@pytest.mark.parametrize('is_wiped', [False, True])
@pytest.mark.parametrize('running', [('r1', 'r2'), ('r1',)])
def test_repaired_robots_that_hear_a_survivor_do_not_start_to_lead(team, is_wiped, running):
    recovered(team, is_wiped)
    for name in (*running, *LOST):
        team.boot(name)
    team.run(8.0)
    assert_told_to_join(team)
    assert not any(team[name].reports('leader_elected') or team[name].started for name in LOST)
    if 'r2' not in running:
        team.boot('r2')
    team.run(5.0)
    assert team.leader == 'r1' and team['r2'].machine.ledger.recoveries


@pytest.mark.parametrize('is_wiped', [False, True])
def test_repaired_robots_that_started_first_stop_and_stay_out(team, is_wiped):
    recovered(team, is_wiped)
    for name in LOST:
        team.boot(name)
    team.run(5.0)
    team.submit('second team')
    team.run(5.0)
    working = [name for name in LOST if len(team[name].started) > len(team[name].stopped)]
    assert working
    for name in ('r1', 'r2'):
        team.boot(name)
    team.run(2.0)
    assert_told_to_join(team)
    assert all(team[name].started == team[name].stopped for name in working)
    for name in team.robots:
        team.kill(name)
    for name in LOST:
        team.boot(name)
    team.run(5.0)
    assert_told_to_join(team)


def test_a_repaired_robot_that_asks_to_join_is_admitted(team: DiskedTeam) -> None:
    recovered(team, is_wiped=True)
    for name in ('r1', 'r2'):
        team.boot(name)
    team.run(8.0)
    team.arrive('r3', 'r2')
    team.run(10.0)
    assert team['r1'].machine.ledger.is_present('r3')
    assert team['r3'].machine.has_lease(team.now)


def test_a_log_in_use_is_left_alone(team: DiskedTeam) -> None:
    with WriteAheadLog(team.folder / 'r1', 'tests/r1'):
        result = run(team.folder / 'r1', *SURVIVORS, '--i-accept-data-loss')
    assert result.exit_code == ExitCode.FAILED
    assert 'is in use by process' in result.stderr


def test_it_needs_the_names_of_the_survivors(team: DiskedTeam) -> None:
    result = run(team.folder / 'r1', '--survivors', 'r2', '--i-accept-data-loss')
    assert result.exit_code == ExitCode.USAGE
    assert "--survivors is 'r2', but must name r1" in result.stderr


def test_for_programs(team: DiskedTeam) -> None:
    told = json.loads(run(team.folder / 'r1', *SURVIVORS, '--json').stdout)
    assert told['is_recovered'] is False
    assert told['before']['lost'] == ['r3', 'r4', 'r5']
