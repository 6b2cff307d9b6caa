# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Estimates when a place is free for each of the tasks that work there.

Only one body can stand at a place, so such tasks take turns. The estimate is optimistic: every
task is there as early as any robot could be, and the place is never idle while one waits. It does
not depend on who gets which task, so a search cannot gain by moving tasks back and forth, and a
robot that does several of them in a row pays for no wait.

The result is `Problem.place_free`. It changes costs only, never what is feasible.

A bid takes the queue from the ledger, which does not show how long a robot still walks. The
leader's plan also uses the robots' reported finishing times, and queues the tasks of one auction
behind each other.

- Tasks with several stops or robots are not counted. Those with predecessors or a common start
  count only once they run.
- With `weight_max` as the only objective, an auction may still spread a station's tasks over
  several robots.
- Of other squads' tasks, only the twelve longest that are running count. The team's leader tells
  every robot of them each 2 s. The plan across squads and leaderless mode see no queue.
- A robot that has nothing else to do still sets out at once and waits near the place, unless that
  is deep in a dead end. The walk into and out of a dead end is not priced as a queue.

While robots queue for a zone or a lift, a bid whose route needs it has the term `zone_queue`: the
time for those that would be served first, less the time until the robot gets there. It counts up
to twelve robots of other squads too. The choice between squads does not include this term.
"""

from __future__ import annotations

import heapq
import math
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from typing import NamedTuple

import numpy as np

from muster.core.allocation.formulation import Formulation
from muster.core.allocation.outline import Outline
from muster.core.queues import Rank, Urgency, rank
from muster.core.types import TaskId, TaskSpec

Place = tuple[float, float, str]


class Visit(NamedTuple):
    """The work of one task at its place. Times are seconds from the moment of planning."""

    place: Place
    arrival_s: float
    """The work cannot begin sooner."""
    work_s: float
    rank: Rank
    """The length of the work stands for the order of arrival, which is not known yet."""
    is_under_way: bool = False
    planned_s: float = math.inf
    """When the present plan has it begin. Equal tasks keep that order, or they would be traded for
    nothing."""

    def ends_s(self, free_s: float) -> float:
        """When the work ends, if the place is free from then on."""
        return max(free_s, self.arrival_s) + self.work_s

    def gives_way_to(self, other: Visit, free_s: float) -> bool:
        """Whether a visit that is under way lets a waiting one go first."""
        is_there_first = max(free_s, self.arrival_s) <= other.arrival_s
        is_urgent = other.rank.outranks(self.rank)
        return other.ends_s(free_s) <= self.arrival_s or (is_urgent and not is_there_first)

    def under_way(self, ends_in_s: float) -> Visit:
        """The rest of the visit, once a robot has set out for it."""
        left_s = min(self.work_s, max(ends_in_s, 0.0))
        return Visit(
            self.place, max(ends_in_s - left_s, 0.0), left_s, self.rank, is_under_way=True
        )


def visit_of(spec: TaskSpec, outline: Outline, at: float) -> Visit | None:
    """None unless one robot does all the work of the task at one place.

    Parameters
    ----------
    at : [s] node time of planning.
    """
    pose, work_s = outline.entry, outline.work_s
    if pose is None or work_s <= 0.0 or len(spec.stops) != 1 or spec.robots_needed > 1:
        return None
    arrival_s = max(spec.earliest_start_s - at, 0.0)
    return Visit((pose.x, pose.y, pose.level), arrival_s, work_s, rank(Urgency.of(spec), work_s))


def free_for_each(lots: Mapping[TaskId, Visit], held: Sequence[Visit]) -> dict[TaskId, float]:
    """[s] until its place is free, for each lot on its own: the queue as a bid sees it."""
    queues: defaultdict[Place, list[Visit]] = defaultdict(list)
    for visit in held:
        queues[visit.place].append(visit)
    free_for = cache(lambda visit: _free_times([*queues[visit.place], visit])[-1])
    return {task_id: free_for(visit) for task_id, visit in lots.items() if visit.place in queues}


def free_for_all(
    stated: Formulation, planned: Mapping[TaskId, Visit], others: Sequence[Visit]
) -> dict[TaskId, float]:
    """[s] until its place is free, for the tasks of a team's problem together.

    Parameters
    ----------
    planned : visits of tasks in the problem.
    others : visits of tasks that robots hold outside it.
    """
    queues: defaultdict[Place, list[tuple[TaskId, Visit]]] = defaultdict(list)
    visits = [*(('', visit) for visit in others), *planned.items()]
    if len({visit.place for _, visit in visits}) == len(visits):
        return {}
    soonest, present = _soonest_arrivals(stated), _present_begins(stated)
    for task_id, visit in visits:
        if task_id:
            (slot,) = stated.slots_of(task_id)
            if soonest[slot] == math.inf:
                continue
            arrival_s = max(visit.arrival_s, soonest[slot])
            visit = visit._replace(arrival_s=arrival_s, planned_s=present.get(slot, math.inf))
        queues[visit.place].append((task_id, visit))
    return {
        task_id: free_s
        for queue in queues.values()
        for (task_id, _), free_s in zip(queue, _free_times([one for _, one in queue]), strict=True)
        if task_id
    }


def with_queues(stated: Formulation, place_free: Mapping[TaskId, float]) -> Formulation:
    """The problem with these times [s] until places are free, instead of those that it has."""
    if not (place_free or stated.problem.place_free.any()):
        return stated
    column = np.array([place_free.get(task_id, 0.0) for task_id, _ in stated.slots])
    return replace(stated, problem=stated.problem._replace(place_free=column))


def _free_times(visits: Sequence[Visit]) -> list[float]:
    """[s] when those before each visit have left one place; ties go by position.

    A visit that is under way lets only those go first that end before it arrives, and more urgent
    ones that are there before it begins.
    """
    by_arrival = sorted(((one.arrival_s, index) for index, one in enumerate(visits)), reverse=True)
    under_way = [visits[index] for _, index in by_arrival if visits[index].is_under_way]
    coming = [index for _, index in by_arrival if not visits[index].is_under_way]
    waiting: list[tuple[Rank, float, int]] = []
    free_s, found = 0.0, [0.0] * len(visits)
    while coming or waiting:
        until_s = free_s if waiting else max(free_s, visits[coming[-1]].arrival_s)
        while coming and visits[coming[-1]].arrival_s <= until_s:
            index = coming.pop()
            heapq.heappush(waiting, (visits[index].rank, visits[index].planned_s, index))
        visit = visits[waiting[0][-1]]
        if under_way and not under_way[-1].gives_way_to(visit, free_s):
            visit = under_way.pop()
        else:
            found[heapq.heappop(waiting)[-1]] = free_s
        free_s = visit.ends_s(free_s)
    return found


def _soonest_arrivals(stated: Formulation) -> list[float]:
    """[s] for each slot, by any robot that may do it; ``inf`` if none can get there."""
    p = stated.problem
    arrival = p.ready[:, None] + p.distance[np.ix_(p.start, p.entry)] / p.speed[:, None]
    soonest: list[float] = arrival.min(axis=0, initial=np.inf, where=p.eligible).tolist()
    return soonest


def _present_begins(stated: Formulation) -> dict[int, float]:
    """[s] for each slot of the present paths, without waits and charging."""
    p = stated.problem
    begins: dict[int, float] = {}
    for robot, route in enumerate(stated.routes):
        if route:
            slots = np.array(route)
            metres = p.distance[np.append(p.start[robot], p.exit[slots[:-1]]), p.entry[slots]]
            seconds = (metres + p.inner_m[slots]) / p.speed[robot] + p.work_s[slots]
            finishes = p.ready[robot] + np.cumsum(seconds)
            begins.update(zip(route, (finishes - p.work_s[slots]).tolist(), strict=True))
    return begins
