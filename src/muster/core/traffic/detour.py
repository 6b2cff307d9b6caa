# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a short way round standing bodies, by A* on a grid of the floor nearby.

Choosing one velocity at a time gets a body nowhere when the way leads aside or back first.
"""

from __future__ import annotations

import heapq
import math
from collections.abc import Callable, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.site.graph import Floats
from muster.core.types import Pose2D

CELL_M, REACH_M = 0.2, 3.4
_HALF = round(REACH_M / CELL_M)
_STEPS = tuple((dx, dy, math.hypot(dx, dy)) for dx in (-1, 0, 1) for dy in (-1, 0, 1) if dx or dy)

Cell = tuple[int, int]


def way_round(
    here: Pose2D,
    goal: Pose2D,
    others: Sequence[Pose2D],
    apart_m: float,
    is_free: Callable[[Floats], NDArray[np.bool_]],
) -> tuple[Pose2D, ...]:
    """Points a cell apart that lead to a goal within `REACH_M`; none if there is no way.

    Parameters
    ----------
    apart_m : to keep to others. It comes no nearer to one that is nearer already.
    is_free : whether a body may stand on points (k, 2).
    """
    offsets = CELL_M * np.arange(-_HALF, _HALF + 1)
    x, y = np.meshgrid(here.x + offsets, here.y + offsets, indexing='ij')
    free = is_free(np.column_stack((x.ravel(), y.ravel()))).reshape(x.shape)
    for at in others:
        radius = min(apart_m, math.hypot(at.x - here.x, at.y - here.y) - 1e-6)
        free &= np.hypot(x - at.x, y - at.y) >= radius
    cells = {(dx, dy) for dx, dy in (np.argwhere(free) - _HALF).tolist()}
    end = (round((goal.x - here.x) / CELL_M), round((goal.y - here.y) / CELL_M))
    found = _search(cells, end) if end in cells else []
    return tuple(
        Pose2D(here.x + CELL_M * dx, here.y + CELL_M * dy, 0.0, here.level) for dx, dy in found
    )


def _search(cells: set[Cell], end: Cell) -> list[Cell]:
    """From the middle, which is left out."""
    came: dict[Cell, Cell] = {}
    queue = [(0.0, 0.0, (0, 0), (0, 0))]
    while queue and end not in came:
        _, walked, cell, before = heapq.heappop(queue)
        if cell in came:
            continue
        came[cell] = before
        for dx, dy, length in _STEPS:
            to = (cell[0] + dx, cell[1] + dy)
            if to in cells and to not in came:
                heapq.heappush(
                    queue, (walked + length + math.dist(to, end), walked + length, to, cell)
                )
    way = []
    while end in came and end != (0, 0):
        way.append(end)
        end = came[end]
    return way[::-1]
