# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the narrow doorways on which the rooms of a floor depend, and measures them.

Rooms are the connected areas with ample clearance. A maximum spanning tree over the clearance of
the floor between them holds the widest way from each room to every other (Hu 1961).
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.runtime.files.floor import Array, Floor

LEAST_M, AMPLE_M = 0.2, 0.55
"""[m] of clearance below which a gap is no doorway, and from which floor is part of a room."""
ROOM_M2 = 0.5
"""[m^2] of such floor that a room has at least."""


class Doorway(NamedTuple):
    """The narrowest point of the widest way into a room."""

    width_m: float
    x: float
    y: float

    def __str__(self) -> str:
        return (
            f'the doorway at ({self.x:.1f}, {self.y:.1f}) has {self.width_m:.2f} m of free width'
        )


def doorways(
    floor: Floor, room: NDArray[np.float32], corner: Array, step_m: float
) -> list[Doorway]:
    """Those that lead on from the largest room, widest first.

    Parameters
    ----------
    room : the floor's clearance [m] by x and y, on a grid of `step_m` that begins at `corner`.
    """
    nodes, count = scipy.ndimage.label(room >= AMPLE_M)
    sizes = np.bincount(nodes[nodes > 0]) * step_m**2
    rooms = set(np.flatnonzero(sizes >= ROOM_M2).tolist())
    if len(rooms) < 2:
        return []
    is_between = (room >= LEAST_M) & (nodes == 0)
    cells = np.argwhere(is_between)
    nodes[is_between] = count + 1 + np.arange(len(cells))
    clear_m = np.append(np.full(count + 1, AMPLE_M), room[is_between])
    parents, found = _widest_ways(nodes, clear_m, int(sizes.argmax())), set()
    for node in (one for one in rooms if parents[one] >= 0):
        way = [parents[node]]
        while way[-1] not in rooms:
            way.append(parents[way[-1]])
        cell = cells[way[clear_m[way].argmin()] - count - 1]
        found.add(_measured(floor, corner + cell * step_m, step_m))
    return sorted(found, reverse=True)


def _widest_ways(nodes: NDArray[np.int32], clear_m: Array, root: int) -> list[int]:
    """For each node of a grid, the next one towards a root; negative if there is none."""
    pairs = []
    for a, b in ((nodes[:-1], nodes[1:]), (nodes[:, :-1], nodes[:, 1:])):
        is_edge = (a > 0) & (b > 0) & (a != b)
        pairs.append(np.stack((a[is_edge], b[is_edge])))
    ends = np.unique(np.hstack(pairs), axis=1)
    costs = 1 / clear_m[ends].min(axis=0)
    graph = scipy.sparse.csr_matrix((costs, tuple(ends)), shape=(len(clear_m),) * 2)
    tree = scipy.sparse.csgraph.minimum_spanning_tree(graph)
    return list(scipy.sparse.csgraph.breadth_first_order(tree, root, directed=False)[1].tolist())


def _measured(floor: Floor, near: Array, step_m: float) -> Doorway:
    """Of the short lines that cross a doorway's middle, the lowest peak gives its width."""
    grid = step_m * (np.linspace(-2, 2, 81) + 1j * np.linspace(-2, 2, 9)[:, np.newaxis])
    lines = complex(*near) + np.vstack([grid * 1j ** (turn / 4) for turn in range(8)])
    points = np.stack((lines.real, lines.imag), axis=-1)
    room = floor.clearance(points.reshape(-1, 2)).reshape(lines.shape)
    peaks = room.max(axis=1)
    best = np.where(peaks > room[:, [0, -1]].max(axis=1) + step_m / 2, peaks, np.inf).argmin()
    x, y = (points[best, room[best].argmax()].round(1) + 0.0).tolist()
    return Doorway(round(2 * float(peaks[best]), 2), x, y)
