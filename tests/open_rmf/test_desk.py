# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One request, one answer, in time."""

from __future__ import annotations

import json

from muster.core.types import Response, Submit, asked_by
from muster.extensions.open_rmf.rules.desk import ApiDesk

from .tools import FLEET, dispatch

PATROL = dispatch('patrol', {'places': ['dock']})


def test_a_task_is_answered_with_its_state_and_again_when_asked_again() -> None:
    desk = ApiDesk()
    request = desk.hear('r', PATROL, FLEET)
    assert isinstance(request, Submit)
    assert asked_by(request.request_id) == 'open-rmf'
    assert desk.hear('r', PATROL, FLEET) is None, 'it is under way'
    desk.answered(Response('somebody_elses', True, 'task_0006'))
    assert desk.outbox == []
    desk.answered(Response('open-rmf/r', True, 'task_0007'))
    ((request_id, text),) = desk.outbox
    answer = json.loads(text)
    assert (request_id, answer['success']) == ('r', True)
    assert answer['state']['booking']['id'] == 'task_0007'
    assert desk.hear('r', PATROL, FLEET) is None
    assert desk.outbox == [('r', text)] * 2


def test_a_refusal_has_the_reason_of_the_team() -> None:
    desk = ApiDesk()
    desk.hear('r', PATROL, FLEET)
    desk.answered(Response('open-rmf/r', False, reason="the roadmap has no place 'dock'"))
    answer = json.loads(desk.outbox[0][1])
    assert not answer['success']
    assert answer['errors'][0]['detail'] == "the roadmap has no place 'dock'"


def test_what_cannot_be_translated_never_reaches_the_team() -> None:
    desk = ApiDesk()
    assert desk.hear('r', 'no JSON', FLEET) is None
    assert not json.loads(desk.outbox[0][1])['success']


def test_a_team_that_is_silent_is_answered_for_and_may_be_asked_again() -> None:
    desk = ApiDesk()
    desk.hear('r', PATROL, FLEET)
    desk.unanswered('open-rmf/r')
    assert 'may or may not' in desk.outbox[0][1]
    assert isinstance(desk.hear('r', PATROL, FLEET), Submit)
