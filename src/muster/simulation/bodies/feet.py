# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a simulated body along the routes that bids are made of.

The body enters a zone only when its coordinator has cleared it, plans again from where it is when
lanes change, and stops before an obstacle. Bodies pass through each other, but see `AisleFeet`.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.obstacles import ObstacleMemory
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.core.site.zones import Zones
from muster.core.types import Blocker, Pose2D, RobotId
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.legs import Leg, legs_to
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.traffic import TrafficReferee

HALT_S = 0.2
"""A body on its legs does not stand still at once."""
LOOK_AHEAD_M = 4.0
"""[m] before a zone at which the body asks for it."""
STAND_OFF_M = 0.6
"""[m] before an obstacle at which the body stops."""
STUCK_S = 6.0
"""[s] without headway after which it reports the obstacle, as the walking skills do."""
PATIENCE_S = 75.0
"""[s] without headway after which it gives up, as the walking skills do."""


@dataclass(frozen=True)
class Trip:
    """Stops to visit, and the time and power that this takes."""

    goals: Sequence[Pose2D]
    speed: float
    """[m/s]"""
    work_s: float
    """[s] at all stops together."""
    walking_w: float
    working_w: float
    on_done: Callable[[], None]
    on_failed: Callable[[str], None]
    lasts_s: float | None = None
    """[s] into which the first plan is scaled; None for true times."""
    may_stop_beside: bool = False
    """A goal that somebody else is on counts as reached from nearby."""


