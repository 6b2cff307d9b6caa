# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The conversation with RMF's tools: each request gets one answer, in the time that they wait.

It does no I/O and has no clock. Its owner hands in what is heard from both sides, asks the team
for what `hear` and `answered` return, and sends what it finds in `outbox`.

RMF's tools leave old requests latched. During its first 10 s, the adapter therefore refuses
requests older than 60 s, and ignores those older than 10 minutes.

With `--beside-dispatcher`, task ids begin with the fleet's name, as in `humanoids.task_0001`, and
a bare id gets no answer.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import msgspec

from muster.core.ledger.task import Task
from muster.core.types import Interrupt, Request, RequestId, Response, Submit
from muster.extensions.open_rmf.rules.errors import Fault, RequestError, error_of
from muster.extensions.open_rmf.rules.requests import TOKEN, Fleet, request_of
from muster.extensions.open_rmf.rules.states import task_state

PATIENCE_S = 4.5
"""RMF's scripts and its api-server wait for 5 s."""
SENDER = 'open-rmf/'
"""Before the ids of RMF's requests: the team's events tell by it who asked."""
REMEMBERED = 1000
"""Answers that are given again when a request is heard again."""


@dataclass(frozen=True)
class _Open:
    request: Request
    rmf_id: RequestId
    fleet: Fleet


@dataclass
class ApiDesk:
    """Requests of RMF's tools, and what was answered."""

    outbox: list[tuple[RequestId, str]] = field(default_factory=list)
    """Answers to be sent, as JSON."""
    _open: dict[RequestId, _Open] = field(default_factory=dict)
    """By the id under which the team is asked."""
    _answers: dict[RequestId, str] = field(default_factory=dict)

    def hear(self, request_id: RequestId, text: str, fleet: Fleet) -> Request | None:
        """What the team is to be asked for because of a request, if anything."""
        if request_id in self._answers:
            self.outbox.append((request_id, self._answers[request_id]))
            return None
        if any(one.rmf_id == request_id for one in self._open.values()):
            return None
        try:
            request = request_of(f'{SENDER}{request_id}', text, fleet)
        except RequestError as error:
            self._settle(request_id, _failure(error.fault, str(error)))
            return None
        if request is not None:
            self._open[request.request_id] = _Open(request, request_id, fleet)
        return request

    def answered(self, response: Response) -> None:
        """Take the team's answer."""
        one = self._open.pop(response.request_id, None)
        if one is None:
            return
        request, fleet = one.request, one.fleet
        if not response.accepted:
            answer = _failure(Fault.REFUSED, response.reason)
        elif isinstance(request, Submit):
            task = Task(
                id=response.task_id,
                request_id=response.request_id,
                spec=request.spec,
                submitted_at=fleet.now,
            )
            answer = {'success': True, 'state': task_state(task, fleet.name, fleet.prefix)}
        elif isinstance(request, Interrupt) and request.is_interrupted:
            answer = {'success': True, 'token': TOKEN}
        else:
            answer = {'success': True}
        self._settle(one.rmf_id, answer)

    def unanswered(self, request_id: RequestId) -> None:
        """The team has not answered in time. That is passed on, but not remembered: asking again
        under the same id finds out, and does nothing twice."""
        self.turn_away(
            self._open.pop(request_id).rmf_id,
            'the team has not answered: it may or may not have been done. Asking again with '
            'the same request_id does not do it twice',
        )

    def turn_away(self, request_id: RequestId, why: str) -> None:
        """Answer that it cannot be told now; the next time it may."""
        self.outbox.append((request_id, _text(_failure(Fault.UNKNOWN, why))))

    def _settle(self, request_id: RequestId, answer: dict[str, Any]) -> None:
        self._answers[request_id] = _text(answer)
        if len(self._answers) > REMEMBERED:
            del self._answers[next(iter(self._answers))]
        self.outbox.append((request_id, self._answers[request_id]))


def _failure(fault: Fault, detail: str) -> dict[str, Any]:
    return {'success': False, 'errors': [error_of(fault, detail)]}


def _text(answer: dict[str, Any]) -> str:
    return msgspec.json.encode(answer).decode()
