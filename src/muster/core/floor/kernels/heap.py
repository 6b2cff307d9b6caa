# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A binary heap in two arrays. Of equal keys, the higher item comes first."""

from __future__ import annotations

from muster.core.floor.geometry import Floats
from muster.core.floor.kernels.arrays import Indices
from muster.core.kernel import kernel


@kernel
def push(keys: Floats, items: Indices, size: int, key: float, item: int) -> int:
    """Add an item, and return the new size."""
    at = size
    while at > 0:
        up = (at - 1) // 2
        if keys[up] < key or (keys[up] == key and items[up] > item):
            break
        keys[at], items[at] = keys[up], items[up]
        at = up
    keys[at], items[at] = key, item
    return size + 1


@kernel
def pop(keys: Floats, items: Indices, size: int) -> int:
    """Remove the first item, and return the new size."""
    last = size - 1
    key, item, at = keys[last], items[last], 0
    while 2 * at + 1 < last:
        down = 2 * at + 1
        if down + 1 < last and (
            keys[down + 1] < keys[down]
            or (keys[down + 1] == keys[down] and items[down + 1] > items[down])
        ):
            down += 1
        if key < keys[down] or (key == keys[down] and item > items[down]):
            break
        keys[at], items[at] = keys[down], items[down]
        at = down
    keys[at], items[at] = key, item
    return last
