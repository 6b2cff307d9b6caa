# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a robot's reservations of aisles in line with what its body needs.

The body may use a slot only while the ledger grants it and the lease runs. Reservations never
change, so a robot frees the floor behind it by reserving the rest anew and returning the whole. It
does so only when somebody waits. A slot is returned once the body has seen it withdrawn.
"""

from __future__ import annotations

from muster.core.coordinator.base.claims import Claims
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import AISLE, Reservation
from muster.core.traffic.guide import Demand, Permit
from muster.core.traffic.slots import Slot
from muster.core.types import RobotId, Standing, TaskId

ANSWER_S = 0.4
"""[s] after which a request that still waits counts as refused: with squads, the ledger shows it
before the group above has answered."""


class AisleClaims:
    """One robot's."""

    def __init__(self, me: RobotId, ledger: Ledger, claims: Claims) -> None:
        self._me = me
        self._ledger = ledger
        self._claims = claims
        self._over: set[Reservation] = set()
        self._first_seen: dict[int, float] = {}
        self._asked: frozenset[Slot] = frozenset()

    def tick(
        self, demand: Demand, purpose: tuple[TaskId, int, int], has_authority: bool, now: float
    ) -> Permit:
        """Make the claims that are due, and return what the body may use.

        Parameters
        ----------
        purpose : task, attempt and priority of the body's work.
        """
        mine = self._mine()
        self._first_seen = {one.number: self._first_seen.get(one.number, now) for one in mine}
        self._over = {one for one in self._over if _is_among(one, mine)}
        mine = [one for one in mine if not _is_among(one, self._over)]
        granted = {name for one in mine if one.is_granted for name in one.names}
        # Two robots that wait outside with a part of their passage could wait for each other.
        may_keep_wanted = demand.is_inside or demand.wants <= granted
        used = demand.needs | demand.wants if may_keep_wanted else demand.needs
        held: frozenset[Slot] = frozenset()
        waiting: Reservation | None = None
        rest: frozenset[Slot] = frozenset()
        for one in reversed(mine):
            names = frozenset(one.names)
            if one.is_granted and not self._yields(one, demand) and (names & used) - held:
                held |= names
                if one.standing is not Standing.HAS and names - used:
                    rest = names & used
            elif one.is_waiting and waiting is None and self._serves(one, demand):
                waiting = one
            else:
                self._over.add(one)
        is_missing = not demand.wants <= held and not (
            waiting and demand.wants <= {*waiting.names}
        )
        self._ask(
            demand.wants if is_missing else frozenset() if waiting else rest, demand, purpose
        )
        if not has_authority:
            return Permit(has_lapsed=True)
        is_refused = waiting is not None and now - self._first_seen[waiting.number] >= ANSWER_S
        return Permit(held, frozenset(waiting.names if waiting and is_refused else ()))

    def release(self) -> None:
        """The body has seen the newest permit: return what that leaves out."""
        for one in sorted(self._over, key=lambda one: one.number):
            self._claims.make(FreeResources(self._me, one.number))

    def _mine(self) -> list[Reservation]:
        everybody = self._ledger.reservations.values()
        return [one for one in everybody if one.robot == self._me and one.kind == AISLE]

    def _yields(self, one: Reservation, demand: Demand) -> bool:
        """A robot that stands in the aisle goes before one that has not entered."""
        return one.standing is Standing.IN_THE_WAY and not demand.is_inside and not demand.needs

    def _serves(self, one: Reservation, demand: Demand) -> bool:
        """A waiting reservation is for the body's next passage, or for the rest of this one."""
        if not demand.wants:
            return bool(demand.needs) and demand.needs <= set(one.names)
        return demand.wants <= set(one.names) and one.is_inside >= demand.is_inside

    def _ask(
        self, slots: frozenset[Slot], demand: Demand, purpose: tuple[TaskId, int, int]
    ) -> None:
        if slots != self._asked:
            self._asked = slots
            self._claims.withdraw(ReserveResources, AISLE)
        if slots:
            names = tuple(sorted(slots))
            self._claims.make(ReserveResources(self._me, AISLE, names, *purpose, demand.is_inside))


def _is_among(one: Reservation, others: set[Reservation] | list[Reservation]) -> bool:
    """Numbers alone do not tell: they start again when the robot moves to another squad."""
    return any((one.number, one.names) == (other.number, other.names) for other in others)
