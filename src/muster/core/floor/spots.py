# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lays out the spots of one level: along the lanes, and beside them where there is room."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from muster.core.floor.edits import Discs, in_order, positions, unmatched
from muster.core.floor.edits import Ints as Ints
from muster.core.floor.edits import as_xy as as_xy
from muster.core.floor.geometry import Floats, Points, feet

Clearance = Callable[[Points], Floats]
"""[m] from points of one level to the nearest solid thing."""

STEP_M = 1.25
"""[m] between two spots of a lane at most."""
ROOM_M = 0.42
"""[m] between anything solid and a spot or a move off the lanes."""
APART_M = 0.8
"""[m] between two spots beside the lanes at least."""
PROBE_M = 0.15
FEW_PROBES = 50_000
"""Up to so many points are measured in one call."""
NEAREST_PIECES = 8
ROWS = (1.0, 2.0, 0.9, 0.75, 0.6, 0.48)
"""The distances of spots from their lane, as multiples of the usual one, in order of choice."""
ANCHORS, DIRECTIONS = (0.0, 1.0, 0.5, 0.25, 0.75), 8
"""Spots are tried beside these shares of a piece, and in so many directions around a dead end."""
MOST_ROUNDS = 8
"""In which the choice of spots spreads from an edit, before all are chosen again."""


def rounded(points: Points) -> Points:
    """To whole centimetres, as messages carry them."""
    return np.asarray(np.round(100 * points.real) / 100 + 1j * (np.round(100 * points.imag) / 100))


def probes_for(metres: float) -> int:
    """Return the number of points at which a segment of some length is measured."""
    return min(40, math.ceil(metres / PROBE_M) + 1)


def least_along(measure: Clearance, a: Points, b: Points, count: int = 0) -> Floats:
    """The least value of a function at `count` points of each of many short segments. By default,
    the longest segment decides their number."""
    if not len(a):
        return np.zeros(0)
    count = count or probes_for(float(np.abs(b - a).max()))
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
    def middles(self) -> Points:
        return np.asarray(self.points[self.ends].mean(axis=1))

    @cached_property
    def half_m(self) -> float:
        """Half the length of the longest piece."""
        return float(np.abs(np.diff(self.points[self.ends])).max(initial=0.0)) / 2

    @cached_property
    def dead_ends(self) -> Points:
        return self.points[np.flatnonzero(np.bincount(self.ends.ravel()) == 1)]

    @cached_property
    def keys(self) -> list[tuple[complex, complex]]:
        """The ends of each piece, by which another version of the site finds it."""
        return list(zip(*self.points[self.ends.T].tolist(), strict=True))

    @cached_property
    def _middles(self) -> scipy.spatial.KDTree:
        # A tree breaks ties by its shape, which far pieces change. A tiny shift leaves no ties.
        a, b = self.points[self.ends.T]
        shift = 1e-7 * (complex(math.pi, math.e) + (b - a) * complex(0.1, math.sqrt(0.02)))
        return scipy.spatial.KDTree(as_xy(self.middles + shift))


class Edit(NamedTuple):
    """How the pieces of a level, and its solids, differ from those of an earlier version."""

    pieces: Ints
    dead_ends: Ints
    """The new number of each earlier one. -1 if it is gone, or has changed its turn."""
    lanes: Discs
    solids: Discs

    @classmethod
    def between(cls, old: LanePieces, new: LanePieces, solids: Discs) -> Edit:
        pieces = in_order(positions(old.keys, new.keys))
        ends = in_order(positions(old.dead_ends.tolist(), new.dead_ends.tolist()))
        changed = (
            unmatched(old.middles, new.middles, pieces),
            unmatched(old.dead_ends, new.dead_ends, ends),
        )
        return cls(
            pieces, ends, Discs(np.concatenate(changed), max(old.half_m, new.half_m)), solids
        )


