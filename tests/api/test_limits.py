# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No request costs the server unbounded work, and no stored task makes a list unreadable."""

import asyncio
import json
import threading

import pytest

from muster.api import background, limits
from muster.client import wire
from muster.core.ledger.task import Task
from muster.core.types import Step, TaskSpec

TASK = {'kind': 'go_to', 'stops': ['west']}
JSON = {'Content-Type': 'application/json'}


def nested(levels, opening='{"a":', closing='}'):
    return '{"a":' + opening * (levels - 1) + '1' + closing * (levels - 1) + '}'


def test_an_oversized_request_is_refused_with_its_limit(call):
    follow_ups = TASK
    for _ in range(5):
        follow_ups = {'steps': [{'kind': 'follow_up', 'task': follow_ups}]}
    cases = (
        ('/tasks', TASK | {'stops': [1] * 300_000}, '16,384'),
        ('/tasks', {f'{n:x}': 1 for n in range(70_000)}, '32,768'),
        ('/missions', {'steps': [{'kind': 'confirm'}] * 3000}, '2,048'),
        ('/missions', follow_ups, 'follow-up'),
        ('/estop', {'robots': [1] * 20_000}, '16,384'),
        ('/requests', {'requests': [{}] * 200_000}, '500'),
        ('/site', {'text': 'a', 'renames': [1] * 600_000}, '1,048,576'),
    )
    for path, body, limit in cases:
        answer = call('POST', path, body)
        assert answer.status_code in (400, 413), path
        assert limit in answer.json()['detail']
    answer = call('POST', '/tasks', data=nested(100_000), headers=JSON)
    assert (answer.status_code, answer.json()['detail']) == (400, limits.TOO_DEEP)


def test_an_oversized_request_does_not_fail_its_batch(call):
    specs = (TASK, TASK | {'stops': ['west'] * 20_000}, TASK | {'deadline_in_s': 600})
    batch = [{'type': 'submit', 'request_id': f'{n}', 'spec': x} for n, x in enumerate(specs)]
    answers = call('POST', '/requests', {'requests': batch}).json()['responses']
    assert [(one['request_id'], one['accepted']) for one in answers] == [
        ('owner/0', True),
        ('owner/1', False),
        ('owner/2', True),
    ]


def test_a_deeply_nested_task_is_accepted_and_listed(call):
    body = json.dumps(TASK)[:-1] + f', "parameters": {nested(600)}}}'
    assert call('POST', '/tasks', data=body, headers=JSON).status_code == 201
    (task,) = call('GET', '/tasks').json()['tasks']
    assert task['spec']['parameters'] == json.loads(nested(600))


@pytest.mark.parametrize('levels', [600, 901, 5000])
@pytest.mark.parametrize('brackets', [('{"a":', '}'), ('[', ']')])
def test_a_stored_task_of_any_depth_reaches_the_client_whole(levels, brackets):
    text = nested(levels, *brackets)
    spec = TaskSpec(kind='mission', parameters=text, steps=(Step(kind='a', parameters=text),))
    page = wire.TaskPage((wire.record_of_task(Task(id='t', request_id='r', spec=spec)),), None)
    read = wire.task_of_record(wire.decode(wire.encode(page), wire.TaskPage).tasks[0]).spec
    assert {one.parameters.replace(' ', '') for one in (read, *read.steps)} == {text}


def test_long_work_waits_for_a_stop(monkeypatch):
    monkeypatch.setattr(background, 'PRECEDENCE_S', 60.0)
    began = threading.Event()

    async def story():
        with background.stopping():
            work = asyncio.create_task(background.run(began.set))
            assert not await asyncio.to_thread(began.wait, 0.05)
        await work

    asyncio.run(story())
    assert began.is_set()
