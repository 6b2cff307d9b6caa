# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Derives the floor that belongs to a restricted lane, so that no robot walks beside it either."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable

import numpy as np

from muster.core.floor.geometry import Floats, Points, between_all, feet

GAP_M = 0.4
"""[m] that the floor leaves to other lanes, so that routes on those stay allowed."""
LEAST_LENGTH_M = 2 * GAP_M + 0.25
"""Of a lane between two others that is sure to have some floor."""
REACH_M = 2.0
"""[m] to each side of the lane, at most."""
STEP_M = 0.1
MOST_STEPS = 1000


def lane_floor(
    a: complex, b: complex, others: tuple[Points, Points], clearance: Callable[[Points], Floats]
) -> list[list[complex]]:
    """Polygons along a lane that reach to the walls, or nearly half way to other lanes.

    Parameters
    ----------
    others : the ends of the lanes of the same level that stay open.
    clearance : [m] from points to the nearest solid thing.
    """
    if a == b:
        return []
    count = min(MOST_STEPS, math.ceil(abs(b - a) / STEP_M))
    middles, left = a + (b - a) * np.linspace(0.0, 1.0, count + 1), 1j * (b - a) / abs(b - a)
    offsets = np.arange(round(REACH_M / STEP_M) + 1) * STEP_M
    is_near = between_all(a, b, *others) < 2 * REACH_M + GAP_M
    near = list(zip(others[0][is_near], others[1][is_near], strict=True))
    edges = []
    for side in (left, -left):
        points = middles[:, None] + side * offsets
        is_own = (clearance(points.ravel()).reshape(points.shape) > STEP_M / 2) | (offsets == 0)
        for ends in near:
            is_own &= np.abs(points - feet(points, *ends)) >= GAP_M + offsets
        steps = np.logical_and.accumulate(is_own, axis=1).sum(axis=1)
        edges.append(middles + side * STEP_M * np.maximum(steps - 1, 0.1))
    runs = itertools.groupby(range(count + 1), lambda n: bool(steps[n]))
    kept = (list(run) for has_floor, run in runs if has_floor)
    return [_corners(np.concatenate((edges[0][run], edges[1][run[::-1]]))) for run in kept]


def _corners(outline: Points) -> list[complex]:
    """An outline without the points at which it goes straight on."""
    before, after = outline - np.roll(outline, 1), np.roll(outline, -1) - outline
    turn = after * before.conjugate()
    return list(outline[(np.abs(turn.imag) > 1e-9) | (turn.real <= 0)].tolist())
