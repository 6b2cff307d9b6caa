# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Distances between points and segments. A point of the plane is a complex number [m]."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Sequence
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from muster.core.segments import Points as Points
from muster.core.segments import feet as feet
from muster.core.segments import foot as foot
from muster.core.segments import to_segment as to_segment

Floats: TypeAlias = NDArray[np.float64]
Segment: TypeAlias = tuple[complex, complex]
Shape: TypeAlias = tuple[list[complex], float]
"""A line, and the room [m] around it."""
Circle: TypeAlias = tuple[complex, float]
Box: TypeAlias = tuple[float, float, float, float]
"""Its least x and y, and its greatest."""

ON_M = 0.5
"""[m] from a segment within which a body would touch one that is on it."""


def between(a: complex, b: complex, c: complex, d: complex) -> float:
    """The distance between the segment from `a` to `b` and the one from `c` to `d`."""
    if a == b:
        return to_segment(a, c, d)
    if c == d:
        return to_segment(c, a, b)
    u, v = (b - a).conjugate(), (d - c).conjugate()
    if (u * (c - a)).imag * (u * (d - a)).imag < 0 > (v * (a - c)).imag * (v * (b - c)).imag:
        return 0.0
    return min(to_segment(a, c, d), to_segment(b, c, d), to_segment(c, a, b), to_segment(d, a, b))


def is_near(a: complex, b: complex, c: complex, d: complex, reach: float) -> bool:
    """Whether two segments come closer than a distance."""
    if abs(a + b - c - d) > abs(b - a) + abs(d - c) + 2 * reach:
        return False
    return between(a, b, c, d) < reach


def segments(line: Sequence[complex]) -> list[Segment]:
    """The segments of a polyline. A single point is one segment of no length."""
    return list(itertools.pairwise(line)) or [(at, at) for at in line]


def length(line: Iterable[complex]) -> float:
    """The length of a polyline."""
    metres = 0.0
    for a, b in itertools.pairwise(line):
        metres += abs(b - a)
    return metres


def nearest(point: complex, line: Sequence[complex]) -> tuple[int, complex]:
    """The first segment of a polyline that is nearest to a point, and the nearest point on it."""
    feet = [foot(point, a, b) for a, b in segments(line)]
    index = min(range(len(feet)), key=lambda n: abs(feet[n] - point))
    return index, feet[index]


def to_line(point: complex, line: Sequence[complex]) -> float:
    """The distance from a point to a polyline."""
    a = line[0]
    least = abs(point - a)
    for b in line[1:]:
        if (metres := to_segment(point, a, b)) < least:
            least = metres
        a = b
    return least


def is_within(point: complex, line: Sequence[complex], metres: float) -> bool:
    """Whether a point is at most so far from a polyline. It is quickest near the line's start."""
    a = line[0]
    for b in line[1:] or line:
        if to_segment(point, a, b) <= metres:
            return True
        a = b
    return False


def prefix(line: Sequence[complex], metres: float) -> list[complex]:
    """The first metres of a polyline."""
    kept = [line[0]]
    for a, b in itertools.pairwise(line):
        if abs(b - a) > metres:
            return [*kept, a + (b - a) * metres / abs(b - a)]
        metres -= abs(b - a)
        kept.append(b)
    return kept


def box_of(shapes: Iterable[tuple[Sequence[complex], float]]) -> Box:
    """A box around some polylines, each with the room around it."""
    west = south = math.inf
    east = north = -math.inf
    for line, room_m in shapes:
        xs, ys = [at.real for at in line], [at.imag for at in line]
        west, east = min(west, min(xs) - room_m), max(east, max(xs) + room_m)
        south, north = min(south, min(ys) - room_m), max(north, max(ys) + room_m)
    return west, south, east, north


def between_all(a: complex, b: complex, c: Points, d: Points) -> Floats:
    """`between` for one segment and many."""
    least = np.minimum(np.abs(a - feet(a, c, d)), np.abs(b - feet(b, c, d)))
    least = np.minimum(least, np.minimum(np.abs(c - feet(c, a, b)), np.abs(d - feet(d, a, b))))
    u, v = (b - a).conjugate(), (d - c).conjugate()
    crosses = (u * (c - a)).imag * (u * (d - a)).imag < 0
    crosses &= (v * (a - c)).imag * (v * (b - c)).imag < 0
    return np.where(crosses, 0.0, least)


def leads_away(a: complex, b: complex, c: complex, d: complex) -> bool:
    """Whether a walk from `a` to `b` never comes nearer to the segment from `c` to `d`.

    A walk that begins on the segment must not approach `c` either, where the body of a strip is.
    """
    offset, back = a - foot(a, c, d), (b - a).conjugate()
    return (back * offset).real >= -1e-9 and (abs(offset) > ON_M or (back * (a - c)).real >= -1e-9)


def enters(line: Sequence[complex], circle: Circle) -> bool:
    """Whether a walk comes nearer to the centre of a circle while it is inside."""
    at, radius_m = circle
    return any(
        to_segment(at, a, b) < radius_m and not leads_away(a, b, at, at) for a, b in segments(line)
    )
