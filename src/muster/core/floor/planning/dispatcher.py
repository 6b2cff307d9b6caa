# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides who walks where: to its goals, to a waiting spot, or out of somebody's way.

A robot that can reach its goals gets a plan through them, and those who stand in its way get plans
that make room. Every other robot with goals waits beside the lanes. docs/design/traffic.md has the
argument why this ends with everybody served.

The argument that robots do not jam (docs/design/traffic.md) needs a waiting spot for every robot.
With fewer, robots push each other aside, which has no such argument. A skill that steers by itself
returns its floor if it has stood for 10 s in a circle of waiting robots. If an obstacle has left
it no route, it is led aside.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

import numpy as np

from muster.core.floor.config import TRACK_M
from muster.core.floor.fences import Fence
from muster.core.floor.geometry import Floats, segments
from muster.core.floor.graph import ANY_ZONE, NEVER_S, FloorGraph
from muster.core.floor.kernels.arrays import MOST_STAGES
from muster.core.floor.planning import improvement
from muster.core.floor.planning.arc_costs import Circles
from muster.core.floor.planning.long_waits import waiting_query, with_waits_beside_lanes
from muster.core.floor.planning.planner import HANDOVER_S, Planner
from muster.core.floor.planning.search import Query
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.spots import Ints
from muster.core.floor.steps import Step, Way
from muster.core.floor.walker import Walker
from muster.core.floor.work import SliceSpentError, Work
from muster.core.site.rules import RouteConditions
from muster.core.types import RobotId

RETRY_S = 0.7
"""[s] between attempts for a robot without a route."""
LEAVE_S = 2.0
"""[s] between looks whether an idle robot stands in an area that is forbidden to it."""
FIRST_SHARE, HASTY_GREED = 0.35, 2.0
"""The share of its usual work after which a search begins again with this weight of the
heuristic."""
MOST_SHARE = 3.0
"""Of its usual work, that a search may take after earlier ones were given up."""
REVIEW_SLICES = 0.5
"""The share of a round's work after which no quicker plans are looked for."""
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
SHUT_IN_M, SHUT_IN_S = 2.0, 30.0
"""The distance from a vehicle, or from a robot of a crew, within which waiting costs more, and how
much. These do not step aside, so they may need a robot's floor while they block its way out."""
BESIDE_M = 2.5
"""[m] from a goal within which a robot counts as being there with its crew."""