class Feet:
    """Of one body.

    Parameters
    ----------
    on_moved : called at the end of every leg, and when the body has to wait.
    """

    def __init__(
        self,
        robot: RobotId,
        pose: Pose2D,
        roadmap: Roadmap,
        zones: Zones,
        terrain: Terrain,
        agenda: Agenda,
        battery: Battery,
        referee: TrafficReferee,
        on_moved: Callable[[], None],
    ) -> None:
        self.awaits = ''
        """The zone that it stands and waits for."""
        self._robot = robot
        self._pose = roadmap.on_level(pose)
        self._roadmap = roadmap.copy()
        self._zones = zones
        self._terrain = terrain
        self._agenda = agenda
        self._battery = battery
        self._referee = referee
        self._on_moved = on_moved
        self._trip: Trip | None = None
        self._legs: deque[Leg] = deque()
        self._since: float | None = None
        """When the first leg was begun; None while the body stands."""
        self._stride = 0
        """Grows with every leg that is begun or broken off, which voids its timers."""
        self._scale = 1.0
        self._is_stale = False
        """Lanes changed during a ride, or during the work at a stop."""
        self._conditions = RouteConditions()
        self._memory = ObstacleMemory()
        self._met: tuple[Blocker, ...] = ()
        """Obstacles of this trip."""
        self._stuck_since = math.inf
        self._cleared = ''
        self._heard = 0
        referee.comes_to(robot, zones.at(pose))
        terrain.watchers.append(self._plan_again)

    @property
    def pose(self) -> Pose2D:
        """At this moment."""
        if self._since is None:
            return self._pose
        return self._legs[0].pose_after((self._agenda.now - self._since) / self._scale)

    @property
    def is_moving(self) -> bool:
        """It is on a way, or at work on one, and does not wait for a zone."""
        return bool(self._legs) and not self.awaits

    @property
    def path(self) -> tuple[Pose2D, ...]:
        """The ends of the legs ahead."""
        return tuple(leg.end for leg in self._legs)

    def obstacles(self) -> tuple[Pose2D, ...]:
        """Those that it has met recently, for its reports."""
        if self._memory.points:
            self._memory.update(self.pose, None, self._agenda.now)
        return self._memory.points

    def whereabouts(self) -> Whereabouts:
        """What it tells its coordinator."""
        here = self._zones.at(self._pose) if self._since is None else self._legs[0].zone
        return Whereabouts(here or self._zone_ahead(), bool(here), self._heard)

    def go(self, trip: Trip) -> None:
        """Visit all stops of a trip; without stops, work on the spot."""
        goals = trip.goals or (self._pose,)
        self._trip, self._met, self._stuck_since = trip, (), math.inf
        if not self._plan([(goal, trip.work_s / len(goals)) for goal in goals]):
            return
        planned_s = sum(leg.seconds for leg in self._legs)
        self._scale = trip.lasts_s / planned_s if trip.lasts_s and planned_s else 1.0
        self._set_out()

    def halt(self) -> None:
        """Stand still and forget the way."""
        self._break_off()
        self._legs.clear()
        self._trip = None
        self.awaits = ''
        self._referee.stands(self._robot)

    def clear(self, word: ClearZone) -> None:
        """Obey the coordinator."""
        self._cleared, self._heard = word.zone, word.order
        if self.awaits:
            self._set_out()
        elif self._legs and self._legs[0].zone not in ('', word.zone):
            self._break_off()
            stride = self._stride
            self._agenda.after(HALT_S, lambda: self._stand_still(stride))
            self._wait(self._legs[0].zone)

    def reroute(self, conditions: RouteConditions) -> None:
        """Honour these closed and blocked lanes from now on."""
        self._conditions = conditions
        self._plan_again()

    def forget(self) -> None:
        """Another process commands the body."""
        self._cleared, self._heard = '', 0
        self._conditions = RouteConditions()
        self._memory = ObstacleMemory()

    def _zone_ahead(self) -> str:
        metres = 0.0
        for number, leg in enumerate(self._legs):
            if leg.zone:
                return leg.zone
            metres += leg.metres if number else replace(leg, start=self.pose).metres
            if leg.is_work or metres > LOOK_AHEAD_M:
                break
        return ''

    def _plan(self, stops: Sequence[tuple[Pose2D, float]]) -> bool:
        """Plan the legs to some stops, each with its seconds of work; False if the trip failed."""
        trip, known = self._trip, self._conditions
        assert trip is not None
        closed = known.closed | self._terrain.shut_lanes
        self._roadmap.set_conditions(
            RouteConditions(closed, (*known.blockers, *self._met), known.delays)
        )
        self._is_stale = False
        self._legs.clear()
        here = self._pose
        for goal, work_s in stops:
            legs = legs_to(here, goal, trip.speed, self._roadmap, self._zones, self._terrain)
            if legs is None:
                self._fail(f'no way leads to ({goal.x:.1f}, {goal.y:.1f})')
                return False
            self._legs += (*legs, Leg(goal, goal, self._zones.at(goal), work_s, is_work=True))
            here = goal
        return True

    def _plan_again(self) -> None:
        if not self._legs:
            return
        if self._since is not None and not self._legs[0].metres:
            self._is_stale = True
            return
        self._break_off()
        if self._plan([(leg.end, leg.seconds) for leg in self._legs if leg.is_work]):
            self._set_out()

    def _fail(self, why: str) -> None:
        """End the trip with the next event: the caller may be in the middle of a step."""
        trip = self._trip
        assert trip is not None
        self._legs.clear()
        self.awaits = ''
        self._referee.stands(self._robot)
        self._agenda.after(0.0, lambda: trip.on_failed(why))

    def _set_out(self) -> None:
        """Begin the next leg, if the body may."""
        leg, trip = self._legs[0], self._trip
        assert trip is not None
        if not leg.zone or leg.zone != self._cleared:
            self._referee.stands(self._robot)
        if leg.zone and leg.zone != self._cleared:
            self._wait(leg.zone)
            return
        self.awaits = ''
        self._stride += 1
        stride, self._since = self._stride, self._agenda.now
        self._battery.draw(trip.walking_w if leg.metres else trip.working_w)
        self._referee.follows(self._robot, leg.start, leg.end)
        if leg.zone:
            self._referee.walks(self._robot, leg.zone)
        seconds = leg.seconds * self._scale
        hit = self._terrain.first_obstacle(leg.start, leg.end)
        if hit is None:
            self._agenda.after(seconds, lambda: self._arrive(stride))
            return
        share = max(0.0, hit[0] - STAND_OFF_M) / leg.metres
        self._agenda.after(seconds * share, lambda: self._meet(stride, hit[1]))

    def _break_off(self) -> None:
        """Stand where the body is; the rest of the leg remains."""
        self._stride += 1
        if self._since is None:
            return
        leg, done_s = self._legs[0], (self._agenda.now - self._since) / self._scale
        self._pose, self._since = self.pose, None
        self._legs[0] = replace(leg, start=self._pose, seconds=max(1e-6, leg.seconds - done_s))
        self._battery.rest()
        zone = self._zones.at(self._pose)
        if not zone:  # a leg in a zone begins and ends just outside it
            self._referee.stands(self._robot)
        self._referee.comes_to(self._robot, zone)

    def _wait(self, zone: str) -> None:
        """Stand before a zone, or in it."""
        self.awaits = zone
        self._battery.rest()
        self._on_moved()

    def _stand_still(self, stride: int) -> None:
        if stride == self._stride:
            self._referee.stands(self._robot)

    def _meet(self, stride: int, obstacle: Blocker) -> None:
        if stride != self._stride:
            return
        self._break_off()
        stride = self._stride
        self._stuck_since = min(self._stuck_since, self._agenda.now)
        self._agenda.after(STUCK_S, lambda: self._go_around(stride, obstacle))

    def _go_around(self, stride: int, obstacle: Blocker) -> None:
        if stride != self._stride:
            return
        self._memory.update(self._pose, obstacle.at, self._agenda.now)
        if self._agenda.now - self._stuck_since > PATIENCE_S:
            self._fail(f'the way is blocked at ({obstacle.at.x:.1f}, {obstacle.at.y:.1f})')
            return
        if obstacle not in self._met:
            self._met += (obstacle,)
        self._plan_again()

    def _arrive(self, stride: int) -> None:
        if stride != self._stride:
            return
        trip, leg = self._trip, self._legs.popleft()
        assert trip is not None
        self._pose, self._since, self._stuck_since = leg.end, None, math.inf
        zone = self._zones.at(leg.end)
        if zone != leg.zone:
            self._referee.stands(self._robot)
        self._referee.comes_to(self._robot, zone)
        self._on_moved()
        if stride != self._stride:
            return
        if not self._legs:
            trip.on_done()
        elif self._is_stale:
            self._plan_again()
        else:
            self._set_out()
