# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lays out the spots of one level: along the lanes, and beside them where there is room."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.geometry import Floats, Points, feet

Clearance = Callable[[Points], Floats]
"""[m] from points of one level to the nearest solid thing."""
Ints = NDArray[np.intp]

STEP_M = 1.25
"""[m] between two spots of a lane at most."""
ROOM_M = 0.42
"""[m] between anything solid and a spot or a move off the lanes."""
APART_M = 0.8
"""[m] between two spots beside the lanes at least."""
PROBE_M = 0.15
FEW_PROBES = 1024
"""Up to so many points are measured in one call."""
NEAREST_PIECES = 8


def as_xy(points: Points) -> Floats:
    """Points as rows of x and y."""
    return np.column_stack((points.real, points.imag))


def rounded(points: Points) -> Points:
    """To whole centimetres, as messages carry them."""
    return np.asarray(np.round(100 * points.real) / 100 + 1j * (np.round(100 * points.imag) / 100))


def least_along(measure: Clearance, a: Points, b: Points) -> Floats:
    """The least value of a function on each of many short segments."""
    if not len(a):
        return np.zeros(0)
    count = min(40, math.ceil(float(np.abs(b - a).max()) / PROBE_M) + 1)
    shares = np.linspace(0, 1, count)
    if len(a) * count <= FEW_PROBES:
        return np.asarray(measure((a + np.outer(shares, b - a)).ravel()).reshape(count, -1).min(0))
    return np.asarray(np.min([measure(a + x * (b - a)) for x in shares], axis=0))


@dataclass(frozen=True)
class LanePieces:
    """The lanes of a level, divided at their spots."""

    points: Points
    """The places, and after them the other spots on lanes."""
    ends: Ints
    """(pieces, 2) numbers of points, in the direction of the lane."""
    lanes: Ints
    """(pieces,) the number of the lane of each."""

    @classmethod
    def of(cls, places: Sequence[complex], lanes: Sequence[tuple[int, int]]) -> LanePieces:
        """Divide lanes that are given by the numbers of their places."""
        points, owners = list(places), []
        ends: list[tuple[int, int]] = []
        for number, (first, last) in enumerate(lanes):
            a, b = places[first], places[last]
            count = max(1, min(2000, math.ceil(abs(b - a) / STEP_M)))
            chain = [first, *range(len(points), len(points) + count - 1), last]
            points += (a + (b - a) * n / count for n in range(1, count))
            ends += itertools.pairwise(chain)
            owners += [number] * count
        pairs = np.array(ends, dtype=np.intp).reshape(-1, 2)
        return cls(rounded(np.array(points)), pairs, np.array(owners, dtype=np.intp))

    def near(self, points: Points) -> tuple[Ints, Floats]:
        """For each point the nearest pieces, nearest first, and its distances to them."""
        a, b = self.points[self.ends.T]
        ranks = list(range(1, min(NEAREST_PIECES, len(a)) + 1))
        _, pieces = self._middles.query(as_xy(points), ranks)
        metres = np.abs(points[:, None] - feet(points[:, None], a[pieces], b[pieces]))
        order = metres.round(6).argsort(axis=1, kind='stable')
        return np.take_along_axis(pieces, order, 1), np.take_along_axis(metres, order, 1)

    def are_away(self, points: Points, least_m: float) -> NDArray[np.bool_]:
        """Whether each point keeps a distance from all lanes."""
        # Among dense lanes, a rough search for any piece that is too near settles most points.
        found, _ = self._middles.query(as_xy(points), eps=1.0, distance_upper_bound=least_m - 0.01)
        is_away: NDArray[np.bool_] = np.isinf(found)
        is_away[is_away] = self.near(points[is_away])[1][:, 0] >= least_m
        return is_away

    @cached_property
    def _middles(self) -> scipy.spatial.KDTree:
        a, b = self.points[self.ends.T]
        return scipy.spatial.KDTree(as_xy((a + b) / 2))


def beside_lanes(pieces: LanePieces, room: Clearance, spacing_m: float, reach_m: float) -> Points:
    """Up to two rows of spots on each side of the lanes, on which a robot blocks no lane.

    Where no such row fits, the spots lie as far out as the walls allow, so that two robots can
    still pass each other.
    """
    a, b = pieces.points[pieces.ends.T]
    normals = 1j * (b - a) / np.maximum(np.abs(b - a), 1e-9)
    shares = (0.0, 1.0, 0.5, 0.25, 0.75)
    anchors = np.concatenate([a + share * (b - a) for share in shares for _ in 'lr'])
    sides = np.concatenate([sign * normals for _ in shares for sign in (1, -1)])
    ends = np.flatnonzero(np.bincount(pieces.ends.ravel()) == 1)
    around = np.exp(0.25j * np.pi * np.arange(8))
    anchors = np.concatenate((anchors, np.repeat(pieces.points[ends], 8)))
    sides = np.concatenate((sides, np.tile(around, len(ends))))
    out_m = spacing_m + 0.15
    chosen: list[complex] = []
    for share in (1.0, 2.0, 0.9, 0.75, 0.6, 0.48):
        if share * out_m > max(reach_m, out_m):
            continue
        points = rounded(np.asarray(anchors + share * out_m * sides))
        kept = np.flatnonzero(room(points) >= ROOM_M)
        least_m = spacing_m + 0.01 if share >= 0.9 else 0.5 * spacing_m + 0.01
        tree = scipy.spatial.KDTree(as_xy(np.array(chosen)))
        metres, _ = tree.query(as_xy(points[kept]), distance_upper_bound=APART_M + 0.01)
        kept = kept[metres >= APART_M]
        unique, inverse = np.unique(points[kept], return_inverse=True)
        kept = kept[pieces.are_away(unique, least_m)[inverse]]
        kept = kept[least_along(room, anchors[kept], points[kept]) >= 0.3]
        chosen += _thinned(points[kept])
    return np.array(chosen, dtype=np.complex128)


def _thinned(points: Points) -> Iterator[complex]:
    """Each point that is not too near to one that was kept before it."""
    tree, is_out = scipy.spatial.KDTree(as_xy(points)), np.zeros(len(points), dtype=np.bool_)
    for number, point in enumerate(points.tolist()):
        if not is_out[number]:
            yield point
            is_out[tree.query_ball_point((point.real, point.imag), APART_M)] = True
