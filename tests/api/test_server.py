# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The HTTP API as a caller sees it, and the client in front of it."""

import contextlib
import inspect
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import requests
from tests.virtual_hall import WORLD, idle_team

from muster import AsyncClient, Client
from muster.api import server as limits
from muster.client import (
    AccessError,
    EventsLostError,
    InvalidRequestError,
    NoTeamError,
    OutcomeUnknownError,
    wire,
)
from muster.core.model_versions import Phase, RolloutPlan, Stage
from muster.core.services.rollout.types.plans import version_of
from muster.core.transfer.messages import describe_bytes
from muster.core.types import ConfigurationError, StartRollout, Stop, Submit, TaskSpec
from muster.extensions.rollout.rules.agent import LadderStatus
from muster.extensions.rollout.rules.status import Models
from muster.runtime.access.operators import Right

from .api_server import Server

TRIO = pytest.mark.parametrize('hall', [{'squads': 'aaa'}])
TASK = {'kind': 'go_to', 'stops': ['west']}


def problem(response):
    """Status and name of an error, which must follow RFC 9457."""
    assert response.headers['Content-Type'].startswith('application/problem+json')
    body = response.json()
    assert body['status'] == response.status_code
    assert body['title']
    assert body['detail']
    return response.status_code, body['type'].removeprefix(wire.PROBLEM_TYPE)


def test_a_key_makes_one_task_for_each_operator(server, call):
    key = {'Idempotency-Key': 'order-1'}
    first = call('POST', '/tasks', TASK | {'parameters': {'a': 1, 'b': 2}}, headers=key)
    quoted = {'Idempotency-Key': '"order-1"'}
    again = call('POST', '/tasks', TASK | {'parameters': {'b': 2, 'a': 1}}, headers=quoted)
    assert (first.status_code, again.json()) == (201, first.json())
    assert first.headers['Location'] == '/api/v1/tasks/task_0001'
    assert problem(call('POST', '/tasks', TASK, headers=key)) == (422, 'idempotency-key-reused')
    other = call('POST', '/tasks', TASK, server.token('bob'), key).json()
    assert (other['task_id'], other['request_id']) == ('task_0002', 'bob/order-1')


def test_a_rollout_is_read_and_steered(server, call):
    assert problem(call('POST', '/rollouts/walk/pause')) == (404, 'not-found')
    files = (describe_bytes('ladder.yaml', b'rungs')[0],)
    plan = RolloutPlan(ladder='walk', version=version_of(files))
    server.team.client.request(StartRollout('start', plan))
    observer = server.token('eve', Right.OBSERVER)
    assert problem(call('POST', '/rollouts/walk/promote', token=observer)) == (403, 'forbidden')
    for action, is_paused in (('pause', True), ('resume', False)):
        assert call('POST', f'/rollouts/walk/{action}').ok
        (rollout,) = call('GET', '/models', token=observer).json()['rollouts']
        assert (rollout['stage'], rollout['is_paused']) == ('TRANSFER', is_paused)
    schemas = call('GET', '/openapi.json').json()['components']['schemas']
    assert rollout['stage'] in schemas['Stage']['enum']
    with Client(server.url, token=server.owner_token) as team:
        team.steer_rollout('walk', 'rollback')
        assert team.models().rollout('walk').stage is Stage.ROLLED_BACK


def test_learning_is_frozen_reset_and_thawed(server, call):
    ledger, observer = server.team.simulation.ledger, server.token('eve', Right.OBSERVER)
    assert problem(call('POST', '/learning/freeze', token=observer)) == (403, 'forbidden')
    for action, expected in (('freeze', (True, 0)), ('reset', (True, 1)), ('thaw', (False, 1))):
        assert call('POST', f'/learning/{action}').ok
        assert (ledger.learned.is_frozen, ledger.learned.resets) == expected
    with Client(server.url, token=server.owner_token) as team:
        team.steer_learning('freeze')
    assert ledger.learned.is_frozen


def test_team_time_is_set(server, call):
    ledger = server.team.simulation.ledger
    with Client(server.url, token=server.owner_token) as team:
        team.set_time(1.8e9)
    assert [one.after for one in ledger.time_steps] == [1.8e9]


@pytest.mark.parametrize('hall', [{'squads': 'aaaaa'}])
def test_the_floor_of_a_robot_is_cleared(server, call):
    run, observer = server.team.simulation, server.token('eve', Right.OBSERVER)
    for robot in ('r1', 'r2'):
        server.team.switch_off(robot)
    server.team.run(10.0)
    assert problem(call('POST', '/robots/r1/clear-floor', token=observer)) == (403, 'forbidden')
    assert call('POST', '/robots/r1/clear-floor').ok
    assert sorted(run.ledger.floor) == ['r2', 'r3', 'r4', 'r5']
    with Client(server.url, token=server.owner_token) as team:
        team.clear_floor('r2')
    assert sorted(run.ledger.floor) == ['r3', 'r4', 'r5']


