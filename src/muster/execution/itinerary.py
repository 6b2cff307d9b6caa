# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a skill's path into what the traffic controller plans with: the points to visit."""

from __future__ import annotations

import itertools
import math
from dataclasses import dataclass
from functools import lru_cache
from typing import TypeAlias

from muster.core.floor import geometry
from muster.core.floor.messages import Strip
from muster.core.site.zones import Zones
from muster.core.types import Pose2D
from muster.execution.quick_init import quick_init
from muster.execution.skills import SkillStep

THERE_M = 0.3
"""[m] from its only goal within which a skill steers by itself."""
MOST_GOALS = 3
THIN_M = 0.4
"""[m] between two points of a reported path at least."""
LOOK_S = 1.0
"""[s] for which the next zone on a path is taken to stay the same."""


@quick_init
@dataclass(frozen=True)
class Itinerary:
    """The part of a skill's path that lies before the next lift ride or foreign zone."""

    path: list[complex]
    """From the body on; empty if the skill shows none."""
    goals: list[complex]
    waits: bool = False
    """Its only goal is the entrance of a zone that the body queues for."""
    is_whole: bool = True
    """Its last goal is the skill's last."""

    @property
    def next_stop(self) -> complex | None:
        """The point that the body must not pass before its skill has seen it there."""
        return self.goals[0] if self.goals and not self.waits else None


_Route: TypeAlias = tuple[list[Pose2D], list[complex], list[complex]]
"""The poses of a path up to its first ride, their points, and the goals among those."""


class ItineraryReader:
    """Of one body."""

    def __init__(self, zones: Zones) -> None:
        self._zones = zones
        self._basis: tuple[object, ...] = ()
        self._wanted: tuple[object, ...] = ()
        self._route: _Route = [], [], []
        """Of the last step. Most steps have the same as the one before."""
        self._looked_at = -math.inf
        self._next: tuple[str, complex, int] = ('', 0j, 0)
        """The next zone, where to wait for it, and how many stops come before it."""

    def read(self, step: SkillStep, here: Pose2D, zones: tuple[str, str], now: float) -> Itinerary:
        """The itinerary of a step, for a body that may walk in one zone and asks for another."""
        zone, asked = zones
        at = complex(here.x, here.y)
        if not step.path:
            return Itinerary([], [])
        if (wanted := (tuple(step.path), tuple(step.stops), here.level)) != self._wanted:
            self._wanted, self._route = wanted, _on_level(step, here.level)
        poses, points, goals = self._route
        path = [at, *points]
        goals = goals if points else [at]
        is_whole, barrier = len(poses) == len(step.path) and len(goals) <= MOST_GOALS, ''
        if self._zones:
            basis = (zone, here.level, *goals)
            if basis != self._basis or now - self._looked_at > LOOK_S:
                self._basis, self._looked_at = basis, now
                self._next = self._next_zone([here, *poses], path, goals, zone)
            barrier, refuge, before = self._next
            if barrier:
                goals, is_whole = [*goals[:before], refuge], False
        goals = list(_to_centimetres(tuple(goals[:MOST_GOALS])))
        waits = len(goals) == 1 and bool(barrier) and barrier == asked
        if len(goals) == 1 and abs(goals[0] - at) < THERE_M and not waits:
            goals = []
        return Itinerary(_thinned(path), goals, waits, is_whole)

    def _next_zone(
        self, poses: list[Pose2D], path: list[complex], goals: list[complex], own: str
    ) -> tuple[str, complex, int]:
        zone, metres = self._zones.ahead(poses, math.inf, besides=own)
        if not zone:
            return '', 0j, 0
        before = geometry.prefix(path, metres)
        entry = Pose2D(before[-1].real, before[-1].imag, 0.0, poses[0].level)
        refuge = self._zones.nearest_refuge(zone, entry)
        count = sum(1 for _ in itertools.takewhile(before[1:-1].__contains__, goals))
        return zone, complex(refuge.x, refuge.y), count


def _on_level(step: SkillStep, level: str) -> _Route:
    poses = list(itertools.takewhile(lambda x: x.level in ('', level), step.path))
    points = [complex(pose.x, pose.y) for pose in poses]
    stops = [complex(x.x, x.y) for x in step.stops if x.level in ('', level)]
    goals = list(itertools.takewhile({*points}.__contains__, stops))
    return poses, points, goals + points[-1:] * (goals[-1:] != points[-1:])


@lru_cache(maxsize=64)
def _to_centimetres(points: tuple[complex, ...]) -> tuple[complex, ...]:
    return tuple(Strip.of('', points).line)


def _thinned(path: list[complex]) -> list[complex]:
    kept = path[:1]
    for point in path[1:-1]:
        if abs(point - kept[-1]) >= THIN_M:
            kept.append(point)
    return [*kept, path[-1]]
