# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides who walks where: to its goals, to a waiting spot, or out of somebody's way.

A robot that can reach its goals gets a plan through them, and those who stand in its way get plans
that make room. Every other robot with goals waits beside the lanes. docs/traffic.md has the
argument why this ends with everybody served.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache, partial

import numpy as np
from msgspec import structs

from muster.core.floor.carrying.search import PairSearch
from muster.core.floor.config import TRACK_M, WIDE_M
from muster.core.floor.geometry import Floats, segments
from muster.core.floor.graph import ANY_ZONE, BARRED_M, NEVER_S, ON_LANE_S, FloorGraph
from muster.core.floor.long_waits import PULL, waiting_query, with_waits_beside_lanes
from muster.core.floor.messages import FloorRequest
from muster.core.floor.rule_costs import RuleCosts
from muster.core.floor.search import MOST_VISITS, Query, Search
from muster.core.floor.timetable import Step, Timetable
from muster.core.floor.walker import Walker
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, RobotId

VISITS_PER_ROUND = 3000
"""Search effort after which further robots wait for the next round."""
REVIEW_VISITS = 2500
"""Search effort for a quicker route."""
RETRY_S, REVIEW_S = 0.7, 2.0
"""[s] between attempts for a robot without a route, and between looks for a quicker one."""
GAIN_S = 1.0
"""[s] of waiting from which a quicker route is looked for, and by which it must be quicker."""
PAUSES, MOST_PAUSE_S = (0.0, 0.5, 0.2), 20.0
"""Shares of a robot's wait for which the others are taken to pause, in turn, and the most [s]."""
YIELDS_S = 40.0
"""[s] by which a robot may be delayed for the team's gain, on the way to one set of goals."""
LATE_S = 4.0
"""[s] by which a robot with a new goal may hold up those who were to follow it."""
HANDOVER_S = 1.0
"""[s] at a goal until a robot has its next one."""
PATIENCE_S = 5.0
"""[s] for which a robot that cannot be moved keeps the rest of its plan."""
STUCK_S = 5.0
"""[s] without a route, after which all who stand on lanes make room."""
OWN_WAY_S = 3.0
"""[s] for which a skill steers if the graph has no route to its goal."""
MOVE_UP_S = 15.0
"""[s] between looks for a waiting spot that is nearer to the goal."""
IN_THE_WAY_S = 500.0
"""The cost of waiting on a route that is to be cleared."""
NOT_PARKING_S = 50.0
"""[s] that an idle robot walks to a parking place."""
BLOCKER_M = 200.0
"""[m] that a route may be longer in order to avoid a reported obstacle."""
BESIDE_M = 2.5
"""[m] from a goal within which a robot counts as being there with its crew."""


