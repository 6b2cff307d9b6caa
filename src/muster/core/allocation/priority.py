# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How tasks of higher priority get ahead of others: weights, displacement and interruption.

An urgent task gets ahead in these ways.

- Goes first: In the leader's plan, its delay counts up to 100 times that of the next lower
  priority. A robot begins its most urgent task first, unless an earlier one in the plan has a
  deadline or a successor. Hard deadlines still hold.
- Displaces: Unstarted tasks of lower priority do not count against the capacity of a schedule or a
  squad. Once the urgent task is awarded, the surplus becomes pending again, lowest priority first.
- Interrupts: A running task of lower priority stops if its skill has `interruptible: true` in the
  team file. It loses no retry and starts again from the beginning, on any robot. Coalitions and
  common starts are not interrupted.
- Keeps robots available: While a task of priority 200 or more has not begun, the squad's free
  robots that could do it delay starting less urgent work. They do so for up to 10 s, and once for
  each urgent task. A trade moves the task to one of them if it would be done sooner there.
- Ends a charge: A task of priority 200 or more takes a robot off its dock if the charge suffices.
- Speeds up its predecessors: They inherit its priority along the whole chain, until it ends or is
  cancelled. In a team of one squad they also claim its deadline in queues.

Bids count an interruption as 5 s, so an idle robot nearby is preferred.

Rehearsals, campaigns and tests fail with `starvation` if a task is passed against the rules of age
(docs/design/allocation.md) more than `schedule_capacity` times: by the robot that holds it, or
else by every robot that is equipped for it. That check covers tasks for one robot without times or
predecessors.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core import queues
from muster.core.allocation.config import SkillProfile
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.messages import RobotModel
from muster.core.missions import CHARGE
from muster.core.types import Outlook, TaskSpec

HIGH_PRIORITY = queues.HIGH_PRIORITY
CHARGING = TaskSpec(kind=CHARGE, priority=HIGH_PRIORITY - 1, is_interruptible=True)
"""A stay at a dock as bids see it: urgent tasks interrupt it."""
STEP = 100.0
"""A task's delay counts this many times that of a task of the next lower priority in the plan."""
SPREAD, AGE_SPREAD = 1e6, 1e4
"""Largest such factor over all steps of priority, and over all steps of age."""
INTERRUPTION_S = 5.0
"""[s] that an interruption is planned with, so that an idle robot nearby is preferred."""


def may_interrupt(skills: Mapping[str, SkillProfile], running: TaskSpec, priority: int) -> bool:
    """Whether a running task stops for one of this priority. Robots that work together go on."""
    skill = skills.get(running.kind)
    is_alone = running.robots_needed <= 1 and not running.starts_with
    is_marked = running.is_interruptible or (skill is not None and skill.interruptible)
    return is_marked and is_alone and running.priority < priority


def interrupted(model: RobotModel) -> RobotModel:
    """A robot as it would be after dropping its running task."""
    free_in_s = min(model.outlook.free_in_s, INTERRUPTION_S)
    outlook = Outlook(model.report.pose, free_in_s, model.report.battery, model.outlook.task_id)
    return msgspec.structs.replace(model, outlook=outlook)


def priority_factors(ranks: Sequence[int]) -> NDArray[np.float64]:
    """How many times the delay of each task counts; 1 for the lowest rank among them.

    Ages have a spread of their own, so that many of them do not weaken a priority.
    """
    levels, index = np.unique(np.asarray(ranks, dtype=np.int64), return_inverse=True)
    is_priority = np.diff(levels // queues.AGES) > 0
    steps = np.where(
        is_priority,
        SPREAD ** (1 / max(int(is_priority.sum()), 1)),
        AGE_SPREAD ** (1 / max(int((~is_priority).sum()), 1)),
    )
    return np.cumprod([1.0, *np.minimum(steps, STEP)], dtype=np.float64)[index]


def urgent_first(stated: Formulation, priorities: Sequence[int]) -> Formulation:
    """The problem weighted so that a full schedule of lesser tasks cannot outweigh an urgent one.

    Parameters
    ----------
    priorities : of each slot.
    """
    if len(set(priorities)) < 2:
        return stated
    factor = priority_factors(priorities)
    problem = stated.problem
    problem = problem._replace(
        weight=problem.weight * factor,
        late_rate=problem.late_rate * factor,
        private=problem.private * factor,
    )
    return dataclasses.replace(stated, problem=problem)


def in_bid_units(weighted: Formulation, plain: Formulation) -> Formulation:
    """A problem without the factors of `urgent_first`, so that its costs compare with bids."""
    costs = plain.problem
    problem = weighted.problem._replace(
        weight=costs.weight, late_rate=costs.late_rate, private=costs.private
    )
    return dataclasses.replace(weighted, problem=problem)


def with_room(
    stated: Formulation,
    routes: Sequence[Sequence[int]],
    priorities: Sequence[int],
    priority: int,
) -> Formulation:
    """The problem as tasks of one priority see it: those of lower priority take up no room.

    Parameters
    ----------
    priorities : of each slot.
    """
    capacity = stated.problem.max_tasks
    lower = [sum(priorities[slot] < priority for slot in route) for route in routes]
    most = np.maximum(capacity + lower, [len(route) for route in routes]).astype(capacity.dtype)
    if np.array_equal(most, capacity):
        return stated
    return dataclasses.replace(stated, problem=stated.problem._replace(max_tasks=most))
