# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins the spots of one level by moves, and finds the lanes whose rules each move obeys."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.edits import positions
from muster.core.floor.geometry import Floats, Points
from muster.core.floor.spots import (
    NEAREST_PIECES,
    ROOM_M,
    Clearance,
    Edit,
    Ints,
    LanePieces,
    as_xy,
    least_along,
    probes_for,
)

MOVE_M = 1.75
"""[m] of the longest move between two spots."""
CORNER_M = 0.11
"""[m] by which a spot in the corner of two lanes may be nearer to one of them. The spots of a lane
lie up to 0.1 m farther apart than the row beside it is from the lane."""
AS_NEAR_M = 0.03
"""[m] within which two lanes count as equally near."""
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


class NearLanes(NamedTuple):
    """The pieces of lanes that are nearest to each of some points."""

    metres: Floats
    pieces: NDArray[np.int32]
    """(points, few) those within `CORNER_M` of the nearest; -1 for none."""
    is_as_near: NDArray[np.bool_]

    @classmethod
    def of(cls, points: Points, lanes: LanePieces) -> NearLanes:
        shape = len(points), NEAREST_PIECES
        found = cls(np.empty(len(points)), np.full(shape, -1, np.int32), np.zeros(shape, np.bool_))
        for rows in (slice(first, first + BATCH) for first in range(0, len(points), BATCH)):
            near, metres = lanes.near(points[rows])
            least, columns = metres[:, :1], slice(near.shape[1])
            found.metres[rows] = least[:, 0]
            found.pieces[rows, columns] = np.where(metres < least + CORNER_M, near, -1)
            found.is_as_near[rows, columns] = metres < least + AS_NEAR_M
        return found

    def after(self, edit: Edit, rows: Ints, points: Points, lanes: LanePieces) -> NearLanes:
        """Return the same as `of`. `rows` has the earlier row of each point, or -1."""
        if not len(self.metres):
            return self.of(points, lanes)
        metres, renumbered = self.metres[rows], np.append(edit.pieces, -1).astype(np.int32)
        pieces = renumbered.take(self.pieces.take(rows, axis=0))
        found = NearLanes(metres, pieces, self.is_as_near.take(rows, axis=0))
        stale = np.flatnonzero((rows < 0) | edit.lanes.reach(points, metres + CORNER_M))
        fresh = self.of(points[stale], lanes)
        found.metres[stale], found.pieces[stale], found.is_as_near[stale] = fresh
        return found

    def table(self, lanes: LanePieces, in_corner: bool = False) -> scipy.sparse.csr_array:
        """For each point the nearest lane, and those that are as near."""
        rows, columns = (self.pieces >= 0 if in_corner else self.is_as_near).nonzero()
        numbers = lanes.lanes[self.pieces[rows, columns]]
        return _table(rows, numbers, len(self.metres), lanes.lanes[-1] + 1)


class Survey(NamedTuple):
    """The measurements from which the moves off the lanes follow. They take most of the time, so
    those that an edit of the site cannot have changed are used again."""

    points: Points
    pairs: Ints
    """(pairs, 2) the spots that are near enough for a move, and not joined by a lane."""
    probes: int
    clear_m: Floats
    at_spots: NearLanes
    at_middles: NearLanes

    @classmethod
    def of(
        cls,
        points: Points,
        pieces: LanePieces,
        room: Clearance,
        earlier: tuple[Survey, Edit] | None = None,
    ) -> Survey:
        pairs = scipy.spatial.KDTree(as_xy(points)).query_pairs(MOVE_M, output_type='ndarray')
        count = len(points)
        keys = np.sort(pairs @ (1, count))
        keys = keys[~np.isin(keys, np.sort(pieces.ends) @ (1, count), kind='sort')]
        pairs = np.column_stack(np.divmod(keys, count)[::-1])
        a, b = points[pairs.T]
        probes, middles = probes_for(float(np.abs(b - a).max(initial=0.0))), (a + b) / 2
        if earlier is None or earlier[0].probes != probes or not len(earlier[0].pairs):
            near = NearLanes.of(points, pieces), NearLanes.of(middles, pieces)
            return cls(points, pairs, probes, least_along(room, a, b, probes), *near)
        old, edit = earlier
        spots = positions(points.tolist(), old.points.tolist())
        known, wanted = (x @ (1, len(old.points)) for x in (old.pairs, spots[pairs]))
        rows = np.minimum(known.searchsorted(wanted), len(known) - 1)
        rows[(known[rows] != wanted) | (spots[pairs[:, 0]] < 0)] = -1
        clear_m = old.clear_m[rows]
        is_stale = (rows < 0) | edit.solids.reach(middles, np.abs(clear_m) + MOVE_M / 2)
        clear_m[is_stale] = least_along(room, a[is_stale], b[is_stale], probes)
        at_spots = old.at_spots.after(edit, spots, points, pieces)
        at_middles = old.at_middles.after(edit, rows, middles, pieces)
        return cls(points, pairs, probes, clear_m, at_spots, at_middles)


def moves_off_lanes(
    survey: Survey,
    pieces: LanePieces,
    lanes: Ints,
    zones: Callable[[Points, Points], list[str]] | None,
) -> Moves:
    """Short free lines between spots that enter no zone.

    They join only lanes that meet, or the floor beside two lanes that a third one joins. So they
    shorten the routes of the world file, but open no others.

    Parameters
    ----------
    lanes : (lanes, 2) numbers of their places.
    zones : the zone that each of some segments touches; None if the site has none.
    """
    pairs, clear_m, count = survey.pairs, survey.clear_m, len(survey.points)
    a, b = survey.points[pairs.T]
    at_spot = survey.at_spots.table(pieces)
    firsts, lasts = (_table(np.arange(len(lanes)), ends, len(lanes), count) for ends in lanes.T)
    ends = at_spot @ (firsts + lasts)
    meet = _counts(ends[pairs[:, 0]].multiply(ends[pairs[:, 1]])) > 0
    is_kept = (clear_m >= ROOM_M - 0.02) & (np.abs(b - a) > 0.05)
    is_kept &= meet | (pairs[:, 1] >= len(pieces.points))
    if zones is not None:
        is_kept[is_kept] = [not zone for zone in zones(a[is_kept], b[is_kept])]
    apart, joins = np.flatnonzero(is_kept & ~meet), np.full(len(pairs), -1)
    here, there = ends[pairs[apart, 0]], ends[pairs[apart, 1]]
    for one, other in ((firsts.T, lasts.T), (lasts.T, firsts.T)):
        rows, numbers = (here @ one).multiply(there @ other).nonzero()
        np.maximum.at(joins, apart[rows], numbers)
    is_kept &= meet | (joins >= 0)
    pairs, joins, a, b = pairs[is_kept], joins[is_kept], a[is_kept], b[is_kept]
    joined = np.flatnonzero(joins >= 0)
    passed = survey.at_middles.table(pieces)[np.flatnonzero(is_kept)]
    passed += _table(joined, joins[joined], *passed.shape)
    sole, clear = _sole(at_spot), _sole(survey.at_spots.table(pieces, in_corner=True))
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
