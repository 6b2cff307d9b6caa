# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the plan of a pair with a load: the search for one robot, in which a state also says where
the follower is. The pair walks forwards only, and swings out so that the load clears the walls."""

from __future__ import annotations

import math
from collections.abc import Mapping

from muster.core.floor.carrying.train import Train, is_straight
from muster.core.floor.graph import Arc, FloorGraph
from muster.core.floor.search import MOST_VISITS, Query, Search, State, Windows
from muster.core.floor.timetable import Step, Timetable
from muster.core.floor.walls import CELL_M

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
MOVE_VISITS = 8
"""The effort of examining one move, in visits."""


class PairSearch(Search):
    """For a query with a `train`. Use once."""

    def __init__(self, graph: FloorGraph, table: Timetable, query: Query) -> None:
        assert query.train is not None
        super().__init__(graph, table, query)
        self._nodes: dict[tuple[int, int], int] = {}
        self._first = self._next = query.train
        self._toll_s = 0.0
        """With `_next`, what the move under examination leads to."""
        self._around = {x for x in self._met(self._standing(query.train)) if x.is_held}

    def run(self, most_visits: int = MOST_VISITS) -> list[Step] | None:
        steps, train = super().run(2 * most_visits), self._first
        for step in steps or ():
            step.train, train = train, train.to(step.b)
        return steps

    def _onward(self, state: State) -> list[tuple[Arc, float, float]]:
        train = _train_of(state)
        return [one for one in super()._onward(state) if train.can_head(one[0].heading)]

    def _follow(self, state: State, arc: Arc, seconds: float) -> list[State]:
        train, point = _train_of(state), self._point(arc.to)
        self._next = train.to(point)
        is_known = (self._node(arc.to, self._next), state.stage, math.inf) in self._closed
        if is_known and arc.to not in self._goals:
            return []
        self.visits += MOVE_VISITS
        spare_m = self._spare_m(train, point)
        if spare_m < SPARE_M and spare_m < self._spare_m(train, train.track[-1]) - CELL_M / 2:
            return []
        self._toll_s = TIGHT_S * (COMFORT_M - spare_m)
        return super()._follow(state, arc, seconds)

    def _spare_m(self, train: Train, point: complex) -> float:
        """The least distance of the load from anything solid on a move, up to `COMFORT_M`."""
        half_m, walls = self._query.load_half_m, self._graph.walls
        if half_m <= NARROW_M and is_straight((*train.track, point)):
            return COMFORT_M
        least_m = COMFORT_M + half_m
        for one in list(train.along(point, PROBE_M)) or [train]:
            least_m = walls.room_along(*one.load, least_m)
        return least_m - half_m

    def _leads_to_nothing_new(
        self, state: State, spot: int, there: Windows, seconds: float
    ) -> bool:
        return False

    def _placed(self, state: State) -> State:
        state.train = self._next if state.parent is not None else self._first
        state.node = self._node(state.spot, state.train)
        return state

    def _node(self, spot: int, train: Train) -> int:
        tail, head = train.load
        angle = math.atan2(head.imag - tail.imag, head.real - tail.real)
        key = spot, round(angle / math.tau * SECTORS) % SECTORS
        return self._nodes.setdefault(key, len(self._graph.spots) + len(self._nodes))

    def _at_end(self, arc: Arc) -> Windows:
        users = self._met(self._standing(self._next)).items()
        return self._free(one for one in users if one[0] not in self._around)

    def _on_arc(self, state: State, arc: Arc) -> Windows:
        step = self._standing(_train_of(state))
        step.b = self._point(arc.to)
        left = {other for other in self._around if self._table.is_escape(step, other)}
        windows = self._free((x for x in self._met(step).items() if x[0] not in left), arc.heading)
        return Windows(windows.begins, windows.ends, windows.toll_s + self._toll_s)

    def _start_users(self) -> Mapping[Step, bool]:
        return self._met(self._standing(self._first))

    def _rest_s(self, state: State) -> float:
        """The cost of the worst spot under the pair."""
        train, query, graph = _train_of(state), self._query, self._graph
        body = self._standing(train)
        if any(self._table.touch(step, body, 0.02) for step in query.clears):
            return math.inf
        spots = map(graph.nearest_spot, (train.load[0], *train.track[1:-1]))
        return max(super()._rest_s(state), *map(query.rest_s, spots))

    def _standing(self, train: Train) -> Step:
        head = train.track[-1]
        return Step(self._query.robot, head, head, room_m=self._query.room_m, train=train)

    def _met(self, step: Step) -> Mapping[Step, bool]:
        found = self._table.near_step(step)
        return {other: at_end for other, at_end in found.items() if other.robot != step.robot}


def _train_of(state: State) -> Train:
    assert state.train is not None
    return state.train
