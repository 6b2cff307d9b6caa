# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Looks for quicker plans for a robot that waits or makes a detour, and for those that hold it up.

Each attempt is a trial in the timetable. It is kept if it saves the team time, and delays nobody
beyond a bound. Replanning a few robots in another order is one step of a large neighbourhood
search (MAPF-LNS, Li et al. 2021). In another kind of attempt the others keep their routes but are
taken to be late, so that the robot may pass before them, or reach a place where it can wait.

New plans are kept if they save the team time, and hold up no robot for too long. A closed lane
changes only the plans that use it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

import numpy as np

from muster.core.floor.kernels.arrays import Indices
from muster.core.floor.planning.long_waits import with_waits_beside_lanes
from muster.core.floor.planning.planner import Planner
from muster.core.floor.planning.search import Query
from muster.core.floor.planning.step_store import slots_of
from muster.core.floor.steps import Step
from muster.core.floor.walker import Walker
from muster.core.types import RobotId

REVIEW_S, REVIEW_CORES = 0.6, 0.013
"""[s] between two looks at one robot's plan at least, and the share of a core that all such looks
may take, if each plan loses the usual time."""
LEAST_LOSS_S, USUAL_LOSS_S, MOST_LOSS_S = 2.5, 8.0, 16.0
"""[s] that a plan loses by waits and detours. The gain of an attempt grows with that loss, so
attempts are frequent in proportion to it. Below the least there are none."""
GREED = 1.05
"""The weight of the heuristic in these searches."""
LATEST_REVIEW_S = 8.0
"""[s] between two looks at most, even if that exceeds the share."""
REVIEW_SHARE = 0.15
"""Of the work that a search for a first plan may take."""
GAIN_S = 0.5
"""[s] by which new plans must be quicker."""
ATTEMPTS = ((1, 0.0), (0, 0.4), (2, 0.0), (0, 0.0))
"""In turn: how many of those that a robot waits for are planned again after it, and by which share
of its loss they are all taken to be late."""
MOST_LATE_S = 15.0
YIELDS_S = 40.0
"""[s] by which a robot may be delayed for the team's gain, on the way to one set of goals."""


def review(planner: Planner, walker: Walker) -> bool:
    """Make one attempt for a plan that leads to its goals. Returns False if it cannot change."""
    began, index = planner.work.seconds, planner.goal_index(walker) or 0
    can_change = index >= planner.table.held(walker.name) and not walker.pair
    loss_s = _improve(planner, walker, index) if can_change else 0.0
    pause_s = (planner.work.seconds - began) * len(planner.walkers) / REVIEW_CORES
    pause_s = max(REVIEW_S, pause_s) * USUAL_LOSS_S / min(max(loss_s, LEAST_LOSS_S), MOST_LOSS_S)
    walker.state.schedule(planner.now + min(pause_s, LATEST_REVIEW_S))
    return can_change


def _improve(planner: Planner, walker: Walker, index: int) -> float:
    """Returns the time [s] that the robot's former plan lost by waits and detours."""
    table, plan = planner.table, planner.table.plans[walker.name]
    planner.retime()
    walks_s = sum([step.seconds + step.turn_s for step in plan[: index + 1]])
    loss_s = table.ends(plan[index]) - planner.now - walks_s
    loss_s += _detour_s(planner, walker, plan[table.held(walker.name) : index + 1])
    if walker.state.has_new_routes:
        _attempt(planner, [walker], 1.0, {})
    elif loss_s >= LEAST_LOSS_S:
        count, share = ATTEMPTS[walker.state.reviews % len(ATTEMPTS)]
        others = _holding_up(planner, walker, plan[index])
        late = {one.name: min(share * loss_s, MOST_LATE_S) for one in others if share}
        _attempt(planner, [walker, *others[:count]], REVIEW_SHARE, late)
        walker.state.reviews += 1
    return loss_s


