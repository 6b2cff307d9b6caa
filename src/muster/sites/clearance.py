# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures the room along the lanes of a world, for importing and for checking."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.types import Pose2D
from muster.runtime.files.floor import BODY_M, Floor
from muster.runtime.files.world_file import Point

FINE_M = 0.005
"""[m] between the points at which a tight lane is probed again, so that no thin wall is missed."""
PROBE_M = 0.02
"""[m] between the points at which the width of an opening is measured."""
MAX_PROBES = 100_000
ROUNDING_M = 1e-9


@dataclass(frozen=True)
class Bottleneck:
    """The point of a lane that is nearest to anything solid."""

    at: Point
    room_m: float
    obstacle: str

    @property
    def is_blocked(self) -> bool:
        """The lane touches or crosses the obstacle."""
        return self.room_m <= FINE_M / 2

    def __str__(self) -> str:
        where = f'at ({self.at[0]:.2f}, {self.at[1]:.2f})'
        if self.is_blocked:
            return f'runs through {self.obstacle} {where}'
        return (
            f'passes {math.floor(self.room_m * 100) / 100:.2f} m from {self.obstacle} {where}, '
            f'but a robot needs {BODY_M:g} m on each side'
        )


def narrow_opening(floor: Floor, a: Point, b: Point) -> tuple[float, Point] | None:
    """The width and position of the narrowest gap across a line, if a robot does not fit it."""
    length = math.dist(a, b)
    if not length:
        return None
    along = np.linspace(a, b, min(MAX_PROBES, math.ceil(length / PROBE_M) + 1))
    along = along[floor.clearance(along) < BODY_M]
    if not len(along):
        return None
    left = np.array([a[1] - b[1], b[0] - a[0]]) / length
    widths = np.zeros(len(along))
    for side in (left, -left):
        reach = np.zeros(len(along))
        for _ in range(40):  # a ray can advance by its clearance without touching anything
            room = floor.clearance(along + reach[:, np.newaxis] * side)
            reach = np.minimum(reach + np.maximum(room, 0.0), 2 * BODY_M)
        widths += np.where(room < 1e-3, reach, math.inf)
    x, y = along[widths.argmin()].tolist()
    return (float(widths.min()), (x, y)) if widths.min() < 2 * BODY_M - 0.005 else None


def bottlenecks(
    floor: Floor, lines: Sequence[tuple[Point, Point]]
) -> Iterator[tuple[int, Bottleneck]]:
    """The index and the tightest point of each line that leaves a robot too little room."""
    ends = np.array(lines, dtype=float).reshape(-1, 2, 2)
    room = floor.line_clearance(ends[:, 0], ends[:, 1])
    for index in np.flatnonzero(room < BODY_M - ROUNDING_M).tolist():
        a, b = lines[index]
        points = np.linspace(a, b, min(MAX_PROBES, math.ceil(math.dist(a, b) / FINE_M) + 2))
        along = floor.clearance(points)
        x, y = points[along.argmin()].tolist()
        least = float(along.min())
        obstacle = floor.obstacle_at(Pose2D(x, y), least + FINE_M)
        yield index, Bottleneck((x, y), least, obstacle)
