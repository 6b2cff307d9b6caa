# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Thins out the points of a line."""

from __future__ import annotations

import numpy as np

from muster.core.segments import bends
from muster.runtime.files.floor import Array
from muster.runtime.files.world_file import Point


def bends_of(points: Array, tolerance_m: float) -> list[Point]:
    """The inner points that the Douglas-Peucker algorithm keeps of a line."""
    kept = bends(np.asarray(points @ (1, 1j), np.complex128), tolerance_m)
    return [(x, y) for x, y in points[kept].tolist()]
