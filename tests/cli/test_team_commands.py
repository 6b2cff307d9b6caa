# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The commands that talk to a team, run in process against one in virtual time."""

import contextlib
import json
import os
import subprocess
import sys

import pytest
from click.testing import CliRunner
from tests.api.api_server import Server
from tests.api.served_team import WORLD

from muster.cli.main import cli
from muster.client.exits import ExitCode
from muster.core.types import Outcome
from muster.execution.skills import SkillStep
from muster.runtime.access.operators import Right
from muster.testing import VirtualTeam

HAS = {'capabilities': ['walk', 'arms'], 'quantities': {'payload_kg': 10, 'hands': 2}}


class Fails:
    def step(self, body):
        return SkillStep(outcome=Outcome.TASK_FAILED, detail='so it goes')


@pytest.fixture
def team(tmp_path, request):
    squads = getattr(request, 'param', ['alpha'] * 3)
    robots = [
        {'name': f'g1_{n + 1}', 'squad': squad, 'start': [2 * n, 0, 0], **HAS}
        for n, squad in enumerate(squads)
    ]
    skills = {kind: {} for kind in ('go_to', 'inspect', 'lift', 'fail')}
    entries = {'team': 'hall', 'world': 'hall.yaml', 'robots': robots, 'skills': skills}
    (tmp_path / 'hall.yaml').write_text(WORLD)
    (tmp_path / 'team.yaml').write_text(json.dumps(entries))
    with VirtualTeam(tmp_path / 'team.yaml', skills={'fail': lambda *_: Fails()}) as team:
        yield team


@pytest.fixture
def muster(team, monkeypatch):
    def run(*arguments):
        monkeypatch.setattr(sys, 'argv', ['muster', *arguments])
        result = CliRunner().invoke(cli, arguments, obj=team.transport(), env={'COLUMNS': '200'})
        team.run(1.0)
        return subprocess.CompletedProcess(
            arguments, result.exit_code, result.stdout, result.stderr
        )

    return run


@pytest.fixture
def server(team, tmp_path):
    with contextlib.closing(Server(team, tmp_path)) as server:
        yield server


def spec_of(muster, index=0):
    task = json.loads(muster('tasks', '--json').stdout)[index]
    return task['amended'] or task['spec']


def test_the_same_request_id_is_the_same_task(muster):
    answers = [
        json.loads(muster('submit', 'go_to', '1,0', '--request-id', 'one', '--json').stdout)
        for _ in range(2)
    ]
    assert answers[0] == answers[1]
    assert answers[0]['task_id'] == 'task_0001'


def test_no_answer_means_unknown_and_says_how_to_ask_again(team, muster):
    for robot in sorted({'g1_1', 'g1_2', 'g1_3'} - {team.leader}):
        team.switch_off(robot)
    result = muster('submit', 'go_to', '-0.5,0', '--timeout', '1.5', '--priority', '7')
    assert result.returncode == 4
    assert 'the outcome of request' in result.stderr
    again = result.stderr.strip().splitlines()[-1].strip()
    assert again.startswith('muster submit go_to -0.5,0 --timeout 1.5 --priority 7 --request-id ')


def test_a_stop_that_reaches_no_team_names_the_emergency_stop(team, muster):
    for robot in ('g1_1', 'g1_2', 'g1_3'):
        team.switch_off(robot)
    team.run(20)
    for words in (['evacuate'], ['robot', 'pause', 'g1_1']):
        result = muster(*words)
        assert (result.returncode, 'muster estop --all' in result.stderr) == (3, True)


def test_a_refusal_is_status_1_with_its_reason(muster):
    result = muster('submit', 'dance', 'anywhere')
    assert result.returncode == 1
    assert result.stderr.startswith("muster: refused: kind: no robot has a skill 'dance'")
    result = muster('cancel', 'task_0009')
    assert result.returncode == 1
    assert "there is no task 'task_0009'" in result.stderr