def test_a_phase_survives_the_wire():
    models = Models((), {'r1': (LadderStatus(ladder='walk', phase=Phase.READY),)})
    assert wire.decode(wire.encode(models), Models) == models


def test_roles_and_a_removed_token(server, call):
    token = server.token('eve', Right.OBSERVER)
    assert call('GET', '/tasks', token=token).ok
    assert call('POST', '/estop', token=token).ok
    for path in ('/tasks', '/estop/release', '/requests'):
        assert problem(call('POST', path, {}, token)) == (403, 'forbidden')
    assert [(one.operation, one.by) for one in server.team.client.actions()] == [('estop', 'eve')]
    for wrong in ('', 'eve.guess', 'nobody.x'):
        refused = call('GET', '/tasks', token=wrong)
        assert problem(refused) == (401, 'unauthorized')
        assert refused.headers['WWW-Authenticate'].startswith('Bearer')
    server.operators.remove('eve')
    renewed = server.token('eve')
    assert call('GET', '/tasks', token=token).status_code == 401
    assert call('GET', '/tasks', token=renewed).ok


@pytest.mark.parametrize(
    ('fields', 'pointer'),
    [
        ({'priority': '7'}, '/priority'),
        ({'priority': 256}, '/priority'),
        ({'prority': 1}, '/prority'),
        ({'stops': ['west', '1,2,3,4']}, '/stops/1'),
        ({'stops': [{'x': 1}]}, '/stops/0/y'),
        ({'labels': {'a/b': 4711}}, '/labels/a~1b'),
        ({'deadline': '2027-03-01T17:00'}, '/deadline'),
        ({'deadline': 5, 'deadline_in_s': 5}, ''),
        ({'parameters': '{}'}, '/parameters'),
    ],
)
def test_a_wrong_field_is_named(server, call, fields, pointer):
    response = call('POST', '/tasks', TASK | fields)
    assert problem(response) == (400, 'invalid-request')
    assert [one['pointer'] for one in response.json()['errors']] == [pointer]
    assert not server.team.simulation.ledger.tasks


@TRIO
def test_every_error_is_a_problem(server, call):
    as_json = {'Content-Type': 'application/json'}
    large = b' ' * (wire.MOST_BODY_BYTES + 1)
    assert problem(call('GET', '/nothing')) == (404, 'not-found')
    assert problem(call('POST', '/tasks/task_0009/cancel')) == (404, 'not-found')
    assert problem(call('DELETE', '/tasks')) == (405, 'method-not-allowed')
    assert problem(call('GET', '/tasks?stat=done')) == (400, 'invalid-request')
    assert problem(call('POST', '/tasks', data=b'{', headers=as_json)) == (400, 'invalid-request')
    assert problem(call('POST', '/tasks', data={'kind': 'x'})) == (415, 'unsupported-media-type')
    for data in (large, iter([large])):
        assert problem(call('POST', '/tasks', data=data, headers=as_json)) == (413, 'too-large')
    for robot in ('r1', 'r2', 'r3'):
        server.team.switch_off(robot)
    assert problem(call('POST', '/tasks', TASK)) == (503, 'no-team')
    server.team.switch_on('r1')
    unknown = call('POST', '/tasks', TASK)
    assert problem(unknown) == (504, 'outcome-unknown')
    server.team.switch_on('r2')
    key = {'Idempotency-Key': unknown.json()['idempotency_key']}
    assert call('POST', '/tasks', TASK, headers=key).json()['task_id'] == 'task_0001'
    assert call('POST', '/tasks/task_0001/cancel').ok
    assert problem(call('POST', '/tasks/task_0001/cancel')) == (409, 'refused')


def test_the_rate_limit_spares_stops_and_other_operators(tmp_path, monkeypatch):
    monkeypatch.setattr(limits, 'RATE_PER_S', 0.01)
    monkeypatch.setattr(limits, 'BURST', 2)
    with idle_team(tmp_path) as team, contextlib.closing(Server(team, tmp_path)) as server:

        def post(path, token):
            headers = {'Authorization': f'Bearer {token}'}
            return requests.post(f'{server.url}/api/v1{path}', headers=headers, timeout=30)

        *_, third = (post('/estop/release', server.owner_token) for _ in range(3))
        assert problem(third) == (429, 'too-many-requests')
        assert int(third.headers['Retry-After']) > 0
        assert post('/estop', server.owner_token).ok
        assert post('/estop/release', server.token('bob')).ok


STOREYS = {
    'levels': {'L1': {'elevation': 0}, 'L2': {'elevation': 4}},
    'places': WORLD['places']
    | {
        '1,2': {'x': 2, 'y': 0},
        'up': {'x': 0, 'y': 3, 'level': 'L2'},
        'top': {'x': 3, 'y': 0, 'level': 'L2'},
    },
    'lanes': [*WORLD['lanes'], ['a', '1,2'], ['up', 'top']],
    'lifts': {'lift': {'places': ['c', 'up']}},
}


