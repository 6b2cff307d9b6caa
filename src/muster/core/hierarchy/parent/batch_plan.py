# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Splits a large batch among squads by planning it for all their robots at once.

The plan knows only where and when each robot becomes free. It says which squad should get a task;
the squad's own auction, which knows every constraint, picks the robot.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

import numpy as np

from muster.core.allocation import search
from muster.core.allocation.formulation import TeamProfile
from muster.core.allocation.kernel import is_compiled
from muster.core.allocation.problem import make_problem
from muster.core.ledger.task import Task
from muster.core.membership.units import Summary
from muster.core.types import GroupId, TaskId

MOST_TASKS = 200
MOST_ROBOTS = 32
"""These two bound the work, which must not delay the leader's heartbeats."""


def plan_batch(
    team: TeamProfile,
    summaries: Mapping[GroupId, Summary],
    tasks: Sequence[Task],
    costs: Mapping[TaskId, Mapping[GroupId, float]],
) -> dict[TaskId, GroupId]:
    """The unit for each task, those that come early in a route first. Empty where the batch is too
    large, or some unit does not say where its robots are.

    Parameters
    ----------
    costs : finite where a unit could do a task.
    """
    robots = [(unit, *free) for unit, summary in summaries.items() for free in summary.free]
    outlines = [team.outlines.of(task.spec) for task in tasks]
    if not (
        is_compiled()
        and len(summaries) > 1
        and 0 < len(tasks) <= MOST_TASKS
        and 0 < len(robots) <= MOST_ROBOTS
        and all(len(one.free) == one.robots for one in summaries.values())
        and all(one.entry is not None for one in outlines)
    ):
        return {}
    poses = [pose for _, pose, _ in robots]
    poses += [pose for one in outlines for pose in (one.entry, one.exit) if pose is not None]
    places = {pose: number for number, pose in enumerate(dict.fromkeys(poses))}
    numbers = [places[pose] for pose in poses]
    auction, motion = team.auction, team.motion
    problem = make_problem(
        team.roadmap.matrix(list(places)),
        numbers[: len(robots)],
        numbers[len(robots) :: 2],
        exit=numbers[len(robots) + 1 :: 2],
        ready=[ready_s for _, _, ready_s in robots],
        speed=motion.speed,
        joules_per_m=motion.walking_w / motion.speed,
        idle_w=motion.idle_w,
        inner_m=[one.inner_m for one in outlines],
        work_s=[one.work_s for one in outlines],
        eligible=np.array(
            [[costs[t.id].get(unit, math.inf) < math.inf for t in tasks] for unit, _, _ in robots]
        ),
        w_sum=auction.weight_sum,
        w_max=auction.weight_max,
        w_latency=auction.weight_latency,
        w_energy=auction.energy_weight,
    )
    plan = search.construct(problem, search.empty_plan(problem), range(len(tasks)))
    visits = sorted(
        (position, robot, slot)
        for robot, route in enumerate(plan.routes)
        for position, slot in enumerate(route)
    )
    return {tasks[slot].id: robots[robot][0] for _, robot, slot in visits}
