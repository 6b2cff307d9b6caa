# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The physical state of a simulated site that the roadmap does not hold: doors and obstacles."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from muster.core.site.rules import Lane
from muster.core.types import Blocker, Pose2D, separation

HIT_M = 0.3
"""[m] from a path within which an obstacle stops a body."""


@dataclass(frozen=True)
class Doorway:
    """A door. An automatic one delays a body; another closes its lanes until it is opened."""

    at: Pose2D
    """Its middle; the yaw points through it."""
    width_m: float
    lanes: tuple[Lane, ...] = ()
    is_automatic: bool = False
    is_open: bool = False

    def is_crossed(self, start: Pose2D, end: Pose2D) -> bool:
        """Whether a straight path leads between its posts."""
        if math.isinf(separation(start, self.at) + separation(end, self.at)):
            return False
        cos, sin = math.cos(self.at.yaw), math.sin(self.at.yaw)
        a, b = ((one.x - self.at.x) * cos + (one.y - self.at.y) * sin for one in (start, end))
        if (a < 0) == (b < 0):
            return False
        return separation(between(start, end, a / (a - b)), self.at) <= self.width_m / 2


class Terrain:
    """Shared by all bodies of a run. They see shut doors from anywhere, and obstacles only when
    they run into them."""

    def __init__(self, doors: Sequence[Doorway] = ()) -> None:
        self.watchers: list[Callable[[], None]] = []
        """Called after every change."""
        self._automatic = [door for door in doors if door.is_automatic]
        self._shut = [door for door in doors if not (door.is_automatic or door.is_open)]
        self._obstacles: list[Blocker] = []

    @property
    def shut_lanes(self) -> frozenset[Lane]:
        return frozenset(ends for door in self._shut for ends in door.lanes)

    def automatic_doors_between(self, start: Pose2D, end: Pose2D) -> int:
        return sum(door.is_crossed(start, end) for door in self._automatic)

    def open_door_at(self, place: str) -> None:
        """Open the shut doors on the lanes of a place."""
        self._shut = [one for one in self._shut if not any(place in ends for ends in one.lanes)]
        self._changed()

    def put(self, obstacle: Blocker) -> None:
        self._obstacles.append(obstacle)
        self._changed()

    def remove(self, obstacle: Blocker) -> None:
        self._obstacles.remove(obstacle)
        self._changed()

    def first_obstacle(self, start: Pose2D, end: Pose2D) -> tuple[float, Blocker] | None:
        """The first obstacle on a straight path, and its distance [m] from the start."""
        length = separation(start, end)
        hits = []
        for one in self._obstacles if 0 < length < math.inf else ():
            ahead = along(start, end, one.at)
            beside = separation(between(start, end, ahead / length), one.at)
            if 0 < ahead <= length and beside < HIT_M:
                hits.append((ahead, one))
        return min(hits, key=lambda hit: hit[0], default=None)

    def _changed(self) -> None:
        for watcher in self.watchers:
            watcher()


def between(start: Pose2D, end: Pose2D, share: float) -> Pose2D:
    """The pose a share [0..1] of the way from one pose to another, on the level of the first."""
    dx, dy = end.x - start.x, end.y - start.y
    return Pose2D(start.x + share * dx, start.y + share * dy, math.atan2(dy, dx), start.level)


def along(start: Pose2D, end: Pose2D, pose: Pose2D) -> float:
    """[m] from `start` to the projection of a pose onto the line through two distinct poses."""
    dx, dy = end.x - start.x, end.y - start.y
    return ((pose.x - start.x) * dx + (pose.y - start.y) * dy) / math.hypot(dx, dy)
