# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Limits how many requests of one client are unanswered at a time.

A leader reads all that it has been sent before it commits any of it, and everything unanswered is
sent again. A window keeps that work short, whatever the length of an order list.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field

import msgspec

from muster.client.jobs.runner import WINDOW, typed_request
from muster.client.ros.team_link import TeamLink
from muster.core import refusals
from muster.core.coordinator.requests.intake import MAX_REQUEST_BYTES, flaw_in_form
from muster.core.types import UNREADABLE, Request, RequestId, Response

SMALL_BYTES = 512
LARGE_BYTES = 2 * MAX_REQUEST_BYTES
"""Of the unanswered requests that are not small. To convert and to read them takes the threads
that also pass on emergency stops."""


@dataclass
class Batch:
    """Requests of one call. Each is delivered once, with its answer or with None."""

    unsent: deque[tuple[int, Request]]
    timeout: float
    deliver: Callable[[int, Response | None], None]
    is_abandoned: bool = False
    """The caller waits no more."""
    moved_at: float = field(default_factory=time.monotonic)
    """When it began, or last had an answer."""


@dataclass(frozen=True)
class _Sent:
    batch: Batch
    index: int
    request: Request
    deadline: float
    large_bytes: int


class RequestWindow:
    """Sends batches in turns, so that a cancellation does not wait behind an order list.

    `add` may be called from any thread, the rest only from the node's.
    """

    def __init__(self) -> None:
        self._batches: deque[Batch] = deque()
        self._sent: dict[RequestId, _Sent] = {}
        self._term = 0

    def add(self, batch: Batch) -> None:
        """Queue a batch."""
        self._batches.append(batch)

    def attach(self, link: TeamLink) -> None:
        """Go on with a new node."""

        def answered(response: Response) -> None:
            sent = self._sent.pop(response.request_id, None)
            link.forget(response.request_id)
            if sent is None:
                return
            link.note_answer(response)
            sent.batch.moved_at = time.monotonic()
            if not sent.batch.is_abandoned:
                sent.batch.deliver(sent.index, response)
            if self._batches and len(self._sent) <= WINDOW // 2:
                link.wake()

        link.hear_responses(answered)
        for sent in self._sent.values():
            link.desk.ask(sent.request)

    def work(self, link: TeamLink | None, now: float) -> None:
        """Give up what is overdue at steady time `now`, and send what there is room for."""
        for request_id, sent in list(self._sent.items()):
            if now >= sent.deadline or sent.batch.is_abandoned:
                del self._sent[request_id]
                if link is not None:
                    link.forget(request_id)
                sent.batch.unsent.append((sent.index, sent.request))
                _give_up(sent.batch)
        for _ in range(len(self._batches)):
            batch = self._batches.popleft()
            if batch.is_abandoned or now >= batch.moved_at + batch.timeout:
                _give_up(batch)
            elif batch.unsent:
                self._batches.append(batch)
        if link is not None:
            self._fill(link, now)
            term = link.observer.team.term if link.observer.team is not None else 0
            if term != self._term:
                self._term = term
                link.desk.hurry()
            link.send_due()

    def _fill(self, link: TeamLink, now: float) -> None:
        passed, large_bytes = 0, sum(one.large_bytes for one in self._sent.values())
        while len(self._sent) < WINDOW and passed < len(self._batches):
            batch = self._batches.popleft()
            index, request = batch.unsent[0]
            # Answers carry only the id, so a second use of one waits for the first's answer.
            size = _large_bytes(request)
            must_wait = size and (link.stops_under_way or large_bytes + size > LARGE_BYTES)
            if request.request_id in self._sent or (must_wait and size <= LARGE_BYTES):
                passed += 1
            elif isinstance(checked := _checked(request, size), str):
                batch.unsent.popleft()
                refusal = Response(request.request_id, False, '', checked, refusals.INVALID)
                batch.deliver(index, refusal)
            else:
                passed, large_bytes = 0, large_bytes + size
                batch.unsent.popleft()
                self._sent[request.request_id] = _Sent(
                    batch, index, checked, now + batch.timeout, size
                )
                link.desk.ask(checked)
            if batch.unsent:
                self._batches.append(batch)


def _large_bytes(request: Request) -> int:
    """The size of a request, or 0 if it is small or malformed."""
    try:
        size = len(msgspec.msgpack.encode(request))
    except (*UNREADABLE, TypeError, OverflowError):
        return 0
    return size if size > SMALL_BYTES else 0


def _checked(request: Request, size: int) -> Request | str:
    """What is far too large for the leader is refused here, in the leader's words."""
    return flaw_in_form(request) if size > LARGE_BYTES else typed_request(request)


def _give_up(batch: Batch) -> None:
    while batch.unsent:
        index, _ = batch.unsent.popleft()
        if not batch.is_abandoned:
            batch.deliver(index, None)
