# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What commands do on ROS: discovery, lost messages, signals and diagnostics."""

import asyncio
import contextlib
import json
import re
import resource
import signal
import socket
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

import msgspec
import pytest
from dashboard.certificates import certificate_for
from tests.waiting import wait_until

from muster.client.exits import ExitCode
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.runtime.access.key_file import write_keys

from .conftest import Shell

pytestmark = pytest.mark.ros


def test_submit_gets_its_answer(start):
    muster = start()
    result = muster('submit', 'inspect', 'shelf_a_north', '--request-id', 'mine')
    assert (result.returncode, result.stderr) == (0, '')
    assert result.stdout == 'task_0001 accepted (request mine)\n'


def test_a_request_that_goes_unheard_is_sent_again(start):
    result = start('--deaf', '2')('submit', 'inspect', 'shelf_a_north')
    assert result.returncode == 0, result.stderr


def test_waiting_for_the_end(start):
    result = start()('submit', 'inspect', 'shelf_a_north', '--wait', '--json')
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout)['state'] == 'DONE'


def test_whoever_waits_no_more_is_told_that_the_task_goes_on(start):
    muster = start('--ends-as', 'EXECUTING')
    process = muster.begin('submit', 'go_to', 'a', '--wait', stderr=subprocess.PIPE)
    assert 'task_0001 accepted' in process.stderr.readline()
    process.send_signal(signal.SIGINT)
    _, told = process.communicate(timeout=60)
    assert process.returncode == ExitCode.INTERRUPTED, told
    assert told.endswith('goes on with task_0001. To take it back:\n  muster cancel task_0001\n')


def test_whoever_waits_no_more_for_an_answer_is_told_how_to_ask_again(start):
    muster = start('--deaf', '1000')
    process = muster.begin('submit', 'go_to', 'a', '--request-id', 'mine', stderr=subprocess.PIPE)
    assert muster.team.stdout.readline() == 'mine went unheard\n'
    process.send_signal(signal.SIGINT)
    _, told = process.communicate(timeout=60)
    assert process.returncode == ExitCode.INTERRUPTED, told
    assert 'interrupted: the outcome of request mine is unknown' in told
    assert told.endswith('  muster submit go_to a --request-id mine\n')


def test_no_answer_to_a_lane_says_how_to_ask_again(start):
    result = start('--deaf', '1000')('lane', 'close', 'door', 'hall', '--timeout', '1.5')
    assert result.returncode == 4
    again = result.stderr.strip().splitlines()[-1].strip()
    assert again.startswith('muster lane close door hall --timeout 1.5 --request-id ')


def test_an_award_is_explained_to_people_and_to_programs(start):
    muster = start()
    muster('submit', 'inspect', 'shelf_a_north', '--wait')
    result = muster('explain', 'task_0001')
    assert (result.returncode, result.stderr) == (0, '')
    lines = result.stdout.splitlines()
    assert lines[0].startswith('g1_2 ')
    assert 'task_0001, awarded 0.0 s after it was submitted (auction 4 of term 3).' in lines[0]
    words = ' '.join(result.stdout.split())
    assert 'Runner-up: g1_1 with 14.5, dearer in travel (+4.0), wait (+2.5).' in words
    assert any(line.split() == ['g1_1', '14.5', '9.0', '2.5', '3.0'] for line in lines)
    assert any(line.split() == ['g1_3', 'lacks', 'arms'] for line in lines)
    assert any(line.split() == ['g1_4', 'did', 'not', 'answer', 'in', 'time'] for line in lines)
    told = json.loads(muster('explain', 'task', 'task_0001', '--json').stdout)
    assert (told['state'], told['how'], told['answered_by']) == ('DONE', 'auction', 'g1_1')
    assert told['offers'][1] == {
        'robot': 'g1_1',
        'won': False,
        'cost': 14.5,
        'terms': {'travel': 9.0, 'wait': 2.5, 'work': 3.0},
    }
    assert told['refusals'] == {'g1_3': 'lacks arms'}


