# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the true poses of bodies against closed lanes, and their world's areas and restrictions.

It shares no code with what enforces the rules: it reads the file's entries, and has its own
geometry and its own calendar, for the daily schedules in UTC that generated sites have.
"""

from __future__ import annotations

import cmath
import itertools
import math
import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.types import Pose2D, Request, RobotId, SetTime, separation
from muster.runtime.files.site_entries import Area, Restriction, seconds_since_1970
from muster.simulation.referees.checker import Checker, Report, Run
from muster.simulation.referees.geometry import to_segment

LOOK_S = 0.2
GRACE_S = 3.0
"""[s] after the beginning of an area in which a body may still be braking, and before its end in
which clocks may differ."""
NEWS_S = 10.0
"""[s] that a new version of the site may take to reach all robots and plans."""
JUMP_M, CLEAR_M = 0.8, 0.6
"""[m] between two looks if a body was carried, and from an area that a vehicle has left."""
SPEED_TOLERANCE = 1.15
ON_LANE_M, FROM_ENDS_M = 0.3, 0.6
"""[m] from a lane within which a body is on it, unless it is that near to one of its ends."""
BESIDE_M = 2.5
IN_CABIN_M = 0.6
LANE_END_M = 0.5
"""[m] from each end of a closed lane within which a body may cover it."""
DAY_S = 86400.0


class RuleChecker(Checker):
    """Finds bodies that enter floor which is forbidden to them, or are too fast in a slow area."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self.seen: Counter[str] = Counter()
        """How often a body was `caught` by an area, has `left` one, or has walked `slowly`."""
        self._world = run.terrain.world
        self._before: dict[RobotId, Pose2D] = {}
        self._moves: dict[RobotId, int] = {}
        self._caught: set[tuple[RobotId, str]] = set()
        self._inside: set[tuple[RobotId, str]] = set()
        """The way out of one area may lead through the next."""
        self._closed_at: dict[RobotId, dict[tuple[str, str], float]] = {}
        """Since when each robot has known of each closed lane."""
        self._changed_at, self._is_time_set = -math.inf, False
        run.agenda.after(0.0, self._look)

    def requested(self, request: Request) -> None:
        self._is_time_set |= isinstance(request, SetTime)

    def _look(self) -> None:
        run = self._run
        run.agenda.after(LOOK_S, self._look)
        sites = run.ledger.duty.sites
        if sites and sites.current.file.sha256 not in run.worlds:
            return  # The caller hands files to the robots itself.
        if sites and (world := run.worlds[sites.current.file.sha256]) is not self._world:
            self._world, self._changed_at = world, run.agenda.now
            self._inside.clear()
        if not (self._world.areas or self._world.restrictions or run.ledger.closed_lanes):
            self._closed_at.clear()
            return
        for robot, body in run.terrain.bodies.items():
            at, machine = body.pose, run.robots[robot].coordinator if robot in run.robots else None
            is_behind = sites and machine and machine.ledger.duty.sites != sites
            is_moved = separation(self._before.get(robot, at), at) > JUMP_M
            is_moved |= self._moves.get(robot) != run.terrain.moves_by_hand.get(robot)
            if is_moved or is_behind or run.agenda.now < self._changed_at + NEWS_S:
                self._before.pop(robot, None)
            for name, area in self._world.areas.items():
                self._judge_area(robot, at, name, area)
            for name, rule in self._world.restrictions.items() if robot in self._bodies else ():
                if not admits(rule, run.robots[robot].config):
                    self._judge_restriction(robot, at, name)
            if robot in self._bodies:
                self._judge_closures(robot, at, machine.ledger.closed_lanes if machine else ())
            else:
                self._judge_vehicle_closures(robot, at)
            self._before[robot] = at
        self._moves = dict(run.terrain.moves_by_hand)

    def _judge_area(self, robot: RobotId, at: Pose2D, name: str, area: Area) -> None:
        """A body may be on a keep-out area only if it has been at it, or has held floor there,
        ever since the area began or since a lift or a person has set it down."""
        run, key, is_robot = self._run, (robot, name), robot in self._bodies
        is_binding = robot in self._before
        if area.until or area.cron:
            # Robots know when a schedule closes an area, so none may enter just before that.
            shifts = (GRACE_S,) if area.cron and area.kind == 'keep_out' else (-GRACE_S, GRACE_S)
            is_binding &= all(is_in_force(area, run.node_time + x) for x in shifts)
            is_binding &= is_robot and not self._is_time_set
        is_on_level = at.level == self._world.level_of(area.level)
        metres = polygon_distance(complex(at.x, at.y), area.polygon) if is_on_level else math.inf
        size = run.robots[robot].config.body if is_robot else None
        is_leaving = any(x == robot and other != name for x, other in self._inside)
        is_caught = key in self._caught and not metres
        (self._inside.add if is_caught and is_binding else self._inside.discard)(key)
        if area.kind != 'keep_out':
            if area.kind == 'slow' and area.speed and is_robot and is_binding and not metres:
                self._judge_speed(robot, at, name, area.speed)
        elif not is_binding or is_leaving or key in self._caught:
            is_at = metres <= (2 * size.radius_m if size else CLEAR_M)
            is_at = is_at or (not is_robot and self._holds_floor(robot, area))
            (self._caught.add if is_at else self._caught.discard)(key)
            self.seen['caught'] += is_binding and not metres
            self.seen['left'] += is_binding and not (is_at or is_leaving)
        elif not metres or (
            size and metres < size.radius_m - max(size.pose_error_m, run.pose_error_m)
        ):
            self._fail(robot, at, f'walks into the keep-out area {name}')

    def _judge_closures(
        self, robot: RobotId, at: Pose2D, closed: Collection[tuple[str, str]]
    ) -> None:
        """A body may cover a closed lane only if it has been at it ever since its robot heard of
        the closure, or since a lift or a person has set it down."""
        run, world, known = self._run, self._world, self._closed_at.get(robot, {})
        self._closed_at[robot] = {ends: known.get(ends, run.agenda.now) for ends in sorted(closed)}
        size = run.robots[robot].config.body
        for ends, since in self._closed_at[robot].items():
            if size is None or not set(ends) <= world.places.keys():
                continue
            key, metres = (robot, repr(ends)), to_inner_lane(at, *map(world.pose_of, ends))
            is_binding = robot in self._before and run.agenda.now > since + GRACE_S
            if not is_binding or key in self._caught:
                (self._caught.add if metres <= 2 * size.radius_m else self._caught.discard)(key)
            elif metres < size.radius_m - max(size.pose_error_m, run.pose_error_m):
                self._fail(robot, at, f'walks onto the closed lane {ends[0]} to {ends[1]}')

    def _judge_vehicle_closures(self, vehicle: RobotId, at: Pose2D) -> None:
        """Floor that was released to a vehicle cannot be taken back, so it may drive on a closed
        lane only while it has held floor there ever since the closure."""
        run, world, known = self._run, self._world, self._closed_at.get(vehicle, {})
        closed = {ends: known.get(ends, run.agenda.now) for ends in run.ledger.closed_lanes}
        self._closed_at[vehicle] = closed
        for ends in sorted(one for one in closed if set(one) <= world.places.keys()):
            key, (a, b) = (vehicle, repr(ends)), map(world.pose_of, ends)
            is_binding = vehicle in self._before and run.agenda.now > closed[ends] + GRACE_S
            if not is_binding or key in self._caught:
                held = (Pose2D(x.real, x.imag, 0.0, at.level) for x in self._held(vehicle))
                is_at = any(to_inner_lane(one, a, b) <= ON_LANE_M for one in (at, *held))
                (self._caught.add if is_at else self._caught.discard)(key)
            elif to_inner_lane(at, a, b) < ON_LANE_M:
                self._fail(vehicle, at, f'drives onto the closed lane {ends[0]} to {ends[1]}')

    def _held(self, vehicle: RobotId) -> Iterator[complex]:
        hold = self._run.ledger.floor.get(vehicle)
        edges = (x for one in (hold.strips if hold else ()) for x in itertools.pairwise(one.line))
        return (a + (b - a) * step / 10 for a, b in edges for step in range(11))

    def _holds_floor(self, vehicle: RobotId, area: Area) -> bool:
        return any(polygon_distance(at, area.polygon) <= CLEAR_M for at in self._held(vehicle))

    def _judge_restriction(self, robot: RobotId, at: Pose2D, name: str) -> None:
        """A body that starts on or beside what it may not use may walk along that to leave."""
        key, restriction = (robot, name), self._world.restrictions[name]
        if robot not in self._before or key in self._caught:
            is_beside = self._uses(restriction, at, is_loose=True)
            (self._caught.add if is_beside else self._caught.discard)(key)
        elif self._uses(restriction, at, is_loose=False):
            self._fail(robot, at, f'uses {name}, which does not admit it')

    def _judge_speed(self, robot: RobotId, at: Pose2D, name: str, limit: float) -> None:
        before = self._before.get(robot, at)
        speed = math.hypot(at.x - before.x, at.y - before.y) / LOOK_S
        # A pose changes once in each step of its executor, so one look may see a step more.
        if speed > 1.5 * SPEED_TOLERANCE * limit:
            self._fail(robot, at, f'walks at {speed:.2f} m/s in the slow area {name}')
        self.seen['slowly'] += speed > limit / 2

    def _uses(self, restriction: Restriction, at: Pose2D, is_loose: bool) -> bool:
        world, here = self._world, complex(at.x, at.y)
        for a, b in (map(world.pose_of, ends) for ends in restriction.lanes):
            lane = complex(b.x - a.x, b.y - a.y)
            local = (here - complex(a.x, a.y)) / lane * abs(lane)
            is_along = FROM_ENDS_M < local.real < abs(lane) - FROM_ENDS_M
            if is_loose and a.level == at.level and is_along and abs(local.imag) < BESIDE_M:
                return True
            is_on_lane = a.level == at.level and is_along and abs(local.imag) < ON_LANE_M
            if is_on_lane and self._is_nearest(here, at.level, abs(local.imag), restriction):
                return True
        cabins = (world.pose_of(x) for lift in restriction.lifts for x in world.lifts[lift].places)
        if any(x.level == at.level and abs(here - complex(x.x, x.y)) < IN_CABIN_M for x in cabins):
            return True
        for stairs in (one for one in world.stairs if one.name in restriction.stairs):
            local = (here - complex(*stairs.center)) * cmath.rect(1.0, -stairs.yaw)
            is_within = (
                abs(local.real) < stairs.size[0] / 2 and abs(local.imag) < stairs.size[1] / 2
            )
            if is_within and world.level_of(stairs.level) == at.level:
                return True
        return False

    def _is_nearest(self, here: complex, level: str, metres: float, rule: Restriction) -> bool:
        """Whether no lane that the restriction leaves open is about as near."""
        named = set(map(frozenset, rule.lanes))
        others = (
            map(self._world.pose_of, x) for x in self._world.lanes if frozenset(x) not in named
        )
        lines = (((a.x, a.y), (b.x, b.y)) for a, b in others if a.level == level)
        return all(polygon_distance(here, line) > metres + FROM_ENDS_M for line in lines)

    def _fail(self, robot: RobotId, at: Pose2D, text: str) -> None:
        self._report(robot, f'{robot} {text} at ({at.x:.2f}, {at.y:.2f})')


