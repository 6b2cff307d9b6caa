# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The lanes on which one vehicle may drive. Its nodes are the site's places."""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from muster.core.floor.graph import FloorGraph
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, lane
from muster.core.types import Pose2D, Stop
from muster.core.vehicles.messages import AT_NODE_M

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
    """

    def __init__(
        self, roadmap: Roadmap, floor: FloorGraph, barred: Collection[Lane], bends: Collection[str]
    ) -> None:
        self.roadmap, self.floor, self.bends = roadmap, floor, bends
        self.points = {name: floor.point(at) for name, at in roadmap.places.items()}
        self._arcs: dict[str, dict[str, float]] = {name: {} for name in self.points}
        for a, b, metres in roadmap.lane_costs():
            if lane(a, b) not in barred:
                self._arcs[a][b] = metres
        self._nearest = (Pose2D(math.inf, 0.0), '')

    def place_at(self, pose: Pose2D) -> str:
        """The place on which a vehicle with this pose stands; empty if there is none."""
        if pose != self._nearest[0]:
            at = self.floor.point(pose)
            nodes = (one for one in self.points.items() if one[0] not in self.bends)
            metres, name = min((abs(point - at), name) for name, point in nodes)
            self._nearest = (pose, name if metres <= AT_NODE_M else '')
        return self._nearest[1]

    def is_at(self, point: complex, place: str) -> bool:
        return abs(self.points[place] - point) <= AT_NODE_M and place not in self.bends

    def to_last_node(self, route: Sequence[str]) -> Sequence[str]:
        """A part of a route without the bends at its end."""
        return route[: max((n for n, x in enumerate(route, 1) if x not in self.bends), default=0)]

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
        routes = self.spread(dict.fromkeys(starts, 0.0), lambda a, b: True)
        return any(route[-1] == goal for route in routes)
