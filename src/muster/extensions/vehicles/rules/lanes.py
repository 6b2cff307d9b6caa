# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The lanes on which one vehicle may drive. Its nodes are the site's places.

Where an import merges a layout's nodes at one position, the one that it keeps stands for all.
"""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

import numpy as np
import scipy

from muster.core.floor.graph import FloorGraph
from muster.core.services.vehicles.types.messages import AT_NODE_M
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, lane
from muster.core.types import Pose2D, Stop

ON_LANE_M = 0.5
"""[m] from a lane within which a vehicle can join it."""

IsFree = Callable[[complex, complex], bool]
"""Whether a vehicle may drive from one point to another."""


class VehicleLanes:
    """A directed graph for one set of closures and rules. Points are in the floor's plane.

    Parameters
    ----------
    roadmap : with the conditions that apply to the vehicle.
    barred : the lanes that no vehicle uses.
    bends : the places that only shape a curved edge, so that a vehicle cannot stop at them.
    unbraked_speed : [m/s] of a vehicle that takes no speed limits, and so keeps off slower lanes.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        floor: FloorGraph,
        barred: Collection[Lane],
        bends: Collection[str],
        unbraked_speed: float = 0.0,
    ) -> None:
        self.roadmap, self.floor, self.bends = roadmap, floor, bends
        self.points = {name: floor.point(at) for name, at in roadmap.places.items()}
        self._arcs: dict[str, dict[str, float]] = {name: {} for name in self.points}
        for a, b, metres in roadmap.lane_costs():
            poses = (roadmap.on_level(roadmap.places[name]) for name in (a, b))
            is_too_slow = unbraked_speed and 0 < self.speed_limit(*poses) < unbraked_speed
            if lane(a, b) not in barred and not is_too_slow:
                self._arcs[a][b] = metres
        self._nodes = [name for name in self.points if name not in bends]
        self._node_points = np.array([self.points[name] for name in self._nodes])
        self._numbers = {name: number for number, name in enumerate(self.points)}
        pairs = [(self._numbers[a], self._numbers[b]) for a in self._arcs for b in self._arcs[a]]
        ends = tuple(np.array(pairs, dtype=np.int32).reshape(-1, 2).T)
        self._matrix = scipy.sparse.csr_array((np.ones(len(pairs)), ends), (len(self.points),) * 2)
        _, self._circuits = scipy.sparse.csgraph.connected_components(
            self._matrix, connection='strong'
        )

    def place_at(self, pose: Pose2D) -> str:
        """The place on which a vehicle with this pose stands; empty if there is none."""
        metres = np.abs(self._node_points - self.floor.point(pose))
        return self._nodes[metres.argmin()] if metres.min(initial=math.inf) <= AT_NODE_M else ''

    def is_at(self, point: complex, place: str) -> bool:
        return abs(self.points[place] - point) <= AT_NODE_M and place not in self.bends

    def to_last_node(self, route: Sequence[str]) -> Sequence[str]:
        """A part of a route without the bends at its end."""
        return route[: max((n for n, x in enumerate(route, 1) if x not in self.bends), default=0)]

    def first_nodes(self, route: Sequence[str], count: int) -> Sequence[str]:
        """The start of a route with at most so many nodes. Bends do not count."""
        nodes = [n for n, place in enumerate(route) if place not in self.bends]
        return self.to_last_node(route[: nodes[count]]) if len(nodes) > count else route

    def place_of(self, stop: Stop) -> str:
        """The place that a task's stop means; empty if it is none."""
        if stop.place:
            return stop.place if stop.place in self.points and stop.place not in self.bends else ''
        return self.place_at(stop.pose)

    def entries(self, pose: Pose2D) -> list[str]:
        """The places that a vehicle reaches first: its own, or the ends of the lane it is on."""
        if place := self.place_at(pose):
            return [place]
        for (a, b), _ in self.roadmap.lanes_near(pose, ON_LANE_M):
            if ends := [to for start, to in ((a, b), (b, a)) if to in self._arcs[start]]:
                return ends
        return []

    def allows(self, route: Sequence[str]) -> bool:
        """Whether lanes lead through some places in turn."""
        return all(b in self._arcs.get(a, ()) for a, b in itertools.pairwise(route))

    def speed_limit(self, a: Pose2D, b: Pose2D) -> float:
        """[m/s] on a straight drive, by its lane and the slow areas that it meets; 0 for none."""
        roadmap, rules = self.roadmap, self.roadmap.conditions.rules
        middle = Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, 0.0, b.level)
        level, line = roadmap.on_level(b).level, [complex(a.x, a.y), complex(b.x, b.y)]
        limits = [roadmap.speed_limit(middle, b)]
        for rule in roadmap.rules.local.named(rules.names):
            if rule.speed and rule.meets(level, line, rules.body_m):
                limits.append(rule.speed)
        return min(limits) if min(limits) < math.inf else 0.0

    def spread(self, starts: Mapping[str, float], is_free: IsFree) -> Iterator[list[str]]:
        """The shortest route to every place that can be reached, nearest first.

        Parameters
        ----------
        starts : the places at which a route may begin, with the metres to each.
        """
        queue = sorted((metres, [place]) for place, metres in starts.items())
        done: set[str] = set()
        while queue:
            metres, route = heapq.heappop(queue)
            if (here := route[-1]) in done:
                continue
            done.add(here)
            if here not in self.bends:
                yield route
            for to, more_m in self._arcs[here].items():
                if to not in done and is_free(self.points[here], self.points[to]):
                    heapq.heappush(queue, (metres + more_m, [*route, to]))

    def connects(self, starts: Collection[str], goal: str) -> bool:
        """Whether lanes lead from one of some places to another."""
        search, end = scipy.sparse.csgraph.breadth_first_order, self._numbers[goal]
        return any(
            self._circuits[start] == self._circuits[end] or end in search(self._matrix, start)[0]
            for start in map(self._numbers.__getitem__, starts)
        )