class Dispatcher:
    """Keeps a timetable in line with what robots want."""

    def __init__(
        self, graph: FloorGraph, table: Timetable, walkers: Mapping[RobotId, Walker]
    ) -> None:
        self.visits = 0
        """The effort of all searches so far."""
        self._graph, self._table, self._walkers = graph, table, walkers
        self._rules = lru_cache(32)(partial(RuleCosts, graph))
        self._conditions = RouteConditions()
        self._metres: dict[tuple[str, float, bytes, int], Floats] = {}
        self._timed_at = self._now = -math.inf

    def rules(self, request: FloorRequest) -> RuleCosts:
        """The costs of rules and walls for a body of a request's size."""
        return self._rules(0 if request.is_fallen else request.radius_cm)

    def heed(self, conditions: RouteConditions) -> None:
        """Plan with these closed lanes and obstacles from now on."""
        obstacles = tuple(one for one in conditions.blockers if one.cause == OBSTACLE)
        conditions = RouteConditions(conditions.closed, obstacles)
        if conditions != self._conditions:
            self._conditions, self._metres = conditions, {}
            for walker in self._walkers.values():
                self.drop_plan(walker)

    def drop_plan(self, walker: Walker) -> None:
        """End a robot's plan where its floor ends."""
        self._table.replace(walker.name, self._table.held(walker.name))
        walker.waits_for_goals, walker.makes_room, walker.plans_at = [], False, -math.inf

    def round(self, now: float, is_settling: bool) -> None:
        """Mend broken plans, and make or improve those that are due.

        Parameters
        ----------
        is_settling : some robots are about to become movable, so new plans had better wait.
        """
        self._now, budget = now, self.visits + VISITS_PER_ROUND
        for walker in self._walkers.values():
            self._drop_needless(walker)
        while name := next(self._table.stranded(), ''):
            self._mend(self._walkers[name], may_search=self.visits < budget)
        for walker in self._walkers.values():
            if walker.request.rules and self.visits < budget:
                self._leave_forbidden_floor(walker)
        led = [one for one in self._walkers.values() if one.goals and one.can_be_led]
        served = {walker: self.serves_goals(walker) for walker in led}
        due = [one for one in led if now >= one.plans_at]
        last = max((one.rank for one in due if not served[one]), default=None)
        queued = (x for x in led if not served[x] and x.fails_since == math.inf and x not in due)
        due += [one for one in queued if last and one.rank < last]  # nobody jumps a queue
        for walker in sorted(due, key=lambda one: (served[one], one.rank)):
            if self.visits >= budget or is_settling:
                return
            if served[walker]:
                self._improve(walker)
            else:
                self._plan(walker)

    def serves_goals(self, walker: Walker) -> bool:
        """Whether a robot's plan leads to its next goal."""
        return self._goal_index(walker) is not None

    def last_step(self, walker: Walker) -> Step | None:
        """The step with which a robot's plan has passed all its goals in turn, if it does."""
        index = self._goal_index(walker)
        step = None if index is None else self._table.plans[walker.name][index]
        return step if step is not None and step.b == walker.stops[-1] else None

    def clear_way(self, walker: Walker, line: Sequence[complex]) -> None:
        """Have those who stand on a line make room, for a robot whose skill steers."""
        room_m = walker.room_m + 2 * TRACK_M
        if walker.is_vehicle:
            room_m = walker.request.held.room_m + 0.05
        way = [Step(walker.name, a, b, room_m=room_m) for a, b in segments(line)]
        self._retime()
        self._make_room([x for x in self._ending_on(way) if x is not walker], way)

    # Which plans stay

    def _drop_needless(self, walker: Walker) -> None:
        plan = self._table.plans[walker.name]
        walker.busy_since = math.inf if walker.can_be_led else min(walker.busy_since, self._now)
        if plan[-1].is_held:
            walker.makes_room &= plan[0].a != plan[-1].b
        elif not walker.can_be_led:
            is_gone = walker.is_silent or (walker.goals and not walker.is_led)
            if is_gone or self._now - walker.busy_since > PATIENCE_S:
                self.drop_plan(walker)
        elif walker.can_make_room and not walker.makes_room:
            held = (step for step in plan if step.is_held)
            walker.makes_room = any(not x.is_held for step in held for x in step.conflicts)
            if not walker.makes_room:
                self.drop_plan(walker)

    def _goal_index(self, walker: Walker) -> int | None:
        """Which step of its plan ends at the last of a robot's goals that the plan is for."""
        goals, stage = walker.stops, 0
        for index, step in enumerate(self._table.plans[walker.name] if goals else ()):
            if step.b == goals[stage]:
                if step.stay_s is not None:
                    return index
                stage = min(stage + 1, len(goals) - 1)
        return None

    def _mend(self, walker: Walker, may_search: bool) -> None:
        """Replace a plan that leads through a robot which will not move."""
        query, steps = None, None
        if may_search and walker.can_be_led and self.serves_goals(walker):
            self._retime(walker.name)
            self._restore_order(walker)
            if (query := self._query(walker)) is not None:
                steps = self._search(query)
        if query is None or steps is None:
            self.drop_plan(walker)
        else:
            self._adopt(walker, query, steps)
            if walker.name in self._table.stranded():
                self.drop_plan(walker)

    # New plans

    def _improve(self, walker: Walker) -> None:
        """Look for a quicker plan for a robot that is held up, as if the others paused for a
        while.

        It is kept if it saves the team time, and delays nobody beyond a bound.
        """
        walker.plans_at = self._now + REVIEW_S
        self._retime()
        table, index = self._table, self._goal_index(walker) or 0
        plan, held = table.plans[walker.name], table.held(walker.name)
        waits_s = plan[index].ends - self._now - sum(step.seconds for step in plan[: index + 1])
        if index < held or waits_s < 2 * GAIN_S or walker.pair:
            return
        walker.reviews += 1
        pause_s = min(MOST_PAUSE_S, waits_s * PAUSES[walker.reviews % len(PAUSES)])
        before, times, old = self._arrivals(), table.times(), plan[held:]
        table.retime(self._now, dict.fromkeys(table.plans.keys() - {walker.name}, pause_s))
        query, by = self._query(walker), before[walker] - GAIN_S
        steps = self._search(replace(query, by=by), REVIEW_VISITS) if query is not None else None
        if query and steps and any(x.stay_s is not None and x.b == plan[index].b for x in steps):
            steps = with_waits_beside_lanes(self._graph, self._search, query, steps)
            for step in steps:
                step.not_before -= pause_s
            table.replace(walker.name, held, steps)
            table.retime(self._now, {})
            losses = {one: at - before[one] for one, at in self._arrivals().items()}
            is_fair = all(one.yielded_s + loss <= YIELDS_S for one, loss in losses.items())
            if is_fair and sum(losses.values()) < -GAIN_S:
                for one, loss in losses.items():
                    one.yielded_s += max(0.0, loss)
                return
            table.replace(walker.name, held, old)
        table.restore(times)

    def _arrivals(self) -> dict[Walker, float]:
        """When each robot with a plan through its goals is expected at the last of them."""
        found = ((one, self._goal_index(one)) for one in self._walkers.values())
        return {one: self._table.plans[one.name][n].ends for one, n in found if n is not None}

    def _plan(self, walker: Walker) -> None:
        walker.plans_at, walker.is_beside = self._now + RETRY_S, False
        rest = self._rest_query(walker)
        open_floor = [self._to(goal, rest) for goal in walker.goals]
        if not self._connects(rest, walker.goals, open_floor):
            walker.must_steer_until, walker.checks_at = self._now + OWN_WAY_S, -math.inf
            return
        if walker.waits_for_goals != walker.goals:
            self._restore_order(walker)
        if is_taken := bool(mate := self._mate_on_goal(walker)):
            walker.waits_for = mate
        query = None if is_taken or walker.request.waits else self._query(walker)
        if query is None:
            walker.fails_since = math.inf
            self._wait(walker, open_floor[0], is_close=is_taken)
            return
        self._retime(walker.name)
        way = self._lead(walker, replace(query, at=self._rest_query(walker).at))
        if way is not None:
            in_the_way = (x.name for x in self._ending_on(way) if x is not walker)
            walker.waits_for = next(in_the_way, walker.waits_for)
            self._note_failure(walker, way)
            walker.plans_at += min(2.0, (self._now - walker.fails_since) / 5)
            self._wait(walker, open_floor[0], walker.keeps_clear)
            self._clear_lanes(walker, way)

    def _note_failure(self, walker: Walker, way: Sequence[Step]) -> None:
        """Add a blocked route to the spots that its robot keeps clear for those in its way.

        Each route begins where the robot is, so a robot that avoided only the newest would walk to
        and fro for ever. It avoids the first route, and the lanes of all later ones.
        """
        if walker.fails_since == math.inf:
            walker.fails_since, walker.keeps_clear = self._now, set()
        near = self._spots_near(way, walker)
        walker.keeps_clear.update(
            filter(self._graph.is_on_lane, near) if walker.keeps_clear else near
        )

    def _restore_order(self, walker: Walker) -> None:
        """Drop the plans of robots that rank lower and are to stay at one of a robot's goals,
        unless they get there before it could. A more urgent robot passes short visits too."""
        for other in self._walkers.values():
            if other.rank <= walker.rank:
                continue
            end: Step | None = self._table.plans[other.name][-1]
            if not self._claims(other, walker.stops) or self._is_movable(other):
                is_passed = walker.rank.outranks(other.rank) and self._are_rivals(walker, other)
                end = self.last_step(other) if is_passed and other.can_be_led else None
            if end is not None and not end.is_held:
                query = self._rest_query(walker)
                metres, spots = self._to(end.b, query), self._spots_at(query.start, query)
                if any(query.at + metres[spot] / query.speed < end.ends for spot in spots):
                    self.drop_plan(other)

    def _are_rivals(self, walker: Walker, other: Walker) -> bool:
        """Whether another robot's last goal is one of a robot's own."""
        spacing_m = self._table.spacing_m
        return any(abs(a - b) < spacing_m for a in walker.stops for b in other.stops[-1:])

    def _note_overtaking(self, walker: Walker) -> None:
        """Count a robot's new plan against those that asked for its goal before it."""
        for other in self._walkers.values():
            is_earlier = other.wants_since < walker.wants_since and self._are_rivals(other, walker)
            if is_earlier and not self.serves_goals(other):
                other.overtaken_by.add((walker.name, walker.wants_since))

    def _claims(self, walker: Walker, goals: Sequence[complex]) -> bool:
        """Whether a robot's plan ends with a long stay at one of some goals."""
        end, stays = self._table.plans[walker.name][-1], (Step('', at, at) for at in goals)
        return walker.stays_long and any(self._table.passes_end(stay, end) for stay in stays)

    def _lead(self, walker: Walker, query: Query) -> list[Step] | None:
        """Give a robot a plan through its goals. If that fails, return the route that it needs."""
        others = (x for x in self._walkers.values() if x is not walker and self._is_movable(x))
        steps = self._search(replace(query, movable={x.name for x in others}))
        if steps is None:
            self._drop_if_stale(walker)
            self._note_if_too_long(walker, query)
            return []
        way = steps or [Step(walker.name, query.start, query.start, room_m=query.room_m)]
        count = next((n for n, x in enumerate(steps, 1) if x.stay_s is not None), 0)
        wanted = steps
        for part in (count, len(wanted)) if self._blockers(walker, wanted) else ():
            self._make_room(self._blockers(walker, wanted[:part]), way[: part or 1])
            if (steps := self._search(query)) is not None:
                break
        if steps is None:
            return way
        self._adopt(walker, query, steps)
        return None

    def _note_if_too_long(self, walker: Walker, query: Query) -> None:
        """Note that a pair which stands would have no route even if it were alone on the site."""
        pair, plan = walker.pair, self._table.plans[walker.name]
        if pair is not None and plan[0].a == plan[-1].b and not pair.has_no_route:
            metres = self._arc_metres(walker.request.zone, walker)
            alone = replace(query, metres=metres, obstacles=(), movable=())
            alone = replace(alone, to_goals=[self._to(goal, alone) for goal in query.goals])
            search = PairSearch(self._graph, Timetable(self._graph), alone)
            pair.has_no_route = search.run() is None
            self.visits += search.visits

    def _drop_if_stale(self, walker: Walker) -> None:
        """Drop a plan that was made for other goals."""
        if walker.waits_for_goals != walker.goals:
            plans_at = walker.plans_at
            self.drop_plan(walker)
            walker.plans_at = plans_at

    def _adopt(self, walker: Walker, query: Query, steps: list[Step]) -> None:
        if walker.pair is None:
            steps = with_waits_beside_lanes(self._graph, self._search, query, steps)
        else:
            walker.pair.has_turned = walker.pair.has_no_route = False
        held = self._table.held(walker.name)
        last = self._table.plans[walker.name][held - 1]
        is_there = all(step.stay_s is None for step in steps)
        last.stay_s = self._stay_s(walker) if is_there else None
        self._table.replace(walker.name, held, steps)
        walker.waits_for_goals, walker.fails_since, walker.waits_for = [], math.inf, ''
        walker.plans_at, walker.makes_room = self._now + REVIEW_S, False
        self._note_overtaking(walker)

    def _wait(
        self,
        walker: Walker,
        to_goal: list[float],
        in_the_way: Collection[int] = (),
        is_close: bool = False,
    ) -> None:
        """Send a robot to a spot near its goal where it blocks nobody, unless it has one."""
        plan, goal = self._table.plans[walker.name], walker.goals[0]
        end = self._graph.spot_at.get(plan[-1].b)
        if walker.pair is not None and not in_the_way:  # It stays until somebody needs its floor.
            walker.waits_for_goals = walker.goals
            return
        walker.is_beside = (
            is_close and plan[0].a == plan[-1].b and abs(plan[0].a - goal) < BESIDE_M
        )
        is_due = walker.waits_for_goals != walker.goals or self._now >= walker.moves_up_at
        is_far = is_close and abs(plan[-1].b - goal) >= BESIDE_M
        if not (is_due or is_far or end in in_the_way or self._graph.is_on_lane(end)):
            return
        walker.moves_up_at = self._now + MOVE_UP_S
        self._retime(walker.name)
        query, rest_s = self._rest_query(walker), self._graph.rest_s

        def harm_s(spot: int) -> float:
            if is_close:
                return 2 * PULL * min(to_goal[spot], 1e4) / query.speed
            return rest_s[spot] + IN_THE_WAY_S * (spot in in_the_way)

        steps = self._search(waiting_query(query, to_goal, harm_s))
        if steps is None:
            self._drop_if_stale(walker)
            return
        self._table.replace(walker.name, self._table.held(walker.name), steps)
        walker.waits_for_goals = walker.goals

    # Making room

    def _leave_forbidden_floor(self, walker: Walker) -> None:
        """Send an idle robot out of an area that has begun around it."""
        if not (walker.can_make_room and walker.can_be_led) or self._now < walker.plans_at:
            return
        walker.plans_at, end = self._now + REVIEW_S, self._table.plans[walker.name][-1].b
        if not self.rules(walker.request).is_near(walker.request, [end], -TRACK_M / 2):
            return
        self._retime(walker.name)
        if self._step_aside(walker, ()):
            walker.fails_since = math.inf
        else:
            walker.fails_since = min(walker.fails_since, self._now)
            self._clear_lanes(walker, ())

    def _is_movable(self, walker: Walker) -> bool:
        """Whether the end of its plan is where it merely waits."""
        end = self._table.plans[walker.name][-1]
        return walker.can_be_led and not (walker.stays_long and walker.goals[-1:] == [end.b])

    def _blockers(self, walker: Walker, steps: Sequence[Step]) -> list[Walker]:
        """The robots whose plans end in the way of some steps before those are taken."""
        found = []
        for other in self._walkers.values():
            end = self._table.plans[other.name][-1]
            is_last = (x is steps[-1] or end.is_held or x.starts > end.starts for x in steps)
            if not (other is walker or other.is_towed) and any(
                is_later and self._table.passes_end(x, end, 0.01)
                for x, is_later in zip(steps, is_last, strict=True)
            ):
                found.append(other)
        return found

    def _ending_on(self, way: Sequence[Step]) -> list[Walker]:
        plans, passes = self._table.plans.items(), self._table.passes_end
        near = (name for name, plan in plans if any(passes(x, plan[-1], 0.01) for x in way))
        return [self._walkers[name] for name in near]

    def _clear_lanes(self, walker: Walker, way: Sequence[Step]) -> None:
        """Make room for a robot that has failed to get a plan, now that it steps aside itself."""
        blockers = self._ending_on(way)
        if self._now - walker.fails_since > STUCK_S:
            graph, plans = self._graph, self._table.plans
            others = (x for x in self._walkers.values() if x not in blockers)
            blockers += (
                x for x in others if graph.is_on_lane(graph.spot_at.get(plans[x.name][-1].b))
            )
        self._make_room([one for one in blockers if one is not walker], way)

    def _make_room(self, blockers: Collection[Walker], way: Sequence[Step]) -> None:
        """Move the ends of some plans off a route. Each that moves may let another out."""
        left = [one for one in blockers if self._is_movable(one)]
        while left:
            stuck = [one for one in left if not self._step_aside(one, way)]
            left = stuck if len(stuck) < len(left) else []

    def _step_aside(self, walker: Walker, way: Sequence[Step]) -> bool:
        graph, index = self._graph, self._goal_index(walker)
        in_the_way = self._spots_near(way, walker)
        kept = max(self._table.held(walker.name), 0 if index is None else index + 1)
        parks = bool(graph.parking) and walker.can_make_room

        def cost(spot: int) -> float:
            if spot < 0 or spot in in_the_way or graph.rest_s[spot] >= NEVER_S:
                return math.inf
            return graph.rest_s[spot] + NOT_PARKING_S * (parks and spot not in graph.parking)

        query = replace(self._rest_query(walker, kept), rest_s=cost, clears=way)
        steps = self._search(query)
        if steps is None and walker.can_make_room:  # its errand will queue for the zone
            steps = self._search(replace(query, metres=self._arc_metres(ANY_ZONE, walker)))
        if steps is not None:
            self._table.replace(walker.name, kept, steps)
            walker.makes_room = walker.can_make_room
        return steps is not None

    def _spots_near(self, way: Iterable[Step], walker: Walker) -> set[int]:
        """The spots on which a robot would be in the way of some steps."""
        graph, reach_m = self._graph, self._table.apart_m + walker.room_m
        keys = (graph.conflicts(*leg, reach_m + x.room_m) for x in way for leg in x.sweep)
        return {key - graph.moves for near in keys for key in near if key >= graph.moves}

    def _mate_on_goal(self, walker: Walker) -> RobotId:
        """The robot of its crew that has taken a robot's goal; empty if there is none."""
        goal, crew = walker.goals[-1], walker.request.crew
        if not crew or len(walker.goals) > 1 or walker.pair:
            return ''
        mates = (x for x in self._walkers.values() if x is not walker and x.request.crew == crew)
        for mate in mates:
            at = self._table.plans[mate.name][-1].b
            if mate.goals:
                at = mate.goals[-1] if self.serves_goals(mate) else complex(math.inf)
            if self._table.meet((at, at), mate.room_m, (goal, goal), walker.room_m):
                return mate.name
        return ''

    # Searches

    def _retime(self, late: RobotId = '') -> None:
        if late or self._timed_at != self._now:
            self._timed_at = -math.inf if late else self._now
            self._table.retime(self._now, {late: LATE_S})

    def _search(self, query: Query, most_visits: int = MOST_VISITS) -> list[Step] | None:
        search = (Search if query.train is None else PairSearch)(self._graph, self._table, query)
        steps = search.run(most_visits)
        self.visits += search.visits + 100
        for step in steps or ():
            step.ends = step.starts + step.seconds
        return steps

    def _stay_s(self, walker: Walker) -> float:
        return walker.request.stay_s + HANDOVER_S

    def _rest_query(self, walker: Walker, kept: int = 0) -> Query:
        """The search for a spot to stay on, from the end of some steps or of the held ones."""
        graph, request = self._graph, walker.request
        last = self._table.plans[walker.name][(kept or self._table.held(walker.name)) - 1]
        metres = self._arc_metres(request.zone, walker)
        obstacles = graph.line(request.obstacles) if request.obstacles else []
        if obstacles:
            metres = metres.copy()
            metres[[arc for at in obstacles for arc in graph.arcs_meeting(at)]] = np.inf
        rest_s: Callable[[int], float] = lambda n: graph.rest_s[n] if n >= 0 else ON_LANE_S  # noqa: E731
        return Query(
            walker.name,
            request.held.level,
            last.b,
            max(last.ends, self._now) + (0.0 if last.is_held else last.stay_s or 0.0),
            (last.b - last.a) / abs(last.b - last.a) if last.a != last.b else 0,
            request.speed,
            metres,
            (),
            (),
            self._stay_s(walker),
            rest_s,
            graph.to_rest_s,
            obstacles=obstacles,
            forbidden=self.rules(request).spots(request.rules),
            links=partial(self.rules(request).links, request),
            room_m=walker.room_m,
            train=last.train and last.train.to(last.b),
            load_half_m=walker.pair.half_m if walker.pair else 0.0,
        )

    def _query(self, walker: Walker) -> Query | None:
        """The search for a plan through as many of a robot's goals as others do not bar."""
        query, goals = self._rest_query(walker), walker.goals
        for step in self._table.plans[walker.name][: self._table.held(walker.name)]:
            if len(goals) > 1 and step.b == goals[0]:
                goals = goals[1:]
        metres, fixed = query.metres.copy(), self._fixed(walker)
        barred_by = np.full(len(metres), -1)
        for index, step in enumerate(fixed):
            barred_by[self._arcs_barred_by(step, query)] = index
        metres[barred_by >= 0] = np.inf
        to_goals: list[list[float]] = []
        for goal in goals:
            stay = Step(walker.name, goal, goal, room_m=walker.room_m)
            on_goal = [step for step in fixed if self._table.touch(stay, step)]
            if not on_goal:
                to_goals.append(self._to(goal, replace(query, metres=metres)))
                if self._connects(query, goals, to_goals):
                    continue
                to_goals.pop()
                dear = query.metres + BARRED_M * (barred_by >= 0)
                to_goal = self._to(goal, replace(query, metres=dear))
                starts = self._spots_at((query.start, *goals)[len(to_goals)], query)
                if (arc := self._graph.first_barred(dear, to_goal, starts)) is not None:
                    on_goal = [fixed[barred_by[arc]]]
            nearest = min(on_goal or fixed, key=lambda x: abs(x.b - query.start), default=None)
            walker.waits_for = nearest.robot if nearest else ''
            break
        if not to_goals:
            return None
        is_whole = len(to_goals) == len(goals)
        return replace(
            query,
            goals=goals[: len(to_goals)],
            to_goals=to_goals,
            stay_s=query.stay_s if is_whole else 0.0,
            ends_at_goal=walker.stays_long and is_whole,
        )

    def _arcs_barred_by(self, step: Step, query: Query) -> list[int]:
        """The arcs that pass a step, except those by which a robot leaves a large body's floor."""
        graph, table, walk = self._graph, self._table, partial(Step, '', room_m=query.room_m)
        keys = table.keys_of(step, query.room_m)
        arcs = [2 * key + side for key in keys if key < graph.moves for side in (0, 1)]
        is_large = step.room_m > WIDE_M or step.train or query.train
        if not is_large or not table.touch(walk(query.start, query.start), step):
            return arcs
        tails, heads = graph.arc_ends
        walks = ((arc, walk(graph.spots[tails[arc]], graph.spots[heads[arc]])) for arc in arcs)
        return [arc for arc, one in walks if not table.is_escape(one, step)]

    def _fixed(self, walker: Walker) -> list[Step]:
        """The steps at which other robots will stay for long, as far as they concern a robot."""
        blocks = self._table.blocks.items()
        fixed = [step for robot, steps in blocks if robot != walker.name for step in steps]
        for other in self._walkers.values():
            plan = self._table.plans[other.name]
            if other is walker or other.is_towed or self._is_movable(other):
                continue
            if other.is_silent:
                fixed += plan
            elif plan[-1].is_held or self._claims(other, walker.goals):
                fixed.append(plan[-1])
        return fixed

    def _arc_metres(self, zone: str, walker: Walker) -> Floats:
        """For a pair, each arc costs what it does for the robot that is worse off on it."""
        metres = self._own_metres(zone, walker.request)
        if walker.pair is None:
            return metres
        follower = structs.replace(walker.pair.follower.request, speed=walker.request.speed)
        return np.maximum(metres, self._own_metres(zone, follower))

    def _own_metres(self, zone: str, request: FloorRequest) -> Floats:
        speed, rules = request.speed, request.rules
        if (key := (zone, speed, rules, request.radius_cm)) not in self._metres:
            if len(self._metres) > 64:
                self._metres.clear()
            metres = self._graph.metres(self._conditions.closed, zone, speed)
            for blocker in self._conditions.blockers:
                metres[self._graph.arcs_meeting(self._graph.point(blocker.at))] += BLOCKER_M
            self.rules(request).add_to(metres, rules, speed)
            self._metres[key] = metres
        return self._metres[key]

    def _to(self, goal: complex, query: Query) -> list[float]:
        """The metres from every spot to a goal."""
        spots = self._graph.spots
        targets = {
            spot: abs(spots[spot] - goal) for spot in self._spots_at(goal, query, is_start=False)
        }
        return list(self._graph.distances(query.metres, targets).tolist())

    def _spots_at(self, point: complex, query: Query, is_start: bool = True) -> Sequence[int]:
        spot = self._graph.spot_at.get(point)
        request = self._walkers[query.robot].request
        return self.rules(request).links(request, point, is_start) if spot is None else (spot,)

    def _connects(
        self, query: Query, goals: Sequence[complex], to_goals: Sequence[Sequence[float]]
    ) -> bool:
        """Whether distances lead from the start through all goals."""
        for at, to_goal in zip((query.start, *goals), to_goals, strict=False):
            spots = list(self._spots_at(at, query))
            if at == query.start and len(spots) == 1:  # it may have to step away from somebody
                arcs = self._graph.arcs(spots[0])
                spots += (arc.to for arc in arcs if query.metres[arc.number] < math.inf)
            if all(math.isinf(to_goal[spot]) for spot in spots):
                return False
        return True
