# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns what a robot wants into searches, and tells what the plans in the timetable are for."""

from __future__ import annotations

import math
from collections.abc import Container, Mapping, Sequence
from dataclasses import replace
from functools import partial

import numpy as np

from muster.core.floor.carrying.pair import Pair
from muster.core.floor.config import WIDE_M
from muster.core.floor.fences import Fence
from muster.core.floor.geometry import Circle, Floats, enters, segments
from muster.core.floor.graph import BARRED_M, NEVER_S, ON_LANE_S, FloorGraph
from muster.core.floor.holder import Holder
from muster.core.floor.kernels.arrays import MOST_STAGES
from muster.core.floor.moves import MOVE_M
from muster.core.floor.planning.arc_costs import ArcCosts, Costs
from muster.core.floor.planning.search import Query, Search
from muster.core.floor.planning.step_store import slots_of
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.spots import Ints
from muster.core.floor.steps import Step, Way
from muster.core.floor.walker import Walker
from muster.core.floor.work import Work
from muster.core.types import RobotId

ONWARD_SHARE = 0.02
"""Of the usual cost of waiting on a spot, for the spot after a robot's goals. Its next task mostly
comes at once, and others would have waited for a long walk that never happens."""
LATE_S = 10.0
"""[s] by which a robot with a new goal may hold up those who were to follow it."""
HANDOVER_S = 1.0
"""[s] at a goal until a robot has its next one."""
QUERY_US, WALKER_US = 60.0, 1.5
"""[µs] of work for setting up a search, and for each robot of the team in that."""


