# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What all worlds have around them: four walls, and walls with openings."""

from __future__ import annotations

from collections.abc import Sequence

from muster.runtime.files.world_file import Point, Wall

Bounds = tuple[float, float, float, float]


def hall(width: float, height: float) -> tuple[Bounds, tuple[Wall, ...]]:
    """Bounds and outer walls of a rectangle around the origin."""
    x, y = round(width / 2, 2), round(height / 2, 2)
    corners: list[Point] = [(-x, -y), (x, -y), (x, y), (-x, y)]
    walls = tuple(
        Wall(start=start, end=end)
        for start, end in zip(corners, [*corners[1:], corners[0]], strict=True)
    )
    return (-x, -y, x, y), walls


def wall_with_openings(
    start: Point, end: Point, openings: Sequence[float], width: float
) -> list[Wall]:
    """A wall parallel to an axis, open `width` wide around the given distances from its start."""
    length = abs(end[0] - start[0]) + abs(end[1] - start[1])
    ux, uy = (end[0] - start[0]) / length, (end[1] - start[1]) / length

    def at(distance: float) -> Point:
        return (round(start[0] + ux * distance, 2), round(start[1] + uy * distance, 2))

    edges = [0.0]
    for middle in sorted(openings):
        edges += [middle - width / 2, middle + width / 2]
    edges.append(length)
    pairs = zip(edges[::2], edges[1::2], strict=True)
    return [Wall(start=at(a), end=at(b)) for a, b in pairs if b - a > 0.05]
