# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Requests that this robot has heard and that the ledger does not hold yet.

Operators publish to everybody, so the leader has usually heard a request itself; what it has not
answered after a moment is forwarded, again and again while leaders change. A robot that knows no
leader keeps requests for a while: an election takes a second, and the operator repeats what stays
unanswered for longer.

To keep a burst from delaying the leader's heartbeats, a robot buffers at most 2,048 requests and
forwards the oldest 32 ten times a second. A pause or cancellation queues with the others; `muster
estop` bypasses the queue.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from itertools import islice

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.wire import RequestForwarded
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.ledger.ledger import Ledger
from muster.core.operations.table import operation_of
from muster.core.types import Request, RequestId, RobotId

CAPACITY = 2048
FIRST_FORWARD_S = 0.3
"""The leader is given this long to answer what it has heard itself."""
REPEAT_S = 1.0
KEEP_S = 30.0
AT_ONCE = 32
"""Only so many requests, the oldest, are forwarded. A leader that is late with a thousand is
most likely busy with them: to hear them again from every robot would cost it its office."""
PAUSE_S = 0.1
"""[s] between looks at whether answers have made room for others."""


@dataclass
class _Letter:
    request: Request
    heard_at: float
    due: float


class Mailroom:
    """Bounded: when it is full, the oldest request is dropped, and its operator will repeat it."""

    def __init__(self, me: RobotId, outbox: Outbox) -> None:
        self._me = me
        self._outbox = outbox
        self._letters: dict[RequestId, _Letter] = {}
        """The oldest first."""
        self._due = math.inf
        """When the first of them is to be forwarded, or earlier."""

    def keep(self, request: Request, ledger: Ledger, now: float) -> None:
        """Unless the ledger has it, or never will. Leaders keep them too: they may be deposed."""
        is_known = request.request_id in self._letters or ledger.recall_request(request.request_id)
        operation = operation_of(request)
        if is_known or not operation.is_forwarded or flaw_in_form(request):
            return
        if not ledger.all_have(operation.feature_for(request)):
            return  # a leader of an earlier release would misread it; the operator repeats it
        while len(self._letters) >= CAPACITY:
            del self._letters[next(iter(self._letters))]
        due = now + FIRST_FORWARD_S * self._outbox.slowdown
        self._letters[request.request_id] = _Letter(request, now, due)
        self._due = min(self._due, due)

    def settled(self, request_id: RequestId) -> None:
        """The ledger holds the answer."""
        self._letters.pop(request_id, None)

    def tick(self, leader: RobotId, ledger: Ledger, now: float) -> None:
        """Forward what is due to a leader that is not this robot."""
        if not self._letters:
            return
        self._drop_old(now)
        if leader in ('', self._me) or now < self._due:
            return
        for request_id in [one for one in self._letters if one in ledger.requests]:
            del self._letters[request_id]
        oldest = list(islice(self._letters.values(), AT_ONCE))
        for letter in oldest:
            if now >= letter.due:
                letter.due = now + REPEAT_S * self._outbox.slowdown
                self._outbox.send(leader, RequestForwarded(letter.request))
        self._due = min((letter.due for letter in oldest), default=math.inf)
        if len(self._letters) > AT_ONCE:
            self._due = now + PAUSE_S

    def next_tick(self, leader: RobotId) -> float:
        """Steady time at which something is to be forwarded; inf when nothing is."""
        return self._due if self._letters and leader not in ('', self._me) else math.inf

    def kept(self) -> tuple[Request, ...]:
        """For a robot that has become the leader."""
        return tuple(letter.request for letter in self._letters.values())

    def _drop_old(self, now: float) -> None:
        while self._letters:
            request_id, letter = next(iter(self._letters.items()))
            if now - letter.heard_at <= KEEP_S:
                return
            del self._letters[request_id]
