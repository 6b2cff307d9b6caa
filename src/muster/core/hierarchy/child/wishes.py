# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots of a group want to have to themselves, and share with other groups: docks, zones,
tools.

Their leader tells the group above what it does not know yet, and has the group's own ledger follow
the word from there. A reservation that has gone from the group's ledger never comes back to it. So
that it is over may be said by any leader, however late, and stays true.
"""

from __future__ import annotations

from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import FollowTurns
from muster.core.ledger.state import Reservation
from muster.core.membership.units import UnitGrant, Wish
from muster.core.types import Instant, RobotId, Standing

_TURNS = 'turns'


class Wishes:
    """Of one group, in one term of its leader."""

    def __init__(self, replica: Replica) -> None:
        self.seen = 0
        """The newest word of the leader above."""
        self._replica = replica
        self._ledger = replica.ledger
        self._term = 0
        self._standings: dict[int, Standing] = {}
        self._docks: dict[str, tuple[RobotId, ...]] = {}

    def granted(self, grant: UnitGrant) -> None:
        """The leader above tells how robots of this group stand."""
        if grant.term > self._term:
            self._term, self.seen = grant.term, 0
            self._standings, self._docks = {}, {}
        if grant.standings is not None and grant.turns_at > self.seen:
            self.seen = grant.turns_at
            self._standings, self._docks = dict(grant.standings), grant.docks

    def unheard(self) -> tuple[Wish, ...]:
        """What the group above has yet to hear of."""
        return tuple(
            Wish(
                one.number,
                one.robot,
                one.kind,
                one.names,
                one.task_id,
                one.attempt,
                one.priority,
                one.is_inside,
                one.deadline_s,
            )
            for one in self._shared()
            if one.is_waiting and one.number not in self._standings
        )

    def through(self) -> tuple[int, ...]:
        """What it has yet to hear the end of."""
        given_out, open_ones = self._ledger.turns_taken, self._ledger.reservations
        return tuple(
            number for number in self._standings if number <= given_out and number not in open_ones
        )

    @property
    def are_in_order(self) -> bool:
        """The group's ledger gives its robots nothing that the ledger above does not, and is not
        about to. Before that, no lease counts (invariants I1 and I6)."""
        return not self._replica.is_under_way(_TURNS) and not any(
            one.is_granted and not self._standings.get(one.number, Standing.WAITS).is_granted
            for one in self._shared()
        )

    def tick(self, now: Instant) -> None:
        """Have the group's ledger follow."""
        is_later = (self._term, self.seen) > self._ledger.turns_above
        is_news = self._docks != self._ledger.docks_above
        if is_later and (is_news or any(map(self._stands_otherwise, self._shared()))):
            standings = tuple(self._standings.items())
            follow = FollowTurns(self._term, self.seen, standings, now.node, self._docks)
            self._replica.propose(_TURNS, follow)

    def _shared(self) -> list[Reservation]:
        return [one for one in self._ledger.reservations.values() if one.is_shared]

    def _stands_otherwise(self, one: Reservation) -> bool:
        standing = self._standings.get(one.number)
        return one.is_granted if standing is None else standing is not one.standing
