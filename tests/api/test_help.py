# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Requests for help through the API and the client."""

import math

import pytest

from muster import Client
from muster.client import AccessError, InvalidRequestError, NotFoundError, RefusedError
from muster.core.types import TaskState
from muster.runtime.access.operators import Right


@pytest.fixture
def people(server):
    """Two operators and an observer, and a robot that asks."""
    rights = {'ann': Right.OPERATOR, 'bob': Right.OPERATOR, 'eve': Right.OBSERVER}
    ann, bob, eve = (Client(server.url, token=server.token(*one)) for one in rights.items())
    with ann, bob, eve:
        server.team.inject('mend', 'r1')
        ann.submit('ask', ['a'])
        server.team.run_until(server.team.client.help_requests)
        yield ann, bob, eve


def test_an_observer_sees_the_request_and_the_picture_but_cannot_act(people, call):
    *_, eve = people
    (asked,) = eve.help_requests()
    assert (asked.robot, asked.reason) == ('r1', '<b>locked</b>')
    assert [one['id'] for one in call('GET', '/help').json()['requests']] == [asked.id]
    assert eve.help_picture('r1').data.startswith(b'\xff\xd8')
    assert any(asked.reason in one for one in eve.explain(asked.task_id).waits_for)
    with pytest.raises(NotFoundError):
        eve.help_picture('r/2')
    with pytest.raises(AccessError):
        eve.answer_help('r1', 'done')
    with pytest.raises(AccessError):
        eve.drive('r1', 0.1)


def test_only_the_person_who_took_a_request_drives_and_answers_and_all_is_recorded(people, server):
    ann, bob, _ = people
    ann.answer_help('r1', 'take')
    for act in (lambda: bob.drive('r1', 0.1), lambda: bob.answer_help('r1', 'done')):
        with pytest.raises(RefusedError):
            act()
    server.team.run(1.0)
    before = server.team.pose('r1')
    assert ann.drive('r1', 0.2, ticket=ann.drive('r1').ticket).is_obeyed
    server.team.run(1.0)
    assert server.team.pose('r1').x > before.x + 0.02
    task_id = ann.answer_help('r1', 'done').task_id
    assert (ann.wait(task_id, 5).state, ann.help_requests()) == (TaskState.DONE, [])
    acts = [one for one in ann.actions() if one.operation == 'answer_help']
    assert [(one.by, one.arguments['action'], one.accepted) for one in acts] == [
        ('ann', 'take', True),
        ('bob', 'done', False),
        ('ann', 'done', True),
    ]
    assert next(ann.events('0', 30.0, kinds='help_answered')).data['by'] == 'ann'


@pytest.mark.parametrize(
    ('path', 'body', 'status'),
    [
        ('r1/help', {'action': 'retry'}, 200),
        ('r1/help', {'action': 'dance'}, 400),
        ('r2/help', {'action': 'retry'}, 404),
        ('r1/help', {'action': 'retry', 'id': 'older'}, 409),
        ('r1/drive', {'vx': 1e308}, 400),
        ('r1/drive', {'vx': 0.1, 'ticket': '\0'}, 400),
        ('r1/drive', {'vx': 0.1}, 409),
    ],
)
def test_the_status_of_a_call_says_what_is_wrong(people, call, path, body, status):
    assert call('POST', f'/robots/{path}', body).status_code == status


def test_the_client_refuses_what_cannot_be_sent(people):
    ann = people[0]
    for act in (lambda: ann.drive('r1', math.nan), lambda: ann.answer_help('r1', 'dance')):
        with pytest.raises(InvalidRequestError):
            act()