@pytest.mark.slow
def test_a_squad_is_explained_to_people_and_to_programs(start):
    muster = start()
    text = muster('explain', 'alpha').stdout
    assert 'g1_1 leads alpha. It has a majority: 2 of its 2 voters are reachable' in text
    assert 'g1_2 was adopted when beta had lost its majority' in text
    told = json.loads(muster('explain', 'squad', 'alpha', '--json').stdout)
    assert (told['leader'], told['can_decide']) == ('g1_1', True)
    assert [one['condition'] for one in told['robots']] == ['well', 'well']


def test_any_robot_explains(start):
    muster = start('--explains', 'g1_2')
    muster('submit', 'inspect', 'shelf_a_north')
    told = json.loads(muster('explain', 'task_0001', '--json').stdout)
    assert (told['answered_by'], told['is_leader']) == ('g1_2', False)
    result = muster('explain', 'task_0009')
    assert result.returncode == 1
    assert "there is no task 'task_0009', as far as g1_2 knows" in result.stderr


def test_nobody_who_explains_is_status_3(start):
    result = start('--explains', '')('explain', 'task_0001', '--timeout', '1.5')
    assert result.returncode == 3
    assert 'no robot has answered within 1.5 s (none was found)' in result.stderr


def test_status_has_the_alerts_that_have_not_ended(start):
    muster = start()

    def told(*options):
        return muster('status', *options).stdout

    alert = 'g1_2 storage_failed  storage_failed of g1_2'  # On a busy machine it arrives late.
    shown = wait_until(lambda: alert in (text := told()) and text, told)
    assert 'no_leader' not in shown, 'it has ended'
    alerts = wait_until(lambda: json.loads(told('--json'))['alerts'])
    assert [(one['robot'], one['code'], one['level']) for one in alerts] == [
        ('g1_2', 'storage_failed', 2)
    ]


def test_status_waits_for_a_robot_that_is_discovered_late(start):
    team = json.loads(start('--late', 'g1_2')('status', '--json').stdout)
    assert [robot['own']['raft_role'] for robot in team['robots']] == ['LEADER', 'FOLLOWER']


def test_status_shows_two_teams(start):
    muster = start('--second-team')
    told = wait_until(lambda: 'two_teams' in (text := muster('status').stdout) and text)
    shown = ' '.join(told.split())
    assert 'g1_1 leads g1_1, g1_2; g1_3 leads g1_3, g1_4' in shown
    assert 'given up by `muster recover`, and start them with `--join`' in shown


def test_tasks_and_status_for_people_and_for_programs(start):
    muster = start()
    assert muster('tasks').stdout == 'no tasks\n'
    muster('submit', 'inspect', 'shelf_a_north', '--wait')
    table = muster('tasks').stdout
    assert 'inspect shelf_a_north' in table
    assert 'cheapest of 2' in table
    assert json.loads(muster('tasks', '--json', '--state', 'failed').stdout) == []
    (task,) = json.loads(muster('tasks', '--json').stdout)
    assert (task['id'], task['state'], task['robot']) == ('task_0001', 'DONE', 'g1_2')
    status = muster('status')
    assert 'leader g1_1' in status.stdout, status.stderr
    consensus = status.stdout.splitlines()
    assert any('1.0 / 4.0 ms' in line and 'leads term 3' in line for line in consensus)
    assert any('g1_2' in line and 'follows g1_1 in term 3' in line for line in consensus)
    team = json.loads(muster('status', '--json').stdout)
    assert team['term'] == 3
    assert [robot['own']['raft_role'] for robot in team['robots']] == ['LEADER', 'FOLLOWER']
    groups = [robot['own']['groups'][0] for robot in team['robots']]
    assert [(one['role'], one['commit_p50_s']) for one in groups] == [
        ('LEADER', 0.001),
        ('FOLLOWER', None),
    ]


def test_who_has_what_and_who_waits(start):
    muster = start()
    table = muster('resources').stdout
    assert re.search(r'zone +aisle +g1_2 +task_0007 +g1_1, g1_3', table), table
    assert re.search(r'dock +dock_1 +free', table), table
    aisle = json.loads(muster('resources', '--json').stdout)[1]
    assert aisle == {
        'kind': 'zone',
        'name': 'aisle',
        'user': 'g1_2',
        'task_id': 'task_0007',
        'waiting': ['g1_1', 'g1_3'],
    }


