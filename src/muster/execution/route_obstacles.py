# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices what blocks a planned route: things that the body senses, and things that stop it."""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.floor import geometry
from muster.core.floor.messages import Strip
from muster.core.progress.checker import ProgressChecker
from muster.core.site.obstacles import REMEMBERED_S, ObstacleMemory
from muster.core.types import Pose2D, separation
from muster.execution.skills import SHUT, BodyView
from muster.execution.values import replace

AHEAD_M, BESIDE_M = 1.0, 0.6
"""[m] along and beside a route within which a sensed thing stops the body."""
BLOCKED_S, STUCK_S, FORGET_S = 2.0, 5.0, 30.0
"""[s] until a sensed thing counts as an obstacle, until an unseen one does, and for how long."""
SKILL_STEERS_S, PASSED_M = 15.0, 2.0
"""[s] and [m] for which the skill may then look for its own way round."""
REPORTS_S = 5.0
"""[s] of that without getting past, after which the team is told."""
PERSON_S = 4.0
"""[s] for which a person may stop the body before its skill looks for a way round."""
MOVED_M = 0.1
MOST_OBSTACLES = 12


class RouteObstacles:
    """Of one body. Times are work time."""

    def __init__(self) -> None:
        self.people: list[complex] = []
        """Those who stand. Routes avoid them only while they are sensed."""
        self.stood_s = 0.0
        """For how long a person has stopped the body."""
        self.passes_people = True
        """False for the follower of a pair: it would take its load through the person."""
        self._seen = ObstacleMemory(MOST_OBSTACLES, MOVED_M)
        self._goal: tuple[complex | None, float] = (None, math.inf)
        """The body's last goal, and since when it has had that."""
        self._blocked_since = math.inf
        self._headway = ProgressChecker(MOVED_M)
        self._met: tuple[complex, complex, float] | None = None
        """Where the body stopped, before which thing, and when its skill began to steer."""

    @property
    def is_blocked(self) -> bool:
        """A sensed thing is on the route just ahead."""
        return self._blocked_since < math.inf

    @property
    def skill_steers(self) -> bool:
        """The skill is to find a way round a thing."""
        return self._met is not None

    def while_led(
        self, view: BodyView, line: Sequence[complex], is_pressing: bool, now: float
    ) -> Pose2D | None:
        """Look along the route. Returns an unseen obstacle that has stopped the body.

        Parameters
        ----------
        is_pressing : the body is commanded to walk.
        """
        here, things = complex(view.pose.x, view.pose.y), things_ahead(_without_people(view), line)
        if self.stood_s > PERSON_S and self.passes_people:
            self._met = (here, geometry.prefix(line, BESIDE_M)[-1], now)
        self._blocked_since = min(self._blocked_since, now) if things else math.inf
        if now - self._blocked_since > BLOCKED_S:
            for at in things:
                self._seen.add(_coarse(at, view), now)
            self._met = (here, things[0], now)
        if self._headway.update(view.pose, now, not is_pressing or bool(self.stood_s)) <= STUCK_S:
            return None
        at, self._headway.since = geometry.prefix(line, BESIDE_M)[-1], now
        self._seen.add(_coarse(at, view), now)
        return Pose2D(at.real, at.imag, 0.0, view.pose.level)

    def while_not_led(self, view: BodyView, now: float) -> Pose2D | None:
        """Returns a thing that has stayed, and that the skill has not got past."""
        self._blocked_since = self._headway.since = math.inf
        if self._met is None:
            return None
        stood_at, thing, since = self._met
        metres = abs(complex(view.pose.x, view.pose.y) - stood_at)
        if metres > PASSED_M or now - since > SKILL_STEERS_S:
            self._met = None
        gap_m = min((abs(at - thing) for at in _sensed(view)), default=math.inf)
        spot = _coarse(thing, view)
        if gap_m > BESIDE_M and metres < AHEAD_M:  # It has left. Whoever passes there next is new.
            self._seen.discard(spot)
        is_there = gap_m < MOVED_M and spot in self._seen.points
        if is_there and metres < AHEAD_M and now - since > REPORTS_S:
            return Pose2D(thing.real, thing.imag, 0.0, view.pose.level)
        return None

    def is_on(self, path: Sequence[complex], view: BodyView) -> bool:
        """Whether a thing that has stopped the body is still sensed, just ahead on a path."""
        return bool(path and self._seen.points) and any(
            geometry.to_line(at, geometry.prefix(path, PASSED_M)) < BESIDE_M
            for at in _sensed(view)
            if _coarse(at, view) in self._seen.points
        )

    def is_person_on(self, line: Sequence[complex], metres: float = math.inf) -> bool:
        """Whether a person stands on the first metres of a line, ahead of its start."""
        if len(line) < 2 or not self.people:
            return False
        line = geometry.prefix(line, metres)
        return any(
            geometry.to_line(at, line) < min(BESIDE_M, abs(at - line[0]) - 0.01)
            for at in self.people
        )

    def is_at_one(self, here: Pose2D) -> bool:
        """Whether the body still stands where an obstacle has stopped it."""
        return any(separation(here, at) < AHEAD_M for at in self._seen.points)

    def points(
        self, view: BodyView, is_led: bool, goal: complex | None, now: float
    ) -> Strip | None:
        """What planned routes to a goal are to avoid, shut doors among it."""
        if goal != self._goal[0]:
            self._goal = goal, now
        # They count for longer on the way to one goal, or a body would turn back on a long detour.
        self._seen.forget(max(now - REMEMBERED_S, min(now - FORGET_S, self._goal[1])))
        if not (is_led or self._seen.points):
            return None
        doors = (at for name, at in view.objects.items() if name.startswith(SHUT))
        level = view.pose.level
        points = [
            complex(x.x, x.y) for x in (*doors, *self._seen.points) if x.level in ('', level)
        ]
        points += self.people[:MOST_OBSTACLES]
        return Strip.of(level, points) if points else None


def things_ahead(
    view: BodyView, line: Sequence[complex], metres: float = AHEAD_M
) -> list[complex]:
    """Return what the body senses on the next part of a route."""
    if len(line) < 2:
        return []
    ahead = geometry.prefix(line, metres)
    return [
        at
        for at in _sensed(view)
        if abs(at - ahead[0]) < metres + BESIDE_M
        if geometry.to_line(at, ahead) < min(BESIDE_M, abs(at - ahead[0]) - 0.01)
    ]


def _without_people(view: BodyView) -> BodyView:
    if view.people is None or not view.people.poses:
        return view
    people = view.people.poses
    things = (x for x in view.neighbours if all(separation(x, at) > MOVED_M for at in people))
    return replace(view, neighbours=tuple(things))


def _sensed(view: BodyView) -> list[complex]:
    return [complex(at.x, at.y) for at in view.neighbours]


def _coarse(at: complex, view: BodyView) -> Pose2D:
    """A point on a grid of 0.2 m, so that a thing that sways stays the same obstacle."""
    return Pose2D(round(5 * at.real) / 5, round(5 * at.imag) / 5, 0.0, view.pose.level)