def test_waiting_for_a_bad_end_is_status_1(muster):
    result = muster('submit', 'fail', 'west', '--retries', '0', '--wait')
    assert result.returncode == 1
    assert 'muster: task_0001 is FAILED: ' in result.stderr
    assert result.stderr.endswith('so it goes\n')


def test_all_that_a_task_may_ask_for_arrives(muster):
    for _ in range(2):
        muster('submit', 'go_to', 'far', '--not-before', '600')
    muster(
        *('submit', 'lift', 'west', '--needs', 'payload_kg=8', '--needs', 'hands=2'),
        *('--role', 'lifter:arms,payload_kg=10', '--role', 'guide', '--critical'),
        *('--duration', '20', '--spread', '5', '--soft-deadline', '90', '--late-cost', '3'),
        *('--after', 'task_0001', '--starts-with', 'task_0002', '--capability', 'walk'),
        *('--not-before', '30'),
    )
    muster('submit', 'inspect', 'shelf_a_north')
    demanding, plain = (task['spec'] for task in json.loads(muster('tasks', '--json').stdout)[2:])
    due, start = demanding.pop('deadline_s'), demanding.pop('earliest_start_s')
    assert due - start == pytest.approx(60.0)
    assert plain.pop('deadline_s') == plain.pop('earliest_start_s') == 0.0
    assert demanding == {
        **plain,
        'kind': 'lift',
        'stops': [{'place': 'west', 'pose': {'x': 0.0, 'y': 0.0, 'yaw': 0.0, 'level': ''}}],
        'capabilities': ['walk'],
        'robots_needed': 2,
        'duration_s': 20.0,
        'duration_spread_s': 5.0,
        'deadline_is_soft': True,
        'late_cost': 3.0,
        'predecessors': ['task_0001'],
        'starts_with': ['task_0002'],
        'quantities': {'payload_kg': 8.0, 'hands': 2.0},
        'roles': [
            {'name': 'lifter', 'capabilities': ['arms'], 'quantities': {'payload_kg': 10.0}},
            {'name': 'guide', 'capabilities': [], 'quantities': {}},
        ],
        'is_critical': True,
    }


def test_a_change_replaces_what_is_given_and_leaves_the_rest(muster):
    muster('submit', 'go_to', 'far', '--not-before', '600')
    muster(
        *('submit', 'lift', 'west', '--needs', 'payload_kg=8', '--deadline', '900'),
        *('--priority', '7', '--not-exclusive', '--not-before', '600'),
    )
    before = spec_of(muster, 1)
    assert (before['deadline_s'] > 0, before['exclusive']) == (True, False)
    result = muster(
        *('amend', 'task_0002', '1,0', '--priority', '0', '--retries', '0'),
        *('--without', 'deadline', '--after', 'task_0001', '--parameters', '{"a": 1}'),
        *('--without', 'not-exclusive', '--request-id', 'mine'),
    )
    assert (result.returncode, result.stdout) == (0, 'task_0002 amended\n'), result.stderr
    assert spec_of(muster, 1) == before | {
        'stops': [{'place': '', 'pose': {'x': 1.0, 'y': 0.0, 'yaw': 0.0, 'level': ''}}],
        'priority': 0,
        'retries': 0,
        'deadline_s': 0.0,
        'predecessors': ['task_0001'],
        'parameters': '{"a": 1}',
        'exclusive': True,
    }


def test_a_second_change_builds_on_the_first(muster):
    muster('submit', 'lift', 'west', '--duration', '50')
    muster('amend', 'task_0001', '--soft-deadline', '60')
    answer = json.loads(muster('amend', 'task_0001', '--late-cost', '4', '--json').stdout)
    assert (answer['accepted'], answer['task_id']) == (True, 'task_0001')
    amended = spec_of(muster)
    assert (amended['deadline_is_soft'], amended['late_cost']) == (True, 4.0)


