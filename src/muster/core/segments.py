# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The point of a segment that is nearest to another point. Points are complex numbers [m]."""

from __future__ import annotations

from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Points: TypeAlias = NDArray[np.complex128]


def foot(point: complex, a: complex, b: complex) -> complex:
    """The point of a segment that is nearest to another point."""
    if a == b:
        return a
    share = ((point - a) / (b - a)).real
    return a if share <= 0.0 else b if share >= 1.0 else a + share * (b - a)


def to_segment(point: complex, a: complex, b: complex) -> float:
    """The distance from a point to a segment."""
    if a == b:
        return abs(point - a)
    share = ((point - a) / (b - a)).real  # as in `foot`, whose call would take as long again
    return abs(point - (a if share <= 0.0 else b if share >= 1.0 else a + share * (b - a)))


def feet(points: Points | complex, a: Points | complex, b: Points | complex) -> Points:
    """`foot` for arrays."""
    along = np.asarray(b - a)
    squared = np.maximum(along.real**2 + along.imag**2, 1e-12)
    offsets = points - a  # a complex product would not give the same bits on every computer
    share = np.clip((offsets.real * along.real + offsets.imag * along.imag) / squared, 0.0, 1.0)
    return np.asarray(a + share * along)


def bends(line: Points, tolerance_m: float) -> list[int]:
    """Return the indices of the inner points that the Douglas-Peucker algorithm keeps."""
    kept, spans = [], [(0, len(line) - 1)]
    while spans:
        first, last = spans.pop()
        apart = np.abs(line[first:last] - feet(line[first:last], line[first], line[last]))
        if apart.max() > tolerance_m:
            kept.append(first + int(apart.argmax()))
            spans += [(first, kept[-1]), (kept[-1], last)]
    return sorted(kept)
