# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking to one goal: along a route, around whoever is in the way, by another way when there is
no getting on."""

from __future__ import annotations

import enum
import itertools
import math
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from muster.core.progress.checker import ApproachChecker
from muster.core.progress.recovery import DEFAULT_TABLE
from muster.core.site.rules import RouteConditions
from muster.core.site.sizes import excess_m
from muster.core.traffic.spots import ZoneSpot
from muster.core.types import Blocker, Pose2D
from muster.execution.quick_init import quick_init
from muster.execution.route_follower import braking_speed
from muster.execution.skills import SHUT, TOP_SPEED, BodyView, Trouble, Twist2D
from muster.execution.values import Hindered
from muster.runtime.files.floor import BODY_M
from muster.skills.avoidance import (
    COMFORT_M,
    PERSONAL_M,
    TIGHT_M,
    Avoidance,
    Neighbourhood,
    Surroundings,
)
from muster.skills.routing import Router, distance_to_line, gap, span
from muster.skills.standoff import PASSING_M, Standoff
from muster.skills.steering import SIDESTEP_LIMIT, body_command

Array = NDArray[np.float64]

SPEED = TOP_SPEED
"""[m/s] on a free way."""
CARROT_M = 0.7
"""[m] along the route that a robot aims ahead."""
CUT_M = 2.0
"""[m] before a waypoint at which a robot among others may head for the next, if that is in sight.
Otherwise they would all press for the same point."""
COMPANY_M = 5.0
"""[m] within which others make a robot cut corners and keep right."""
RIGHT_M = 0.45
"""[m] to the right of a waypoint at which it aims then, where there is room."""
ARRIVED_M = 0.15
NEAR_GOAL_M = 1.0
"""[m] from a goal within which walls and shelves may be as near as they are to it."""
LAG_S = 0.25
"""[s] between a command and what comes of it: velocities are chosen for where everybody is
then."""
BESIDE_M = 1.3
"""[m] from a goal at which a robot makes do when somebody else stands on it."""
OCCUPIED_M = 0.75
QUEUE_M, QUEUE_S = 1.4, 10.0
"""[m] from a goal at which a robot lets a nearer one go first, and for how long [s].
Otherwise the two would circle it."""
LOOKS_AROUND_S = 5.0
"""[s] between looks for another way, while a robot waits for its turn on the nearest one."""
ASIDE_M = (0.15, 0.4)
"""[m] from the spot at which a robot is told to wait: where it stops, and where it sets out."""
APPROACH_GAIN = 1.3
"""[1/s] how the speed falls with the way that is left."""
CROWDED_M = 1.1
"""[m] to somebody else, less than which a robot steps aside without turning first."""
PATIENT_S = 2.0
"""[s] without getting nearer after which a robot begins to put up with less room."""
STUCK_S = 6.0
"""[s] without getting nearer by `HEADWAY_M` after which another way is tried."""
HEADWAY_M = 0.3
PATIENCE_S = float(DEFAULT_TABLE.obstacle.fail_s)
"""[s] the default of `BodyView.patience_s`."""
OBSTACLE_M = 0.6
"""[m] ahead of a robot that is stuck at which the obstacle is taken to be."""
LED_M = 1.0
"""[m] that a body is led before its route is looked at again."""
ON_ROUTE_M, LED_WAYPOINTS = 0.6, 3
"""[m] from one of the next so many legs of its route within which a led body keeps that route."""
IN_CABIN_M = 0.3
"""[m] from a lift's place within which a robot waits for the ride."""


class Getting(enum.Enum):
    """How far a robot has got."""

    UNDER_WAY = enum.auto()
    THERE = enum.auto()
    NOWHERE = enum.auto()
    """No way leads there, or it stays blocked."""


STANDING = Twist2D()


@quick_init
@dataclass(frozen=True)
class Leg:
    """What the navigator wants for the next period."""

    getting: Getting
    command: Twist2D = STANDING
    remaining_m: float = 0.0
    path: tuple[Pose2D, ...] = ()
    detail: str = ''
    trouble: Trouble = Trouble.NONE
    """Why it gets nowhere."""
    obstacle: Pose2D | None = None
    """Where it has just found its lane blocked."""