def test_what_cannot_be_changed_is_said_before_anything_is_asked(muster):
    result = muster('amend', 'task_0009', '--priority', '9')
    assert result.returncode == 1
    assert "there is no task 'task_0009'" in result.stderr
    muster('submit', 'go_to', 'far')
    result = muster('amend', 'task_0001', '--late-cost', '4')
    assert result.returncode == 2
    assert 'missing a --soft-deadline' in result.stderr


def test_having_a_robot_leave(muster):
    assert muster('leave', 'g1_2').stdout.startswith('g1_2 leaves the team')


def test_the_team_pauses_until_it_may_go_on(muster):
    assert 'robots finish their current tasks' in muster('pause').stdout
    assert 'PAUSED, finishing' in muster('status').stdout
    assert 'stand still' in muster('pause', '--hold').stdout
    assert json.loads(muster('status', '--json').stdout)['pause'] == 2
    assert muster('resume').stdout == 'the team has resumed work\n'
    assert 'PAUSED' not in muster('status').stdout


def test_resuming_names_the_robots_that_are_still_stopped(team, muster):
    team.client.estop('g1_2')
    team.run(2.0)
    said = muster('resume').stdout
    assert ('g1_2' in said, 'g1_1' in said, '--release' in said) == (True, False, True)


def test_a_robot_is_sent_home_and_called_back(muster):
    assert 'goes home, and stays there' in muster('home', 'g1_2').stdout
    assert 'sent home' in muster('status').stdout
    assert muster('home', 'g1_2', '--release').stdout == 'g1_2 works again\n'
    assert 'sent home' not in muster('status').stdout


@pytest.mark.parametrize('team', [['alpha'] * 3 + ['beta']], indirect=True)
def test_robots_are_pinned_to_squads(muster):
    assert muster('squads', 'pin', 'g1_2').stdout == 'g1_2 is pinned\n'
    assert muster('squads', 'pin', 'g1_2', '--to', 'beta').stdout == 'g1_2 is pinned to beta\n'
    assert muster('squads', 'unpin', 'g1_2').stdout == 'g1_2 is unpinned\n'
    refused = muster('squads', 'pin', 'nobody')
    assert refused.returncode == ExitCode.FAILED and 'no robot or squad' in refused.stderr


def test_clearing_the_floor_of_a_robot(muster):
    assert muster('floor', 'clear', 'g1_2').stdout == 'floor of g1_2 cleared\n'
    assert 'holds no floor' in muster('floor', 'clear', 'g1_99').stderr


def test_taking_back_and_closing_lanes(muster):
    muster('submit', 'lift', 'west', '--duration', '50')
    assert muster('take-back', 'task_0001').stdout == 'task_0001 taken back\n'
    assert muster('lane', 'close', 'east', 'far').stdout == 'lane between east and far closed\n'
    answer = muster('lane', 'open', 'east', 'far', '--json', '--request-id', 'x').stdout
    assert json.loads(answer) == {
        'request_id': 'x',
        'accepted': True,
        'task_id': '',
        'reason': '',
    }


def test_tasks_and_robots_have_groups_of_commands(team, muster):
    muster('task', 'submit', 'lift', 'west', '--duration', '50')
    for verb, is_interrupted in (('interrupt', True), ('resume', False)):
        assert muster('task', verb, 'task_0001').returncode == 0
        (task,) = json.loads(muster('task', 'list', '--json').stdout)
        assert task['is_interrupted'] is is_interrupted
    muster('robot', 'pause', 'g1_2')
    assert team.client.status().paused == ('g1_2',)
    muster('resume', '--robot', 'g1_2')
    assert not team.client.status().paused


