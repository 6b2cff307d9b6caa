# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a pose that is no place joins the roadmap, and leaves it.

A pose joins at the nearest lanes that no wall hides from it, anywhere along them. From there it
may go to either end of the lane that the lane's direction allows. A robot on a closed lane leaves
by the nearer end; one that faces a blocker may back out against the direction. Areas and
restrictions apply exactly where they are, so the rest of a lane stays in use. The floor of a
closed lane is such an area, and a robot beside it walks along it to the nearer end.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np

from muster.core.site.graph import SAME_M, LaneGraph, Projection
from muster.core.site.local_rules import SLACK_M, USUAL_BODY_M, Obeyed
from muster.core.site.pose_cache import PoseCache
from muster.core.site.rules import IsClear, Penalty, RouteConditions, lane
from muster.core.types import Pose2D

ON_LANE_M = 0.5
"""[m] within which a pose is on a lane, or at a place."""
MOST_LANES = 4
"""At which one pose joins."""
MARGINS_M = (0.4, 0.2, 0.0)
"""Clearance wanted on the way to a lane; the smaller ones serve a robot pushed into a corner."""
MOST_SIGHT_LINES = 48
"""Tested per margin."""
BLOCKED_M = float(2**20)
"""Cost of passing a blocker. It exceeds any detour, and is taken out of reported distances."""
BESIDE_GOAL_M = 1.0
"""[m] from a goal within which a blocker does not count: it may be why the robot goes there."""
CORNER_M = 0.35
"""[m] of clearance without which a route does not cut the corner between a pose and its lane."""
ASIDE_M = 1.25
"""[m] from a lane within which the traffic controller has its first row of spots."""
COVERS_M = 0.1
"""[m] beyond a body's reach from a closed lane within which it may use that lane to leave."""


class Link(NamedTuple):
    """The path between a pose and a place."""

    place: int
    cost: float
    foot: Pose2D | None = None
    """Where the pose meets the lane."""
    is_straight: bool = True
    """The cost is that of a straight line, which skips `foot`."""


class _Joining(NamedTuple):
    """What has been computed for one pose."""

    spots: list[Projection]
    links: dict[bool, list[Link]]
    """By whether the pose is the start."""