class Navigator:
    """Walks to one goal. Its yaw does not matter; see `facing`.

    Parameters
    ----------
    must_arrive : if somebody stands on the goal, wait for it rather than stop beside it.
    """

    def __init__(self, router: Router, goal: Pose2D, must_arrive: bool = False) -> None:
        self.onward: Pose2D | None = None
        """Where the body heads after the goal, if it does not stop there."""
        self._rests_at: Pose2D | None = None
        self._must_arrive = must_arrive
        self._speed = SPEED
        self.goal = goal
        self._router = router
        self._floor = router.floor_at(goal)
        self._avoidance = Avoidance(self._floor)
        self._neighbourhood = Neighbourhood()
        self._standoff = Standoff(router)
        self._goal_comfort_m = min(COMFORT_M, self._floor.room_at(goal) - ARRIVED_M)
        self._route: tuple[Pose2D, ...] = ()
        self._seen: tuple[Pose2D, Pose2D] | None = None
        """From where the body last had a waypoint in sight, and that waypoint."""
        self._led_at: Pose2D | None = None
        """Where the route was last planned while the body was led."""
        self._planned_at: Pose2D | None = None
        """Where the first leg of that route begins."""
        self._headway = ApproachChecker(HEADWAY_M)
        self._patience_s = -math.inf
        self._has_waited = False
        self._own_spot = ZoneSpot(router.zones, None)
        self._queued_s = math.inf
        self._goal_free_s = -math.inf
        self._traffic_s = -math.inf
        """When somebody nearby last moved."""
        self._person_s = -math.inf
        """When a person was last near."""
        self._looks_at_s = math.inf
        self._detours: dict[str, float] = {}
        """[m] by zone: the longer it has waited for one, the farther it walks around it."""
        self._conditions: RouteConditions | None = None
        self._obstacles: tuple[Blocker, ...] = ()
        """Met on the way to this goal. They count until the end, however long the detour."""

    def step(self, body: BodyView) -> Leg:
        """Go on by one period."""
        is_short = body.is_goal_taken and gap(body.pose, self.goal) > ARRIVED_M
        if is_short and not self._must_arrive:
            return Leg(Getting.THERE, detail='beside the goal, where somebody else stands')
        if body.piloting is not None:
            leg = body.piloting.walk(self, self.goal, body)
            getting = Getting.NOWHERE if leg.trouble else Getting[leg.getting.name]
            details = (leg.path, leg.detail, leg.trouble, leg.obstacle)
            return Leg(getting, leg.command, leg.remaining_m, *details)
        here, goal, self._speed = body.pose, self.goal, body.top_speed
        if body.is_led:
            return self._be_led(body)
        if self._led_at is not None:
            self._led_at = self._planned_at = None
            self._route = self._find_way(replace(body, is_led=True))
            self._headway.best_m = self._remaining(body.pose)
        others, velocities = self._neighbourhood.update(body.now_s, body.neighbours)
        if self._neighbourhood.has_moving(here, 2 * CROWDED_M):
            self._traffic_s = body.now_s
        people = body.people.poses if body.people else ()
        if is_by_person := any(gap(here, at) < 2 * CROWDED_M for at in people):
            # A person will move on, so it is no time to give up.
            self._person_s = self._goal_free_s = body.now_s
        self._heed_surroundings(body)
        if gap(here, goal) <= ARRIVED_M:
            return Leg(Getting.THERE)
        if not self._route and not self._plan(body):
            return self._nowhere(f'no way leads to ({goal.x:.1f}, {goal.y:.1f})')
        if body.wait_at is not None:
            return self._wait(body, body.wait_at, others, velocities)
        if self._has_waited and not self._plan(body):
            return self._nowhere('no way leads on from where it waited')
        has_company = _nearest(here, others) < COMPANY_M
        if not self._standoff.is_on(body.now_s):
            self._pass_waypoints(here, CUT_M if has_company else CARROT_M)
            self._keep_in_sight(here)
        remaining_m = self._remaining(here)
        if body.is_held or self._is_in_cabin(here):
            self._headway.since = self._patience_s = body.now_s
        if self._is_in_cabin(here):
            return Leg(Getting.UNDER_WAY, STANDING, remaining_m, self._route)
        obstacle = None
        if self._headway.update(remaining_m, body.now_s):
            self._patience_s = body.now_s
        if (command := self._manoeuvre(body, others, velocities)) is not None:
            return Leg(Getting.UNDER_WAY, Hindered.of(command), remaining_m, self._route)
        if self._is_second(body, others):
            return self._queue(body, Surroundings(others, velocities), remaining_m)
        if body.now_s - self._headway.since > STUCK_S:
            if not self._must_arrive and self._is_occupied(others) and gap(here, goal) < BESIDE_M:
                return Leg(Getting.THERE, detail='beside the goal, where somebody else stands')
            if body.now_s - max(self._patience_s, self._person_s) > body.patience_s:
                where = f'({goal.x:.1f}, {goal.y:.1f})'
                detail = f'the way to {where} stays blocked, {remaining_m:.1f} m before it'
                return Leg(Getting.NOWHERE, detail=detail, trouble=Trouble.WAY_BLOCKED)
            obstacle = self._note_obstacle(body)
            if is_by_person:  # The robot tries another way, but the lane stays open for the team.
                obstacle = None
            if not self._plan(body):
                return self._nowhere(f'no way leads to ({goal.x:.1f}, {goal.y:.1f})')
        wanted = self._towards_carrot(here, has_company)
        is_near = gap(here, goal) <= NEAR_GOAL_M
        hurry = self._impatience(body.now_s)
        goal_comfort_m = self._goal_comfort_m - self._avoidance.excess_m
        around = Surroundings(
            others + LAG_S * velocities,
            velocities,
            PERSONAL_M - hurry * (PERSONAL_M - TIGHT_M),
            goal_comfort_m if is_near else COMFORT_M - hurry * (COMFORT_M - BODY_M),
        )
        velocity = self._avoidance.choose(_soon(body), wanted, around)
        command = body_command(here.yaw, velocity, _nearest(here, others) < CROWDED_M)
        if velocity @ wanted < wanted @ wanted / 2:
            command = Hindered.of(command)
        return Leg(Getting.UNDER_WAY, command, remaining_m, self._route, obstacle=obstacle)

    def _be_led(self, body: BodyView) -> Leg:
        """Only show the route from where the body is, while the executor steers."""
        here, goal = body.pose, self.goal
        if gap(here, goal) <= ARRIVED_M:
            return Leg(Getting.THERE)
        self._heed_surroundings(body)
        self._headway.since = self._patience_s = body.now_s
        if body.wait_at is None:
            self._looks_at_s = body.now_s + LOOKS_AROUND_S
        elif body.now_s >= self._looks_at_s:
            self._look_around(body)
        if not self._route or self._led_at is None or gap(here, self._led_at) > LED_M:
            self._led_at = here
            if not (self._follow_route(here) or self._plan(body)):
                return self._nowhere(f'no way leads to ({goal.x:.1f}, {goal.y:.1f})')
        return Leg(Getting.UNDER_WAY, STANDING, self._remaining(here), self._route)

    def _follow_route(self, here: Pose2D) -> bool:
        """Drop the waypoints that a led body has passed; False if it has left its route."""
        start, route = self._planned_at, self._route[:LED_WAYPOINTS]
        legs = itertools.pairwise((start, *route)) if start is not None else ()
        for index, (a, b) in enumerate(legs):
            if math.isinf(gap(a, b)):
                return False
            if distance_to_line(here, a, b) < ON_ROUTE_M:
                self._planned_at, self._route = a, self._route[index:]
                return True
        return False

    def _manoeuvre(self, body: BodyView, others: Array, velocities: Array) -> Twist2D | None:
        """The command that ends a standoff; None if there is none."""
        standoff = self._standoff
        movers = self._neighbourhood.moved_since(body.now_s - (STUCK_S - PATIENT_S))
        route = standoff.begin(body, self._route, self._router, self._patience_s, movers)
        self._route = route or self._route
        target = standoff.target(body)
        if target is None:
            return None
        self._headway.since = body.now_s
        return self._step_to(body, target, Surroundings(others, velocities, PASSING_M, BODY_M))

    def _is_second(self, body: BodyView, others: Array) -> bool:
        """It is about to arrive, and somebody is nearer to the goal: at first, or on it."""
        metres = gap(body.pose, self.goal)
        if not self._must_arrive or metres > QUEUE_M:
            return False
        if not self._is_occupied(others):
            self._goal_free_s = body.now_s
        if _nearest(self.goal, others) >= min(NEAR_GOAL_M, metres):
            return False
        self._queued_s = min(self._queued_s, body.now_s)
        return body.now_s - self._queued_s < QUEUE_S or self._is_occupied(others)

    def _queue(self, body: BodyView, around: Surroundings, remaining_m: float) -> Leg:
        """Wait for the goal. Reporting who stays on it makes an idle teammate leave."""
        waited_s = body.now_s - max(self._queued_s, self._goal_free_s)
        if waited_s > body.patience_s:
            detail = f'somebody has stood there for {body.patience_s:.0f} s'
            return Leg(Getting.NOWHERE, detail=detail, trouble=Trouble.OCCUPIED)
        self._headway.since = body.now_s
        is_stuck = waited_s > STUCK_S and not self._is_in_traffic(body)
        here, command = body.pose, STANDING
        if gap(here, self.goal) < NEAR_GOAL_M:  # too near for the other to arrive, or to leave
            away = np.array((here.x - self.goal.x, here.y - self.goal.y)) / gap(here, self.goal)
            velocity = self._avoidance.choose(_soon(body), SIDESTEP_LIMIT * away, around)
            command = body_command(here.yaw, velocity, is_crowded=True)
        obstacle, command = self.goal if is_stuck else None, Hindered.of(command)
        return Leg(Getting.UNDER_WAY, command, remaining_m, self._route, obstacle=obstacle)

    def _heed_surroundings(self, body: BodyView) -> None:
        """Plan again when a door or a lane has changed, or a lift has brought it to a level."""
        shut = frozenset(name.removeprefix(SHUT) for name in body.objects if name.startswith(SHUT))
        shut -= self._router.automatic_doors
        if not body.recognises_loads and body.ranges is None:  # Nothing would show it a shut door.
            shut |= self._router.shut_at_start
        if shut != self._router.shut:
            self._router = self._router.with_shut(shut)
        floor = self._router.floor_at(body.pose)
        if floor is not self._floor:
            self._floor, self._avoidance = floor, Avoidance(floor)
            self._route = ()
        self._avoidance.excess_m = excess_m(body.radius_m)
        if body.conditions != self._conditions:
            self._conditions = body.conditions
            self._route = ()

    def _note_obstacle(self, body: BodyView) -> Pose2D | None:
        """Take the lane for blocked, unless somebody nearby has moved or the goal is at hand."""
        here = body.pose
        if self._is_in_traffic(body) or gap(here, self.goal) < BESIDE_M:
            return None
        blocker = self._router.obstacle_ahead(here, self._route[0], OBSTACLE_M)
        if blocker is None:
            return None
        self._obstacles += (blocker,)
        return blocker.at

    def _is_in_traffic(self, body: BodyView) -> bool:
        return body.now_s - self._traffic_s < STUCK_S - PATIENT_S

    def _is_in_cabin(self, here: Pose2D) -> bool:
        return self._rides_next() and gap(here, self._route[0]) < IN_CABIN_M

    def _rides_next(self) -> bool:
        """The next waypoint is a lift's cabin, and the one after it is on another level."""
        return len(self._route) > 1 and math.isinf(gap(*self._route[:2]))

    def _nowhere(self, detail: str) -> Leg:
        if self._router.shut:
            detail += f' while {", ".join(sorted(self._router.shut))} is shut'
        return Leg(Getting.NOWHERE, detail=detail, trouble=Trouble.NO_WAY)

    def _wait(self, body: BodyView, spot: Pose2D, others: Array, velocities: Array) -> Leg:
        """Stand aside until the way is free, however long that takes."""
        if not self._has_waited:
            self._has_waited = True
            self._looks_at_s = body.now_s + LOOKS_AROUND_S
            self._own_spot = ZoneSpot(self._router.zones, self._router.spots)
        if self._router.zones.is_refuge(spot):  # all who wait for that zone may be sent there
            spot = self._own_spot.near(spot, body.pose, body.neighbours)
        self._headway.since = self._patience_s = body.now_s
        if body.now_s >= self._looks_at_s:
            self._look_around(body)
        command = self._step_to(body, spot, Surroundings(others, velocities))
        return Leg(Getting.UNDER_WAY, command, self._remaining(body.pose), self._route)

    def _step_to(self, body: BodyView, spot: Pose2D, around: Surroundings) -> Twist2D:
        here = body.pose
        distance = gap(here, spot)
        if distance <= ASIDE_M[spot == self._rests_at]:
            self._rests_at = spot
            return STANDING
        self._rests_at = None
        speed = min(self._speed, APPROACH_GAIN * distance)
        wanted = np.array((spot.x - here.x, spot.y - here.y)) / distance * speed
        soon = replace(around, others=around.others + LAG_S * around.velocities)
        velocity = self._avoidance.choose(_soon(body), wanted, soon)
        return body_command(here.yaw, velocity, _nearest(here, around.others) < CROWDED_M)

    def _look_around(self, body: BodyView) -> None:
        """Take another way if it is no longer than what would have been walked meanwhile."""
        self._looks_at_s = body.now_s + LOOKS_AROUND_S
        zone, _ = self._router.zones.ahead((body.pose, *self._route), math.inf)
        # In a crowd the other way has a queue too, and changing loses the place in this one.
        metres = self._speed * LOOKS_AROUND_S / max(1, len(body.neighbours) - 1)
        self._detours[zone] = self._detours.get(zone, 0.0) + metres
        self._route, self._planned_at = self._find_way(body) or self._route, None

    def _find_way(self, body: BodyView) -> tuple[Pose2D, ...]:
        known = body.conditions
        blockers = (*known.blockers, *self._obstacles)
        self._router.heed(RouteConditions(known.closed, blockers, known.delays, known.rules))
        crowd = () if body.is_led else body.neighbours
        return self._router.route(body.pose, self.goal, crowd, self._detours)

    def _plan(self, body: BodyView) -> bool:
        self._has_waited, self._planned_at = False, body.pose if body.is_led else None
        self._route = self._find_way(body)
        self._headway.update(self._remaining(body.pose), body.now_s, restart=True)
        if math.isinf(self._patience_s):
            self._patience_s = body.now_s
        return bool(self._route)

    def _impatience(self, now_s: float) -> float:
        """[0..1] how far it makes do with less room, to others and to a door frame: more and more
        while there is no getting on."""
        waited = (now_s - self._headway.since - PATIENT_S) / (STUCK_S - PATIENT_S)
        return min(1.0, max(0.0, waited))

    def _pass_waypoints(self, here: Pose2D, near_m: float) -> None:
        """Drop waypoints that are behind, or that a straight line leads past."""
        room_m = BODY_M + self._avoidance.excess_m
        while len(self._route) > 1 and not self._rides_next():
            first, second = self._route[:2]
            metres = gap(here, first)
            if metres >= ARRIVED_M and not (
                metres < near_m and self._router.can_cut(here, first, second, room_m)
            ):
                return
            self._route = self._route[1:]

    def _keep_in_sight(self, here: Pose2D) -> None:
        """A body that has swerved behind a wall goes back to where it last saw its waypoint."""
        to, seen = self._route[0], self._seen
        is_same = seen is not None and seen[1] == to
        if is_same and seen is not None and gap(here, seen[0]) < HEADWAY_M:
            return
        if self._floor.is_clear(here, to, 0.1):
            self._seen = (here, to)
        elif is_same and seen is not None and not self._floor.is_clear(here, to, 0.0):
            self._route, self._seen = (seen[0], *self._route), None

    def _remaining(self, here: Pose2D) -> float:
        legs = (here, *self._route)
        return sum(span(a, b) for a, b in itertools.pairwise(legs))

    def _towards_carrot(self, here: Pose2D, keeps_right: bool) -> Array:
        """The velocity wanted if nobody were there."""
        target = self._route[0]
        offset = np.array((target.x - here.x, target.y - here.y))
        distance = float(np.hypot(*offset))
        if keeps_right and len(self._route) > 1 and distance > CUT_M and not self._rides_next():
            aside = RIGHT_M * np.array((offset[1], -offset[0])) / distance
            ahead = np.array((here.x, here.y)) + np.outer((0.5, 1.0), offset + aside)
            if self._floor.clearance(ahead).min() > COMFORT_M + self._avoidance.excess_m:
                offset = (offset + aside) * distance / float(np.hypot(*(offset + aside)))
        left_m = distance if self._rides_next() else self._remaining(here)
        left_m += self._run_out(here)
        return offset / max(distance, 1e-6) * min(self._speed, braking_speed(left_m))

    def _run_out(self, here: Pose2D) -> float:
        """[m] past the goal in which to brake, for a body that faces it and goes on that way."""
        goal, onward = self.goal, self.onward
        if onward is None or len(self._route) > 1:
            return 0.0
        bearing = math.atan2(goal.y - here.y, goal.x - here.x)
        if abs(math.sin(bearing - here.yaw)) * gap(here, goal) > ARRIVED_M / 2:
            return 0.0
        turn = math.atan2(onward.y - goal.y, onward.x - goal.x) - bearing
        return max(0.0, math.cos(turn)) * min(span(goal, onward), self._speed / APPROACH_GAIN)

    def _is_occupied(self, others: Array) -> bool:
        return _nearest(self.goal, others) < OCCUPIED_M


def _soon(body: BodyView) -> Array:
    """Where (2,) [m] a body will be when it begins to obey."""
    cos, sin = math.cos(body.pose.yaw), math.sin(body.pose.yaw)
    vx, vy = body.velocity.vx, body.velocity.vy
    return np.array(
        (
            body.pose.x + LAG_S * (vx * cos - vy * sin),
            body.pose.y + LAG_S * (vx * sin + vy * cos),
        )
    )


def _nearest(at: Pose2D, others: Array) -> float:
    """[m] from a pose to the nearest of others (k, 2)."""
    here = complex(at.x, at.y)
    return min((abs(complex(x, y) - here) for x, y in others.tolist()), default=math.inf)