def test_robots_are_stopped_located_and_got_up_over_http(team, server):
    def muster(*words, token=server.owner_token):
        return CliRunner().invoke(cli, [*words, '--url', server.url], env={'MUSTER_TOKEN': token})

    def own(robot):
        return team.client.status().robots[robot]

    observer = server.token('olaf', Right.OBSERVER)
    assert muster('estop', 'g1_1', token=observer).stdout == 'g1_1: stopped\n'
    team.run_until(lambda: not own('g1_1').is_fit)
    for words in (['estop', 'g1_1', '--release'], ['get-up', 'g1_2'], ['evacuate', '--end']):
        assert 'observer' in muster(*words, token=observer).stderr
    assert muster('estop', 'g1_1', '--release').exit_code == 0
    team.run_until(lambda: own('g1_1').is_fit)
    team.inject('push', 'g1_2')
    team.run_until(lambda: not own('g1_2').is_fit)
    assert muster('get-up', 'g1_2').exit_code == 0
    team.run_until(lambda: own('g1_2').is_fit)
    team.move('g1_3', 'far')
    assert muster('locate', 'g1_3', 'nowhere').exit_code == 1
    assert muster('locate', 'g1_3', 'far').exit_code == 0
    team.run_until(lambda: own('g1_3').is_fit and own('g1_3').pose.x == pytest.approx(6, abs=0.1))
    assert 'observer' in muster('evacuate', token=observer).stderr
    assert not team.client.status().is_evacuating
    assert muster('evacuate').exit_code == 0
    assert team.client.status().is_evacuating


LISTS_IMPORTS = """
import sys
from muster.cli.main import cli
for words in ('estop --all', 'tasks', 'status', 'pause', 'evacuate'):
    cli.main([*words.split(), '--url', sys.argv[1]], standalone_mode=False)
    print(*sys.modules, file=sys.stderr)
"""
HEAVY = {
    *('aiohttp', 'dateutil', 'networkx', 'numpy', 'pydantic', 'rclpy', 'scipy', 'sqlite3'),
    *('muster.core.ledger.state', 'muster.invariants.check'),
}


def test_the_urgent_and_the_frequent_commands_over_http_import_nothing_heavy(server, team):
    team.client.submit('go_to', ['far'])
    command = [sys.executable, '-c', LISTS_IMPORTS, server.url]
    environment = {**os.environ, 'MUSTER_TOKEN': server.owner_token}
    result = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60)
    assert result.returncode == 0, result.stderr
    assert 'g1_3: stopped' in result.stdout and 'task_0001' in result.stdout
    of_stop, *_, of_all = (set(x.split()) for x in result.stderr.splitlines() if 'muster.cli' in x)
    assert not of_stop & {*HEAVY, 'rich'}
    assert not of_all & HEAVY


WITHOUT_ROS = """
import sys
sys.modules.update(dict.fromkeys(('rclpy', 'muster_msgs', 'diagnostic_msgs')))
from muster.cli.main import cli
from muster.cli.commands import watch
watch.print_json = lambda event: print(event.kind) or event.kind != 'task_done' or sys.exit()
for words in sys.argv[2:]:
    print('@@')
    cli.main([*words.split(), '--url', sys.argv[1]], standalone_mode=False)
"""


@pytest.mark.slow
def test_a_computer_without_ros_watches_the_team_over_http(server):
    shown = {
        'submit go_to far --wait': 'task_0001',
        'status': 'quorum',
        'status --talk': 'g1_3',
        'explain task_0001': 'awarded',
        'explain g1_2 --json': '"condition"',
        'explain alpha': 'leads alpha',
        'squads --json': '"came_from"',
        'resources': 'no docks',
        'model status': 'no robot runs a ladder',
        'schedule add round go_to west --every 5': 'the schedule is set',
        'watch --json': 'task_done',
    }
    command = [sys.executable, '-u', '-c', WITHOUT_ROS, server.url, *shown]
    environment = {**os.environ, 'MUSTER_TOKEN': server.owner_token, 'COLUMNS': '200'}
    result = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stderr
    for expected, output in zip(shown.values(), result.stdout.split('@@')[1:], strict=True):
        assert expected in output
