# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What areas, restrictions and a body's size mean for the spots and moves of the floor graph."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache

import numpy as np

from muster.core.floor.geometry import Floats, feet
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import FloorRequest, Footprint
from muster.core.floor.spots import Ints
from muster.core.site.local_rules import Obeyed, Rule
from muster.core.site.regions import TOLERANCE_M
from muster.core.site.sizes import LEAST_GAP_M, WALL_GAP_M, excess_m, whole_cm

LEAVES_M = 1.5
"""[m] from the floor of a restricted lane within which a robot may still follow that lane away."""
SWAY_M, TIGHT_FACTOR = 0.15, 30.0
"""[m] that a large body likes to have to spare, and the metres of walking that each one less is
worth. It therefore takes the middle of a door."""


class RuleCosts:
    """Robots report the rules that apply to them, so the controller needs neither their profiles
    nor the time, and always plans by the rules that their executors enforce.

    Each instance serves bodies of one radius [cm]; 0 stands for the team's default.
    """

    def __init__(self, graph: FloorGraph, radius_cm: int = 0) -> None:
        self._graph = graph
        self._radius_cm = radius_cm = radius_cm or whole_cm(graph.config.radius_m)
        self._body_m = graph.config.apart_m / 2 + graph.extra_m(Footprint(radius_cm))
        self._room_m = radius_cm / 100 + WALL_GAP_M if excess_m(radius_cm / 100) else 0.0
        """That the body needs from walls; 0 for one that fits on every move."""
        self._obeyed = lru_cache(64)(self._unpack)
        self._extra_m = lru_cache(256)(self._arc_extras)
        self._links = lru_cache(512)(self._allowed_links)
        self._spots = lru_cache(256)(self._spots_of)
        self.forbidden = lru_cache(64)(self._forbidden_spots)
        """The spots on which a robot with some packed rules may not wait."""

    def add_to(self, metres: Floats, rules: bytes, speed: float) -> None:
        """Add the cost of some packed rules to the lengths of all arcs."""
        for rule in self._obeyed(rules).rules:
            arcs, extra_m = self._extra_m(rule, speed if rule.speed else 0.0)
            metres[arcs] += extra_m
        if self._room_m:
            least_m, start_m = self._graph.arc_room_m
            metres += TIGHT_FACTOR * np.clip(self._room_m + SWAY_M - least_m, 0.0, 2 * SWAY_M)
            # On a lane, a rule bars what is too narrow, and the executor centres the body.
            needed_m = self._room_m - SWAY_M * self._graph.is_lane_arc
            metres[least_m < np.minimum(needed_m, start_m) - TOLERANCE_M] = np.inf

    def allows(self, request: FloorRequest, a: complex, b: complex) -> bool:
        """Whether a robot may walk from one point of the graph's plane to another."""
        level, line = self._graph.local(request.held.level, (a, b))
        return not (request.rules and self._obeyed(request.rules).against(level, line))

    def links(
        self, request: FloorRequest, point: complex, is_start: bool, is_far: bool = False
    ) -> Sequence[int]:
        """The spots to which a robot may walk from a point off the graph, or from which to it."""
        if not (request.rules or self._room_m or is_far):
            return self._graph.links(point, request.held.level)
        return self._links(request.rules, request.held.level, point, is_start, is_far)

    def is_near(self, request: FloorRequest, line: Sequence[complex], more_m: float) -> bool:
        """Whether a line comes nearer to forbidden floor than routes do, plus some metres."""
        if not (request.rules and line):
            return False
        return bool(
            self._obeyed(request.rules).near(*self._graph.local(request.held.level, line), more_m)
        )

    def _allowed_links(
        self, rules: bytes, level: str, point: complex, is_start: bool, is_far: bool
    ) -> list[int]:
        graph, obeyed, order = self._graph, self._obeyed(rules), 1 if is_start else -1

        def allowed(spots: Sequence[int]) -> list[int]:
            walks = ((spot, (point, graph.spots[spot])[::order]) for spot in spots)
            return [
                spot
                for spot, line in walks
                if not obeyed.against(*graph.local(level, line)) and self._fits(level, *line)
            ]

        near = allowed(graph.links(point, level))
        # The way out of forbidden floor may lead to no spot nearby.
        if is_far or np.isin(near, self.forbidden(rules)).all():
            return list(dict.fromkeys((*near, *allowed(graph.links(point, level, True)))))
        return near

    def _fits(self, level: str, a: complex, b: complex) -> bool:
        """Whether a walk keeps the body's distance from walls, or as much as its ends do."""
        if not self._room_m:
            return True
        least_m, *ends_m = self._graph.room_along(level, np.array([a, a, b]), np.array([b, a, b]))
        return bool(least_m >= min(self._radius_cm / 100 + LEAST_GAP_M, *ends_m) - TOLERANCE_M)

    def _unpack(self, rules: bytes) -> Obeyed:
        unpacked = self._graph.rulebook.unpacked(rules, self._radius_cm, self._body_m)
        return Obeyed(unpacked, self._body_m, 0.0)

    def _forbidden_spots(self, rules: bytes) -> Ints:
        spots = [spot for rule in self._obeyed(rules).forbidding for spot in self._spots(rule)]
        return np.array(spots, np.intp)

    def _spots_of(self, rule: Rule) -> list[int]:
        found: list[int] = []
        for level, region in rule.regions.items():
            numbers, points = self._graph.spots_on(level)
            is_forbidden = region.walks(points, points + 1e-3, rule.margin_m(self._body_m))[0] > 0
            found += numbers[is_forbidden].tolist()
        return found

    def _arc_extras(self, rule: Rule, speed: float) -> tuple[np.ndarray, Floats]:
        """The arcs to which a rule adds, and how many metres."""
        graph = self._graph
        tails, heads = graph.arc_ends
        extra_m = np.zeros(len(tails))
        arcs, lanes, lane_ends = graph.arcs_by_lane
        is_closed = np.isin(lanes, [n for n, ends in enumerate(graph.lanes) if ends in rule.lanes])
        for level, region in rule.regions.items():
            numbers, points = graph.spots_on(level)
            at = np.full(len(graph.spots), np.nan, dtype=np.complex128)
            at[numbers] = points
            a, b = at[tails], at[heads]
            extra_m += rule.extra_m(level, a, b, self._body_m, speed)
            if rule.speed:
                continue
            # A move beside a lane ends where the lane does, or it would open a way that bids lack.
            start, end = (feet(one[arcs], *lane_ends) for one in (a, b))
            is_cut = np.isinf(rule.extra_m(level, start, end, self._body_m, speed))
            # None of this may keep a robot from leaving forbidden floor.
            rows = np.flatnonzero((is_cut | is_closed) & ~np.isnan(a[arcs]))
            before, after = (region.distances(one[arcs[rows]]) for one in (a, b))
            leaves = (before == 0.0) | ((before < LEAVES_M) & (after > before))
            is_closed[rows] = ~leaves
        extra_m[arcs[is_closed]] = np.inf
        return np.flatnonzero(extra_m), extra_m[extra_m != 0.0]