@pytest.mark.parametrize('hall', [{'world': STOREYS}])
def test_a_task_is_read_as_it_was_written(server, call):
    steps = [{'kind': 'pick', 'stops': [{'place': 'a'}], 'parameters': {'parcel': '=ü'}}]
    mission = {'steps': steps, 'on_cancel': steps, 'labels': {'order': 'a=b'}, 'priority': 3}
    call('POST', '/missions', mission | {'deadline_in_s': 60})
    call('POST', '/tasks', TASK | {'stops': ['1,2,90deg@L2', '0,0', 'place:1,2']})
    call('PATCH', '/tasks/task_0002', {'deadline': '1970-01-01T02:00:00+01:00'})
    (first,) = call('GET', '/tasks', params={'label': 'order=a=b', 'state': 'pending'}).json()[
        'tasks'
    ]
    assert first['spec'].items() >= (mission | {'requester': 'owner'}).items()
    assert first['spec']['deadline'] == pytest.approx(first['submitted_at'] + 60, abs=0.2)
    with Client(server.url, token=server.owner_token) as team:
        specs = [task.spec for task in team.tasks()]
    assert specs == [task.spec for task in server.team.simulation.ledger.tasks.values()]
    assert (specs[1].deadline_s, specs[1].stops[0].pose.level) == (3600, 'L2')


@pytest.mark.parametrize('hall', [{'retention': {'archive_days': 1e-4}}])
def test_a_stream_resumes_after_the_last_event_id(server, call):
    for _ in range(3):
        call('POST', '/tasks', TASK)
    first = next(server.team.client.events('0', kinds='task_submitted')).id
    with call('GET', '/events?cursor=0', headers={'Last-Event-ID': first}, stream=True) as stream:
        assert stream.headers['Content-Type'] == 'text/event-stream'
        data = (line[6:] for line in stream.iter_lines(1) if line.startswith(b'data: '))
        assert [json.loads(next(data))['task_id'] for _ in range(2)] == ['task_0002', 'task_0003']
    server.team.run(10.0)
    call('POST', '/tasks', TASK)
    assert problem(call('GET', '/events?cursor=1')) == (410, 'events-lost')
    with Client(server.url, token=server.owner_token) as team:
        with pytest.raises(EventsLostError) as lost:
            next(team.events('1'))
        assert next(team.events(lost.value.cursor)).task_id == 'task_0004'


@TRIO
def test_the_client_tells_refused_from_unknown_and_from_unsent(server, tmp_path):
    gone = Server(server.team, tmp_path)
    gone.close()
    order = Submit('order-1', TaskSpec(kind='go_to', stops=(Stop(place='west'),)))
    with Client(gone.url, token='a', timeout=0.2) as team, pytest.raises(NoTeamError):
        team.request(order)
    with Client(server.url, token='a') as team, pytest.raises(AccessError):
        team.request(order)
    with Client([gone.url, server.url], token=server.owner_token, timeout=0.3) as team:
        with pytest.raises(InvalidRequestError, match=r'stops\[0\]'):
            team.submit('go_to', ['1,,2'])
        server.team.switch_off('r2')
        server.team.switch_off('r3')
        with pytest.raises(OutcomeUnknownError):
            team.request(order, timeout=1.0)
        server.team.switch_on('r2')
        assert team.request(order, timeout=30).task_id == 'task_0001'
        assert team.estop('r1').done == team.release_estop('r1').done == ('r1',)
    assert list(server.team.simulation.ledger.tasks) == ['task_0001']


@pytest.mark.parametrize('url', ['g1:6878', 'ftp://g1', 'http://', 'http://g1:port'])
def test_a_wrong_url_is_said_at_once(url):
    with pytest.raises(ConfigurationError, match='no URL'):
        Client(url, token='a')


def test_both_clients_have_the_same_methods():
    def methods(kind):
        return {name for name, _ in inspect.getmembers(kind) if not name.startswith('_')}

    assert methods(Client) == methods(AsyncClient)


@pytest.mark.slow
def test_schemathesis_finds_nothing(server, tmp_path, breadth):
    """The stream has no end, and the team may refuse what the schema allows."""
    command = [
        *(str(Path(sys.executable).with_name('schemathesis')), 'run'),
        f'{server.url}/api/v1/openapi.json',
        *('--header', f'Authorization: Bearer {server.owner_token}'),
        *('--seed', '1', '--max-examples', str(breadth(4, soak=100)), '--phases', 'fuzzing'),
        *('--exclude-path', '/events', '--exclude-checks', 'positive_data_acceptance'),
        *('--suppress-health-check', 'all', '--generation-database', 'none', '--no-shrink'),
    ]
    hooks = str(Path(__file__).with_name('fuzz_hooks.py'))
    environment = {**os.environ, 'NO_COLOR': '1', 'SCHEMATHESIS_HOOKS': hooks}
    run = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)
    assert run.returncode == 0, run.stdout[-8000:]
    assert server.team.simulation.ledger.requests
