# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Awards that stand in the way of others, and have to be made anew.

Tasks that set out together are best awarded together. Where they cannot be, because one was
submitted later or has lost its robots, those that are awarded already may hold the very robots
that the others take: then all of them are planned again, in one auction.

Robots may also be full of tasks that wait for one that nobody has, because it failed and they have
no room for it: then they make some. Likewise, urgent tasks displace others from full
schedules.

A change of circumstances reassigns these tasks:

- A robot is lost, restarts or becomes unfit: All of its tasks.
- A robot loses capabilities or charge, or a lane closes: Those it can no longer do.
- A robot falls behind: Those that would miss a hard deadline by more than 3 s.
- A robot is held up: Its queued tasks.
- Full schedules all wait for an unassigned predecessor: The last queued tasks, to make room.
- A `--critical` task loses a robot: That task, to the auction's runner-up without a new auction.

A robot that keeps failing attempts, or returning the same task, backs off for 1 to 30 s. Otherwise
it would look idle and win the task forever.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence

from muster.core.allocation.capabilities import unfilled
from muster.core.allocation.formulation import TeamProfile, shortcoming
from muster.core.allocation.messages import RobotModel
from muster.core.ledger.commands import RecallTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId, TaskState


def recalls(
    ledger: Ledger,
    team: TeamProfile,
    offered: Iterable[Task],
    awarded: Collection[TaskId],
    robots: Sequence[RobotModel],
    now: float,
) -> Iterator[RecallTask]:
    """What must be given back, so that tasks that were offered and went to nobody can be done.

    Nothing is recalled in vain: with all robots free, there must be one for each part.
    """
    for task in offered:
        company = ledger.setting_out_with(task)
        held = [mate for mate in company if mate.state is TaskState.AWARDED]
        if task.id in awarded or not held or not _could_be_taken(team, company, robots):
            continue
        for mate in held:
            reason = f'{task.id}, which sets out with it, takes the robots that have it'
            yield RecallTask(mate.id, mate.attempt, reason, now)


def recalls_for_room(
    ledger: Ledger,
    unplaced: Container[TaskId],
    robots: Iterable[RobotId],
    capacity: int,
    now: float,
) -> Iterator[RecallTask]:
    """What full robots must give back, the last first, where all that they have waits for tasks
    that went to nobody: else everybody would wait for ever.

    Parameters
    ----------
    unplaced : tasks that went to nobody when they were last offered.
    capacity : tasks that a robot may have before it.
    """
    for robot in robots:
        surplus = ledger.count_held(robot) - capacity + 1
        if surplus <= 0:
            continue
        held = ledger.held_by(robot)
        if all(_is_stuck(task, ledger, unplaced) for task in held):
            for task in held[-surplus:]:
                reason = 'its robot has no room for what must be done before'
                yield RecallTask(task.id, task.attempt, reason, now)


def displacements(
    ledger: Ledger,
    paths: Mapping[RobotId, Sequence[TaskId]],
    capacity: int,
    now: float,
    rank: Callable[[Task], int],
) -> Iterator[RecallTask]:
    """What robots must give back whose new paths are too long: the lowest rank first, then the
    last in the path. Tasks that others in a path wait for go only if nothing else can."""
    if all(len(path) <= capacity for path in paths.values()):
        return
    awaited = {
        one
        for path in paths.values()
        for task_id in path
        for one in ledger.tasks[task_id].spec.predecessors
    }
    for path in paths.values():
        tasks = [task for task in map(ledger.tasks.__getitem__, path) if not task.trouble]
        new = [rank(task) for task in tasks if task.state is TaskState.PENDING]
        lesser = [
            task
            for task in reversed(tasks)
            if task.state is TaskState.AWARDED and rank(task) < max(new, default=0)
        ]
        lesser.sort(key=lambda task: (task.id in awaited, rank(task)))
        for task in lesser[: max(len(tasks) - capacity, 0)]:
            yield RecallTask(task.id, task.attempt, 'displaced by a more urgent task', now)


def _is_stuck(task: Task, ledger: Ledger, unplaced: Container[TaskId]) -> bool:
    """It has not begun, and waits for a task that went to nobody, if through others."""
    if task.state is not TaskState.AWARDED or task.trouble:
        return False
    to_see, seen = list(task.spec.predecessors), set[TaskId]()
    while to_see:
        one = ledger.tasks[to_see.pop()]
        if one.state is TaskState.PENDING and one.id in unplaced:
            return True
        if one.id not in seen and not one.state.is_final:
            seen.add(one.id)
            to_see.extend(one.spec.predecessors)
    return False


def _could_be_taken(
    team: TeamProfile, company: Sequence[Task], robots: Sequence[RobotModel]
) -> bool:
    able = [
        [not shortcoming(team, robot, task.spec, role) for robot in robots]
        for task in company
        for role in range(task.spec.robots_needed)
    ]
    return not unfilled(able)
