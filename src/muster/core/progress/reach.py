# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells whether bodies that will not move by themselves leave a robot any route to a goal.

Routes are judged on the floor graph, with the lifts that the roadmap prefers. A robot that gets no
further although the graph has a route leaves that one task alone for 120 s. The list of
obstructions is not in the ledger. Robots repeat it to a new leader.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Sequence
from functools import lru_cache

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Floats
from muster.core.floor.graph import ANY_ZONE, BARRED_M, FloorGraph
from muster.core.floor.messages import Footprint, Obstruction
from muster.core.floor.rule_costs import RuleCosts
from muster.core.floor.spots import Ints
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane
from muster.core.types import Pose2D

MOST_PARTS = 64
GRID_M = 0.2
"""[m] to which the start of a journey is rounded, so that the answer serves for several steps."""


class Reach:
    """Answers for one set of obstructions and closed lanes, and for bodies of one radius [cm],
    where 0 is the team's default. Points are in the graph's plane."""

    def __init__(
        self,
        graph: FloorGraph,
        obstructions: Sequence[Obstruction],
        closed: Collection[Lane],
        radius_cm: int = 0,
    ) -> None:
        self._graph, self._obstructions = graph, obstructions
        self._rules = RuleCosts(graph, radius_cm)
        self._extra_m = graph.extra_m(Footprint(radius_cm))
        self._open_m = graph.metres(closed, ANY_ZONE, 1.0)
        self._barred_by = np.full(len(self._open_m), -1)
        """By arc, the index of an obstruction that bars it."""
        tails, heads = graph.arc_ends
        for index, one in enumerate(obstructions):
            for line, room_m in one.shapes:
                for a, b in geometry.segments(line):
                    keys = graph.contacts(a, b, room_m + self._extra_m, 0.0)
                    moves = [key for key in keys if key < graph.moves]
                    self._barred_by.reshape(-1, 2)[moves] = index
            if (spot := one.dead_spot) is not None:
                self._barred_by[graph.arcs_into_dead_spot((spot.line[0], spot.room_m))] = index
            if inside := list(graph.zone_spots(one.zone)):
                is_inside = np.bincount(inside, minlength=len(graph.spots)) > 0
                self._barred_by[is_inside[tails] & is_inside[heads]] = index
        self._parts = lru_cache(4)(self._divide)
        self._to_parts: dict[tuple[bytes, frozenset[int]], Floats] = {}
        self._between = lru_cache(512)(self._journey)

    def covering(self, point: complex) -> Obstruction | None:
        """The obstruction that leaves no room to stand at a point."""
        graph, own_m = self._graph, TRACK_M + self._extra_m
        for one in self._obstructions:
            spot = one.dead_spot
            if (
                spot
                and abs(point - spot.line[0]) < spot.room_m
                and not graph.walls.hide(spot.line[0], point)
            ):
                return one
            for line, room_m in one.shapes:
                if geometry.to_line(
                    point, line
                ) < graph.config.apart_m + own_m + room_m and not all(
                    graph.walls.separate((point, point), own_m, segment, room_m)
                    for segment in geometry.segments(line)
                ):
                    return one
        return None

    def blocker(
        self, level: str, points: Sequence[complex], rules: bytes = b''
    ) -> Obstruction | None:
        """The first obstruction that no walk through some points of one level can avoid.

        None if there is such a walk, and also if there is none for another reason.
        """
        graph = self._graph
        for start, goal in itertools.pairwise(points):
            if covering := self.covering(goal):
                return covering
            (metres, labels), spot = self._parts(rules), graph.spot_at.get(goal)
            starts = self._first_spots(start, level)
            if not starts and (around := self.covering(start)) and around.dead_spot:
                return around
            ends = graph.links(goal, level) if spot is None else (spot,)
            key = rules, frozenset(map(labels.item, ends))
            if not key[1].isdisjoint(map(labels.item, starts)):
                continue
            if key not in self._to_parts:  # The same obstructions bar all goals in those parts.
                if len(self._to_parts) >= MOST_PARTS:
                    self._to_parts.clear()
                self._to_parts[key] = graph.distances(metres, ends)
            if (arc := graph.first_barred(metres, self._to_parts[key], starts)) is not None:
                return self._obstructions[int(self._barred_by[arc])]
        return None

    def _first_spots(self, start: complex, level: str) -> Sequence[int]:
        """Return the spots that a walk may begin with. A body in a dead spot may only leave it."""
        graph = self._graph
        circles = [(x.line[0], x.room_m) for one in self._obstructions if (x := one.dead_spot)]
        return [
            spot
            for spot in graph.links(start, level)
            if not any(graph.enters_dead_spot((start, graph.spots[spot]), x) for x in circles)
        ]

    def blocker_between(self, roadmap: Roadmap, a: Pose2D, b: Pose2D) -> Obstruction | None:
        """The same for a journey that may take the lifts which the roadmap prefers."""
        x, y = (round(one / GRID_M) * GRID_M for one in (a.x, a.y))
        return self._between(roadmap, roadmap.version, Pose2D(x, y, 0.0, a.level), b)

    def _journey(self, roadmap: Roadmap, _: int, a: Pose2D, b: Pose2D) -> Obstruction | None:
        a, b = roadmap.on_level(a), roadmap.on_level(b)
        route = (b,) if a.level == b.level else roadmap.route(a, b)
        for level, poses in itertools.groupby((a, *route), lambda at: roadmap.on_level(at).level):
            first, *rest = map(self._graph.point, poses)
            if found := self.blocker(level, [first, *rest[-1:]]):
                return found
        return None

    def _divide(self, rules: bytes) -> tuple[Floats, Ints]:
        """The cost of each arc, and the part of the divided site in which each spot lies."""
        metres = self._open_m + BARRED_M * (self._barred_by >= 0)
        self._rules.add_to(metres, rules, 1.0)
        return metres, self._graph.parts(metres < BARRED_M)
