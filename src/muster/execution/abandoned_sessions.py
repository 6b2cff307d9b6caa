# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the sessions that a dead or restarted robot has left at a building's supervisors.

Open-RMF's supervisors never end a session by themselves. Ending one lets a door close or a lift
leave, so the team does it only where the traffic controller knows that no body can be.

Sessions also stay while the team has no leader, or a member that does not reserve floor.
"""

from __future__ import annotations

from collections.abc import Callable

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.config import LAPSE_S
from muster.core.floor.messages import Strip
from muster.execution.building_status import BuildingStatus, DoorSession

ABANDONED_S = 2 * LAPSE_S + 1.0
"""[s] for which a session must be unused. Every valid grant is then younger than the moment at
which the controller missed the session's robot, or heard that it had reserved the lift."""


class AbandonedSessions:
    """As one robot sees them.

    Parameters
    ----------
    may_block : whether a body on a strip may be in the way of a door.
    """

    def __init__(self, may_block: Callable[[Strip, str], bool]) -> None:
        self.doors: frozenset[DoorSession] = frozenset()
        self.lifts: frozenset[str] = frozenset()
        self._may_block = may_block
        self._door_since: dict[DoorSession, float] = {}
        self._lift_since: dict[str, float] = {}

    def update(
        self, status: BuildingStatus, permit: GrantFloor | None, own_lift: str, now: float
    ) -> None:
        """Look again.

        Parameters
        ----------
        own_lift : the lift that this robot calls or stands in.
        now : [s] on the clock of the permit.
        """
        grant = permit.grant if permit is not None and now < permit.until else None
        self._door_since = {one: self._door_since.get(one, now) for one in status.door_sessions}
        if grant is None or grant.unheard is None:
            self.doors, self.lifts, self._lift_since = frozenset(), frozenset(), {}
            return
        unused = status.lift_sessions - {own_lift, *grant.lifts_in_use}
        self._lift_since = {lift: self._lift_since.get(lift, now) for lift in unused}
        self.lifts = frozenset(x for x, at in self._lift_since.items() if now - at > ABANDONED_S)
        self.doors = frozenset(
            one
            for one, at in self._door_since.items()
            if now - at > ABANDONED_S
            and not any(self._may_block(strip, one.door) for strip in grant.unheard)
        )
