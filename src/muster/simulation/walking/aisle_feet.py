# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a simulated body on a site with aisles, in which bodies take up room.

The body takes short steps, and asks the same `Guide` as a real one before each. In an aisle it
stays behind the body ahead, and reports one that does not move as an obstacle. On open floor there
is room to pass, and bodies are taken to do so.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice

import msgspec

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.rules import RouteConditions
from muster.core.traffic.guide import Guide, Permit
from muster.core.types import OBSTACLE, Blocker, Delay, Pose2D, separation
from muster.simulation.feet import STUCK_S, Feet
from muster.simulation.referees.crowd import Crowd
from muster.simulation.terrain import between
from muster.simulation.walking.legs import Leg

STEP_M = 0.5
RETRY_S = 0.25
PATH_STEPS = 400
"""That the guide is shown."""


class AisleFeet(Feet):
    """Of one body; `join` it to its crowd before it walks."""

    def join(self, crowd: Crowd) -> None:
        self._crowd = crowd
        self._guide = Guide(crowd.aisles, crowd.spots)
        self._permit: Permit | None = None
        self._known = RouteConditions()
        self._delays: tuple[Delay, ...] = ()
        self._is_off_route = False
        self._blocked_since = math.inf
        crowd.stands(self._robot, self._pose)

    def whereabouts(self) -> Whereabouts:
        guide = self._guide
        demand = guide.demand if self._legs else guide.stand(self._pose, self._permit)
        return msgspec.structs.replace(super().whereabouts(), aisles=demand)

    def clear(self, word: ClearZone) -> None:
        self._permit = word.aisles
        super().clear(word)

    def reroute(self, conditions: RouteConditions) -> None:
        self._known = conditions
        super().reroute(conditions)

    def forget(self) -> None:
        super().forget()
        self.join(self._crowd)

    def halt(self) -> None:
        super().halt()
        self._is_off_route, self._blocked_since = False, math.inf
        self._crowd.stands(self._robot, self._pose)

    def _plan(self, stops: Sequence[tuple[Pose2D, float]]) -> bool:
        self._is_off_route = False
        self._conditions = self._guide.conditions(self._known, self._pose)
        is_planned = super()._plan(stops)
        self._legs = deque(step for leg in self._legs for step in _steps(leg))
        return is_planned

    def _set_out(self) -> None:
        if self._is_off_route:
            self._plan_again()
            return
        leg, here, guide = self._legs[0], self._pose, self._guide
        if self._permit is not None:
            path = [one.end for one in islice(self._legs, PATH_STEPS)]
            met = (*guide.conditions(self._known, here).blockers, *self._met)
            conditions = RouteConditions(self._known.closed, met)
            others = self._crowd.others(self._robot)
            guide.update(here, path, leg.end, self._permit, conditions, others, self._agenda.now)
            if guide.delays != self._delays:
                self._delays = guide.delays
                self.reroute(self._known)
                return
            if not leg.is_work and guide.wait_at is not None and not self._step_to(guide.wait_at):
                self._hold(is_delayed=bool(self._permit.refused))
                return
            if not leg.is_work and guide.must_stand and guide.wait_at is None:
                self._hold(is_delayed=False)
                return
        leg = self._legs[0]
        ahead = self._crowd.in_the_way(self._robot, leg.end) if leg.metres else None
        if ahead is not None:
            self._stay_behind(ahead)
            return
        self._blocked_since = math.inf
        super()._set_out()
        if not self.awaits:
            self._crowd.steps(self._robot, here, leg.end, leg.is_work)

    def _step_to(self, spot: Pose2D) -> bool:
        """Put a step towards a spot before the route; False if the body is to stand instead."""
        here, trip = self._pose, self._trip
        metres = separation(here, spot)
        is_inside = self._crowd.aisles.at(here) is not None
        if trip is None or metres < 0.1 or (self._guide.must_stand and is_inside):
            return False
        end = between(here, spot, min(1.0, STEP_M / metres))
        if not is_inside and self._crowd.aisles.at(end) is not None:
            return False
        seconds = separation(here, end) / trip.speed
        self._legs.appendleft(Leg(here, end, self._zones.at(end), seconds))
        self._is_off_route = True
        return True

    def _stay_behind(self, ahead: Pose2D) -> None:
        now = self._agenda.now
        self._blocked_since = min(self._blocked_since, now)
        lanes = self._roadmap.lanes_near(ahead, 1.0)
        if now - self._blocked_since < STUCK_S or not lanes:
            self._hold(is_delayed=True)
            return
        self._stuck_since = min(self._stuck_since, self._blocked_since)
        self._blocked_since = now
        self._go_around(self._stride, Blocker('', OBSTACLE, ahead, (lanes[0][0],)))

    def _hold(self, is_delayed: bool) -> None:
        """Stand for a moment. Only standing for other robots counts against the bound."""
        self._stride += 1
        stride, self.awaits = self._stride, ''
        self._battery.rest()
        self._referee.stands(self._robot)
        self._crowd.stands(self._robot, self._pose, is_delayed)
        self._agenda.after(RETRY_S, lambda: self._retry(stride))

    def _retry(self, stride: int) -> None:
        self._on_moved()
        if stride == self._stride and self._legs:
            self._set_out()


def _steps(leg: Leg) -> Iterator[Leg]:
    count = max(1, math.floor(leg.metres / STEP_M))
    points = [leg.start, *(between(leg.start, leg.end, n / count) for n in range(1, count))]
    for start, end in zip(points, (*points[1:], leg.end), strict=True):
        yield replace(leg, start=start, end=end, seconds=leg.seconds / count)
