# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I9 for what is not a circle: the length of a fallen robot, and a load between two.

A robot must not walk into a carried load, or into a robot whose fall the leader has known, or
could have known, for 4.5 s. The fallen body may lie forwards, backwards or to either side. A
carried load, or a robot with a radius above 0.3 m, must not touch a wall.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from muster.core.types import Pose2D, RobotId
from muster.simulation.referees.geometry import between, point_of, to_segment

LIMB_M = 0.15
"""[m] from the axis of a body that lies on the floor to its sides."""


class Outline(NamedTuple):
    """The points within some distance of a segment."""

    words: str
    owners: tuple[RobotId, ...]
    level: str
    a: complex
    b: complex
    half_m: float

    def touches(self, other: Outline) -> bool:
        metres = between(self.a, self.b, other.a, other.b)
        return self.level == other.level and metres < self.half_m + other.half_m


class Outlines:
    """Of all bodies of one run.

    Parameters
    ----------
    poses, radii : the true poses and radii [m] of the bodies, which their owner keeps current.
    """

    def __init__(self, poses: Mapping[RobotId, Pose2D], radii: Mapping[RobotId, float]) -> None:
        self._poses, self._radii = poses, radii
        self._lying: dict[RobotId, list[Outline]] = {}
        self._loads: dict[RobotId, Outline] = {}
        self._caught: dict[RobotId, tuple[set[RobotId], float]] = {}
        """By fallen robot, those that were within its height [m], and have not left it since."""

    def __bool__(self) -> bool:
        return bool(self._lying or self._loads)

    def lies(self, robot: RobotId, heads: Sequence[complex], height_m: float) -> int:
        """Note where the head of a fallen robot may be. With no head, it has got up or is gone.

        Returns the number of other robots that are within its height.
        """
        self._lying.pop(robot, None)
        if not heads:
            return 0
        pose, words = self._poses[robot], f'the fallen {robot}'
        self._lying[robot] = [
            Outline(words, (robot,), pose.level, point_of(pose), head, LIMB_M) for head in heads
        ]
        self._caught[robot] = set(self._poses), height_m
        return sum(self._is_caught(other, robot) for other in self._poses if other != robot)

    def carries(self, robot: RobotId, load: Outline | None) -> None:
        """A robot has a load with its partner, or neither of them has it any more."""
        for owner in self._loads[robot].owners if robot in self._loads else ():
            del self._loads[owner]
        if load is not None:
            self._loads |= dict.fromkeys(load.owners, load)

    def contacts(self, robot: RobotId) -> Iterator[tuple[RobotId, str]]:
        """Whom a robot or its load touches other than body to body, each with words for it."""
        own = self._loads.get(robot)
        lying = (one for outlines in self._lying.values() for one in outlines)
        for outline in dict.fromkeys((*lying, *self._loads.values())):
            first = outline.owners[0]
            if robot in outline.owners or (first in self._lying and self._is_caught(robot, first)):
                continue
            if self._touches(robot, outline):
                yield first, f'{robot} walks into {outline.words}'
            elif own is not None and own.touches(outline):
                yield first, f'{own.words} hits {outline.words}'
        for other in self._radii if own is not None else ():
            if own is not None and other not in own.owners and self._touches(other, own):
                yield other, f'{own.words} hits {other}'

    def _touches(self, robot: RobotId, outline: Outline) -> bool:
        pose = self._poses[robot]
        metres = to_segment(point_of(pose), outline.a, outline.b)
        return pose.level == outline.level and metres < self._radii[robot] + outline.half_m

    def _is_caught(self, robot: RobotId, fallen: RobotId) -> bool:
        """A robot cannot be blamed if the other has fallen against it, or its load."""
        caught, height_m = self._caught[fallen]
        at, load = point_of(self._poses[robot]), self._loads.get(robot)
        ends = (at, at) if load is None else (load.a, load.b)
        if to_segment(self._lying[fallen][0].a, *ends) > height_m + self._radii.get(robot, 0.0):
            caught.discard(robot)
        return robot in caught
