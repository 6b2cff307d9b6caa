# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

import json
import subprocess
import sys

import click
import pytest
from click.testing import CliRunner

from muster.cli.main import COMMANDS, cli
from muster.client.exits import (
    ExitCode,
    FailedError,
    NoTeamError,
    OutcomeUnknownError,
    RefusedError,
    code_of,
)
from muster.core.types import ConfigurationError, MusterError


@pytest.fixture
def run(tmp_path, monkeypatch):
    """A shell in an empty folder of a user who runs no team."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv('XDG_RUNTIME_DIR', str(tmp_path))
    monkeypatch.delenv('ROS_DOMAIN_ID', raising=False)
    monkeypatch.delenv('MUSTER_DEBUG', raising=False)
    return lambda *arguments: CliRunner().invoke(cli, arguments)


@pytest.fixture(scope='module')
def overview():
    return ''.join(CliRunner().invoke(cli, ['--help']).output.split())


@pytest.mark.parametrize('command', COMMANDS)
def test_every_command_has_help(run, overview, command):
    result = run(command, '--help')
    assert result.exit_code == ExitCode.OK
    assert 'Usage:' in result.output
    summary = cli.get_command(None, command).get_short_help_str(200)
    assert summary
    assert ''.join(summary.split()) in overview


def test_a_mistyped_command_is_answered_with_the_one_that_was_meant(run):
    result = run('stauts')
    assert result.exit_code == 2
    assert "'status'" in result.output


def leaves(command, *path):
    """Commands that do something, by the words that call them."""
    if not isinstance(command, click.Group):
        return {' '.join(path): command}
    context = click.Context(command)
    return {
        words: leaf
        for name in command.list_commands(context)
        for words, leaf in leaves(command.get_command(context, name), *path, name).items()
    }


def test_programs_can_read_what_any_command_tells():
    mute = {
        name
        for name, command in leaves(cli).items()
        if not any('--json' in option.opts for option in command.params)
    }
    # One prints a shell's own words, two speak to other systems, the rest write files.
    writers = {name for name in mute if name.startswith('sim ')}
    assert mute - writers == {'completion', 'open-rmf', 'equipment serve'}


def test_help_gives_each_command_its_own_first_sentence():
    shown = ''.join(CliRunner().invoke(cli, ['--help']).stdout.split())
    for name in cli.list_commands(None):
        sentence = cli.get_command(None, name).get_short_help_str(limit=1000)
        assert sentence
        assert name + ''.join(sentence.split()) in shown


def test_help_needs_no_heavy_import():
    code = (
        'import sys; from click.testing import CliRunner; from muster.cli.main import cli;'
        "assert CliRunner().invoke(cli, ['--help']).exit_code == 0;"
        "heavy = {'rclpy', 'pydantic', 'rich', 'matplotlib', 'networkx', 'scipy'};"
        "heavy |= {one for one in sys.modules if one.startswith('muster.cli.commands.')};"
        'print(sorted(heavy & set(sys.modules)))'
    )
    finished = subprocess.run([sys.executable, '-c', code], capture_output=True, text=True)
    assert finished.stdout.strip() == '[]', finished.stderr


@pytest.mark.parametrize(
    'arguments',
    [
        ('submit', 'inspect', 'shelf_a_north'),
        ('cancel', 'task_0001'),
        ('amend', 'task_0001', '--priority', '9'),
        ('take-back', 'task_0001'),
        ('lane', 'close', 'a', 'b'),
        ('lane', 'open', 'a', 'b'),
        ('floor', 'clear', 'g1_2'),
        ('clock', 'set'),
        ('leave', 'g1_2'),
        ('pause', '--hold'),
        ('resume',),
        ('home', 'g1_2'),
        ('squads', 'pin', 'alpha'),
        ('squads', 'unpin', 'alpha'),
        ('estop', '--all'),
        ('explain', 'task_0001'),
        ('tasks',),
        ('status', '--json'),
        ('watch',),
        ('record', 'folder'),
        ('inject', 'g1_1', 'push'),
    ],
)
def test_without_a_team_commands_say_so(run, arguments):
    result = run(*arguments)
    assert result.exit_code == ExitCode.NO_TEAM
    assert result.stderr.startswith('muster: no team is running here')
    assert result.stdout == ''


@pytest.mark.parametrize(
    ('arguments', 'complaint'),
    [
        (('dance',), "No such command 'dance'"),
        (('revive', 'task_0001'), "mean 'task revive'?"),
        (('take-control', 'g1_1'), "mean 'robot take-control'?"),
        (('submit', 'inspect'), "Missing argument 'STOP...'"),
        (('submit', 'go_to', '1,2,3,4'), 'neither the name of a place nor x,y'),
        (('submit', 'go_to', '1,nan'), 'neither the name of a place nor x,y'),
        (('submit', 'go_to', 'a', '--prioritty', '3'), 'No such option'),
        (('submit', 'go_to', 'a', '--priority', '300'), '--priority'),
        (('submit', 'go_to', 'a', '--deadline', '0'), '--deadline'),
        (
            ('submit', 'go_to', 'a', '--deadline', '9', '--soft-deadline', '9'),
            'give one of the two',
        ),
        (('submit', 'go_to', 'a', '--deadline', '9', '--not-before', '9'), 'before the deadline'),
        (('submit', 'go_to', 'a', '--late-cost', '2'), 'missing a --soft-deadline'),
        (('submit', 'go_to', 'a', '--needs', 'payload_kg'), 'is not NAME=AMOUNT'),
        (('submit', 'go_to', 'a', '--needs', 'payload_kg=0'), 'is not NAME=AMOUNT'),
        (('submit', 'go_to', 'a', '--role', ':arms'), 'is not NAME:CAPABILITY'),
        (('submit', 'go_to', 'a', '--role', 'lifter:arms,'), 'is not NAME:CAPABILITY'),
        (('submit', 'go_to', 'a', '--role', 'lifter:kg=x'), 'is not NAME=AMOUNT'),
        (('submit', 'go_to', 'a', '--robots', '2', '--role', 'lifter'), 'but 1 roles'),
        (('submit', 'go_to', 'a', '--robots', '0'), '--robots'),
        (('submit', 'go_to', 'a', '--parameters', '{'), 'is not JSON'),
        (('submit', 'go_to', 'a', '--parameters', '[1]'), 'is not a JSON object'),
        (('amend', 'task_0001'), 'nothing to change'),
        (('amend', 'task_0001', '--without', 'legs'), "'legs' is not one of"),
        (('amend', 'task_0001', '--deadline', '9', '--soft-deadline', '9'), 'give one of the two'),
        (('amend', 'task_0001', '--starts-with', 'task_0002'), 'No such option'),
        (('explain', 'mood', 'g1_1'), 'one of task, robot, squad'),
        (('lane', 'close', 'a'), "Missing argument 'B'"),
        (('lane', 'paint', 'a', 'b'), "No such command 'paint'"),
        (('inject', 'g1_1', 'rain'), "'rain' is not one of"),
        (('tasks', '--state', 'lost'), "'lost' is not one of"),
        (('demo', '--rate', '0'), '--rate'),
        (('demo', '--repeat', '0'), '--repeat'),
        (('demo', 'no-such-scenario'), "no file 'no-such-scenario'"),
        (('up', 'no-such-team'), "no file 'no-such-team'"),
        (('report', 'no-such-run'), 'does not exist'),
        (('replay', '.'), 'holds no recording'),
        (('record', 'folder', '--also', '('), 'is no regular expression'),
        (('record', '--mend'), '--mend needs the FOLDER'),
    ],
)
def test_wrong_usage_is_status_2_and_no_traceback(run, arguments, complaint):
    result = run(*arguments)
    assert result.exit_code == ExitCode.USAGE
    assert complaint in result.stderr
    assert 'Traceback' not in result.output


def test_negative_coordinates_are_no_options(run):
    # It gets as far as looking for a team.
    assert run('submit', 'go_to', '-4.8,-3.4').exit_code == ExitCode.NO_TEAM


def test_a_broken_domain_is_named(run, monkeypatch):
    monkeypatch.setenv('ROS_DOMAIN_ID', 'mine')
    result = run('status')
    assert result.exit_code == ExitCode.USAGE
    assert "ROS_DOMAIN_ID is 'mine'" in result.stderr


def test_a_run_without_a_record_is_named(run, tmp_path):
    result = run('report', str(tmp_path))
    assert result.exit_code == ExitCode.USAGE
    assert 'events.jsonl: cannot be read' in result.stderr


def test_version_for_programs(run):
    versions = json.loads(run('version', '--json').stdout)
    assert versions['muster']
    assert versions['python'] == '.'.join(map(str, sys.version_info[:3]))


@pytest.mark.parametrize(
    ('error', 'status'),
    [
        (RefusedError, 1),
        (FailedError, 1),
        (MusterError, 1),
        (ConfigurationError, 2),
        (NoTeamError, 3),
        (OutcomeUnknownError, 4),
    ],
)
def test_every_error_has_its_status(error, status):
    assert code_of(error('x')) == status


def test_what_nobody_foresaw_is_one_line(run, monkeypatch):
    def explode() -> list:
        raise RuntimeError('boom')

    monkeypatch.setattr('muster.client.ros.live_runs.LiveRuns.all', lambda self: explode())
    result = run('status')
    assert result.exit_code == ExitCode.FAILED
    assert result.stderr.startswith('muster: internal error: RuntimeError: boom')
    assert len(result.stderr.splitlines()) == 1


def test_ctrl_c_is_130(run, monkeypatch):
    def interrupted(self) -> list:
        raise KeyboardInterrupt

    monkeypatch.setattr('muster.client.ros.live_runs.LiveRuns.all', interrupted)
    assert run('status').exit_code == ExitCode.INTERRUPTED


def test_a_shell_completes_commands_and_options(run, monkeypatch):
    script = run('completion', 'zsh').stdout
    assert '_MUSTER_COMPLETE=zsh_complete' in script
    variables = {'_MUSTER_COMPLETE': 'zsh_complete', 'COMP_WORDS': 'muster rec', 'COMP_CWORD': '1'}
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    completed = CliRunner().invoke(cli, prog_name='muster').stdout.split()
    assert {'record', 'recover'} <= set(completed)
    assert 'submit' not in completed


def test_the_version_is_an_option_too(run):
    assert (
        run('--version').stdout.split()[-1]
        == json.loads(run('version', '--json').stdout)['muster']
    )
