# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the true poses of bodies against the areas and restrictions of their world file.

It shares no code with what enforces the rules: it reads the file's entries, and has its own
geometry and its own calendar, for the daily schedules in UTC that generated sites have.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime

from muster.core.types import Pose2D, RobotId
from muster.runtime.files.site_entries import Area, Restriction
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.referees.geometry import to_segment
from muster.simulation.referees.referee import InvariantViolationError

LOOK_S = 0.2
GRACE_S = 3.0
"""[s] after the beginning of an area in which a body may still be braking, and before its end in
which clocks may differ."""
SPEED_TOLERANCE = 1.15
ON_LANE_M, FROM_ENDS_M = 0.3, 0.6
"""[m] from a lane within which a body is on it, unless it is that near to one of its ends."""
BESIDE_M = 2.5
IN_CABIN_M = 0.6
DAY_S = 86400.0


class RuleReferee:
    """Fails a run if a body enters floor that is forbidden to it, or is too fast in a slow area.

    Parameters
    ----------
    poses : gives the true pose of each body.
    team_time : gives the team's time [s].
    """

    def __init__(
        self,
        agenda: Agenda,
        world: World,
        team: Team,
        poses: Callable[[], Mapping[RobotId, Pose2D]],
        team_time: Callable[[], float],
    ) -> None:
        self.seen: Counter[str] = Counter()
        """How often a body was `caught` by an area, has `left` one, or has walked `slowly`."""
        self._agenda, self._world, self._team = agenda, world, team
        self._poses, self._team_time = poses, team_time
        self._before: Mapping[RobotId, Pose2D] = {}
        self._caught: set[tuple[RobotId, str]] = set()
        agenda.after(0.0, self._look)

    def _look(self) -> None:
        poses, now = self._poses(), self._team_time()
        for name, area in self._world.areas.items():
            is_binding = is_in_force(area, now - GRACE_S) and is_in_force(area, now + GRACE_S)
            for robot, at in poses.items():
                is_on_level = at.level == self._world.level_of(area.level)
                point = complex(at.x, at.y)
                metres = polygon_distance(point, area.polygon) if is_on_level else math.inf
                if area.speed is None:
                    self._judge_keep_out(robot, at, name, metres, is_binding)
                elif is_binding and metres == 0.0:
                    self._judge_speed(robot, at, name, area.speed)
        for name, restriction in self._world.restrictions.items():
            for robot, at in poses.items():
                if not self._admits(restriction, robot):
                    self._judge_restriction(robot, at, name)
        self._before = poses
        self._agenda.after(LOOK_S, self._look)

    def _judge_keep_out(
        self, robot: RobotId, at: Pose2D, name: str, metres: float, is_binding: bool
    ) -> None:
        """A body may be on the area only if it has been at it ever since the area began, or since
        a lift that was under way then has set it down."""
        key, radius_m = (robot, name), self._team.body.radius_m
        before = self._before.get(robot)
        may_be_caught = not is_binding or before is None or before.level != at.level
        if metres > 2 * radius_m:
            self.seen['left'] += is_binding and key in self._caught
            self._caught.discard(key)
        elif may_be_caught:
            self._caught.add(key)
        elif key in self._caught:
            self.seen['caught'] += metres == 0.0
        elif metres < radius_m - self._team.body.pose_error_m:
            self._fail(robot, at, f'walks into the keep-out area {name}')

    def _judge_restriction(self, robot: RobotId, at: Pose2D, name: str) -> None:
        """A body that starts on or beside what it may not use may walk along that to leave."""
        key, restriction = (robot, name), self._world.restrictions[name]
        if not self._before or key in self._caught:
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

    def _admits(self, restriction: Restriction, robot: RobotId) -> bool:
        entry = self._team.robot(robot)
        width_m = entry.quantities.get('width_m', 2 * self._team.body.radius_m)
        is_too_wide = restriction.max_width_m is not None and width_m > restriction.max_width_m
        return set(restriction.requires) <= set(entry.capabilities) and not is_too_wide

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
        where = f'({at.x:.2f}, {at.y:.2f})'
        raise InvariantViolationError('rules', self._agenda.now, f'{robot} {text} at {where}')


def is_in_force(area: Area, now: float) -> bool:
    """Whether an area applies at a team time [s]."""
    if area.until and now >= datetime.fromisoformat(area.until).timestamp():
        return False
    if area.duration_s is None:
        return True
    minute, hour = map(int, area.cron.split()[:2])
    return (now - 3600 * hour - 60 * minute) % DAY_S < area.duration_s


def polygon_distance(point: complex, polygon: Sequence[tuple[float, float]]) -> float:
    """[m] from a polygon; 0 if it winds around the point."""
    corners = [complex(*corner) - point for corner in polygon]
    sides = list(itertools.pairwise((*corners, corners[0])))
    if abs(sum(cmath.phase(b * a.conjugate()) for a, b in sides)) > 1.5 * math.pi:
        return 0.0
    return min(to_segment(0j, a, b) for a, b in sides)
