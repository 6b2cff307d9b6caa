# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The free space of one level as a sparse graph, from which a roadmap is derived."""

from __future__ import annotations

import math

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import BODY_M, Array, Floor
from muster.sites.doorways import Doorway, doorways

Indices = NDArray[np.intp]

FINE_M = 0.1
"""[m] between the points at which clearance is measured."""
BLOCK = 3
"""Measured points along each side of a block. The roomiest point of a block is its node, so a
narrow aisle keeps its middle line."""
LEAST_M = BODY_M + 0.02
"""[m] of clearance at nodes and along edges; it allows for the spacing of probes."""
DOORWAY_M = 2 * (BODY_M + 0.01)
"""[m] of width that a passage needs to get a node."""
ROOMY_M = 1.5
"""[m] of clearance beyond which one point is no better than another."""
JOIN_M = 0.8
"""[m] within which a given place or a gate is joined to nodes."""
MAX_AREA_M2 = 500_000.0
TILE = 240
"""Measured points along each side of the tiles that are measured at once."""


def require_derivable(bounds: tuple[float, float, float, float]) -> Array:
    """Return the extent [m] of the grid over a floor; ConfigurationError if it is too large."""
    corner = np.floor(np.array(bounds[:2]) / FINE_M) * FINE_M
    extent = np.maximum(np.array(bounds[2:]) - corner, 1.0)
    if not extent.prod() <= MAX_AREA_M2:
        raise ConfigurationError(
            f'bounds: the floor is {extent[0]:.0f} m by {extent[1]:.0f} m, but a roadmap is '
            f'derived for at most {MAX_AREA_M2:,.0f} square metres; check its scale'
        )
    return np.asarray(extent)


