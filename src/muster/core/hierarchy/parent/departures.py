# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a robot leaves a team of several squads.

1. The team's ledger lists it in `Duty.leaving`, which every group copies.
2. Each group takes its work and its vote, and then reports it as released. A lost unit is not
   waited for, since its authority has ended.
3. The team's ledger moves it to `Duty.left`, and keeps its floor. Its squad then forgets it.

The ledger keeps the name until a robot joins under it, so a robot that was switched off meanwhile
learns that it has left. A squad whose last robot has left is dissolved, and another squad of the
same parent admits robots that name it. If that parent has no robots either, a newcomer's team file
must name another squad.

A dismissed robot hands over its votes in every group. The ledger keeps its name, so a robot that
was switched off learns that it has left.
"""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.requests.together import Crews
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.ledger.commands import DissolveUnit, NoteDepartures
from muster.core.ledger.robots import may_still_work
from muster.core.types import GroupId, Instant, RobotId


class Departures:
    """For one term of a group's leader."""

    def __init__(
        self,
        config: CoordinatorConfig,
        group: UpperGroup,
        replica: Replica,
        attendance: Attendance,
    ) -> None:
        team, self._config = config.team, config
        self._is_top = group.name == team
        self._is_of_squads = not any(unit.startswith(f'{team}_') for unit in group.units)
        self._group, self._attendance = group, attendance
        self._replica, self._ledger = replica, replica.ledger

    def released(self) -> dict[RobotId, int]:
        """The dismissed robots that neither this group nor any beneath it still needs."""
        raft, summaries = self._replica.raft, self._attendance.summaries
        is_last = not self._is_top and len(raft.membership.voters) == 1
        return {
            robot: number
            for robot, number in self._ledger.duty.leaving.items()
            if not raft.is_changing
            and not may_still_work(self._ledger, robot)
            and (is_last or not raft.membership.is_voter(robot))
            and all(
                unit in summaries and summaries[unit].released.get(robot) == number
                for unit in filter(self._ledger.is_present, self._attendance.units)
            )
        }

    def tick(self, crews: Mapping[GroupId, Crews], now: Instant) -> None:
        """Record what has become of dismissed robots, given the squads of each unit."""
        ledger, duty = self._ledger, self._ledger.duty
        squads = {squad: crew for some in crews.values() for squad, crew in some.items()}
        for unit, founders in self._group.units.items() if self._is_of_squads else ():
            if unit not in squads and duty.left.keys() >= set(founders):
                squads[unit] = {}
        for unit in self._attendance.units:
            is_over = not (ledger.is_present(unit) or self._attendance.is_alive(unit, now))
            if squads.get(unit) == {} and is_over and not ledger.is_dissolved(unit):
                dissolve = DissolveUnit(unit, 'all its robots have left', now.node)
                self._replica.propose(f'dissolve {unit}', dissolve)
        if not self._is_top:
            return
        heirs = dict(duty.heirs)
        for siblings in [squads] if self._is_of_squads else crews.values():
            if heir := next((squad for squad, crew in siblings.items() if crew), ''):
                heirs |= {squad: heir for squad, crew in siblings.items() if not crew}
        heirs = {squad: heir for squad, heir in heirs.items() if not squads.get(squad)}
        gone = tuple(self.released())
        back = tuple(robot for crew in squads.values() for robot in crew if robot in duty.left)
        if gone or back or heirs != duty.heirs:
            note = NoteDepartures(gone, back, heirs, now.node, keeps_floor=True)
            self._replica.propose('departures', note)
