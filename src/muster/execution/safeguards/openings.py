# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The geometry of doors and lift cabins."""

from __future__ import annotations

import itertools
import math
from collections.abc import Sequence
from dataclasses import dataclass

from muster.core.floor import geometry
from muster.core.types import Pose2D, separation
from muster.runtime.files.world_file import World

ASKS_M = 2.5
"""[m] before a door at which it is asked to open."""
HOLDS_M = 1.1
"""[m] before a shut door or a lift's shaft at which the body stops."""
DOORWAY_M = 0.7
"""[m] from a door within which a body keeps it open."""
THRESHOLD_M = 0.3
"""[m] from a door within which a body is in the way of its leaf."""
TOUCHES_M = 0.5
"""[m] from a door within which a body may touch its leaf, or reach through it."""
POST_M = 0.3
"""[m] beside a door's leaf within which a line still passes the door."""
ABOARD_M = 0.4
"""[m] from the cabin's place within which a body may ride."""
THERE_M = 0.35
"""[m] from the end of its way out of a lift at which a body is clear."""


@dataclass(frozen=True)
class Doorway:
    name: str
    at: Pose2D
    """Its middle, facing through it."""
    half_m: float
    has_controller: bool | None

    def local(self, pose: Pose2D) -> tuple[float, float]:
        """[m] ahead of the leaf, and along it."""
        dx, dy = pose.x - self.at.x, pose.y - self.at.y
        cos, sin = math.cos(self.at.yaw), math.sin(self.at.yaw)
        return dx * cos + dy * sin, dy * cos - dx * sin

    def distance(self, pose: Pose2D) -> float:
        ahead, along = self.local(pose)
        return math.hypot(ahead, max(0.0, abs(along) - self.half_m))

    @property
    def leaf(self) -> geometry.Segment:
        middle = complex(self.at.x, self.at.y)
        half = self.half_m * complex(-math.sin(self.at.yaw), math.cos(self.at.yaw))
        return middle - half, middle + half

    def is_crossed(self, path: Sequence[Pose2D]) -> bool:
        """Whether a path leads through it within its first metres, or ends there at its leaf."""
        walked = 0.0
        for a, b in itertools.pairwise(path):
            (ahead_a, along_a), (ahead_b, along_b) = self.local(a), self.local(b)
            if walked > 2 * ASKS_M or b.level != self.at.level:
                return False
            if ahead_a * ahead_b <= 0.0 and ahead_a != ahead_b:
                along = along_a + (along_b - along_a) * ahead_a / (ahead_a - ahead_b)
                if abs(along) <= self.half_m + POST_M:
                    return True
            walked += separation(a, b)
        return self.distance(path[-1]) < min(TOUCHES_M, self.distance(path[0]))


@dataclass(frozen=True)
class Cabin:
    """A lift's, on one level."""

    lift: str
    at: Pose2D
    half_m: float
    lobbies: tuple[Pose2D, ...]
    """The places to which its lanes lead."""

    def encloses(self, pose: Pose2D) -> bool:
        """Whether its doors can shut behind a body."""
        return separation(pose, self.at) < self.half_m - THRESHOLD_M

    def way_out(self, here: Pose2D) -> Pose2D | None:
        """Where a body in the cabin or its doorway gets clear of them, if there is such a spot."""
        if not self.lobbies:
            return None
        lobby = min(self.lobbies, key=lambda at: separation(at, here) - separation(at, self.at))
        if separation(here, self.at) >= separation(self.at, lobby) - THERE_M:
            return None
        return towards(self.at, lobby, self.half_m + HOLDS_M + THERE_M)


def doors_of(world: World, with_manual: bool = False) -> list[Doorway]:
    """The automatic doors of a world, or all of its doors."""
    return [
        Doorway(
            door.name, world.door_pose(door), world.leaf(door).size[1] / 2, door.has_controller
        )
        for door in world.doors
        if door.automatic or with_manual
    ]


def cabins_of(world: World) -> list[Cabin]:
    """The cabin of each lift at each of its stops."""
    return [
        Cabin(name, world.pose_of(place), lift.width / 2, _neighbours(world, place))
        for name, lift in world.lifts.items()
        for place in lift.places
    ]


def _neighbours(world: World, place: str) -> tuple[Pose2D, ...]:
    ends = (b if a == place else a for a, b in world.lanes if place in (a, b))
    return tuple(world.pose_of(name) for name in ends)


def towards(start: Pose2D, end: Pose2D, metres: float) -> Pose2D:
    """The point so far along a straight way, or its end."""
    share = metres / max(separation(start, end), metres)
    x, y = start.x + share * (end.x - start.x), start.y + share * (end.y - start.y)
    return Pose2D(x, y, 0.0, start.level)
