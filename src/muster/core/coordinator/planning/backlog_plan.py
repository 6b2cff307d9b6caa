# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Extends the plan of a squad over the tasks for which no schedule has room yet.

A plan of the full schedules alone leaves the worst tasks for the end. So the leader searches on
longer routes. Their heads are what the robots are to hold; it remembers their tails for its next
search.

One trade awards the pending tasks in those heads, and returns the tasks that they replace to the
backlog.

This needs numba, and covers only *loose* tasks. A task is loose if it needs one robot and names
none, is not critical, and has no start time, deadline, predecessor, earlier failure or mission
progress. Backlog planning pauses while any robot holds an unstarted task that is not loose.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from muster.core.allocation.config import AuctionConfig
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.search import Plan, construct, plan_of
from muster.core.kernel import is_compiled
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.ledger.ranking.shortlist import front_of
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId, TaskState

MOST_TASKS, LONGEST, MOST_NEW = 200, 32, 64
"""Tasks in a plan, in a route, and added to a plan at once: the leader's step must stay short."""


def is_loose(task: Task) -> bool:
    """Any one robot may do it at any time, so it can be moved or put off without harm."""
    spec = task.spec
    is_tied = task.sets_out_together or spec.predecessors or spec.roles or spec.is_critical
    is_timed = spec.deadline_s or spec.earliest_start_s
    has_history = task.trouble or task.avoid or task.failed_on or task.progress
    return not (is_tied or is_timed or has_history or task.is_interrupted or spec.robot)


class BacklogPlan:
    """Kept by a leader for one term."""

    def __init__(self, config: AuctionConfig, ledger: Ledger) -> None:
        self._capacity = config.schedule_capacity
        self._ledger, self._ranks = ledger, Ranks(ledger, config.aging_s, config.promote_after_s)
        self._tails: dict[RobotId, tuple[TaskId, ...]] = {}

    def tasks(self, robots: Sequence[RobotId]) -> list[Task]:
        """The pending tasks to plan with, by priority and age. None unless a schedule is full, and
        all that the robots have not begun could make room for them."""
        ledger = self._ledger
        is_full = any(ledger.count_held(robot) >= self._capacity for robot in robots)
        if ledger.sequences or not (is_full and ledger.waiting_ids() and is_compiled()):
            return []
        held = [task for robot in robots for task in ledger.held_by(robot)]
        if not all(is_loose(task) for task in held if task.state is TaskState.AWARDED):
            return []
        most = min(MOST_TASKS - len(held), (LONGEST - self._capacity) * len(robots))
        pending = filter(is_loose, front_of(ledger, MOST_TASKS))
        return self._ranks.sorted(pending)[: max(most, 0)]

    def extend(
        self, stated: Formulation, present: Plan, pending: Sequence[Task]
    ) -> tuple[Formulation, Plan]:
        """The problem with long routes, and the present plan followed by the pending tasks."""
        problem = stated.problem._replace(max_tasks=np.full(len(stated.robots), LONGEST, np.int64))
        stated = replace(stated, problem=problem)
        slots = {task.id: stated.slots_of(task.id)[0] for task in pending}
        routes = [
            (*route, *(slots.pop(one) for one in self._tails.get(robot, ()) if one in slots))
            for robot, route in zip(stated.robots, present.routes, strict=True)
        ]
        start = plan_of(problem, routes, tab=stated.tab)
        plan = construct(problem, start, list(slots.values())[:MOST_NEW], tab=stated.tab)
        return stated, plan_of(problem, plan.routes, tab=stated.tab)

    def heads(self, stated: Formulation, plan: Plan) -> Plan:
        """The part of a plan that fits into the schedules."""
        self._tails = {
            robot: stated.names(route[self._capacity :])
            for robot, route in zip(stated.robots, plan.routes, strict=True)
        }
        return replace(plan, routes=tuple(route[: self._capacity] for route in plan.routes))
