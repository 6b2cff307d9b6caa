# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts and ends a group member's leadership, and keeps requests until a leader has answered."""

from __future__ import annotations

from collections.abc import Callable
from typing import Generic, TypeVar

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.leader.leader_term import LeaderTerm
from muster.core.coordinator.requests.mailroom import Mailroom
from muster.core.ledger.ledger import Applied
from muster.core.types import Instant, Request, RobotId

Term = TypeVar('Term', bound=LeaderTerm)


class LeaderRole(Generic[Term]):
    """Of one member of one Raft group.

    Parameters
    ----------
    begin : makes the object for a term that this member has won.
    """

    def __init__(self, me: RobotId, outbox: Outbox, begin: Callable[[], Term]) -> None:
        self.term: Term | None = None
        """None unless this member leads."""
        self._mailroom = Mailroom(me, outbox)
        self._begin = begin

    def follow(self, replica: Replica, now: Instant) -> bool:
        """Begin or end a term as Raft has decided; returns whether one has just begun."""
        if not replica.is_leader:
            if self.term is not None:
                self.term.end()
            self.term = None
        elif self.term is None:
            self.term = self._begin()
            for request in self._mailroom.kept():
                self.term.requested(request, now)
            return True
        return False

    def requested(self, request: Request, replica: Replica, now: Instant) -> None:
        """An operator's request is kept until the ledger shows its answer."""
        self._mailroom.keep(request, replica.ledger, now.steady)
        self.forwarded(request, now)

    def forwarded(self, request: Request, now: Instant) -> None:
        """Another member keeps this request, and will repeat it."""
        if self.term is not None:
            self.term.requested(request, now)

    def applied(self, result: Applied, is_news: bool) -> None:
        """A command took effect; `is_news` unless it is replayed from the log."""
        if result.response is not None:
            self._mailroom.settled(result.response.request_id)
        if self.term is not None and is_news:
            self.term.applied(result)

    def forward_due(self, leader: RobotId, replica: Replica, now: Instant) -> None:
        """Send the leader those requests whose answer is late."""
        self._mailroom.tick(leader, replica.ledger, now.steady)

    def next_tick(self, leader: RobotId) -> float:
        """Steady time at which `forward_due` is next needed."""
        return self._mailroom.next_tick(leader)
