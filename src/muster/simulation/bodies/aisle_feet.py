# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a simulated body that takes up room.

The body takes short steps, and asks the same `Guide` as a real one before each. In an aisle it
stays behind the body ahead, and reports one that does not move as an obstacle. On open floor it
goes round others, steps aside where there is no way round, and queues for a goal that is taken.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice, pairwise, takewhile

import msgspec

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.rules import RouteConditions
from muster.core.traffic.guide import Guide, Permit
from muster.core.types import OBSTACLE, Blocker, Delay, Pose2D, separation
from muster.simulation.bodies.feet import PATIENCE_S, STUCK_S, Feet
from muster.simulation.bodies.legs import Leg
from muster.simulation.bodies.terrain import between
from muster.simulation.referees.crowd import Crowd

STEP_M = 0.5
RETRY_S = 0.25
PATH_STEPS = 400
"""That the guide is shown."""
QUEUE_M = 1.9
"""[m] from a goal that is taken within which a body takes no further step."""
GIVES_WAY_S = (1.5, 4.0)
"""[s] without a way round after which the body with more room steps aside, and then any body."""
ASIDE_S = 3.0


class AisleFeet(Feet):
    """Of one body; `join` it to its crowd before it walks."""

    def join(self, crowd: Crowd) -> None:
        self._crowd = crowd
        self._guide = Guide(crowd.aisles, crowd.spots)
        self._permit: Permit | None = None
        self._known = RouteConditions()
        self._delays: tuple[Delay, ...] = ()
        self._is_off_route = False
        self._blocked_since = self._queued_since = math.inf
        self._aside: Pose2D | None = None
        self._aside_until = -math.inf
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
        self._is_off_route, self._aside = False, None
        self._blocked_since = self._queued_since = math.inf
        self._crowd.stands(self._robot, self._pose)

    def _break_off(self) -> None:
        super()._break_off()
        self._crowd.stands(self._robot, self._pose, is_delayed=None)

    def _fail(self, why: str) -> None:
        self._crowd.stands(self._robot, self._pose)
        super()._fail(why)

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
        if not leg.is_work and not self._may_step():
            return
        leg = self._legs[0]
        ahead = self._crowd.in_the_way(self._robot, leg.end) if leg.metres else None
        if ahead is not None and not self._finds_way_round():
            self._stay_behind(ahead)
            return
        leg, self._blocked_since = self._legs[0], math.inf
        super()._set_out()
        if self.awaits:
            self._crowd.stands(self._robot, here)
        else:
            self._crowd.steps(self._robot, here, leg.end, leg.is_work)

    def _may_step(self) -> bool:
        """Whether the first leg is to be begun, which may be a new one; else the body stands."""
        guide, permit, now = self._guide, self._permit, self._agenda.now
        is_guided = permit is not None
        if now >= self._aside_until:
            self._aside = None
        spot = self._aside or (guide.wait_at if is_guided else None)
        if spot is not None:
            if self._step_to(spot):
                self._aside_until = now + ASIDE_S
                return True
            self._hold(is_delayed=permit is not None and bool(permit.refused))
            return False
        if is_guided and guide.must_stand:
            self._hold(is_delayed=False)
            return False
        return not self._queues()

    def _queues(self) -> bool:
        """Stand before a goal on open floor that somebody else is on, or make do with less."""
        here, trip, now = self._pose, self._trip, self._agenda.now
        way = list(takewhile(lambda leg: not leg.is_work, islice(self._legs, 8)))
        goal = self._legs[len(way)] if len(way) < len(self._legs) else None
        is_near = goal is not None and goal.is_work and sum(x.metres for x in way) <= QUEUE_M
        if goal is None or not is_near:
            return False
        if not self._crowd.is_taken(self._robot, goal.end):
            self._queued_since = math.inf
            return False
        self._queued_since = min(self._queued_since, now)
        waited_s, zone = now - self._queued_since, self._zones.at(here)
        if trip is not None and trip.may_stop_beside:
            for _ in way:
                self._legs.popleft()
            self._legs[0], self._is_stale = replace(goal, start=here, end=here, zone=zone), True
            return False
        if not self._is_open_floor(here) and waited_s <= PATIENCE_S:
            return False
        if self._crowd.keeps_waiting(self._robot):
            self._aside = self._crowd.spot_away_from(self._robot, goal.end)
            self._aside_until = now + ASIDE_S
        if waited_s > STUCK_S:
            self._memory.update(here, goal.end, now)
        if waited_s > PATIENCE_S:
            self._fail(f'somebody has stood there for {PATIENCE_S:.0f} s')
        else:
            self._hold(is_delayed=False)
        return True

    def _step_to(self, spot: Pose2D) -> bool:
        """Put a step towards a spot before the route; False if the body is to stand instead."""
        here, crowd = self._pose, self._crowd
        metres = separation(here, spot)
        is_inside = crowd.aisles.at(here) is not None
        if metres < 0.2 or (self._guide.must_stand and is_inside):
            return False
        end = between(here, spot, min(1.0, STEP_M / metres))
        if not is_inside and crowd.in_the_way(self._robot, end) is not None:
            end = next(iter(crowd.way_round(self._robot, spot)), end)
        if not is_inside and (not self._is_open_floor(end) or crowd.in_the_way(self._robot, end)):
            return False
        self._legs.appendleft(self._leg(here, end))
        self._is_off_route = True
        return True

    def _finds_way_round(self) -> bool:
        """Replace the next steps by a way round those who are on them, if there is one."""
        here = self._pose
        if self._is_off_route or not self._is_open_floor(here):
            return False
        ahead = list(
            takewhile(lambda x: x.metres and self._is_open_floor(x.end), islice(self._legs, 7))
        )
        for count in range(len(ahead), 0, -1):
            goal = ahead[count - 1].end
            way = self._crowd.way_round(self._robot, goal)
            if way and all(map(self._is_open_floor, way)):
                steps = [self._leg(a, b) for a, b in pairwise((here, *way[:-1], goal))]
                if self._crowd.in_the_way(self._robot, steps[0].end) is None:
                    self._legs = deque((*steps, *islice(self._legs, count, None)))
                    return True
        return False

    def _leg(self, start: Pose2D, end: Pose2D) -> Leg:
        assert self._trip is not None
        seconds = max(separation(start, end), 1e-3) / self._trip.speed
        return Leg(start, between(start, end, 1.0), self._zones.at(end), seconds)

    def _is_open_floor(self, at: Pose2D) -> bool:
        return self._crowd.aisles.at(at) is None and not self._zones.at(at)

    def _stay_behind(self, ahead: Pose2D) -> None:
        now, here = self._agenda.now, self._pose
        self._blocked_since = min(self._blocked_since, now)
        blocked_s = now - self._blocked_since
        if self._is_open_floor(here) and self._crowd.is_delayed_at(ahead):
            is_first = self._crowd.has_more_room(here, ahead)
            if blocked_s >= GIVES_WAY_S[not is_first]:
                self._aside = self._crowd.spot_away_from(self._robot, ahead)
                self._aside_until = now + ASIDE_S
        lanes = self._roadmap.lanes_near(ahead, 1.0)
        if blocked_s < STUCK_S or not lanes:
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
    count = max(1, math.ceil(leg.metres / STEP_M))
    points = [leg.start, *(between(leg.start, leg.end, n / count) for n in range(1, count))]
    for start, end in zip(points, (*points[1:], leg.end), strict=True):
        yield replace(leg, start=start, end=end, seconds=leg.seconds / count)
