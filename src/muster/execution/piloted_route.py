# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Leads a pilot to one goal, within the rules of the site."""

from __future__ import annotations

import itertools
import math
from dataclasses import replace

from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker, Pose2D, separation
from muster.execution.lane_keeper import LaneKeeper
from muster.execution.pilot import Getting, Journey, Leg, Pilot
from muster.execution.skills import SHUT, BodyView
from muster.execution.thresholds import Thresholds
from muster.execution.values import Hindered, Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

PASSED_M = 0.7
"""[m] from a waypoint at which the pilot is given the next one."""
LED_M = 1.0
"""[m] that a body is led before its route is planned again."""
BLOCKED_S = 3.0
"""[s] for which a pilot may want a forbidden detour before its lane counts as blocked."""
ANYWHERE_M = 1e6


class PilotedRoute:
    """Leads a pilot to one goal.

    The pilot plans freely unless the roadmap restricts it. With one-way lanes, speed limits,
    lifts, doors, closed or blocked lanes, or once the executor has steered among other robots, it
    is sent from waypoint to waypoint of the team's route.
    """

    def __init__(self, pilot: Pilot, world: World, goal: Pose2D) -> None:
        self._pilot = pilot
        self._goal = goal
        self._roadmap = roadmap_of(world)
        self._keeper = LaneKeeper(self._roadmap)
        self._thresholds = Thresholds(world)
        self._manual_doors = [door for door in world.doors if door.lane and not door.automatic]
        self._planned_for: tuple[str, RouteConditions, bool] | None = None
        self._was_led = False
        self._start = goal
        """Where the stretch to the next waypoint begins."""
        self._route: tuple[Pose2D, ...] = ()
        self._journey: Journey | None = None
        self._under_way = Leg()
        self._blockers: dict[Pose2D, Blocker] = {}
        """By the waypoint that the pilot could not reach."""
        self._refused_s = 0.0
        """[s] for which the pilot has been refused since the last waypoint or the last blocker."""
        self._stepped_s = math.inf

    def step(self, body: BodyView) -> Leg:
        """Advance by one period."""
        seconds, self._stepped_s = max(0.0, body.now_s - self._stepped_s), body.now_s
        self._follow_roadmap(body)
        if not self._route:
            shut = ', '.join(self._shut_doors(body))
            detail = 'no open lane leads there' + (f' while {shut} is shut' if shut else '')
            return Leg(Getting.NOWHERE, detail=detail)
        if body.is_held:
            # A pilot that gets nowhere while a door, a lift or floor is awaited would give up.
            self._journey = None
            return self._under_way if self._under_way.path else self._show(Leg(), body)
        if body.wait_at is not None:
            # Where it waits does not matter much, but that it shows where it wants to go.
            leg = self._go_on(body.pose, body.wait_at)
            command = leg.command if self._keeper.allows(leg, body.pose) else Twist2D()
            shown = self._under_way if self._under_way.path else self._show(Leg(), body)
            return replace(shown, command=command)
        threshold = self._thresholds.stop(self._start, self._route[0], body)
        leg = self._go_on(self._start, threshold or self._route[0])
        is_there = leg.getting is Getting.THERE and threshold is None
        if leg.trouble or (is_there and len(self._route) == 1):
            return leg
        leg = replace(leg, path=_ahead(leg.path, body.pose))
        if not self._keeper.allows(leg, body.pose):
            return self._refuse(leg, body, seconds)
        shown = self._show(leg, body)
        if is_there and not self._rides_next():
            self._pass_waypoint()
        is_stopped = leg.getting is Getting.UNDER_WAY and not (leg.command.vx or leg.command.vy)
        return replace(shown, command=Hindered.of(leg.command) if is_stopped else leg.command)

    def _show(self, leg: Leg, body: BodyView) -> Leg:
        """The pilot's plan, continued by the waypoints that are left."""
        plan = leg.path[:-1] if leg.path[-1:] == self._route[:1] else leg.path
        remaining_m = leg.remaining_m or _length((body.pose, *plan, self._route[0]))
        path = (*plan, *self._route)
        self._under_way = Leg(remaining_m=remaining_m + _length(self._route), path=path)
        return self._under_way

    def _refuse(self, leg: Leg, body: BodyView, seconds: float) -> Leg:
        """Stand while the pilot wants a forbidden detour, and then route around its reason."""
        self._refused_s += seconds
        if self._refused_s > body.patience_s:
            detail = 'the lane is blocked, and the way round uses a closed or a one-way lane'
            return Leg(Getting.NOWHERE, detail=detail)
        shown = replace(self._show(Leg(), body), command=Hindered(wz=leg.command.wz))
        start, waypoint = self._start, self._route[0]
        if self._refused_s < BLOCKED_S or waypoint in self._blockers:
            return shown
        # A pilot does not say where the obstacle is.
        here = body.pose if separation(body.pose, waypoint) < _length((start, waypoint)) else start
        at = Pose2D((here.x + waypoint.x) / 2, (here.y + waypoint.y) / 2, 0.0, here.level)
        lanes = tuple(ends for ends, _ in self._roadmap.lanes_near(at, PASSED_M)[:1])
        self._blockers[waypoint], self._refused_s = Blocker('', OBSTACLE, at, lanes), 0.0
        return replace(shown, obstacle=at)

    def _follow_roadmap(self, body: BodyView) -> None:
        """Keep `_route` at the waypoints that are left."""
        here, known = body.pose, body.conditions
        conditions = RouteConditions(
            known.closed,
            (*known.blockers, *self._blockers.values()),
            known.delays,
            known.rules,
            frozenset(self._shut_doors(body).values()),
        )
        situation = (here.level, conditions, body.is_led)
        self._was_led |= body.is_led
        is_led_on = body.is_led and separation(here, self._start) > LED_M
        if situation != self._planned_for or is_led_on:
            self._planned_for, self._start, self._under_way = situation, here, Leg()
            self._roadmap.set_conditions(conditions)
            is_free = not (self._roadmap.rules or conditions != RouteConditions())
            self._route = ()
            if not is_free or self._thresholds or self._was_led:
                self._route = self._roadmap.variant(access_m=ANYWHERE_M).route(here, self._goal)
            if is_free and not self._route:
                self._route = (self._goal,)
        while len(self._route) > 1 and not self._rides_next():
            is_near = separation(here, self._route[0]) <= PASSED_M
            if not is_near or self._thresholds.stop(self._start, self._route[0], body):
                return
            self._pass_waypoint()

    def _shut_doors(self, body: BodyView) -> dict[str, tuple[str, str]]:
        """The lane of each door that the body sees shut and that does not open for it."""
        doors = (door for door in self._manual_doors if SHUT + door.name in body.objects)
        return {door.name: door.lane for door in doors if door.lane}

    def _pass_waypoint(self) -> None:
        self._start, self._route, self._refused_s = self._route[0], self._route[1:], 0.0

    def _rides_next(self) -> bool:
        return len(self._route) > 1 and math.isinf(separation(*self._route[:2]))

    def _go_on(self, start: Pose2D, goal: Pose2D) -> Leg:
        if self._journey is None or self._journey.goal != goal:
            self._journey = self._pilot.set_out(goal)
            self._keeper.follow(start, goal)
        return self._journey.step()


def _ahead(path: tuple[Pose2D, ...], here: Pose2D) -> tuple[Pose2D, ...]:
    """What is left of a plan, from the point on it that is nearest, on the body's level."""
    distances = [math.hypot(one.x - here.x, one.y - here.y) for one in path]
    left = path[distances.index(min(distances)) :] if path else ()
    return tuple(Pose2D(one.x, one.y, one.yaw, here.level) for one in left)


def _length(path: tuple[Pose2D, ...]) -> float:
    """[m] as seen from above."""
    return sum(math.hypot(a.x - b.x, a.y - b.y) for a, b in itertools.pairwise(path))