class Planner:
    """Shared by the parts that decide who is planned when."""

    def __init__(
        self, graph: FloorGraph, table: Timetable, walkers: Mapping[RobotId, Walker], work: Work
    ) -> None:
        self.graph, self.table, self.walkers, self.work = graph, table, walkers, work
        self.now = -math.inf
        self.fences: Sequence[Fence] = ()
        """No robot waits within these, even if it may walk there."""
        self.costs = ArcCosts(graph, work)
        self.searches = Search(graph, work)
        rest_s = np.where(graph.rest_s < NEVER_S, ONWARD_SHARE * graph.rest_s, NEVER_S)
        self._onward_s = rest_s, ONWARD_SHARE * graph.to_rest_s
        self._timed_at = -math.inf
        self._goal_indices: dict[RobotId, tuple[int, list[complex], int | None]] = {}

    # What plans are for

    def goal_index(self, walker: Walker) -> int | None:
        """Which step of its plan ends at the last of a robot's goals that the plan is for."""
        goals, version = walker.stops, self.table.versions[walker.name]
        known = self._goal_indices.get(walker.name)
        if known is not None and known[0] == version and known[1] == goals:
            return known[2]
        stage, found = 0, None
        for index, step in enumerate(self.table.plans[walker.name] if goals else ()):
            if step.b == goals[stage]:
                if step.stay_s is not None:
                    found = index
                    break
                stage = min(stage + 1, len(goals) - 1)
        self._goal_indices[walker.name] = version, goals, found
        return found

    def is_movable(self, walker: Walker) -> bool:
        """Whether the end of its plan is where it merely waits."""
        if not walker.can_be_led:
            return False
        return not walker.stays_long or walker.goals[-1:] != [self.table.plans[walker.name][-1].b]

    def claimants(self, goals: Sequence[complex]) -> set[RobotId]:
        """The robots whose plans end with a long stay at one of some goals."""
        ends = [self.table.plans[x.name][-1] for x in self.walkers.values() if x.stays_long]
        stays = [Step('', at, at) for at in goals]
        return {end.robot for end in self.table.touched(stays, ends, at_ends=True)}

    # Searches

    def retime(self, late: RobotId = '') -> None:
        """Bring the estimates up to date, for a robot that is to get another plan or for none."""
        if late or self._timed_at != self.now:
            self._timed_at = -math.inf if late else self.now
            self.table.retime(self.now, {late: LATE_S} if late else {})

    def search(self, query: Query, share: float = 1.0) -> list[Step] | None:
        """See `Search.run`."""
        return self.searches.run(self.table, query, share)

    def rest_query(self, walker: Walker, kept: int = 0, is_fenced: bool = True) -> Query:
        """The search for a spot to stay on, from the end of some steps or of the held ones."""
        graph, request = self.graph, walker.request
        last = self.table.plans[walker.name][(kept or self.table.held(walker.name)) - 1]
        obstacles = tuple(graph.line(request.obstacles)) if request.obstacles else ()
        self.work.add(QUERY_US)
        return Query(
            walker.name,
            last.b,
            self.start_time(last),
            (last.b - last.a) / abs(last.b - last.a) if last.a != last.b else 0,
            request.speed,
            self.arc_costs(walker, request.zone, obstacles, is_fenced),
            partial(self._links, walker, is_fenced=is_fenced),
            graph.rest_s,
            graph.to_rest_s,
            ON_LANE_S,
            self.forbidden(walker),
            stay_s=request.stay_s + HANDOVER_S,
            obstacles=obstacles,
            room_m=walker.room_m,
            train=last.train and last.train.to(last.b),
            load_half_m=walker.pair.half_m if walker.pair else 0.0,
            delay_s=partial(self.costs.people.link_delay_s, request),
        )

    def forbidden(self, walker: Walker) -> Ints:
        """The spots on which a robot may not wait."""
        spots = self.costs.rules(walker.request).forbidden(walker.request.rules)
        if not (circles := _circles(self.fences, walker)):
            return spots
        at, radii_m = (np.array(one) for one in zip(*circles, strict=True))
        return np.concatenate((spots, self.graph.spots_near(at, at, radii_m)))

    def _links(
        self,
        walker: Walker,
        point: complex,
        is_start: bool,
        crowded: Container[complex] = (),
        is_fenced: bool = True,
    ) -> Sequence[int]:
        """The spots that a robot may join to a point, and its follower too. A crowded goal is also
        joined to spots further off, because the body beside it may bar all those nearby."""
        rules, is_far = self.costs.rules(walker.request), not is_start and point in crowded
        spots = rules.links(walker.request, point, is_start, is_far)
        order, at = 1 if is_start else -1, self.graph.spots
        spots = [x for x in spots if not self.costs.enters_dead_spot(*(point, at[x])[::order])]
        for circle in _circles(walker.fences_met, walker) if is_fenced else ():
            spots = [x for x in spots if not enters((point, at[x])[::order], circle)]
        if walker.pair is None or walker.pair.follower.request.rules == walker.request.rules:
            return spots
        behind = walker.pair.follower.request
        allows = partial(self.costs.rules(behind).allows, behind)
        return [spot for spot in spots if allows(*(point, self.graph.spots[spot])[::order])]

    def must_swap(self, pair: Pair[Holder]) -> bool:
        """Whether only the leader of a pair may use the floor between the two."""
        follower_may, leader_may = (
            all(self.costs.rules(one).allows(one, *leg) for leg in segments(pair.track))
            for one in (pair.follower.request, pair.leader.request)
        )
        return leader_may and not follower_may

    def start_time(self, last: Step) -> float:
        """When a plan can go on after one of its steps."""
        return max(self.table.ends(last), self.now) + (0.0 if last.is_held else last.stay_s or 0.0)

    def arc_costs(
        self,
        walker: Walker,
        zone: str,
        obstacles: tuple[complex, ...] = (),
        is_fenced: bool = True,
    ) -> Costs:
        """Those of a robot that may walk in a zone, or of the pair that it leads."""
        follower = walker.pair.follower.request if walker.pair else None
        fenced = _circles(walker.fences_met, walker) if is_fenced else ()
        return self.costs.of(walker.request, zone, follower, obstacles, fenced)

    def query(self, walker: Walker) -> Query | None:
        """The search for a plan through as many of a robot's goals as others do not bar."""
        query, goals = self.rest_query(walker), walker.goals
        for step in self.table.plans[walker.name][: self.table.held(walker.name)]:
            if len(goals) > 1 and step.b == goals[0]:
                goals = goals[1:]
        fixed, to_goals = self._fixed(walker), list[Floats]()
        off_graph = (goal for goal in goals if goal not in self.graph.spot_at)
        if crowded := {x for x in off_graph if any(abs(x - one.b) < MOVE_M for one in fixed)}:
            query = replace(query, links=partial(self._links, walker, crowded=crowded))
        for start, goal in zip((query.start, *goals), goals[:MOST_STAGES], strict=False):
            bars = self.table.touched([Step('', goal, goal, room_m=walker.room_m)], fixed)
            if not bars:
                to_goal, starts = self.to(goal, query), self.first_spots(start, query)
                if self._is_barred(query, to_goal, starts, fixed):
                    if to_goals and self.work.slices_after(self.graph.distances_us) > 2.0:
                        break  # The robot is planned again when it has passed the goals so far.
                    to_goal, bars = self._around(query, start, goal, fixed)
                if to_goal[starts].min(initial=math.inf) < math.inf:
                    to_goals.append(to_goal)
                    continue
            walker.wait_for(_nearest(bars or fixed, query.start))
            break
        if not to_goals:
            return None
        is_whole = len(to_goals) == len(goals)
        return replace(
            query,
            goals=goals[: len(to_goals)],
            to_goals=to_goals,
            rest_s=self._onward_s[0],
            to_rest_s=self._onward_s[1],
            stay_s=query.stay_s if is_whole else 0.0,
            ends_at_goal=walker.stays_long and is_whole,
        )

    def likely_blocker(self, walker: Walker, query: Query, route: Sequence[Step]) -> RobotId:
        """For a search that has failed, the robot that will not make room and is nearest to its
        start or a goal. Those on the route that it would take alone count first."""
        fixed = self._fixed(walker)
        return _nearest(self.table.touched(route, fixed) or fixed, query.start, *query.goals)

    # Distances

    def to(self, goal: complex, query: Query) -> Floats:
        """The metres from every spot to a goal, as if there were no other robots."""
        return self.costs.to(query.costs, self._targets(goal, query))

    def spots_at(self, point: complex, query: Query, is_start: bool = True) -> list[int]:
        """The spot at a point, or those that are joined to it."""
        if (spot := self.graph.spot_at.get(point)) is not None:
            return [spot]
        return query.exits(self.graph, point) if is_start else list(query.links(point, False))

    def first_spots(self, point: complex, query: Query) -> list[int]:
        """The same for the start of a walk, where a robot may have to step away from somebody."""
        spots = self.spots_at(point, query)
        if point == query.start and len(spots) == 1:
            arcs = self.graph.arcs(spots[0])
            spots += [arc.to for arc in arcs if query.costs.metres[arc.number] < math.inf]
        return spots

    def _targets(self, goal: complex, query: Query) -> tuple[tuple[int, float], ...]:
        spots = self.spots_at(goal, query, is_start=False)
        return tuple((spot, abs(self.graph.spots[spot] - goal)) for spot in spots)

    def _fixed(self, walker: Walker) -> list[Step]:
        """The steps at which other robots will stay for long, as far as they concern a robot."""
        blocks, claimants = self.table.blocks.items(), self.claimants(walker.goals)
        fixed = [step for robot, steps in blocks if robot != walker.name for step in steps]
        for other in self.walkers.values():
            plan = self.table.plans[other.name]
            if not (other.is_silent or plan[-1].is_held or other.name in claimants):
                continue
            if not (other is walker or other.is_towed or self.is_movable(other)):
                fixed += plan if other.is_silent else plan[-1:]
        self.work.add(WALKER_US * len(self.walkers))
        return fixed

    def _is_barred(
        self, query: Query, to_goal: Floats, starts: Sequence[int], fixed: Sequence[Step]
    ) -> bool:
        """Whether the shortest walk to a goal passes one of some steps."""
        if not fixed:
            return False
        way = self._way(self.graph.walk(query.costs.metres, to_goal, starts), query)
        return bool((self.table.meetings(way, fixed)[0] >= 0).any())

    def _around(
        self, query: Query, start: complex, goal: complex, fixed: Sequence[Step]
    ) -> tuple[Floats, list[Step]]:
        """The metres to a goal without passing some steps, and the first step that no walk from
        the start avoids. A robot may pass a large body that is too near, to leave its floor."""
        graph, table = self.graph, self.table
        large = [x for x in fixed if x.room_m > WIDE_M or x.train or query.train]
        left = table.touched([Step('', query.start, query.start, room_m=query.room_m)], large)
        fixed = [*left, *(step for step in fixed if step not in left)]
        rows = table.store.arrays.steps[slots_of(fixed)]
        arcs = graph.arcs_near(rows['centre'], np.abs(rows['half']) + table.apart_m + query.room_m)
        _, bars = table.meetings(self._way(arcs, query), fixed, escapable=len(left))
        metres = query.costs.metres.copy()
        metres[arcs[bars >= 0]] += BARRED_M
        self.work.add(100.0 + 0.3 * len(arcs))
        to_goal = self.costs.measure(metres, self._targets(goal, query))
        arc = graph.first_barred(metres, to_goal, self.spots_at(start, query))
        found = [] if arc is None else [fixed[bars[arcs.searchsorted(arc)]]]
        return np.where(to_goal < BARRED_M, to_goal, np.inf), found

    def _way(self, arcs: Ints, query: Query) -> Way:
        network, (tails, heads) = self.graph.network, self.graph.arc_ends
        a, b = network.points[tails[arcs]], network.points[heads[arcs]]
        return Way.along(a, b, query.room_m, network.clear_m[arcs // 2])


def _circles(fences: Sequence[Fence], walker: Walker) -> tuple[Circle, ...]:
    return tuple(circle for one in fences for circle in one.widened(walker.fence_room_m))


def _nearest(steps: Sequence[Step], *points: complex) -> RobotId:
    step = min(steps, key=lambda one: min(abs(one.b - at) for at in points), default=None)
    return step.robot if step else ''