class Access:
    """Links under one set of conditions.

    Parameters
    ----------
    access_m : how far from a lane a pose may be.
    penalties : costs besides those of the blockers.
    """

    def __init__(
        self,
        graph: LaneGraph,
        access_m: float,
        is_clear: IsClear,
        conditions: RouteConditions,
        penalties: Sequence[Penalty] = (),
    ) -> None:
        self._graph = graph
        self._access_m = access_m
        self._is_clear = is_clear
        in_force = conditions.rules
        named = graph.rules.local.named(in_force.names)
        closures = graph.rules.local.closures(conditions.closed, in_force.body_m)
        rules = [*named, *closures]
        self.named, self.closures, self.obeyed = (
            Obeyed(one, in_force.body_m, graph.rules.speed) for one in (named, closures, rules)
        )
        """The areas and restrictions, the floor of the closed lanes, and both."""
        self._body_m = max(in_force.body_m, USUAL_BODY_M)
        self._with_floor = {graph.segment_of[one] for one in conditions.closed if closures}
        closed = conditions.closed.union(conditions.shut, *(rule.lanes for rule in rules))
        self._closed = {graph.segment_of[one] for one in closed if one in graph.segment_of}
        self.factors = graph.factors.copy() if conditions.delays else graph.factors
        """As `LaneGraph.factors`, with each delay spread over its lane."""
        for delay in conditions.delays:
            segment = graph.segment_of.get(lane(delay.start, delay.end))
            if segment is not None:
                towards = int(delay.start < delay.end)
                self.factors[segment, towards] += delay.metres / graph.lengths[segment]
        self.lane_factors = sum(
            (graph.rule_factors(x, in_force.body_m) for x in rules), self.factors
        )
        """As `factors`, with the areas and restrictions, for walks along whole lanes."""
        stops = (name for lift in graph.rules.lifts.values() for name in lift.stops if rules)
        cabins = map(graph.numbers.__getitem__, stops)
        self.cabins = frozenset(n for n in cabins if self.forbids(graph.poses[n]))
        """The places to which no lift ride may lead."""
        self._tolls: dict[int, list[tuple[Projection, float]]] = {}
        """By segment: where passing costs extra, and how much."""
        blocked = (
            Penalty(one.at, ends, BLOCKED_M) for one in conditions.blockers for ends in one.lanes
        )
        for at, ends, metres in (*blocked, *penalties):
            if ends in graph.segment_of:
                (spot,) = graph.project(at, np.array([graph.segment_of[ends]]))
                self._tolls.setdefault(spot.segment, []).append((spot, metres))
        self._cache: PoseCache[_Joining] = PoseCache()

    def extra_costs(self) -> dict[int, float]:
        """[m] by segment for walking all of it; inf where it is closed."""
        tolls = {
            segment: min(sum(metres for _, metres in found), BLOCKED_M)
            for segment, found in self._tolls.items()
        }
        return tolls | dict.fromkeys(self._closed, math.inf)

    def forbids(self, goal: Pose2D) -> bool:
        """Whether a rule forbids a robot to go to a pose."""
        level = self._graph.level_of(goal)
        return bool(self.obeyed and self.obeyed.near(level, [complex(goal.x, goal.y)]))

    def rules_m(self, *way: Pose2D) -> float:
        """[m] that the rules add to a walk through poses of one level; inf if one forbids it."""
        if not self.obeyed:
            return 0.0
        return self.obeyed.extra_m(self._graph.level_of(way[0]), [complex(x.x, x.y) for x in way])

    def spots(self, pose: Pose2D) -> list[Projection]:
        """Where a pose joins, nearest first; none for a pose that is off the roadmap."""
        return self._joining(pose, self._graph.key(pose)).spots

    def links(self, pose: Pose2D, is_start: bool) -> list[Link]:
        """The links from a start to places, or from places to a goal."""
        key = self._graph.key(pose)
        place = self._graph.place_at.get(key)
        if place is not None:
            return [Link(place, 0.0)]
        links = self._joining(pose, key).links
        if is_start not in links:
            best: dict[int, Link] = {}
            found = self._find_links(pose, is_start)
            for link in self._within_rules(found, pose, is_start) if self.obeyed else found:
                if link.place not in best or link.cost < best[link.place].cost:
                    best[link.place] = link
            links[is_start] = list(best.values())
        return links[is_start]

    def direct(self, start: Pose2D, goal: Pose2D) -> tuple[float, tuple[Pose2D, ...]]:
        """The cost and the intermediate poses of a path between two poses that passes no place;
        inf if there is none."""
        graph, best = self._graph, (math.inf, tuple[Pose2D, ...]())
        if graph.key(start) in graph.place_at or graph.key(goal) in graph.place_at:
            return best
        here, there = self.spots(start), self.spots(goal)
        gap = graph.gap(start, goal)
        if not (here and there) or math.isinf(gap):
            return best
        is_off_lane = max(here[0].offset, there[0].offset) > ON_LANE_M
        is_shortcut = is_off_lane and gap <= self._access_m and self._is_clear(start, goal, 0.4)
        rules_m = self.rules_m(start, goal)
        if is_shortcut and not (rules_m or any(map(self._is_restricted, (*here, *there)))):
            return gap, ()
        for a, b in ((a, b) for a in here for b in there if a.segment == b.segment):
            walked = abs(b.along - a.along)
            factor = float(self.factors[a.segment, int(b.along > a.along)])
            half = float(graph.lengths[a.segment]) / 2
            if a.segment in self._closed and (a.along < half) != (b.along < half):
                continue
            if walked <= ON_LANE_M:
                factor = 1.0
            cost = self._toll(a.segment, a.along, b.along, goal)
            is_open_floor = a.segment >= len(graph.lanes)
            is_straight = (is_shortcut or is_open_floor or not is_off_lane) and rules_m < math.inf
            if is_straight and self._is_clear(start, goal, 0.2):
                option = (cost + gap * factor + rules_m, tuple[Pose2D, ...]())
            else:
                cost += self.rules_m(start, a.foot, b.foot, goal)
                option = (cost + a.offset + walked * factor + b.offset, (a.foot, b.foot))
            best = option if option[0] < best[0] else best
        return best

    def _joining(self, pose: Pose2D, key: tuple[float, float, str]) -> _Joining:
        cache = self._cache
        return cache.entries.get(key) or cache.add(key, _Joining(self._find_spots(pose), {}))

    def _is_restricted(self, spot: Projection) -> bool:
        segment = spot.segment
        is_regulated = bool(self._graph.is_regulated[segment])
        return is_regulated or segment in self._closed or segment in self._tolls

    def _toll(self, segment: int, a: float, b: float, goal: Pose2D | None) -> float:
        """The extra cost between two points of a segment, given in metres along it."""
        total = sum(
            metres
            for spot, metres in self._tolls.get(segment, ())
            if min(a, b) - SAME_M <= spot.along <= max(a, b) + SAME_M
            and (goal is None or self._graph.gap(spot.foot, goal) > BESIDE_GOAL_M)
        )
        return min(total, BLOCKED_M)

    def _find_links(self, pose: Pose2D, is_start: bool) -> Iterator[Link]:
        graph, spots = self._graph, self.spots(pose)
        has_open_lane = any(spot.segment not in self._closed for spot in spots)
        across = [one for spot in spots for one in self._across(pose, spot)]
        for spot in (*spots, *across):
            length = float(graph.lengths[spot.segment])
            tolls = [
                self._toll(spot.segment, spot.along, end, None if is_start else pose)
                for end in (0.0, length)
            ]
            for side, walked in enumerate((spot.along, length - spot.along)):
                place = int(graph.ends[spot.segment, side])
                straight = graph.gap(pose, graph.poses[place])
                factor = float(self.factors[spot.segment, side if is_start else 1 - side])
                if walked <= ON_LANE_M:
                    factor = 1.0
                elif spot.segment in self._closed:
                    is_too_deep = not is_start and straight > self._access_m
                    if has_open_lane or walked > length / 2 or is_too_deep:
                        continue
                    factor = 1.0
                elif math.isinf(factor):
                    if not (is_start and tolls[1 - side] >= BLOCKED_M):
                        continue
                    factor = 1.0
                is_straight = spot.offset <= ON_LANE_M or straight <= self._access_m
                is_straight = is_straight and spot not in across
                metres = straight * factor if is_straight else spot.offset + walked * factor
                yield Link(place, metres + tolls[side], spot.foot, is_straight)

    def _across(self, pose: Pose2D, spot: Projection) -> Iterator[Projection]:
        """Where a walk at a right angle to a one-way lane meets the lanes that branch off it, or
        the row of spots beside them.

        The traffic controller allows that walk, and it may save a whole round of a loop.
        """
        graph = self._graph
        if not graph.rules.one_way or np.isfinite(graph.factors[spot.segment]).all():
            return
        own = graph.ends[spot.segment].tolist()
        here, start, end = (complex(x.x, x.y) for x in (pose, *(graph.poses[n] for n in own)))
        for segment in (one.segment for one in graph.near(spot.foot, self._access_m)):
            ends = graph.ends[segment].tolist()
            if len({*own} & {*ends}) != 1 or self._closed & {segment, spot.segment}:
                continue
            a, b = (complex(graph.poses[n].x, graph.poses[n].y) for n in ends)
            first, last = (round(((at - here) / (end - start)).real, 2) for at in (a, b))
            if first * last <= 0 and first != last:
                turn = at = a + (b - a) * first / (first - last)
            else:
                junction, far = (a, b) if ends[0] in own else (b, a)
                at = junction + (far - junction) * min(1.0, ASIDE_M / abs(b - a))
                turn = at - (end - start) * ((at - here) / (end - start)).real
                if abs(turn - at) > ASIDE_M or abs(turn - here) < abs(turn - at):
                    continue
            foot = Pose2D(at.real, at.imag, 0.0, spot.foot.level)
            is_beside = ON_LANE_M < graph.gap(spot.foot, foot) <= self._access_m
            if is_beside and self._is_clear(pose, foot, CORNER_M):
                yield Projection(abs(turn - here) + abs(at - turn), segment, abs(at - a), foot)

    def _within_rules(self, links: Iterable[Link], pose: Pose2D, is_start: bool) -> Iterator[Link]:
        """The links that the rules allow, straight or by their foot, at their cost."""
        order = 1 if is_start else -1
        for link in links:
            place = self._graph.poses[link.place]
            straight_m = self.rules_m(*(pose, place)[::order])
            by_foot_m = self.rules_m(*(pose, link.foot or pose, place)[::order])
            may_cut = straight_m < math.inf and (link.is_straight or math.isinf(by_foot_m))
            if not (straight_m or by_foot_m):
                yield link
            elif may_cut and self._is_clear(pose, place, CORNER_M):
                yield link._replace(cost=link.cost + straight_m, is_straight=True)
            elif by_foot_m < math.inf:
                yield link._replace(cost=link.cost + by_foot_m, is_straight=False)
            elif self._with_floor and link.foot is not None:
                yield from self._beside_closure(link, link.foot, pose, is_start)

    def _beside_closure(
        self, link: Link, foot: Pose2D, pose: Pose2D, is_start: bool
    ) -> Iterator[Link]:
        """Yield the link that keeps beside a closed lane up to its end. Where walls leave no room
        for that, a body that covers the lane already may leave along it."""
        graph, place, order = self._graph, self._graph.poses[link.place], 1 if is_start else -1
        if not any(x.foot == foot and x.segment in self._with_floor for x in self.spots(pose)):
            return
        offset = graph.gap(pose, foot)
        share = min(1.0, (self._body_m + SLACK_M + COVERS_M) / max(offset, SAME_M))
        x, y = place.x + share * (pose.x - foot.x), place.y + share * (pose.y - foot.y)
        corner = Pose2D(x, y, 0.0, foot.level)
        rules_m = self.rules_m(*(pose, corner, place)[::order])
        is_clear = self._is_clear(pose, corner, 0.2) and self._is_clear(corner, place, 0.2)
        if is_clear and rules_m < math.inf:
            yield Link(link.place, link.cost + share * offset + rules_m, corner, False)
        elif is_start and offset < self._body_m + COVERS_M and self._allows(pose, foot, place):
            yield link._replace(is_straight=False)

    def _allows(self, *way: Pose2D) -> bool:
        """Whether the areas and restrictions allow a walk, whatever lanes are closed."""
        line = [complex(at.x, at.y) for at in way]
        return not self.named.against(self._graph.level_of(way[0]), line)

    def _find_spots(self, pose: Pose2D) -> list[Projection]:
        near = self._graph.near(pose, min(ON_LANE_M, self._access_m))
        if near:
            return [one for one in near if one.offset <= near[0].offset + 0.25][:MOST_LANES]
        near = self._graph.near(pose, self._access_m)
        if not near or not self._is_clear(pose, pose, 0.0):
            return self._nearest(near)  # localisation puts it inside a solid: no line is clear
        for margin in MARGINS_M:
            seen = self._nearest(near, pose, margin)
            if seen:
                return seen
        return self._around_a_corner(pose)

    def _nearest(
        self, near: list[Projection], seen_from: Pose2D | None = None, margin: float = 0.0
    ) -> list[Projection]:
        """The nearest lanes of each island of the roadmap, of those with a clear line."""
        chosen: list[Projection] = []
        islands: dict[int, list[Projection]] = {}
        for spot in near[:MOST_SIGHT_LINES]:
            island = int(self._graph.islands[self._graph.ends[spot.segment, 0]])
            others = islands.setdefault(island, [])
            if others and (
                len(others) >= MOST_LANES or spot.offset > others[0].offset + ON_LANE_M
            ):
                continue
            if seen_from is None or (
                self._is_clear(seen_from, spot.foot, margin)
                and (
                    self._allows(seen_from, spot.foot)
                    if spot.segment in self._with_floor
                    else self.rules_m(seen_from, spot.foot) < math.inf
                )
            ):
                others.append(spot)
                chosen.append(spot)
        return chosen

    def _around_a_corner(self, pose: Pose2D) -> list[Projection]:
        """For a pose whose near lanes are all hidden: the nearest places that it can see."""
        graph = self._graph
        ends: dict[int, Projection] = {}
        for spot in graph.near(pose, 3 * self._access_m):
            for side, place in enumerate(graph.ends[spot.segment].tolist()):
                along, at = side * float(graph.lengths[spot.segment]), graph.poses[place]
                ends.setdefault(place, Projection(graph.gap(pose, at), spot.segment, along, at))
        near = sorted(ends.values(), key=lambda one: one[:3])
        return next(filter(None, (self._nearest(near, pose, one) for one in MARGINS_M)), [])
