# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whose turn it is at what units share, kept by the leader above them.

The ledger has the queues; this brings into it what the units' robots ask for, and tells each unit
how its robots stand whenever that has changed. If there is a group above, the queues are further
up, and this ledger is one on the way.

With several squads, the queues are in the top ledger, which outlives any squad. A robot proceeds
only when its own squad has committed that ledger's decision. The top ledger passes a resource on
in only two cases:

- The squad reports that the reservation has ended. Reservation numbers are never reused and an
  ended reservation never returns, so the report stays true even if it is late or comes from a
  deposed leader. A leader whose ledger does not yet know the number reports nothing.
- The squad is lost, so all its leases have expired. It gets no new lease until its ledger has
  dropped the reservation.

Decisions from the parent carry their term and log index, and squads ignore older ones. A deposed
leader cannot undo its successor's decision.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection
from dataclasses import dataclass, field

from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.resources import reservations_from
from muster.core.membership.units import UnitReport
from muster.core.types import GroupId, Instant, RobotId, Standing


@dataclass(frozen=True)
class Word:
    """What a unit hears of what all share."""

    standings: tuple[tuple[int, Standing], ...] = ()
    """How its robots stand, by the numbers of their reservations there."""
    docks: dict[str, tuple[RobotId, ...]] = field(default_factory=dict)
    """Who wants each dock, of all units, in the order of their turns."""


class Turns:
    """Seen to by one leader in one term.

    Parameters
    ----------
    units : tells the members of the group.
    is_top : there is no group above, so this ledger says whose turn it is.
    """

    def __init__(
        self, replica: Replica, units: Callable[[], Collection[GroupId]], is_top: bool
    ) -> None:
        self._replica = replica
        self._ledger = replica.ledger
        self._is_top = is_top
        self._looked_at = 0
        self._units = units
        self._told: dict[GroupId, tuple[int, Word]] = {}
        """What there is to hear for each unit, and since which entry of the ledger."""

    def reported(self, report: UnitReport, now: Instant) -> None:
        """A unit tells what its robots want, and what they are through with."""
        if not (report.wishes or report.through):
            return
        unit = report.unit
        known = reservations_from(self._ledger, unit)
        for number in report.through:
            if number in known:
                free = FreeResources(known[number].robot, known[number].number, now.node)
                self._replica.propose(f'free {unit} {number}', free)
        for wish in report.wishes:
            if wish.number not in known:
                reserve = ReserveResources(
                    wish.robot,
                    wish.kind,
                    wish.names,
                    wish.task_id,
                    wish.attempt,
                    wish.priority,
                    wish.is_inside,
                    now.node,
                    is_shared=not self._is_top,
                    unit=unit,
                    number=wish.number,
                    deadline_s=wish.deadline_s,
                )
                self._replica.propose(f'reserve {unit} {wish.number}', reserve)

    def update(self) -> set[GroupId]:
        """Look at the ledger if it has changed; returns units that have something to hear."""
        index = self._replica.applied_index
        if index == self._looked_at:
            return set()
        self._looked_at = index
        standings: dict[GroupId, list[tuple[int, Standing]]] = defaultdict(list)
        for one in self._ledger.reservations.values():
            standings[one.unit].append((one.number_there, one.standing))
        docks = self._ledger.queues()
        words = {unit: Word(tuple(standings[unit]), docks) for unit in self._units()}
        changed = {unit for unit, word in words.items() if word != self._word_for(unit)[1]}
        self._told.update({unit: (index, words[unit]) for unit in changed})
        return changed

    def news_for(self, report: UnitReport) -> tuple[int, Word | None]:
        """Since when it is so, and what; None if that is known to whoever sent the report."""
        since, word = self._word_for(report.unit)
        seen = report.turns_seen if report.orders_term == self._replica.raft.term else 0
        return since, word if since > seen else None

    def _word_for(self, unit: GroupId) -> tuple[int, Word]:
        return self._told.get(unit, (0, Word()))
