# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Thins out the points of a line."""

from __future__ import annotations

import math

import numpy as np

from muster.runtime.files.floor import Array
from muster.runtime.files.world_file import Point


def bends_of(points: Array, tolerance_m: float) -> list[Point]:
    """The inner points that the Douglas-Peucker algorithm keeps of a line."""
    kept, spans = [], [(0, len(points) - 1)]
    while spans:
        first, last = spans.pop()
        chord, offsets = points[last] - points[first], points[first:last] - points[first]
        shares = np.clip(offsets @ chord / max(math.hypot(*chord) ** 2, 1e-12), 0, 1)
        apart = np.hypot(*(offsets - shares[:, np.newaxis] * chord).T)
        if apart.max() > tolerance_m:
            kept.append(first + int(apart.argmax()))
            spans += [(first, kept[-1]), (kept[-1], last)]
    return [(x, y) for x, y in points[sorted(kept)].tolist()]