def admits(rule: Restriction, config: CoordinatorConfig) -> bool:
    """Whether a robot may use what a restriction names."""
    width_m = config.profile.quantities.get(
        'width_m', 2 * config.body.radius_m if config.body else 0.5
    )
    is_too_wide = rule.max_width_m is not None and width_m > rule.max_width_m
    return set(rule.requires) <= set(config.profile.capabilities) and not is_too_wide


def is_in_force(area: Area, now: float) -> bool | None:
    """Whether an area applies at a team time [s]; None for a schedule that is not daily in UTC."""
    if area.until and now >= seconds_since_1970(area.until):
        return False
    if area.duration_s is None:
        return True
    daily = re.fullmatch(r'(\d+) (\d+) \* \* \*', area.cron)
    if daily is None or area.time_zone not in ('', 'UTC'):
        return None
    minute, hour = map(int, daily.groups())
    return (now - 3600 * hour - 60 * minute) % DAY_S < area.duration_s


def to_inner_lane(at: Pose2D, a: Pose2D, b: Pose2D) -> float:
    """[m] from a lane without its ends; inf if it is all ends, or on another level."""
    start, end = complex(a.x, a.y), complex(b.x, b.y)
    if at.level != a.level or abs(end - start) <= 2 * LANE_END_M:
        return math.inf
    trim = (end - start) * LANE_END_M / abs(end - start)
    return to_segment(complex(at.x, at.y), start + trim, end - trim)


def polygon_distance(point: complex, polygon: Sequence[tuple[float, float]]) -> float:
    """[m] from a polygon; 0 if it winds around the point."""
    corners = [complex(*corner) - point for corner in polygon]
    sides = list(itertools.pairwise((*corners, corners[0])))
    if abs(sum(cmath.phase(b * a.conjugate()) for a, b in sides)) > 1.5 * math.pi:
        return 0.0
    return min(to_segment(0j, a, b) for a, b in sides)
