# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a short path through all nodes of a cost matrix, by iterated local search.

The costs may differ by direction. Each step makes the best move of 2-opt and Or-opt, and a local
optimum is left by exchanging two neighbouring parts of the path.
"""

from __future__ import annotations

from collections.abc import Generator

import numpy as np
from numpy.typing import NDArray

Path = list[int]
KICKS_PER_NODE, MOST_KICKS = 10, 300
TOLERANCE = 1.04
"""The search also goes on from a path that is this much longer than the best."""
LONGEST_MOVED = 3
"""Nodes that Or-opt moves together."""
_STRIDES = 2**0.5, 3**0.5, 5**0.5
"""Their multiples spread the three cuts of a kick evenly, so that no chance is needed."""
_NO_WAY = 1e7
_GAIN = 1e-6


def shortest_round(costs: NDArray[np.float64]) -> Generator[None, None, Path]:
    """Yield after each step, and return the nodes in order. Node 0 comes first, and is left out.

    The path may end anywhere. Equal costs give equal results.
    """
    count = len(costs)
    table = np.pad(np.minimum(costs, _NO_WAY), (0, 1))  # The added node is a free end.
    best, left = [0], set(range(1, count))
    while left:
        best.append(min(left, key=table[best[-1]].__getitem__))
        left.remove(best[-1])
    best.append(count)
    path, base, best_cost = best, best, np.inf
    for kick in range(min(KICKS_PER_NODE * count, MOST_KICKS) if count > 2 else 0):
        while (better := _improved(table, path)) is not None:
            path = better
            yield
        if (cost := table[path[:-1], path[1:]].sum()) < best_cost + _GAIN:
            best, best_cost = path, cost
        a, b, c = sorted(1 + int(count * (kick * step % 1)) for step in _STRIDES)
        base = path if cost <= TOLERANCE * best_cost else base
        path = [*base[:a], *base[b:c], *base[a:b], *base[c:]]
        yield
    return best[1:-1]


def _improved(table: NDArray[np.float64], path: Path) -> Path | None:
    """Return the path after the best move; None if no move shortens it. Both ends stay."""
    m = table[path][:, path]
    legs, size = m.diagonal(1), len(path)
    turned = np.concatenate(((0.0,), (m.diagonal(-1) - legs).cumsum()))[1:-1]
    changes = m[:-2, 1:-1] + m[1:-1, 2:] + (turned - legs[1:]) - (turned + legs[:-1])[:, None]
    i, j = divmod(int(np.triu(changes, 1).argmin()), size - 2)
    least = changes[i, j] if i < j else 0.0
    found = [*path[: i + 1], *path[j + 1 : i : -1], *path[j + 2 :]]
    for length in range(1, min(LONGEST_MOVED, size - 3) + 1):
        rows = size - 1 - length
        freed = m.diagonal(length + 1) - legs[:rows] - legs[length:]
        changes = m[:-1, 1 : rows + 1].T + m[length:-1, 1:] - legs + freed[:, None]
        gap = np.arange(size - 1) - np.arange(rows)[:, None]
        changes[(gap >= 0) & (gap <= length)] = 0.0  # These legs touch the moved nodes.
        i, leg = divmod(int(changes.argmin()), size - 1)
        if changes[i, leg] < least:
            least, moved = changes[i, leg], path[i + 1 : i + 1 + length]
            rest = [*path[: i + 1], *path[i + 1 + length :]]
            at = leg + 1 if leg < i else leg + 1 - length
            found = [*rest[:at], *moved, *rest[at:]]
    return found if least < -_GAIN else None