def _detour_s(planner: Planner, walker: Walker, steps: Sequence[Step]) -> float:
    """[s] by which some steps of a plan are longer than the shortest walk through their goals."""
    query, spot_at = planner.rest_query(walker), planner.graph.spot_at
    start, walks_s, detour_s = None, 0.0, 0.0
    for step in steps:
        if start is None:
            start, walks_s = spot_at.get(step.a), 0.0
        walks_s += step.seconds
        if start is not None and step.b in walker.goals:
            detour_s += walks_s - planner.to(step.b, query).item(start) / query.speed
            start = None
    return detour_s


def _holding_up(planner: Planner, walker: Walker, last: Step) -> list[Walker]:
    """The robots that a robot waits for and may go before, from the one that delays it most."""
    delays, table = planner.table.delays(last), planner.table
    others = (planner.walkers[x] for x in sorted(delays, key=lambda x: -delays[x]))
    return [
        one
        for one in others
        if one.can_be_led and not (one.pair or one.rank.outranks(walker.rank))
        if (planner.goal_index(one) or 0) >= table.held(one.name)
        if not (one.stays_long and one.goals[-1] in walker.goals)
    ]


def _attempt(
    planner: Planner, group: Sequence[Walker], share: float, late: Mapping[RobotId, float]
) -> None:
    """Plan some robots again, in this order, each as if those after it would make room, and as if
    the robots in `late` stood for so long [s] first."""
    table, queries = planner.table, []
    for one in group:
        query, goal = planner.query(one), table.plans[one.name][planner.goal_index(one) or 0].b
        if query is None or query.goals[-1] != goal:
            return
        queries.append(query)
    served, ends = _goal_steps(planner)
    before, spare_s = table.all_ends(ends), -GAIN_S
    with table.trial() as trial:
        if late:
            table.retime(planner.now, late)
        for one in group[1:]:
            table.replace(one.name, table.held(one.name))
        for number, (one, query) in enumerate(zip(group, queries, strict=True), 1):
            by = float(before[served.index(one)]) + spare_s
            query = replace(
                query, by=by, greed=GREED, movable=[later.name for later in group[number:]]
            )
            if (arrival := _replan(planner, query, share)) is None:
                return
            ends[served.index(one)], spare_s = arrival.slot, by - arrival.ends
        table.retime(planner.now, {})
        if len(group) > 1 and table.stranded():
            return
        losses = table.all_ends(ends) - before
        delayed = [(served[n], float(losses[n])) for n in np.flatnonzero(losses > 0.0)]
        is_fair = all(_may_yield(one, loss, planner.now) for one, loss in delayed)
        # A late robot also delays those behind it, who may be more urgent.
        urgent_s = sum(loss for one, loss in delayed if one.rank.outranks(group[0].rank))
        is_fair &= not late or urgent_s < GAIN_S
        trial.is_kept = is_fair and bool(losses.sum() < -GAIN_S)
        for one, loss in delayed if trial.is_kept else ():
            one.trip.yielded_s += loss


def _may_yield(walker: Walker, seconds: float, now: float) -> bool:
    """Whether a robot may be delayed. The time for which it has been standing counts too."""
    stood_s = now - max(walker.extended_at, walker.trip.since) if seconds > LEAST_LOSS_S else 0.0
    return max(walker.trip.yielded_s, stood_s) + seconds <= YIELDS_S


def _replan(planner: Planner, query: Query, share: float) -> Step | None:
    """Give a robot the plan of a query, if there is one. Returns the step to its last goal."""
    steps = planner.search(query, share)
    if not steps or all(step.stay_s is None for step in steps):
        return None
    steps = with_waits_beside_lanes(planner, query, steps)
    planner.table.replace(query.robot, planner.table.held(query.robot), steps)
    return next(step for step in steps if step.stay_s is not None)


def _goal_steps(planner: Planner) -> tuple[list[Walker], Indices]:
    """The robots whose plans lead through their goals, and the slots of the steps that do."""
    indices = ((one, planner.goal_index(one)) for one in planner.walkers.values())
    found = {one: planner.table.plans[one.name][n] for one, n in indices if n is not None}
    planner.work.add(30.0 + len(planner.walkers))
    return list(found), slots_of(list(found.values()))