def test_squads_tells_who_belongs_where(start):
    muster = start()
    shown = muster('squads')
    assert 'g1_2 of beta' in shown.stdout, shown.stderr
    (squad,) = json.loads(muster('squads', '--json').stdout)
    assert (squad['squad'], squad['leader']) == ('alpha', 'g1_1')
    assert [one['came_from'] for one in squad['members']] == ['', 'beta']


@pytest.mark.slow
def test_keys_check_tells_who_still_needs_the_newest_key(start, tmp_path):
    muster = start()
    file = tmp_path / 'warehouse.keys'
    keys = TeamKeys('warehouse', (Key(bytes(SECRET_BYTES), 0.0),))
    write_keys(file, keys)
    result = muster('keys', 'check', str(file), '--json')
    holders = {one['robot']: one for one in json.loads(result.stdout)}
    assert result.returncode == 1 and holders['g1_1']['is_ready']
    assert holders['g1_2']['remark'] == f'needs {keys.keys[0].name}'

    # A robot that is shut out is not waited for.
    revoked = tuple(msgspec.structs.replace(key, revoked=('g1_2',)) for key in keys.keys)
    write_keys(file, msgspec.structs.replace(keys, keys=revoked))
    result = muster('keys', 'check', str(file))
    assert (result.returncode, 'g1_2' in result.stdout) == (0, False), result.stderr


@pytest.mark.slow
def test_robots_are_stopped_one_by_one_and_the_silent_are_named(start):
    muster = start()
    result = muster('estop', '--all')
    assert (result.returncode, result.stdout) == (0, 'g1_1, g1_2: stopped\n'), result.stderr
    result = muster('estop', 'g1_2', 'g1_9', '--release', '--timeout', '12')
    assert (result.returncode, result.stdout) == (4, 'g1_2: released\n')
    assert result.stderr.endswith('muster: g1_9 has not answered: it may still move\n')


@pytest.mark.slow
def test_who_stops_all_robots_is_told_while_none_is_found_and_looked_for_on(start, tmp_path):
    order = ('estop', '--all', '--json', '--timeout', '60')
    with Shell(tmp_path).begin(*order, stderr=subprocess.PIPE) as stopping:
        assert stopping.stderr.readline().startswith('No robot found yet: looking for ')
        start()
        outcome = json.loads(stopping.stdout.read())
    assert outcome == {'is_released': False, 'done': ['g1_1', 'g1_2'], 'refused': {}, 'silent': []}


def test_without_a_simulator_nothing_is_injected(start):
    result = start()('inject', 'g1_1', 'push')
    assert result.returncode == 1
    assert 'no simulator was found' in result.stderr


def test_a_domain_without_robots_is_status_3(start):
    result = start()('status', ROS_DOMAIN_ID='99')
    assert result.returncode == 3
    assert result.stderr.startswith('muster: ROS domain 99: no robot was heard')


def test_the_dashboard_shows_the_team_and_puts_requests_to_it(start):
    muster = start()
    with muster.begin('dashboard', '--port', '0') as server:
        address = re.search(r'http://\S+/', server.stdout.readline())[0]
        # Not at a terminal, it does not say what signs in.
        assert '#' not in address
        token = muster('operators', 'link').stdout.strip().partition('#')[2]
        asyncio.run(visit(address, token))
        server.terminate()
        assert server.wait(90) == 0


def test_robots_are_stopped_while_somebody_holds_all_connections(start, tmp_path):
    muster, tls = start(), certificate_for('robot', tmp_path)
    secure = ('--certificate', str(tls.chain), '--private-key', str(tls.private_key))
    with muster.begin('dashboard', '--port', '0', '--json', *secure) as server:
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.prlimit(server.pid, resource.RLIMIT_NOFILE, (200, most))
        address = urlsplit(json.loads(server.stdout.readline())['address'])
        assert address.scheme == 'https'
        with contextlib.ExitStack() as held:
            for _ in range(300):
                held.enter_context(socket.create_connection(('localhost', address.port), 90))
            assert asyncio.run(stop('g1_1', address.geturl()))['troubles'] == []
            assert len([*Path(f'/proc/{server.pid}/fd').iterdir()]) > 300
        server.terminate()
        assert server.wait(90) == 0


