# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts the attempts of a task that have failed without getting further.

The count belongs to the task. It therefore also shows a task that is handed from robot to robot,
one with many retries, and one that ends the process of each robot that begins it.
"""

from __future__ import annotations

from muster.core.alerts import MOST_NAMED
from muster.core.floor.messages import FailingTask
from muster.core.ledger.features import Feature
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Setbacks, Task
from muster.core.ledger.task_index import FAILING
from muster.core.types import RobotId, TaskState

RECOVERED_S = 600.0
"""[s] of work without a failure, after which a task no longer counts as failing."""
MOST_CHARACTERS, MOST_LISTED = 160, 64


def note_setback(state: LedgerState, task: Task, robot: RobotId, detail: str) -> Task:
    """Record that the present attempt has failed on a robot. A coalition's attempt counts once."""
    old, step = task.setbacks, task.progress.step if task.progress else 0
    if not state.all_have(Feature.KEPT_FACTS) or (old and old.attempt == task.attempt):
        return task
    count, robots = 1, {robot}
    if old and step <= old.step:
        count, robots, step = old.count + 1, {*old.robots, robot}, old.step
    named = tuple(sorted(robots)[:MOST_NAMED])
    new = Setbacks(count, step, task.attempt, named, detail[:MOST_CHARACTERS])
    return state.move(task, task.state, setbacks=new)


def note_loss_at_work(state: LedgerState, robot: RobotId, reason: str) -> None:
    """A robot has died or fallen silent. The start of its next task may not be recorded yet."""
    for place, task in enumerate(state.held_by(robot)):
        if task.state is TaskState.EXECUTING or not place:
            note_setback(state, task, robot, reason)


def failing_tasks(state: LedgerState, at: float) -> list[FailingTask]:
    """Return the tasks that operators are to hear of at a team time, oldest first."""
    return [
        FailingTask(task.id, task.setbacks.detail, task.setbacks.robots)
        for task in state.index.marked(FAILING, MOST_LISTED)
        if task.setbacks
        if task.state is not TaskState.EXECUTING or at - task.started_at < RECOVERED_S
    ]
