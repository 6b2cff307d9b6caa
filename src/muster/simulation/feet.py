# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a simulated body gets through a roadmap with zones: leg by leg, and not where it may not.

Without zones nobody can tell where a body is between the beginning and the end of its work, and
none of this is used.
"""

from __future__ import annotations

import itertools
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from muster.core.coordinator.effects import ClearZone
from muster.core.coordinator.events import Whereabouts
from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, RobotId
from muster.simulation.agenda import Agenda
from muster.simulation.battery import Battery
from muster.simulation.traffic import TrafficReferee

DWELL_M = 3.0
"""[m] of walking that the work at a stop takes as long as."""
HALT_S = 0.2
"""A body on its legs does not stand still at once."""


@dataclass(frozen=True)
class _Leg:
    """A way in a straight line, or the work at a stop."""

    middle: Pose2D
    end: Pose2D
    zone: str
    metres: float


class Feet:
    """Of one body.

    Parameters
    ----------
    on_moved : called with every pose that it comes to, and when it has to wait.
    """

    def __init__(
        self,
        robot: RobotId,
        pose: Pose2D,
        roadmap: Roadmap,
        zones: Zones,
        agenda: Agenda,
        battery: Battery,
        referee: TrafficReferee,
        on_moved: Callable[[Pose2D], None],
    ) -> None:
        self.awaits = ''
        """The zone that it stands and waits for."""
        self._robot = robot
        self._pose = pose
        self._roadmap = roadmap
        self._zones = zones
        self._agenda = agenda
        self._battery = battery
        self._referee = referee
        self._on_moved = on_moved
        self._legs: deque[_Leg] = deque()
        self._stride = 0
        """Grows with every leg that is begun, done or broken off."""
        self._pace_s = 0.0
        """[s/m]"""
        self._watts = 0.0
        self._then: Callable[[], None] = lambda: None
        self._cleared = ''
        self._heard = 0
        referee.comes_to(robot, zones.at(pose))

    @property
    def is_moving(self) -> bool:
        """It is on a way, or at work on one, and does not wait."""
        return bool(self._legs) and not self.awaits

    def whereabouts(self) -> Whereabouts:
        """What it tells its coordinator."""
        here = self._zones.at(self._pose)
        ahead = (leg.zone for leg in itertools.islice(self._legs, 2) if leg.zone)
        return Whereabouts(here or next(ahead, ''), bool(here), self._heard)

    def go(
        self, goals: Sequence[Pose2D], lasts_s: float, watts: float, then: Callable[[], None]
    ) -> None:
        """Visit all goals in so many seconds, plus those of waiting."""
        here = self._pose
        self._legs.clear()
        for goal in goals or (here,):
            for pose in self._roadmap.route(here, goal):
                self._legs.append(self._leg(here, pose))
                here = pose
            self._legs.append(_Leg(here, here, self._zones.at(here), DWELL_M))
        self._pace_s = lasts_s / sum(leg.metres for leg in self._legs)
        self._watts, self._then = watts, then
        self._set_out()

    def halt(self) -> None:
        """Stand still and forget the way."""
        self._legs.clear()
        self._stride += 1
        self.awaits = ''
        self._referee.stands(self._robot)

    def clear(self, word: ClearZone) -> None:
        """Obey the coordinator."""
        self._cleared, self._heard = word.zone, word.order
        if self.awaits:
            self._set_out()
        elif self._legs and self._legs[0].zone not in ('', word.zone):
            self._wait(self._legs[0].zone)
            stride = self._stride
            self._agenda.after(HALT_S, lambda: self._stand_still(stride))

    def forget(self) -> None:
        """Another process commands the body."""
        self._cleared, self._heard = '', 0

    def _leg(self, start: Pose2D, end: Pose2D) -> _Leg:
        middle = Pose2D((start.x + end.x) / 2, (start.y + end.y) / 2)
        metres = abs(end.x - start.x) + abs(end.y - start.y)
        zone = self._zones.at(start)
        if zone and not self._zones.at(middle):
            middle = start  # the last steps out of a zone
        return _Leg(middle, end, zone or self._zones.at(middle), metres)

    def _set_out(self) -> None:
        """Begin the next leg, if the body may."""
        leg = self._legs[0]
        if leg.zone and leg.zone != self._cleared:
            self._wait(leg.zone)
            return
        self.awaits = ''
        self._stride += 1
        stride = self._stride
        self._battery.draw(self._watts)
        if leg.zone:
            self._referee.walks(self._robot, leg.zone)
            self._pose = leg.middle
        self._agenda.after(leg.metres * self._pace_s, lambda: self._arrive(stride))

    def _wait(self, zone: str) -> None:
        """Stand before a zone, or in it."""
        self.awaits = zone
        self._stride += 1
        self._battery.rest()
        self._on_moved(self._pose)

    def _stand_still(self, stride: int) -> None:
        if stride == self._stride:
            self._referee.stands(self._robot)

    def _arrive(self, stride: int) -> None:
        if stride != self._stride:
            return
        leg = self._legs.popleft()
        self._pose = leg.end
        if not self._zones.at(leg.end):
            self._referee.stands(self._robot)
        self._referee.comes_to(self._robot, self._zones.at(leg.end))
        self._on_moved(leg.end)
        if stride != self._stride:
            return
        if self._legs:
            self._set_out()
        else:
            self._then()
