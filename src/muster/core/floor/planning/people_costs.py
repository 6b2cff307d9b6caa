# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the people whom a robot sees standing add to the costs of its routes."""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from functools import lru_cache

import numpy as np

from muster.core.floor.geometry import Floats
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import FloorRequest, Strip
from muster.core.floor.people import PeopleConfig
from muster.core.floor.people_speed import reach_of, seconds_lost
from muster.core.floor.spots import Ints
from muster.core.floor.work import Work

WORTH_A_DETOUR_S = 1.5
IMPASSABLE_S = 60.0
"""[s] for each move on which a person stops the robot. It waits there if there is no other way."""
ARC_US = 12.0
"""[µs] of work for one arc."""


class PeopleCosts:
    """Serves all robots on one graph."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self._graph, self._work = graph, work
        self._near = lru_cache(256)(self._extra_m)

    def seconds_lost(self, request: FloorRequest, line: Sequence[complex]) -> float:
        """Return by how much the people of a request delay a walk in the graph's plane."""
        if (people := request.people) is None:
            return 0.0
        graph, rule = self._graph, self._rule(people.room_m)
        return seconds_lost(line, graph.line(people), request.speed, graph.config, rule)

    def link_delay_s(self, request: FloorRequest, a: complex, b: complex) -> float:
        """Return the same for a walk between the graph and a point off it, as an arc has it."""
        if request.people is None:
            return 0.0
        self._work.add(ARC_US)
        return min(self.seconds_lost(request, (a, b)), IMPASSABLE_S)

    def add_to(self, metres: Floats, people: Strip, speed: float) -> None:
        """Add the time that is lost on each arc, as metres of walking."""
        for at in self._graph.line(people):
            arcs, extra_m = self._near(at, people.room_m, speed)
            metres[arcs] += extra_m

    def _rule(self, separation_m: float) -> PeopleConfig:
        return dataclasses.replace(self._graph.people, separation_m=separation_m)

    def _extra_m(self, at: complex, separation_m: float, speed: float) -> tuple[Ints, Floats]:
        graph, rule = self._graph, self._rule(separation_m)
        arcs = graph.arcs_near(np.array([at]), np.array([reach_of(speed, graph.config, rule)]))
        self._work.add(ARC_US * len(arcs))
        ends = zip(*(graph.network.points[x[arcs]].tolist() for x in graph.arc_ends), strict=True)
        lost_s = [seconds_lost(line, (at,), speed, graph.config, rule) for line in ends]
        return arcs, speed * np.minimum(lost_s, IMPASSABLE_S)
