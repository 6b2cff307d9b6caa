# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a cover that never hides much at once: it comes slowly, or was there from the start.

In one scan, such a cover is the same as open space. But things keep their places in the map,
whereas a cover keeps its beams. Places are complex numbers in the map [m].
"""

from __future__ import annotations

from typing import Any

import numpy as np
from numpy.typing import NDArray
from scipy.spatial import KDTree

from muster.core.floor.sight import Mask
from muster.core.segments import Points

SAME_M = 0.15
"""[m] within which two returns are of the same place."""
STOOD_S = 1.0
"""[s] for which a place must have had returns, to be that of a thing that stands."""
LONGEST_M = 2.5
"""[m] from one end of a thing that moves to the other."""
SLIDES_M = 1.5
"""[m] along a surface that an edge must slide while it keeps its beam."""
GRAZING = 0.4
"""The sine of the angle under which a surface may give no return."""


class StandingThings:
    """The places that have given returns to one scanner."""

    def __init__(self) -> None:
        self._places: Points = np.empty(0, complex)
        self._first_at, self._last_at = np.empty(0), np.empty(0)

    @property
    def places(self) -> Points:
        return self._places

    def faded(self, returns: Points, half_hidden: Points, may_fade: Mask, now: float) -> Points:
        """Take a scan, and return the places of standing things that have lost their returns,
        although nothing nearby has moved.

        Parameters
        ----------
        half_hidden : the returns right beside a nearer thing, behind which a thing may go.
        may_fade : which of `places` should still give a return, and lie in a beam without one.
        """
        is_seen = _is_near(self._places, returns, SAME_M)
        new = returns[~_is_near(returns, self._places[is_seen], SAME_M)]
        new = new[np.unique(np.round(new / SAME_M), return_index=True)[1]]
        has_faded = may_fade & ~is_seen & (self._last_at - self._first_at >= STOOD_S)
        moving = np.concatenate((new, half_hidden))
        has_faded[has_faded.copy()] = ~_is_near(self._places[has_faded], moving, LONGEST_M)
        self._last_at[is_seen] = now
        faded, kept, times = self._places[has_faded], is_seen | has_faded, np.full(len(new), now)
        self._places = np.concatenate((self._places[kept], new))
        self._first_at = np.concatenate((self._first_at[kept], times))
        self._last_at = np.concatenate((self._last_at[kept], times))
        return np.asarray(faded)


class SlidingEdges:
    """Follows the edges between the returns of one scanner and its wide sectors without any."""

    def __init__(self) -> None:
        self._angles: NDArray[np.floating[Any]] = np.empty(0)
        self._places: Points = np.empty(0, complex)
        """Where each edge was when it came to its beam."""

    def of_covers(
        self,
        angles: NDArray[np.floating[Any]],
        edges: Points,
        eye: complex,
        returns: Points,
        rad: float,
    ) -> Mask:
        """Return which edges have uncovered a surface: they have slid along it, and have kept
        their `angles` on the scanner within `rad`."""
        angles, began = angles.copy(), edges.copy()
        if len(self._angles):
            apart = np.abs(angles[:, np.newaxis] - self._angles)
            is_kept, nearest = apart.min(axis=1) <= rad, apart.argmin(axis=1)
            angles[is_kept] = self._angles[nearest[is_kept]]
            began[is_kept] = self._places[nearest[is_kept]]
        slid = (edges - began) * np.exp(-1j * np.angle(edges - eye))
        has_slid = np.abs(slid) > SLIDES_M
        self._angles, self._places = angles, np.where(has_slid, edges, began)
        has_slid &= np.abs(slid.imag) > GRAZING * np.abs(slid)
        has_slid[has_slid.copy()] = _is_near(began[has_slid], returns, SAME_M)
        return np.asarray(has_slid)


def _is_near(points: Points, others: Points, metres: float) -> Mask:
    if not (len(points) and len(others)):
        return np.zeros(len(points), np.bool_)
    tree = KDTree(np.column_stack((others.real, others.imag)), balanced_tree=False)
    found = tree.query(np.column_stack((points.real, points.imag)), distance_upper_bound=metres)
    return np.asarray(np.isfinite(found[0]))
