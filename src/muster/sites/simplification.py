# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Thins out the points of a line."""

from __future__ import annotations

import numpy as np

from muster.core.segments import feet
from muster.runtime.files.floor import Array
from muster.runtime.files.world_file import Point


def bends_of(points: Array, tolerance_m: float) -> list[Point]:
    """The inner points that the Douglas-Peucker algorithm keeps of a line."""
    kept, spans = [], [(0, len(points) - 1)]
    line = np.asarray(points @ (1, 1j), np.complex128)
    while spans:
        first, last = spans.pop()
        apart = np.abs(line[first:last] - feet(line[first:last], line[first], line[last]))
        if apart.max() > tolerance_m:
            kept.append(first + int(apart.argmax()))
            spans += [(first, kept[-1]), (kept[-1], last)]
    return [(x, y) for x, y in points[sorted(kept)].tolist()]
