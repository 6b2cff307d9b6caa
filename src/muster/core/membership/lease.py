# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robot's side of authority: until when it may do exclusive work (invariants I1 and I6).

A lease runs from *before* the heartbeat that the leader acknowledges was sent, on the robot's own
steady clock, so it is never longer than the robot thinks, however slow the network is.

The proof in docs/design/leases.md needs each vote to report when its voter last followed a leader.
It also lists the special cases.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.membership.messages import Grant

MAX_WAITING = 64
"""Grants kept for a ledger that lags: more than are sent in a lease, so that one that moves on,
however late, finds the old ones it needs."""


class AuthorityLease:
    """Collects grants; a grant counts when the ledger has been applied as far as it says."""

    def __init__(self) -> None:
        self.granted_until = -math.inf
        """The end of the ordinary lease."""
        self._extended_until = -math.inf
        self._covers_work: Callable[[], bool] | None = None
        """Tells whether the extension holds for what the body is doing now."""
        self._waiting: list[Grant] = []

    def granted(self, grant: Grant, applied_index: int, now: float) -> None:
        """Take a grant; one from the future of this robot's clock is not its own and is
        ignored."""
        if grant.heard_at > now:
            return
        self._waiting.append(grant)
        self.applied(applied_index)

    def applied(self, applied_index: int) -> None:
        """The ledger has been applied up to `applied_index`."""
        if not self._waiting:
            return
        still_waiting = []
        for grant in self._waiting:
            if grant.commit_index > applied_index:
                still_waiting.append(grant)
            else:
                self.granted_until = max(self.granted_until, grant.heard_at + grant.lease_s)
        self._waiting = still_waiting[-MAX_WAITING:]

    def extend(
        self, until: float, now: float, covers_work: Callable[[], bool] | None = None
    ) -> bool:
        """Take a crossing that the robot's ledger records. Returns False if the ordinary lease
        has lapsed, because a group above may then have taken the robot's work already."""
        if now >= self.granted_until:
            return False
        self._extended_until, self._covers_work = until, covers_work
        return True

    def end_extension(self) -> None:
        """Go by the ordinary lease again."""
        self._extended_until, self._covers_work = -math.inf, None

    def give_up(self, now: float) -> None:
        """End the lease at once."""
        self.granted_until = min(self.granted_until, now)
        self.end_extension()
        self._waiting.clear()

    def remaining(self, now: float) -> float:
        """[s] of authority left; 0 when it has lapsed."""
        return max(0.0, self.expires_at() - now)

    def expires_at(self) -> float:
        if self._covers_work is not None and not self._covers_work():
            return self.granted_until
        return max(self.granted_until, self._extended_until)
