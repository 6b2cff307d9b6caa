# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sessions of Open-RMF's door and lift supervisors, which never expire."""

from __future__ import annotations

from muster.core.types import RobotId
from muster.execution.building_status import DoorSession, Needs


class Supervisors:
    """Takes robots' needs as their ROS nodes would send them."""

    def __init__(self) -> None:
        self.lifts: set[str] = set()
        """Those that are in the team's session."""
        self._doors: dict[tuple[str, RobotId], int] = {}
        self._asked: dict[RobotId, Needs] = {}

    @property
    def doors(self) -> frozenset[DoorSession]:
        return frozenset(DoorSession(*key, stamp) for key, stamp in self._doors.items())

    def ask(self, robot: RobotId, needs: Needs, now: float) -> None:
        """Begin or renew the sessions that a robot needs, and end those that it gives up."""
        before, self._asked[robot] = self._asked.get(robot, Needs()), needs
        for door in before.doors - needs.doors:
            self._doors.pop((door, robot), None)
        self._doors.update({(door, robot): round(now * 1e9) for door in needs.doors})
        for one in needs.abandoned_doors & self.doors:
            del self._doors[one.door, one.requester]
        self.lifts -= {before.lift, *needs.abandoned_lifts}
        self.lifts |= {needs.lift} - {''}

    def lose(self, robot: RobotId) -> None:
        """A robot's process has died. The next will not know what this one had asked for."""
        self._asked.pop(robot, None)
