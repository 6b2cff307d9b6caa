# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The HTTP status of a refusal follows from its code, whatever its reason says."""

import pytest

from muster import Client
from muster.api.problems import refused
from muster.client import RefusedError
from muster.core.types import Response

from .test_server import TASK


def test_the_teams_refusals_have_their_codes(server, call):
    key = {'Idempotency-Key': 'one'}
    assert call('POST', '/tasks', TASK, headers=key).ok
    answers = [
        call('POST', '/tasks', TASK | {'priority': 7}, headers=key),
        call(
            'PATCH',
            '/tasks/task_0001',
            {'priority': 2},
            headers={'If-Match': '"0123456789abcdef"'},
        ),
        call('POST', '/tasks', TASK | {'stops': ['moon']}),
        call('POST', '/tasks/task_0001/resume'),
        call('POST', '/tasks/task_0099/cancel'),
        call('DELETE', '/schedules/never'),
        call('DELETE', '/jobs/never'),
        call('POST', '/rollouts/never/pause'),
    ]
    assert [(one.status_code, one.json()['code']) for one in answers] == [
        *((422, 'id_reused'), (412, 'revision_changed'), (409, 'invalid'), (409, 'conflict')),
        *[(404, 'not_found')] * 4,
    ]
    with Client(server.url, token=server.owner_token) as team, pytest.raises(RefusedError) as no:
        team.cancel('task_0099')
    assert no.value.code == 'not_found'


@pytest.mark.parametrize(
    ('reason', 'code', 'status'),
    [
        ('there is no task like it', 'invalid', 409),
        ('gibt es nicht', 'not_found', 404),
        ('revision: 3', 'of_a_later_release', 409),
        ('task_0001 is DONE already', '', 409),
    ],
)
def test_the_code_decides_and_not_the_reason(reason, code, status):
    assert refused(Response('r', False, '', reason, code)).problem.status == status
