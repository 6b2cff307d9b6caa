# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins the spots of one level by moves, and finds the lanes whose rules each move obeys."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.geometry import Floats, Points
from muster.core.floor.spots import ROOM_M, Clearance, Ints, LanePieces, as_xy, least_along

MOVE_M = 1.75
"""[m] of the longest move between two spots."""
CORNER_M = 0.11
"""[m] by which a spot in the corner of two lanes may be nearer to one of them. The spots of a lane
lie up to 0.1 m farther apart than the row beside it is from the lane."""
BATCH = 20_000
"""Points that are compared with the lanes at once, which bounds the memory for that."""


class Moves(NamedTuple):
    """Some moves, and one row of rules for each lane that one of them obeys."""

    ends: Ints
    """(moves, 2) numbers of spots."""
    clear_m: Floats
    """By move, the least distance to anything solid."""
    ruled: Ints
    lanes: Ints
    cosines: Floats
    """By row: the move, the lane, and the cosine of the angle between them."""
    in_corner: NDArray[np.bool_]
    """By row: the move only touches the lane's floor in a corner, so its direction is free."""

    @classmethod
    def none(cls) -> Moves:
        numbers = np.zeros(0, np.intp)
        return cls(numbers.reshape(0, 2), np.zeros(0), numbers, numbers, np.zeros(0), numbers > 0)

    @classmethod
    def on_lanes(cls, pieces: LanePieces, room: Clearance) -> Moves:
        count, clear_m = len(pieces.ends), least_along(room, *pieces.points[pieces.ends.T])
        rows = np.arange(count), pieces.lanes, np.ones(count), np.zeros(count, np.bool_)
        return cls(pieces.ends, clear_m, *rows)

    def joined(self, other: Moves) -> Moves:
        """These moves, and then others."""
        other = other._replace(ruled=other.ruled + len(self.ends))
        return Moves._make(map(np.concatenate, zip(self, other, strict=True)))


def moves_off_lanes(
    points: Points,
    pieces: LanePieces,
    lanes: Ints,
    room: Clearance,
    zones: Callable[[Points, Points], list[str]],
) -> Moves:
    """Short free lines between spots that enter no zone.

    They join only lanes that meet, or the floor beside two lanes that a third one joins. So they
    shorten the routes of the world file, but open no others.

    Parameters
    ----------
    lanes : (lanes, 2) numbers of their places.
    """
    pairs = scipy.spatial.KDTree(as_xy(points)).query_pairs(MOVE_M, output_type='ndarray')
    pairs, count = pairs[np.lexsort(pairs.T)], len(points)
    pairs = pairs[~np.isin(pairs @ (count, 1), np.sort(pieces.ends) @ (count, 1))]
    a, b = points[pairs.T]
    clear_m = least_along(room, a, b)
    at_spot = _nearest_lanes(pieces, points, len(lanes))
    firsts, lasts = (_table(np.arange(len(lanes)), ends, len(lanes), count) for ends in lanes.T)
    ends = at_spot @ (firsts + lasts)
    meet = _counts(ends[pairs[:, 0]].multiply(ends[pairs[:, 1]])) > 0
    is_kept = (clear_m >= ROOM_M - 0.02) & (np.abs(b - a) > 0.05)
    is_kept &= meet | (pairs[:, 1] >= len(pieces.points))
    is_kept[is_kept] = [not zone for zone in zones(a[is_kept], b[is_kept])]
    apart, joins = np.flatnonzero(is_kept & ~meet), np.full(len(pairs), -1)
    here, there = ends[pairs[apart, 0]], ends[pairs[apart, 1]]
    for one, other in ((firsts.T, lasts.T), (lasts.T, firsts.T)):
        rows, numbers = (here @ one).multiply(there @ other).nonzero()
        np.maximum.at(joins, apart[rows], numbers)
    is_kept &= meet | (joins >= 0)
    pairs, joins, a, b = pairs[is_kept], joins[is_kept], a[is_kept], b[is_kept]
    joined = np.flatnonzero(joins >= 0)
    passed = _nearest_lanes(pieces, (a + b) / 2, len(lanes))
    passed += _table(joined, joins[joined], *passed.shape)
    sole, clear = _sole(at_spot), _sole(_nearest_lanes(pieces, points, len(lanes), CORNER_M))
    ruling = passed + sole[pairs[:, 0]] + sole[pairs[:, 1]]
    ruled, numbers = ruling.nonzero()
    rows, directing = (passed + clear[pairs[:, 0]] + clear[pairs[:, 1]]).nonzero()
    width = np.intp(len(lanes))
    in_corner = ~np.isin(ruled * width + numbers, rows * width + directing)
    headings = np.diff(pieces.points[lanes])[:, 0]
    turns = (b - a)[ruled] / np.where(headings, headings, 1)[numbers]
    return Moves(pairs, clear_m[is_kept], ruled, numbers, turns.real / np.abs(turns), in_corner)


def _sole(table: scipy.sparse.csr_array) -> scipy.sparse.csr_array:
    """The entries that are alone in their row."""
    rows, columns = table.nonzero()
    is_sole = _counts(table)[rows] == 1
    return _table(rows[is_sole], columns[is_sole], *table.shape)


def _table(rows: Ints, columns: Ints, height: int, width: int) -> scipy.sparse.csr_array:
    """A sparse matrix that is positive at some positions."""
    return scipy.sparse.csr_array((np.ones(len(rows)), (rows, columns)), shape=(height, width))


def _counts(table: scipy.sparse.csr_array) -> NDArray[np.intp]:
    """The number of entries in each row."""
    return np.bincount(table.nonzero()[0], minlength=table.shape[0])


def _nearest_lanes(
    pieces: LanePieces, points: Points, lanes: int, slack_m: float = 0.03
) -> scipy.sparse.csr_array:
    """For each point the nearest lane, and those that are as near."""
    rows, numbers = [np.zeros(0, np.intp)], [np.zeros(0, np.intp)]
    for first in range(0, len(points), BATCH):
        near, metres = pieces.near(points[first : first + BATCH])
        is_as_near = metres < metres[:, :1] + slack_m
        rows.append(first + is_as_near.nonzero()[0])
        numbers.append(pieces.lanes[near[is_as_near]])
    return _table(np.concatenate(rows), np.concatenate(numbers), len(points), lanes)
