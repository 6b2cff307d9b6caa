# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What each arc of the floor graph costs one robot, and how far every spot is from a goal."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache, partial
from typing import TypeAlias

import numpy as np

from muster.core.floor.geometry import Circle, Floats
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import FloorRequest, Strip
from muster.core.floor.planning.people_costs import PeopleCosts
from muster.core.floor.rule_costs import RuleCosts
from muster.core.floor.spots import Ints
from muster.core.floor.work import Work
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker

BLOCKER_M = 200.0
"""[m] that a route may be longer in order to avoid a reported obstacle."""
CACHED_COSTS, CACHED_DISTANCES = 6_000_000, 16_000_000
"""The numbers in each of the two caches. If the second lacks room for the goals of all robots,
every review of a plan has to measure the site again."""
Circles: TypeAlias = frozenset[tuple[Circle, bool]]
"""Dead spots, and whether each is closed or only avoided."""


@dataclass(frozen=True, eq=False)
class Costs:
    """The metres of each arc. Equal requests get the same object."""

    metres: Floats


class ArcCosts:
    """Of one graph, under the closed lanes and obstacles that the team knows."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self._graph, self._work = graph, work
        self._conditions = RouteConditions()
        self._dead_spots: Circles = frozenset()
        self.people = PeopleCosts(graph, work)
        self._rules = lru_cache(32)(partial(RuleCosts, graph))
        kept = min(64, max(8, CACHED_COSTS // (2 * graph.moves + 1)))
        self._own = lru_cache(kept)(self._costs_of)
        self._combined = lru_cache(kept)(self._combine)
        fields = min(512, max(16, CACHED_DISTANCES // (len(graph.spots) + 1)))
        self._field = lru_cache(fields)(lambda costs, targets: self.measure(costs.metres, targets))

    def rules(self, request: FloorRequest) -> RuleCosts:
        """The costs of rules and walls for a body of a request's size."""
        return self._rules(0 if request.is_fallen else request.radius_cm)

    def heed(
        self, conditions: RouteConditions, dead_spots: Circles = frozenset()
    ) -> tuple[Ints, bool] | None:
        """Go by these conditions from now on. If they are new, returns the arcs that cost more
        than before, and whether any costs less."""
        obstacles = tuple(one for one in conditions.blockers if one.cause == OBSTACLE)
        conditions, before = RouteConditions(conditions.closed, obstacles), self._conditions
        old, self._dead_spots = self._dead_spots, dead_spots
        if conditions == before and dead_spots == old:
            return None
        self._conditions = conditions
        self._own.cache_clear()
        self._combined.cache_clear()
        self._field.cache_clear()
        dearer = [self._graph.arcs_of(conditions.closed - before.closed)]
        dearer += (self._meeting(x) for x in obstacles if x not in before.blockers)
        dearer += (self._graph.arcs_into_dead_spot(x) for x, _ in dead_spots - old)
        is_lifted = before.closed - conditions.closed or {*before.blockers} - {*obstacles}
        return np.concatenate(dearer), bool(is_lifted or old - dead_spots)

    def enters_dead_spot(self, *line: complex) -> bool:
        """Whether a walk off the graph leads into a closed dead spot."""
        enters = self._graph.enters_dead_spot
        return any(is_closed and enters(line, one) for one, is_closed in self._dead_spots)

    def of(
        self,
        request: FloorRequest,
        zone: str,
        follower: FloorRequest | None = None,
        obstacles: tuple[complex, ...] = (),
        fenced: tuple[Circle, ...] = (),
    ) -> Costs:
        """For a pair, each arc costs what it does for the robot that is worse off on it."""
        costs = []
        for one in (request, follower or request):
            speed = request.speed if one.rules or self._graph.has_speed_limits else 1.0
            costs.append(self._own(zone, speed, one.rules, self.rules(one)))
        if costs[0] is costs[1] and not (obstacles or request.people or fenced):
            return costs[0]
        people = request.people
        return self._combined(*costs, obstacles, people, people and request.speed, fenced)

    def to(self, costs: Costs, targets: tuple[tuple[int, float], ...]) -> Floats:
        """The metres from every spot to the nearest of some spots, each with a cost of its own.

        Raises
        ------
        SliceSpentError
            if working them out has taken the rest of the round.
        """
        misses = self._field.cache_info().misses
        field = self._field(costs, targets)
        if self._field.cache_info().misses > misses:
            self._work.stop_if_spent()
        return field

    def measure(self, metres: Floats, targets: tuple[tuple[int, float], ...]) -> Floats:
        """The same for any costs, and without a cache."""
        self._work.add(self._graph.distances_us)
        return self._graph.distances(metres, [x for x, _ in targets], [m for _, m in targets])

    def _costs_of(self, zone: str, speed: float, rules: bytes, rule_costs: RuleCosts) -> Costs:
        metres = self._graph.metres(self._conditions.closed, zone, speed)
        for blocker in self._conditions.blockers:
            metres[self._meeting(blocker)] += BLOCKER_M
        for (at, radius_m), is_closed in self._dead_spots:
            arcs = self._graph.arcs_into_dead_spot((at, radius_m))
            tails = self._graph.network.points[self._graph.arc_ends[0][arcs]]
            metres[arcs] += np.inf if is_closed else BLOCKER_M * (np.abs(tails - at) >= radius_m)
        rule_costs.add_to(metres, rules, speed)
        self._work.add(self._graph.distances_us / 4)
        return Costs(metres)

    def _combine(
        self,
        one: Costs,
        other: Costs,
        obstacles: tuple[complex, ...],
        people: Strip | None,
        speed: float,
        fenced: tuple[Circle, ...],
    ) -> Costs:
        metres = np.maximum(one.metres, other.metres)
        if people is not None:
            self.people.add_to(metres, people, speed)
        metres[[arc for at in obstacles for arc in self._graph.arcs_meeting(at)]] = np.inf
        metres[[arc for one in fenced for arc in self._graph.arcs_into(one)]] = np.inf
        self._work.add(self._graph.distances_us / 8)
        return Costs(metres)

    def _meeting(self, blocker: Blocker) -> Ints:
        return np.array(self._graph.arcs_meeting(self._graph.point(blocker.at)), dtype=np.intp)