class SideSpots:
    """Chooses up to two rows of spots on each side of the lanes, on which a robot blocks no lane.

    Where no such row fits, the spots lie as far out as the walls allow, so that two robots can
    still pass each other.

    Each piece and each dead end has candidates in each row, which are numbered in the order of
    trial. One is chosen if it has room, and none that was chosen before it is too near.
    """

    def __init__(
        self, pieces: LanePieces, room: Clearance, spacing_m: float, reach_m: float
    ) -> None:
        self._pieces, self._room, self._spacing_m = pieces, room, spacing_m
        a, b = pieces.points[pieces.ends.T]
        normals, ends = 1j * (b - a) / np.maximum(np.abs(b - a), 1e-9), pieces.dead_ends
        around = np.exp(2j * np.pi / DIRECTIONS * np.arange(DIRECTIONS))
        anchors = [a + share * (b - a) for share in ANCHORS for _ in 'lr']
        sides = [sign * normals for _ in ANCHORS for sign in (1, -1)]
        self._anchors = np.concatenate([*anchors, ends.repeat(DIRECTIONS)])
        self._sides = np.concatenate([*sides, np.tile(around, len(ends))])
        self._out_m = out_m = spacing_m + 0.15
        self._rows = [share for share in ROWS if share * out_m <= max(reach_m, out_m)]

    def points(self, chosen: Sequence[Ints]) -> Points:
        """Return the points of some candidates, which are given by row."""
        return np.concatenate([*map(self._points, self._rows, chosen)])

    def choose(self) -> list[Ints]:
        """Return the chosen candidates of each row."""
        return self._choose([np.arange(len(self._anchors))] * len(self._rows))

    def choose_after(self, earlier: Sequence[Ints], edit: Edit) -> list[Ints]:
        """Return the same as `choose`, from the choice for an earlier version of the level.

        A candidate far from the edit stays out unless a spot that kept it out is lost. So all
        candidates near the edit are tried, with the earlier spots around them, and the area grows
        until it includes the surroundings of each lost spot.
        """
        kept = [row[row >= 0] for row in map(self._renumbering(edit).take, earlier)]
        owners = np.concatenate((self._pieces.middles, self._pieces.dead_ends))
        far_m = max(self._rows) * self._out_m + self._pieces.half_m
        is_tried = edit.lanes.reach(owners, 2 * far_m + APART_M)
        is_tried |= edit.solids.reach(owners, 2 * far_m + APART_M + ROOM_M)
        for _ in range(MOST_ROUNDS):
            if is_tried.mean() > 0.5:
                break
            is_near = self._spread(Discs(owners[is_tried]).reach(owners, 2 * far_m + APART_M))
            tried, near = np.flatnonzero(self._spread(is_tried)), [x[is_near[x]] for x in kept]
            chosen = self._choose([np.union1d(tried, row) for row in near])
            lost = Discs(self.points([*map(np.setdiff1d, near, chosen)]))
            is_needed = lost.reach(owners, far_m + APART_M)
            if is_tried[is_needed].all():
                return [np.union1d(x[~is_near[x]], y) for x, y in zip(kept, chosen, strict=True)]
            is_tried |= lost.reach(owners, 2 * far_m + APART_M)
        return self.choose()

    def _spread(self, by_owner: NDArray[np.bool_]) -> NDArray[np.bool_]:
        """From a flag for each piece and dead end to one for each of their candidates."""
        of_pieces, of_ends = np.split(by_owner, [len(self._pieces.ends)])
        return np.append(np.tile(of_pieces, 2 * len(ANCHORS)), of_ends.repeat(DIRECTIONS))

    def _renumbering(self, edit: Edit) -> Ints:
        """The new number of each earlier candidate, or -1."""
        count, slots, ends = len(self._pieces.ends), 2 * len(ANCHORS), edit.dead_ends[:, None]
        beside = np.where(edit.pieces < 0, -1, edit.pieces + count * np.arange(slots)[:, None])
        around = np.where(ends < 0, -1, count * slots + DIRECTIONS * ends + np.arange(DIRECTIONS))
        return np.append(beside, around)

    def _points(self, share: float, numbers: Ints) -> Points:
        return rounded(self._anchors[numbers] + share * self._out_m * self._sides[numbers])

    def _choose(self, candidates: Sequence[Ints]) -> list[Ints]:
        chosen, taken = [], np.zeros(0, np.complex128)
        for share, numbers in zip(self._rows, candidates, strict=True):
            points, tree = self._points(share, numbers), scipy.spatial.KDTree(as_xy(taken))
            metres, _ = tree.query(as_xy(points), distance_upper_bound=APART_M + 0.01)
            kept = np.flatnonzero(metres >= APART_M)
            kept = kept[self._room(points[kept]) >= ROOM_M]
            least_m = (1.0 if share >= 0.9 else 0.5) * self._spacing_m + 0.01
            unique, inverse = np.unique(points[kept], return_inverse=True)
            kept = kept[self._pieces.are_away(unique, least_m)[inverse]]
            anchors, probes = self._anchors[numbers[kept]], probes_for(share * self._out_m)
            kept = kept[least_along(self._room, anchors, points[kept], probes) >= 0.3]
            kept = kept[list(_thinned(points[kept]))]
            chosen.append(numbers[kept])
            taken = np.append(taken, points[kept])
        return chosen


def _thinned(points: Points) -> Iterator[int]:
    """The index of each point that is not too near to one that was kept before it."""
    tree, is_out = scipy.spatial.KDTree(as_xy(points)), np.zeros(len(points), dtype=np.bool_)
    for number, point in enumerate(points.tolist()):
        if not is_out[number]:
            yield number
            is_out[tree.query_ball_point((point.real, point.imag), APART_M)] = True
