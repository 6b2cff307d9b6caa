# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers people who have left a camera's picture at its side, while the robot passes them."""

from __future__ import annotations

import cmath
from collections.abc import Sequence

from muster.core.types import Pose2D, separation

IN_VIEW_RAD = 0.3
"""To either side of the robot's heading, within which any forward camera shows a whole person."""
KEEP_M, KEEP_S = 3.0, 15.0
"""A person is remembered within this distance, and for as long as a slow robot needs to pass."""
SAME_M = 0.6
"""Within which a detection is of a remembered person."""


class PeopleMemory:
    """Serves one robot. Positions are in the map."""

    def __init__(self) -> None:
        self._seen: list[tuple[Pose2D, float]] = []

    def update(self, seen: Sequence[Pose2D], robot: Pose2D, at: float) -> tuple[Pose2D, ...]:
        """Take a picture's people, and where the robot was then. Returns whom to avoid."""
        kept = [
            (person, seen_at)
            for person, seen_at in self._seen
            if at - seen_at < KEEP_S
            and _is_beside(person, robot)
            and all(separation(person, one) > SAME_M for one in seen)
        ]
        self._seen = [(person, at) for person in seen] + kept
        return tuple(person for person, _ in self._seen)


def _is_beside(person: Pose2D, robot: Pose2D) -> bool:
    offset = complex(person.x - robot.x, person.y - robot.y) * cmath.rect(1.0, -robot.yaw)
    return abs(offset) < KEEP_M and abs(cmath.phase(offset)) > IN_VIEW_RAD