class FreeSpace:
    """Nodes with room for a robot, and edges between neighbours that see each other.

    The given places are the first nodes. An edge costs its length, and more near obstacles, so
    that cheap paths follow the middle of passages.
    """

    def __init__(
        self, floor: Floor, bounds: tuple[float, float, float, float], places: Array
    ) -> None:
        self._floor = floor
        self._corner = np.floor(np.array(bounds[:2]) / FINE_M) * FINE_M
        extent = require_derivable(bounds)
        self._fine = self._measure(np.ceil(extent / FINE_M / BLOCK).astype(int) * BLOCK)
        cells, room = _roomiest(self._fine)
        is_node = room >= LEAST_M
        numbers = np.full(room.shape, -1)
        numbers[is_node] = len(places) + np.arange(is_node.sum())
        nodes = (self._corner + cells[is_node] * FINE_M).round(2)
        gates = self._gates()
        self.points: Array = np.concatenate((places, nodes, gates))
        self.room: Array = np.concatenate(
            (floor.clearance(places), room[is_node], floor.clearance(gates))
        ).clip(max=ROOMY_M)
        self.on_grid = len(places) + len(nodes)
        """The number of nodes before the gates; each stands for one block of the floor."""
        off_grid = np.r_[: len(places), self.on_grid : len(self.points)]
        self._tree = scipy.spatial.KDTree(self.points, balanced_tree=False)
        is_peak = room >= scipy.ndimage.maximum_filter(room, size=3) - FINE_M / 2
        self.central: Indices = numbers[is_node & is_peak]
        """Nodes in the middle of a passage or in an open area."""
        self.edges: Indices = np.concatenate((self._joins(off_grid), self._links(numbers)))
        a, b = self.edges.T
        tightness = 1 - np.minimum(self.room[a], self.room[b]) / ROOMY_M
        lengths = np.hypot(*(self.points[a] - self.points[b]).T)
        self.costs: Array = np.maximum(lengths, 1e-6) * (1 + 8 * tightness**2)

    def matrix(self) -> scipy.sparse.csr_matrix:
        """The cost of each edge, in one direction."""
        shape = (len(self.points),) * 2
        return scipy.sparse.csr_matrix((self.costs, tuple(self.edges.T)), shape=shape)

    def doorways(self) -> list[Doorway]:
        """The narrow doorways on which rooms depend, widest first."""
        return doorways(self._floor, self._fine, self._corner, FINE_M)

    def nodes_near(self, point: Array, radius_m: float) -> list[int]:
        """The nodes within a distance of a point, in order."""
        return sorted(self._tree.query_ball_point(point, radius_m))

    def sees(self, point: Array, others: Array, steps: int) -> NDArray[np.bool_]:
        """(k,) a quick estimate of whether a robot can walk straight to each of others (k, 2)."""
        shares = np.linspace(0.0, 1.0, steps + 1)[1:, np.newaxis, np.newaxis]
        cells = np.rint((point + shares * (others - point) - self._corner) / FINE_M).astype(int)
        room = self._fine[
            np.minimum(cells[..., 0], self._fine.shape[0] - 1),
            np.minimum(cells[..., 1], self._fine.shape[1] - 1),
        ]
        return np.asarray(room.min(axis=0) >= BODY_M - FINE_M / 2)

    def _measure(self, shape: Indices) -> NDArray[np.float32]:
        fine = np.empty(shape, dtype=np.float32)
        for i in range(0, shape[0], TILE):
            for j in range(0, shape[1], TILE):
                tile = fine[i : i + TILE, j : j + TILE]
                cells = np.indices(tile.shape).reshape(2, -1).T + np.array([i, j])
                room = self._floor.clearance(self._corner + cells * FINE_M)
                tile[:] = np.minimum(room, ROOMY_M).reshape(tile.shape)
        return fine

    def _links(self, numbers: Indices) -> Indices:
        pairs = [
            np.column_stack((a[(a >= 0) & (b >= 0)], b[(a >= 0) & (b >= 0)]))
            for a, b in (
                (numbers[:-1], numbers[1:]),
                (numbers[:, :-1], numbers[:, 1:]),
                (numbers[:-1, :-1], numbers[1:, 1:]),
                (numbers[:-1, 1:], numbers[1:, :-1]),
            )
        ]
        return self._clear(np.concatenate(pairs), BODY_M + 0.005)

    def _gates(self) -> Array:
        """Points (k, 2) in the exact middle of passages so tight that the grid may miss them."""
        tight = np.argwhere(abs(self._fine[1:-1, 1:-1] - LEAST_M) <= FINE_M * 0.75) + 1
        here = self._fine[tuple(tight.T)]
        found = []
        for axis in np.eye(2, dtype=int):
            before, after = (self._fine[tuple((tight + step).T)] for step in (-axis, axis))
            is_ridge = (here >= before) & (here >= after) & (2 * here - before - after > 0.02)
            shifts = np.linspace(-FINE_M / 2, FINE_M / 2, 11)[:, np.newaxis, np.newaxis] * axis
            probes = (self._corner + tight[is_ridge] * FINE_M + shifts).round(2)
            room = self._floor.clearance(probes.reshape(-1, 2)).reshape(probes.shape[:2])
            best = probes[room.argmax(axis=0), np.arange(probes.shape[1])]
            found.append(best[room.max(axis=0) >= DOORWAY_M / 2])
        return np.unique(np.concatenate(found), axis=0)

    def _joins(self, off_grid: Indices) -> Indices:
        """Edges from given places and gates to the nodes around them."""
        if not len(off_grid):
            return np.empty((0, 2), dtype=np.intp)
        near = self._tree.query_ball_point(self.points[off_grid], JOIN_M)
        pairs = np.column_stack((np.repeat(off_grid, list(map(len, near))), np.concatenate(near)))
        pairs = np.unique(np.sort(pairs[pairs[:, 0] != pairs[:, 1]], axis=1), axis=0)
        return self._clear(pairs, BODY_M)

    def _clear(self, pairs: Indices, least_m: float) -> Indices:
        """The pairs with room between them. Most are far enough from everything to need no probe:
        no obstacle fits between two circles of free space that overlap widely."""
        a, b = pairs.T
        half = np.hypot(*(self.points[a] - self.points[b]).T) / 2
        is_clear = np.minimum(self.room[a], self.room[b]) >= np.hypot(half, least_m)
        doubtful = np.flatnonzero(~is_clear)
        room = self._floor.line_clearance(self.points[a[doubtful]], self.points[b[doubtful]])
        is_clear[doubtful] = room >= least_m
        return np.asarray(pairs[is_clear])


def _roomiest(fine: NDArray[np.float32]) -> tuple[Indices, Array]:
    """The cell (rows, columns, 2) with most room in each block, and its room (rows, columns)."""
    rows, columns = fine.shape[0] // BLOCK, fine.shape[1] // BLOCK
    blocks = fine.reshape(rows, BLOCK, columns, BLOCK).swapaxes(1, 2).reshape(rows, columns, -1)
    offsets = np.indices((BLOCK, BLOCK)).reshape(2, -1).T
    off_centre = [1e-4 * math.dist(one, (BLOCK // 2,) * 2) for one in offsets]
    best = (blocks - np.array(off_centre, dtype=np.float32)).argmax(axis=2)
    cells = np.moveaxis(np.indices((rows, columns)), 0, -1) * BLOCK + offsets[best]
    room = np.take_along_axis(blocks, best[..., np.newaxis], axis=2)[..., 0]
    return cells, room.astype(np.float64)
