# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Changes, batches and keys through the HTTP API."""

import msgspec
import pytest

from muster import Client
from muster.client import RefusedError
from muster.core.types import Stop

from .test_server import TASK, problem


def test_a_change_may_depend_on_the_etag(server, call):
    call('POST', '/tasks', TASK | {'parameters': {'b': 1.0, 'a': 'ü'}, 'stops': ['1,2']})
    condition = {'If-Match': call('GET', '/tasks/task_0001').headers['ETag']}
    assert call('PATCH', '/tasks/task_0001', {'priority': 1}, headers=condition).ok
    stale = call('PATCH', '/tasks/task_0001', {'priority': 2}, headers=condition)
    assert problem(stale) == (412, 'precondition-failed')
    assert call('POST', '/tasks/task_0001/cancel', headers=condition).status_code == 400
    assert call('PATCH', '/tasks/task_0001', {}).status_code == 400
    with Client(server.url, token=server.owner_token) as team:
        revision = team.task('task_0001').revision
        team.amend('task_0001', priority=3, if_match=revision)
        with pytest.raises(RefusedError, match='revision'):
            team.amend('task_0001', priority=4, if_match=revision)
        assert team.task('task_0001').spec.priority == 3


@pytest.mark.parametrize(
    ('first', 'second', 'status'),
    [
        ('5h', '300m', 201),
        ('5h', '2h', 422),
        ('2040-03-01', '20400301', 201),
        ('2040-03-01T17:00Z', '2040-03-01T16:00Z', 422),
        (1600.25, 1601.75, 201),
    ],
)
def test_a_corrected_deadline_is_no_repetition(call, first, second, status):
    key = {'Idempotency-Key': 'order-1'}
    assert call('POST', '/tasks', TASK | {'deadline': first}, headers=key).ok
    assert call('POST', '/tasks', TASK | {'deadline': second}, headers=key).status_code == status


def test_a_key_with_slashes_names_no_other_operator(call):
    first = call('POST', '/tasks', TASK, headers={'Idempotency-Key': 'PO/2027/17'}).json()
    again = call('POST', '/tasks', TASK, headers={'Idempotency-Key': first['request_id']})
    assert again.json() == first
    assert [one['by'] for one in call('GET', '/actions').json()['actions']] == ['owner']


def batch(call, *requests):
    named = [one | {'request_id': f'q{number}'} for number, one in enumerate(requests)]
    return call('POST', '/requests', {'requests': named})


def test_a_batch_takes_the_forms_of_the_single_operations(server, call):
    work = {'kind': 'go_to', 'stops': [{'place': 'a'}, {'x': 1, 'y': 2}], 'deadline_in_s': 600}
    call('POST', '/tasks', work)
    answer = batch(
        call,
        {'type': 'submit', 'spec': work},
        {'type': 'patch', 'task_id': 'task_0002', 'spec': {'priority': 7}},
        {
            'type': 'submit',
            'spec': {'kind': 'go_to', 'stops': [{'place': 'a'}], 'deadline_s': 9e3},
        },
        {'type': 'set_schedule', 'schedule': {'name': 'n', 'every_s': 60, 'spec': work}},
    )
    assert [one['accepted'] for one in answer.json()['responses']] == [True] * 4
    single, batched, stored = server.team.client.tasks()
    for task in (single, batched):
        assert task.spec.deadline_s == pytest.approx(task.submitted_at + 600, abs=0.2)
    same = msgspec.structs.replace(single.spec, priority=7, deadline_s=batched.spec.deadline_s)
    assert batched.spec == same
    assert (stored.spec.deadline_s, stored.spec.stops) == (9e3, (Stop('a'),))
    assert call('GET', '/schedules').json()['schedules'][0]['task']['deadline_in_s'] == 600


@pytest.mark.parametrize(
    ('request_', 'pointer'),
    [
        ({'type': 'submit', 'spec': TASK | {'prority': 1}}, 'spec/prority'),
        ({'type': 'submit', 'spec': {'kind': 'a', 'deadline_s': 9, 'due': 1}}, 'spec/due'),
        ({'type': 'submit', 'spec': TASK, 'priority': 1}, 'priority'),
        ({'type': 'interrupt', 'task_id': 't', 'interrupted': False}, 'interrupted'),
        (
            {'type': 'set_schedule', 'schedule': {'name': 'n', 'spec': TASK, 'tz': 1}},
            'schedule/tz',
        ),
    ],
)
def test_an_unknown_field_of_a_batch_is_named(server, call, request_, pointer):
    response = batch(call, {'type': 'submit', 'spec': TASK}, request_)
    assert [one['pointer'] for one in response.json()['errors']] == [f'/requests/1/{pointer}']
    assert not server.team.client.tasks()


def test_filters_take_the_spellings_of_a_submission_and_drop_none(call):
    call('POST', '/tasks', TASK | {'robot': 'r1'})
    assert len(call('GET', '/tasks?robot=R1&state=Pending').json()['tasks']) == 1
    assert problem(call('GET', '/tasks?label=a=1&label=a=2')) == (400, 'invalid-request')


@pytest.mark.parametrize(('kind', 'times'), [('jobs', {}), ('schedules', {'every_s': 3600})])
def test_a_job_or_schedule_is_replaced_only_at_the_revision_that_was_read(call, kind, times):
    def put(priority, revision='*'):
        body = {'task': TASK | {'priority': priority}, **times}
        return call('PUT', f'/{kind}/round', body, headers={'If-Match': revision})

    def read():
        (one,) = call('GET', f'/{kind}').json()[kind]
        return one['task']['priority'], one['revision']

    assert put(1).ok
    _, first = read()
    assert put(2, first).ok
    assert problem(put(3, first)) == (412, 'precondition-failed')
    priority, second = read()
    assert priority == 2
    assert call('DELETE', f'/{kind}/round').ok
    assert put(4, second).status_code == 412
    assert call('GET', f'/{kind}').json()[kind] == []
