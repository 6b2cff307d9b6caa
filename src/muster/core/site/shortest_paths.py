# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shortest paths over one set of arc costs. There is no all-pairs table: the costs from a place
are computed when first needed, and the most recently used are kept within a memory budget."""

from __future__ import annotations

import math
from collections.abc import Iterable
from functools import cached_property

import numpy as np
import scipy

from muster.core.site.graph import Floats

CACHE_BYTES = 48 << 20


class ShortestPaths:
    """Not thread-safe. A cost is the least, over all paths, of the arc costs summed from the
    start, so it has the same bits whatever was computed before."""

    def __init__(self, arcs: scipy.sparse.csr_array) -> None:
        self.arcs = arcs
        self._rows: dict[int, Floats] = {}
        self._capacity = max(16, CACHE_BYTES // (8 * max(1, arcs.shape[0])))

    def with_arcs(self, arcs: scipy.sparse.csr_array, changed: Iterable[int]) -> ShortestPaths:
        """Paths over other costs, which differ only on arcs that lead to the `changed` places.

        A row is right if and only if Bellman's equation holds at every place. It can only have
        ceased to hold at the changed ones, so rows that pass there are kept.
        """
        paths = ShortestPaths(arcs)
        ends = [(end, *paths._arcs_into(end)) for end in changed]
        paths._rows = {
            start: row
            for start, row in self._rows.items()
            if all(
                end == start or row[end] == np.min(row[tails] + costs, initial=math.inf)
                for end, tails, costs in ends
            )
        }
        return paths

    def knows(self, start: int) -> bool:
        return start in self._rows

    def row(self, start: int) -> Floats:
        """(places,) costs from a place; inf where no path leads."""
        row = self._rows.pop(start, None)
        if row is None:
            row = scipy.sparse.csgraph.dijkstra(self.arcs, indices=start)
            if len(self._rows) >= self._capacity:
                del self._rows[next(iter(self._rows))]
        self._rows[start] = row
        return row

    def path(self, start: int, goal: int) -> list[int]:
        """The places of a path that exists, both ends included. Of paths with equal costs, the
        one whose places sort first counts."""
        row, backwards = self.row(start), [goal]
        while backwards[-1] != start:
            tails, costs = self._arcs_into(backwards[-1])
            backwards.append(int(tails[np.argmin(row[tails] + costs)]))
        return backwards[::-1]

    @cached_property
    def _reversed(self) -> scipy.sparse.csc_array:
        return self.arcs.tocsc()

    def _arcs_into(self, place: int) -> tuple[np.typing.NDArray[np.int32], Floats]:
        arcs = self._reversed
        column = slice(arcs.indptr[place], arcs.indptr[place + 1])
        return arcs.indices[column], arcs.data[column]
