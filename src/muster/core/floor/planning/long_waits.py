# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves the long waits of a plan off the lanes.

The search takes every step as early as it can, so a robot that queues would walk up to the one
before it and block a corridor or a junction. It walks to a waiting spot instead, and leaves that
just in time to keep its turn.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from muster.core.floor.geometry import Floats
from muster.core.floor.graph import NEVER_S, FloorGraph
from muster.core.floor.planning.planner import Planner
from muster.core.floor.planning.search import Query
from muster.core.floor.steps import Step

LONG_WAIT_S = 15.0
"""[s] of waiting on lanes, on the way to one goal, from which a robot waits beside them."""
PULL = 1.5
"""Seconds that a waiting robot walks in order to be one second nearer to its goal."""
TURNS_FACTOR = 1.2
"""The duration of a walk with its turns, divided by that of a straight one."""
MARGINS_S = (2.0, 10.0)
"""[s] by which a robot leaves its waiting spot early. The first that keeps its turn is used."""
LATER_S = 1.0
"""[s] by which a robot may reach its goal later, and still count as having kept its turn."""


class _Leg(NamedTuple):
    """The steps of a plan that lead from one goal to the next."""

    first: int
    stage: int
    arrives: float
    lane_wait_s: float


def with_waits_beside_lanes(planner: Planner, query: Query, steps: list[Step]) -> list[Step]:
    """A plan through the same goals whose long waits are beside the lanes, where one is found."""
    for stage in range(len(query.goals)):
        leg = next((one for one in _legs(planner.graph, query, steps) if one.stage == stage), None)
        if leg is not None and leg.lane_wait_s > LONG_WAIT_S and planner.work.slices < 2.5:
            onward = _after(query, steps[: leg.first], stage)
            if (rest := _by_waiting_spot(planner, onward, leg)) is not None:
                steps = [*steps[: leg.first], *rest]
    return steps


def waiting_query(query: Query, to_goal: Floats, harm_s: Floats | None) -> Query:
    """The search for a spot near a goal, given the cost of waiting on each spot. Without that,
    only the distance counts."""
    walk_s = np.minimum(to_goal, 1e4) / query.speed
    return replace(
        query,
        goals=(),
        to_goals=(),
        by=math.inf,
        ends_at_goal=False,
        rest_s=3 * PULL * walk_s if harm_s is None else harm_s + PULL * walk_s,
        to_rest_s=walk_s,
        off_graph_s=math.inf,
    )


def _by_waiting_spot(planner: Planner, query: Query, leg: _Leg) -> list[Step] | None:
    """A plan that reaches the first goal of a query as soon as a leg does."""
    graph, search = planner.graph, planner.search
    aside = search(waiting_query(query, query.to_goals[0], graph.rest_s))
    if aside is None:
        return None
    onward = _after(query, aside, 0)
    spot = graph.spot_at[onward.start]
    if graph.is_on_lane(spot) or graph.rest_s[spot] >= NEVER_S:
        return None
    walk_s = TURNS_FACTOR * float(query.to_goals[0][spot]) / query.speed
    for margin_s in MARGINS_S:
        later = replace(onward, at=max(onward.at, leg.arrives - walk_s - margin_s))
        steps = search(later)
        new = next(_legs(graph, later, steps or ()), None)
        if steps and new is not None and new.arrives <= leg.arrives + LATER_S:
            steps[0].not_before = later.at
            return [*aside, *steps] if new.lane_wait_s < leg.lane_wait_s else None
    return None


def _legs(graph: FloorGraph, query: Query, steps: Sequence[Step]) -> Iterator[_Leg]:
    last = len(query.goals) - 1
    stage = int(last > 0 and query.start == query.goals[0])
    first, ready, wait_s = 0, query.at, 0.0
    for index, step in enumerate(steps):
        if graph.is_on_lane(graph.spot_at.get(step.a)):
            wait_s += step.starts - ready
        ready = step.ends
        if step.b == query.goals[stage] and (stage < last or step.stay_s is not None):
            yield _Leg(first, stage, step.ends, wait_s)
            if stage == last:
                return
            first, stage, wait_s = index + 1, stage + 1, 0.0


def _after(query: Query, steps: Sequence[Step], stage: int) -> Query:
    """The search that goes on from the end of some steps, to the goals from a stage on."""
    query = replace(query, goals=query.goals[stage:], to_goals=query.to_goals[stage:])
    if not steps:
        return query
    last = steps[-1]
    heading = (last.b - last.a) / abs(last.b - last.a) if last.a != last.b else 0
    return replace(query, start=last.b, at=last.ends, heading=heading)
