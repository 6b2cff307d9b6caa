# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The positions that a pair with a load can walk to from its start, worked out as a search asks
for them. The pair walks forwards only, and swings out so that the load clears the walls."""

from __future__ import annotations

import math

import numpy as np

from muster.core.floor.carrying.train import Train, is_straight
from muster.core.floor.geometry import Points
from muster.core.floor.graph import FloorGraph
from muster.core.floor.kernels.arrays import BODY, UNDER, Rows
from muster.core.floor.steps import outline
from muster.core.floor.walls import CELL_M
from muster.core.floor.work import Work

SECTORS = 24
"""Directions of the load that count as different states."""
SPARE_M, COMFORT_M = 0.12, 0.3
"""[m] between the load and anything solid: the least, and the least that costs nothing."""
TIGHT_S = 100.0
"""[s] that a move costs for each metre by which it leaves less than `COMFORT_M`."""
PROBE_M = 0.12
"""[m] of the leader's walk between two positions of the load that are checked against walls."""
NARROW_M = 0.25
"""[m] half the width of a load that fits wherever a robot walks straight on."""
MOST_POSITIONS, LEAST_GROWTH = 30_000, 30
ADD_US, MEASURE_US, PROBE_US = 45.0, 200.0, 30.0
"""[µs] of work for a position, for measuring the move to it, and for each probe of that move."""


class Positions:
    """A tree whose root is the start, and whose edges are moves of the leader.

    Parameters
    ----------
    half_m : half the width of the load.
    extra : the points off the graph, which are numbered after its spots.
    """

    def __init__(
        self,
        graph: FloorGraph,
        work: Work,
        start: Train,
        half_m: float,
        extra: tuple[complex, ...],
    ) -> None:
        self.rows: Rows = np.zeros(MOST_POSITIONS, BODY)
        self.legs: Points = np.zeros((1024, 2), np.complex128)
        self._graph, self._work, self._half_m, self._extra = graph, work, half_m, extra
        self._moves: list[tuple[Train, Train]] = []
        """The pair before and after the move to each position."""
        self._legs = self._counted = 0
        self._append(start, start, -1)
        self._cover(0, 0.0)

    @property
    def is_full(self) -> bool:
        return len(self._moves) == MOST_POSITIONS

    def has_grown(self) -> bool:
        """Whether enough positions were added since this was last true to pause the search."""
        if len(self._moves) < self._counted + LEAST_GROWTH:
            return False
        self._counted = len(self._moves)
        return True

    def add(self, parent: int, spot: int) -> None:
        """Add the position after the move from another one to a spot."""
        spots, train = self._graph.spots, self._moves[parent][1]
        point = spots[spot] if spot < len(spots) else self._extra[spot - len(spots)]
        number, children = len(self._moves), self.rows['child']
        self._append(train, train.to(point), spot)
        self.rows['sibling'][number], children[parent] = children[parent], number

    def measure(self, number: int) -> None:
        """Check the move to a position against the walls."""
        train, after = self._moves[number]
        spare_m = self._spare_m(train, after.track[-1])
        if spare_m < SPARE_M and spare_m < self._spare_m(train, train.track[-1]) - CELL_M / 2:
            self.rows['toll_s'][number] = math.inf
        else:
            self._cover(number, TIGHT_S * (COMFORT_M - spare_m))

    def _append(self, before: Train, after: Train, spot: int) -> None:
        tail, head = after.load
        load = head - tail
        sector = round(math.atan2(load.imag, load.real) / math.tau * SECTORS) % SECTORS
        self.rows[len(self._moves)] = spot, sector, -1, -1, load, math.nan, 0, 0, 0, 0
        self._moves.append((before, after))
        self._work.add(ADD_US)

    def _cover(self, number: int, toll_s: float) -> None:
        before, after = self._moves[number]
        covered, row = outline(before, after.track[-1]), self.rows[number]
        legs, first = covered.legs, self._legs
        while first + len(legs) > len(self.legs):
            self.legs = np.concatenate((self.legs, self.legs))
        self.legs[first : first + len(legs)], self._legs = legs, first + len(legs)
        row['toll_s'], row['first_leg'] = toll_s, first
        row['sweeps'], row['rests'] = len(covered.sweep), len(covered.rest)
        under = self._graph.nearest_spots((after.load[0], *after.track[1:-1])[:UNDER])
        row['under'] = np.resize(under, UNDER)
        self._work.add(MEASURE_US)

    def _spare_m(self, train: Train, point: complex) -> float:
        """The least distance of the load from anything solid on a move, up to `COMFORT_M`."""
        half_m, walls = self._half_m, self._graph.walls
        if half_m <= NARROW_M and is_straight((*train.track, point)):
            return COMFORT_M
        least_m = COMFORT_M + half_m
        for one in list(train.along(point, PROBE_M)) or [train]:
            least_m = walls.room_along(*one.load, least_m)
            self._work.add(PROBE_US)
        return least_m - half_m