class Dispatcher:
    """Keeps a timetable in line with what robots want."""

    def __init__(
        self, graph: FloorGraph, table: Timetable, walkers: Mapping[RobotId, Walker], work: Work
    ) -> None:
        self.is_loading = False
        self.is_behind = False
        """The last round had no time for all robots that lack a plan."""
        self._graph, self._table, self._walkers, self._work = graph, table, walkers, work
        self._planner = Planner(graph, table, walkers, work)
        self.rules, self.people_costs = self._planner.costs.rules, self._planner.costs.people
        self._now = -math.inf
        self._pass_at = math.inf
        """When the pass through the queue began, if that has taken more than one round."""

    def heed(self, conditions: RouteConditions, dead_spots: Circles = frozenset()) -> None:
        """Plan with these closed lanes and obstacles from now on. Plans that they do not touch
        stay."""
        if (change := self._planner.costs.heed(conditions, dead_spots)) is None:
            return
        dearer, has_new_routes = set(change[0].tolist()), change[1]
        for walker in self._walkers.values():
            plan = self._table.plans[walker.name]
            is_touched = any(step.arc in dearer for step in plan if not step.is_held)
            if is_touched or not self.serves_goals(walker):
                self.drop_plan(walker)
        if has_new_routes:
            self.note_new_routes()

    def heed_fences(self, fences: Sequence[Fence]) -> None:
        """Plan those robots again whose way a fence closes or has closed. The others keep their
        costs, so a machine that is off their routes causes no search."""
        if not (fences or self._planner.fences):
            return
        self._planner.fences = fences
        for walker in self._walkers.values():
            plan, before = self._table.plans[walker.name], walker.fences_met
            ahead = [(x.a, x.b) for x in plan if not x.is_held] if walker.closed_fences else []
            room_m = walker.fence_room_m
            barring = [
                x for x in walker.closed_fences if any(x.is_entered(y, room_m) for y in ahead)
            ]
            walker.fences_met = tuple(
                one
                for one in walker.closed_fences
                if one in before or one in barring or one.is_entered(walker.path, room_m)
            )
            if barring or (walker.fences_met != before and not self.serves_goals(walker)):
                self.drop_plan(walker)
            if walker.fences_met != before:
                walker.state.schedule_check()
                self.note_new_routes(walker)
            if any(x.name == walker.waits_for and x not in walker.closed_fences for x in before):
                walker.wait_for('')

    def note_new_routes(self, *walkers: Walker) -> None:
        """Floor has become free, so look at the plans of these robots or of all very soon."""
        for walker in filter(self.serves_goals, walkers or self._walkers.values()):
            walker.state.has_new_routes = True
            walker.state.schedule(min(walker.state.plans_at, self._now))

    def drop_plan(self, walker: Walker, is_due: bool = True) -> None:
        """End a robot's plan where its floor ends."""
        self._table.replace(walker.name, self._table.held(walker.name))
        walker.state.waits_for_goals, walker.makes_room = [], False
        if is_due:
            walker.state.schedule()

    def release(self, walker: Walker) -> None:
        """Let a robot's skill steer, because its path is clear."""
        if walker.state.is_led:
            self.drop_plan(walker)
        walker.state.release()
        walker.wait_for('')
        walker.trip.is_beside = False

    def round(self, now: float, is_settling: bool) -> None:
        """Mend broken plans, and make or improve those that are due, for one slice of work.

        Parameters
        ----------
        is_settling : some robots are about to become movable, so new plans had better wait.
        """
        self._now = self._planner.now = now
        work, self.is_behind = self._work, False
        if self.is_loading:  # One plain search could outlast an election timeout.
            return
        for walker in self._walkers.values():
            self._drop_needless(walker)
        while stranded := self._table.stranded():
            self._mend(self._walkers[stranded[0]])
        for walker in self._walkers.values():
            if walker.request.rules and not work.is_spent:
                with suppress(SliceSpentError):
                    self._leave_forbidden_floor(walker)
        if is_settling:
            return
        led = [one for one in self._walkers.values() if one.goals and one.can_be_led]
        unserved = sorted((x for x in led if not self.serves_goals(x)), key=lambda x: x.rank)
        served = [one for one in led if now >= one.state.plans_at and one not in unserved]
        for number, walker in enumerate(self._due(unserved)):
            # Each round plans one robot at least, unless mending has taken far too long.
            if work.slices >= (1.0 if number else 2.5) or not self._try(self._plan, walker):
                self.is_behind = True
                return
            walker.state.planned_at = now
        self._pass_at = math.inf
        self._review_new(unserved)
        for walker in sorted(served, key=lambda one: (one.state.plans_at, one.rank)):
            if work.slices >= REVIEW_SLICES:
                return
            if self.serves_goals(walker):
                self._try(self._review, walker)

    def _review_new(self, walkers: Sequence[Walker]) -> None:
        """Try each kind of attempt on the plans of this round. Such a plan yields to all others,
        and its first steps cannot change once they are granted."""
        for _ in improvement.ATTEMPTS:
            for walker in walkers:
                if self._work.slices >= REVIEW_SLICES:
                    return
                if self.serves_goals(walker):
                    self._try(self._review, walker)

    def _due(self, queue: Sequence[Walker]) -> list[Walker]:
        """Those of the robots without a plan to their goals that are due. Nobody jumps the queue,
        so those before them are tried too. Each is tried once in a pass."""
        now, self._pass_at = self._now, min(self._pass_at, self._now)
        last = max((n for n, one in enumerate(queue) if now >= one.state.plans_at), default=-1)
        untried = (x for x in queue[: last + 1] if x.state.planned_at < self._pass_at)
        return [x for x in untried if now >= x.state.plans_at or x.trip.fails_since == math.inf]

    def _try(self, plan: Callable[[Walker], None], walker: Walker) -> bool:
        """Returns False if the robot's planning must go on in the next round."""
        plans_at = walker.state.plans_at
        try:
            plan(walker)
        except SliceSpentError:
            walker.state.schedule(min(plans_at, self._now))
            return False
        return True

    def _review(self, walker: Walker) -> None:
        if improvement.review(self._planner, walker):
            walker.state.has_new_routes = False

    def serves_goals(self, walker: Walker) -> bool:
        """Whether a robot's plan leads to its next goal."""
        return self._planner.goal_index(walker) is not None

    def last_step(self, walker: Walker) -> Step | None:
        """The step with which a robot's plan has passed all its goals in turn, if it does."""
        index = self._planner.goal_index(walker)
        step = None if index is None else self._table.plans[walker.name][index]
        return step if step is not None and step.b == walker.stops[-1] else None

    def clear_way(self, walker: Walker, line: Sequence[complex]) -> None:
        """Have those who stand on a line make room, for a robot whose skill steers."""
        if self.is_loading:
            return
        room_m = walker.room_m + 2 * TRACK_M
        if walker.is_vehicle:
            room_m = walker.request.held.room_m + 0.05
        way = [Step(walker.name, a, b, room_m=room_m) for a, b in segments(line)]
        self._planner.retime()
        with suppress(SliceSpentError):
            self._make_room(self._ending_on(walker, way), way)

    # Which plans stay

    def _drop_needless(self, walker: Walker) -> None:
        plan, can_be_led, state = self._table.plans[walker.name], walker.can_be_led, walker.state
        state.busy_since = math.inf if can_be_led else min(state.busy_since, self._now)
        if plan[-1].is_held:
            walker.makes_room &= plan[0].a != plan[-1].b
        elif not can_be_led:
            is_gone = walker.is_silent or (walker.goals and not walker.state.is_led)
            if is_gone or self._now - state.busy_since > PATIENCE_S:
                self.drop_plan(walker)
        elif walker.can_make_room and not walker.makes_room:
            held = plan[: self._table.held(walker.name)]
            conflicts = (other for step in held for other in self._table.conflicts(step))
            walker.makes_room = any(not other.is_held for other in conflicts)
            if not walker.makes_room:
                self.drop_plan(walker)

    def _mend(self, walker: Walker) -> None:
        """Replace a plan that leads through a robot which will not move."""
        planner = self._planner
        if not self._work.is_spent and walker.can_be_led and self.serves_goals(walker):
            with suppress(SliceSpentError):
                planner.retime(walker.name)
                self._restore_order(walker)
                query = planner.query(walker)
                if query is not None and (steps := planner.search(query)) is not None:
                    self._adopt(walker, query, steps)
                    if walker.name not in self._table.stranded():
                        return
        self.drop_plan(walker)

    # New plans

    def _plan(self, walker: Walker) -> None:
        planner, walker.trip.is_beside = self._planner, False
        walker.state.schedule(self._now + RETRY_S)
        if walker.pair is not None and planner.must_swap(walker.pair):
            walker.pair.note_route(is_found=False)
            return
        rest = planner.rest_query(walker, is_fenced=False)
        # An obstacle before a later goal may have gone by then, so only the first needs a route.
        goals = walker.goals[: 1 if rest.obstacles else MOST_STAGES]
        open_floor = [planner.to(goal, rest) for goal in goals]
        for start, to_goal in zip((rest.start, *goals), open_floor, strict=False):
            if to_goal[planner.first_spots(start, rest)].min(initial=math.inf) == math.inf:
                if not self._gives_way(walker):
                    walker.trip.must_steer_until = self._now + OWN_WAY_S
                    walker.state.schedule_check()
                return
        if walker.state.waits_for_goals != walker.goals:
            self._restore_order(walker)
        if is_taken := bool(mate := self._mate_on_goal(walker)):
            walker.wait_for(mate)
        if fence := self._fence_before_goal(walker):
            walker.wait_for(fence)
        query = None if is_taken or fence or walker.request.waits else planner.query(walker)
        if query is None:
            walker.trip.fails_since = math.inf
            self._wait(walker, open_floor[0], set(), is_close=is_taken)
            return
        planner.retime(walker.name)
        last = self._table.plans[walker.name][self._table.held(walker.name) - 1]
        way = self._lead(walker, replace(query, at=planner.start_time(last)))
        if way is not None:
            in_the_way = (one.name for one in self._ending_on(walker, way))
            walker.wait_for(next(in_the_way, walker.waits_for))
            self._note_failure(walker, way)
            pause_s = min(2.0, (self._now - walker.trip.fails_since) / 5)
            walker.state.schedule(walker.state.plans_at + pause_s)
            self._wait(walker, open_floor[0], walker.state.keeps_clear, is_close=False)
            self._clear_lanes(walker, way)

    def _fence_before_goal(self, walker: Walker) -> str:
        """The name of the fence nearest to a robot's next goal, if fences leave it no route."""
        if not walker.fences_met:
            return ''
        planner, goal = self._planner, walker.goals[0]
        query = planner.rest_query(walker)
        metres = planner.to(goal, query)[planner.first_spots(query.start, query)]
        if query.start == goal or metres.min(initial=math.inf) < math.inf:
            return ''
        return min(walker.fences_met, key=lambda one: abs(one.circles[0][0] - goal)).name

    def _gives_way(self, walker: Walker) -> bool:
        """Lead a robot that has no route out of a circle of waiting robots, and return whether it
        is still on that walk. Its skill would only go on asking for the other robot's floor."""
        trip, other = walker.trip, self._walkers.get(walker.waits_for)
        if walker.is_deadlocked and other is not None and not trip.gives_way:
            # A robot that only makes room reports no path, and follows its plan.
            steps = self._table.plans[other.name]
            self.clear_way(other, other.path or [steps[0].a, *(step.b for step in steps)])
            trip.gives_way = True
        plan = self._table.plans[walker.name]
        trip.gives_way &= plan[0].a != plan[-1].b
        return trip.gives_way

    def _note_failure(self, walker: Walker, way: Sequence[Step]) -> None:
        """Add a blocked route to the spots that its robot keeps clear for those in its way.

        Each route begins where the robot is, so a robot that avoided only the newest would walk to
        and fro for ever. It avoids the first route, and the lanes of all later ones.
        """
        if walker.trip.fails_since == math.inf:
            walker.trip.fails_since, walker.state.keeps_clear = self._now, set()
        near = set(self._spots_near(way, walker).tolist())
        spots = filter(self._graph.is_on_lane, near) if walker.state.keeps_clear else near
        walker.state.keeps_clear.update(spots)

    def _restore_order(self, walker: Walker) -> None:
        """Drop the plans of robots that rank lower and are to stay at one of a robot's goals,
        unless they get there before it could. A more urgent robot passes short visits too."""
        planner, rank = self._planner, walker.rank
        claimants = planner.claimants(walker.stops)
        for other in self._walkers.values():
            is_claimant = other.name in claimants and not planner.is_movable(other)
            if not (is_claimant or self._are_rivals(walker, other)) or other.rank <= rank:
                continue
            end: Step | None = self._table.plans[other.name][-1]
            if not is_claimant:
                is_passed = rank.outranks(other.rank) and other.can_be_led
                end = self.last_step(other) if is_passed else None
            if end is not None and not end.is_held:
                query = planner.rest_query(walker)
                metres = planner.to(end.b, query)[planner.spots_at(query.start, query)]
                if (query.at + metres / query.speed < self._table.ends(end)).any():
                    self.drop_plan(other)

    def _are_rivals(self, walker: Walker, other: Walker) -> bool:
        """Whether another robot's last goal is one of a robot's own."""
        spacing_m = self._table.spacing_m
        return any(abs(at - goal) < spacing_m for goal in other.stops[-1:] for at in walker.stops)

    def _lead(self, walker: Walker, query: Query) -> list[Step] | None:
        """Give a robot a plan through its goals. If that fails, return the route that it needs."""
        planner, share = self._planner, walker.state.search_share
        others = [n for n, x in self._walkers.items() if x is not walker and planner.is_movable(x)]
        self._work.add(4.0 * len(self._walkers))
        steps = planner.search(replace(query, movable=others), FIRST_SHARE)
        if steps is None and planner.searches.was_cut:
            query = replace(query, greed=HASTY_GREED)
            steps = planner.search(replace(query, movable=others), share)
        is_cut = steps is None and planner.searches.was_cut
        walker.state.search_share = min(2 * share, MOST_SHARE) if is_cut else 1.0
        if steps is None:
            self._drop_if_stale(walker)
            route = self._note_if_too_long(walker, query)
            walker.wait_for(planner.likely_blocker(walker, query, route))
            return []
        way = steps or [Step(walker.name, query.start, query.start, room_m=query.room_m)]
        count = next((n for n, x in enumerate(steps, 1) if x.stay_s is not None), 0)
        wanted = steps
        for part in (count, len(wanted)) if self._blockers(walker, wanted) else ():
            self._make_room(self._blockers(walker, wanted[:part]), way[: part or 1])
            if (steps := planner.search(query)) is not None or self._work.slices > 2.5:
                break
        if steps is None:
            return way
        self._adopt(walker, query, steps)
        return None

    def _note_if_too_long(self, walker: Walker, query: Query) -> Sequence[Step]:
        """Note that a pair which stands would have no route even if it were alone on the site.
        Otherwise return that route."""
        planner, pair, plan = self._planner, walker.pair, self._table.plans[walker.name]
        if pair is not None and plan[0].a == plan[-1].b and not pair.has_no_route:
            costs = planner.arc_costs(walker, walker.request.zone)
            alone = replace(query, costs=costs, obstacles=(), movable=())
            alone = replace(alone, to_goals=[planner.to(goal, alone) for goal in query.goals])
            empty = Timetable(self._graph, self._work)
            if (route := planner.searches.run(empty, alone, MOST_SHARE)) is not None:
                return route
            pair.note_route(is_found=False)
        return ()

    def _drop_if_stale(self, walker: Walker) -> None:
        """Drop a plan that was made for other goals."""
        if walker.state.waits_for_goals != walker.goals:
            self.drop_plan(walker, is_due=False)

    def _adopt(self, walker: Walker, query: Query, steps: list[Step]) -> None:
        table = self._table
        if walker.pair is None:
            steps = with_waits_beside_lanes(self._planner, query, steps)
        else:
            walker.pair.note_route(is_found=True)
        held, is_there = table.held(walker.name), all(step.stay_s is None for step in steps)
        stay_s = walker.request.stay_s + HANDOVER_S if is_there else None
        table.set_stay(table.plans[walker.name][held - 1], stay_s)
        table.replace(walker.name, held, steps)
        walker.state.waits_for_goals, walker.trip.fails_since = [], math.inf
        walker.makes_room = walker.state.has_new_routes = False
        walker.state.schedule(self._now)
        walker.wait_for('')
        earlier = (x for x in self._walkers.values() if x.trip.since < walker.trip.since)
        passed = (x for x in earlier if not self.serves_goals(x) and self._are_rivals(x, walker))
        walker.overtake(passed, walker.trip.since)

    def _wait(self, walker: Walker, to_goal: Floats, avoided: set[int], is_close: bool) -> None:
        """Send a robot to a spot near its goal where it blocks nobody, unless it has one."""
        plan, goal, state = self._table.plans[walker.name], walker.goals[0], walker.state
        end = self._graph.spot_at.get(plan[-1].b)
        if walker.pair is not None and not avoided:  # It stays until somebody needs its floor.
            state.waits_for_goals = walker.goals
            return
        is_far = is_close and abs(plan[-1].b - goal) >= BESIDE_M
        walker.trip.is_beside = is_close and not is_far and plan[0].a == plan[-1].b
        is_due = state.waits_for_goals != walker.goals or self._now >= state.moves_up_at
        last = [([plan[-1].b], walker.room_m)]
        is_due = is_due or any(one.covers(last) for one in self._planner.fences)
        if not (is_due or is_far or end in avoided or self._graph.is_on_lane(end)):
            return
        state.moves_up_at = self._now + MOVE_UP_S
        self._planner.retime(walker.name)
        query, harm_s = self._planner.rest_query(walker), self._rest_s()
        harm_s[list(avoided)] += IN_THE_WAY_S
        steps = self._planner.search(waiting_query(query, to_goal, None if is_close else harm_s))
        if steps is None:
            self._drop_if_stale(walker)
            return
        self._table.replace(walker.name, self._table.held(walker.name), steps)
        state.waits_for_goals = walker.goals

    # Making room

    def _leave_forbidden_floor(self, walker: Walker) -> None:
        """Send an idle robot out of an area that has begun around it."""
        if not (walker.can_make_room and walker.can_be_led) or self._now < walker.state.plans_at:
            return
        walker.state.schedule(self._now + LEAVE_S)
        end = self._table.plans[walker.name][-1].b
        if not self.rules(walker.request).is_near(walker.request, [end], -TRACK_M / 2):
            return
        self._planner.retime(walker.name)
        if self._step_aside(walker, ()):
            walker.trip.fails_since = math.inf
        else:
            walker.trip.fails_since = min(walker.trip.fails_since, self._now)
            self._clear_lanes(walker, ())

    def _ends(self, walker: Walker) -> list[Step]:
        """The last steps of the plans of all other robots."""
        return [plan[-1] for name, plan in self._table.plans.items() if name != walker.name]

    def _blockers(self, walker: Walker, steps: Sequence[Step]) -> list[Walker]:
        """The robots whose plans end in the way of some steps before those are taken."""
        ends, found = self._ends(walker), []
        passes, _ = self._table.meetings(Way.of(steps), ends, True, 0.01)
        for index in np.flatnonzero(passes >= 0):
            end, step = ends[index], steps[passes[index]]
            is_later = step is steps[-1] or end.is_held or step.starts > self._table.starts(end)
            if is_later and not self._walkers[end.robot].is_towed:
                found.append(self._walkers[end.robot])
        return found

    def _ending_on(self, walker: Walker, way: Sequence[Step]) -> list[Walker]:
        ends = self._table.touched(way, self._ends(walker), True, 0.01)
        return [self._walkers[end.robot] for end in ends]

    def _clear_lanes(self, walker: Walker, way: Sequence[Step]) -> None:
        """Make room for a robot that has failed to get a plan, now that it steps aside itself."""
        blockers = self._ending_on(walker, way)
        if self._now - walker.trip.fails_since > STUCK_S:
            others = (x for x in self._walkers.values() if x is not walker and x not in blockers)
            ends = {x: self._graph.spot_at.get(self._table.plans[x.name][-1].b) for x in others}
            blockers += (one for one, end in ends.items() if self._graph.is_on_lane(end))
        self._make_room(blockers, way)

    def _make_room(self, blockers: Collection[Walker], way: Sequence[Step]) -> None:
        """Move the ends of some plans off a route. Each that moves may let another out. If the
        round is too short for all, those that have waited longest are tried first."""
        left = list(filter(self._planner.is_movable, blockers))
        left.sort(key=lambda one: one.state.sent_aside_at)
        is_first = self._work.slices < 3.0
        while left:
            stuck = []
            for one in left:
                if self._work.slices > 2.0 and not is_first:
                    return
                is_first, one.state.sent_aside_at = False, self._now
                if not self._step_aside(one, way):
                    stuck.append(one)
            left = stuck if len(stuck) < len(left) else []

    def _step_aside(self, walker: Walker, way: Sequence[Step]) -> bool:
        graph, planner, index = self._graph, self._planner, self._planner.goal_index(walker)
        kept = max(self._table.held(walker.name), 0 if index is None else index + 1)
        rest_s = np.where(graph.rest_s < NEVER_S, self._rest_s(), math.inf)
        if graph.parking and walker.can_make_room:
            rest_s += NOT_PARKING_S
            rest_s[list(graph.parking)] -= NOT_PARKING_S
        rest_s[self._spots_near(way, walker)] = math.inf
        query = planner.rest_query(walker, kept)
        query = replace(query, rest_s=rest_s, off_graph_s=math.inf, clears=way)
        steps = planner.search(query)
        if steps is None and walker.can_make_room:  # Its errand will queue for the zone.
            steps = planner.search(replace(query, costs=planner.arc_costs(walker, ANY_ZONE)))
        if steps is not None:
            self._table.replace(walker.name, kept, steps)
            walker.makes_room = walker.can_make_room
        return steps is not None

    def _rest_s(self) -> Floats:
        """By spot, the cost of waiting there now."""
        rest_s: Floats = self._graph.rest_s.copy()
        fixed = (x for x in self._walkers.values() if x.is_vehicle or x.request.crew)
        if ends := [(x.goals or [self._table.plans[x.name][-1].b])[-1] for x in fixed]:
            at, reach_m = np.array(ends), np.full(len(ends), SHUT_IN_M)
            rest_s[self._graph.spots_near(at, at, reach_m)] += SHUT_IN_S
        return rest_s

    def _spots_near(self, way: Sequence[Step], walker: Walker) -> Ints:
        """The spots on which a robot would be in the way of some steps."""
        legs = np.array([(*leg, x.room_m) for x in way for leg in x.sweep], complex).reshape(-1, 3)
        self._work.add(100.0 + 5.0 * len(legs))
        reach_m = self._table.apart_m + walker.room_m + legs[:, 2].real
        return self._graph.spots_near(legs[:, 0], legs[:, 1], reach_m)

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
            is_near = abs(at - goal) < self._table.apart_m + mate.room_m + walker.room_m
            walls = self._graph.walls
            if is_near and not walls.separate((at, at), mate.room_m, (goal, goal), walker.room_m):
                return mate.name
        return ''