OF_PAGE = {'Muster-Dashboard': '1'}


async def stop(robot, address):
    """From the page, as soon as it has found the team."""
    aiohttp = pytest.importorskip('aiohttp')
    order = {'robots': [robot]}
    async with aiohttp.ClientSession(address) as session:
        async with session.ws_connect('live', ssl=False) as live:
            while f'"{robot}"' not in await live.receive_str(timeout=90):
                pass
        async with session.post(
            'api/v1/estop', json=order, headers=OF_PAGE, ssl=False
        ) as response:
            return await response.json()


async def visit(address, token):
    """What the page does: it follows the team, asks for a task and why it is where it is."""
    aiohttp = pytest.importorskip('aiohttp')
    async with aiohttp.ClientSession(address) as session:
        async with session.post('sign-in', json={'token': token}) as response:
            assert response.status == 200
        robots, closed = set(), set()
        async with session.ws_connect('live') as live:
            await live.receive_json(timeout=90)
            while 'g1_2' not in robots or not closed:
                message = await live.receive_json(timeout=90)
                told = message.get('whole') or message.get('patch', {})
                robots |= told.get('robots', {}).keys()
                closed |= told.get('closed', {}).keys()
        assert closed == {'door|hall'}, 'since before the page was served'
        spec = {'kind': 'inspect', 'stops': [{'place': 'shelf_a_north'}]}
        for kind, answer in (('inspect', (True, '')), ('dance', (False, 'no robot has a skill'))):
            request = {'type': 'submit', 'request_id': kind, 'spec': {**spec, 'kind': kind}}
            async with session.post(
                'api/v1/requests', json={'requests': [request]}, headers=OF_PAGE
            ) as response:
                (told,) = (await response.json())['responses']
            assert told['accepted'] is answer[0]
            assert told['reason'].startswith(answer[1])
        async with session.get('tasks/task_0001') as response:
            assert 'g1_2' in (await response.json())['explanation']['summary']


def test_the_work_of_a_scenario(start, tmp_path):
    work = tmp_path / 'shift.yaml'
    work.write_text(
        'title: The early shift\nteam: warehouse\ntime_limit_s: 60\n'
        'tasks:\n'
        '  - {name: look, at: 0.0, kind: inspect, stops: [shelf_a_north]}\n'
        '  - {name: walk, at: 0.5, kind: go_to, stops: [shelf_b_north]}\n'
        'faults:\n'
        '  - {at: 0.1, target: leader, failure: process_kill, restart_after_s: 5}\n'
    )
    result = start()('submit-all', str(work), '--json')
    assert result.returncode == 0, result.stderr
    assert [task['state'] for task in json.loads(result.stdout)] == ['DONE', 'DONE']
    warning, repeat, *answers = result.stderr.splitlines()
    assert repeat.startswith('warning: running this again would do every task again')
    assert '--json --request-id ' in repeat
    assert warning.endswith('shift.yaml is for the team warehouse, not fake')
    assert answers == ['look: task_0001', 'walk: task_0002']


@pytest.mark.slow
def test_a_scenario_is_not_begun_without_its_robots_or_a_simulator_for_its_faults(start):
    muster = start()
    assert (
        'not fit within 1 s: ' in muster('submit-all', 'partition', '--wait-for-robots=1').stderr
    )
    result = muster('submit-all', 'partition', '--faults')
    assert 'no simulator was found' in result.stderr
    assert 'task_0001' not in result.stderr


def test_work_of_a_scenario_that_is_not_done_is_status_1(start):
    result = start('--ends-as', 'FAILED')('submit-all', 'steps')
    assert result.returncode == 1
    assert 'muster: not done: task_0001' in result.stderr
