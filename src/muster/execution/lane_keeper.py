# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a pilot, and a robot that walks round others, to the rules of the lanes.

Both plan on a map that has no lanes, so their way round may use a closed lane, or a one-way lane
in the wrong direction. A point belongs to the nearest lanes in its sight. Whatever follows the
team's own route is allowed, because that route may leave a closed lane or back out before an
obstacle.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections.abc import Sequence

from muster.core.floor import geometry
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D
from muster.execution.pilot import Leg

SLACK_M = 0.5
"""[m] of forbidden walk that is tolerated, such as Nav2's recovery by backing up."""
ON_ROUTE_M = 0.7
"""[m] from the team's route within which a body follows it."""
AS_NEAR_M = 0.25
"""[m] farther than the nearest lane at which another lane is an alternative."""
REACH_M = 3.0
"""[m] from all lanes beyond which no lane's rule applies."""
STEP_M = 0.25
"""[m] between the points at which a walk is checked."""
ACROSS = 0.3
"""The cosine of the angle to a lane below which a step only crosses that lane."""


class LaneKeeper:
    """Judges one pilot's plans and commands by the roadmap's present conditions."""

    def __init__(self, roadmap: Roadmap) -> None:
        self._roadmap = roadmap
        self._stretch = (Pose2D(0.0, 0.0), Pose2D(0.0, 0.0))
        self._was_at: Pose2D | None = None
        self._walked_m = 0.0
        """[m] of forbidden walk that no allowed walk has made up for."""
        self._plan: tuple[tuple[Pose2D, ...], bool] = ((), True)
        """The newest plan, and whether it is allowed."""

    def follow(self, start: Pose2D, goal: Pose2D) -> None:
        """Set the straight stretch of the team's route that the pilot is sent along."""
        self._stretch, self._was_at, self._plan = (start, goal), None, ((), True)

    def allows_path(self, path: Sequence[Pose2D]) -> bool:
        """Whether a planned way along the stretch keeps to the rules."""
        return not self._has_rules() or self._forbidden_m([*map(_point, path)]) <= SLACK_M

    def allows(self, leg: Leg, here: Pose2D) -> bool:
        """Whether the body may walk as a pilot wants. Call it in every period of a journey.

        The body's own walk counts too, because a pilot may show no plan or leave it.
        """
        if not self._has_rules():
            return True
        at, was_at = _point(here), self._was_at or here
        metres = abs(at - _point(was_at))
        if metres >= STEP_M / 2:
            forbidden_m = self._forbidden_m((_point(was_at), at))
            self._walked_m = max(0.0, self._walked_m + (forbidden_m or -metres))
        self._was_at = here if metres >= STEP_M / 2 else was_at
        if leg.path != self._plan[0]:
            self._plan = (leg.path, self.allows_path(leg.path))
        if not self._plan[1]:
            return False
        velocity = complex(leg.command.vx, leg.command.vy) * cmath.rect(1.0, here.yaw)
        if self._walked_m < SLACK_M or not velocity:
            return True
        return not self._is_forbidden(at, velocity / abs(velocity))

    def _has_rules(self) -> bool:
        return bool(self._roadmap.rules.one_way or self._roadmap.closed)

    def _forbidden_m(self, line: Sequence[complex]) -> float:
        total = 0.0
        for a, b in itertools.pairwise(line):
            count = math.ceil(abs(b - a) / STEP_M)
            points = (a + (b - a) * (n + 0.5) / count for n in range(count))
            forbidden = sum(self._is_forbidden(at, (b - a) / abs(b - a)) for at in points)
            total += abs(b - a) * forbidden / max(count, 1)
        return total

    def _is_forbidden(self, at: complex, heading: complex) -> bool:
        start, goal = map(_point, self._stretch)
        if geometry.to_segment(at, start, goal) < ON_ROUTE_M and _along(heading, start, goal) > 0:
            return False
        roadmap, level = self._roadmap, self._stretch[0].level
        pose, nearest_m = Pose2D(at.real, at.imag, 0.0, level), math.inf
        for ends, offset in roadmap.lanes_near(pose, REACH_M):
            if offset > nearest_m + AS_NEAR_M:
                break
            a, b = (_point(roadmap.places[name]) for name in ends)
            foot = geometry.foot(at, a, b)
            if not roadmap.is_clear(pose, Pose2D(foot.real, foot.imag, 0.0, level), 0.0):
                continue
            nearest_m, along = min(nearest_m, offset), _along(heading, a, b)
            against = ends[::-1] if along > 0 else ends
            is_barred = ends in roadmap.closed or against in roadmap.rules.one_way
            if abs(along) < ACROSS or not is_barred:
                return False
        return math.isfinite(nearest_m)


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)


def _along(heading: complex, a: complex, b: complex) -> float:
    """The cosine of the angle between a unit vector and the line from `a` to `b`."""
    return (heading / (b - a)).real * abs(b - a) if a != b else 0.0
