# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what an edit of a site has left as it was, so that only the rest is laid out again."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.geometry import Floats, Points

Ints = NDArray[np.intp]

ROUNDING_M = 0.02
"""[m] that covers the rounding of points to centimetres."""


class Discs(NamedTuple):
    """Discs of one radius, around what has changed on a level."""

    centres: Points
    radius_m: float = 0.0

    def reach(self, points: Points, metres: Floats | float) -> NDArray[np.bool_]:
        """Return for each point whether a disc is within some distance of it."""
        if not (len(self.centres) and len(points)):
            return np.zeros(len(points), np.bool_)
        metres = metres + self.radius_m + ROUNDING_M
        tree = scipy.spatial.KDTree(as_xy(self.centres))
        found, _ = tree.query(as_xy(points), distance_upper_bound=max(np.max(metres), 0.0))
        return np.asarray(found <= metres)


def as_xy(points: Points) -> Floats:
    """Points as rows of x and y."""
    return np.column_stack((points.real, points.imag))


def positions(wanted: Sequence[Hashable], among: Sequence[Hashable]) -> Ints:
    """Return the index of each of some values among others, or -1."""
    index = dict(zip(among, range(len(among)), strict=True))
    return np.array([index.get(one, -1) for one in wanted], np.intp)


def in_order(found: Ints) -> Ints:
    """Replace by -1 each index that is not above all before it."""
    return np.where(found > np.maximum.accumulate(np.append(-1, found))[:-1], found, -1)


def unmatched(old: Points, new: Points, found: Ints) -> Points:
    """Return the points that only one of two arrays has; `found` is the new index of each old."""
    return np.concatenate((old[found < 0], np.delete(new, found[found >= 0])))
