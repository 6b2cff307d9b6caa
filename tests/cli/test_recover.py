# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster recover`, from the loss of a majority to a team that works again: real logs, virtual
time."""

from __future__ import annotations

import getpass
import json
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
    assert 'delete their data folders' in reminder.text

    team.kill('r2')
    team.boot('r2')
    team.run(3.0)
    assert [one.reason for one in team['r2'].machine.ledger.recoveries] == ['a fire']
    for name in ('r1', 'r2'):
        team.kill(name)
    assert 'Earlier recovery, ' in run(team.folder / 'r2', *SURVIVORS).stderr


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
