# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Selects tasks of a ledger or an archive. Clients import it without loading either."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypeAlias

import msgspec

from muster.core.ledger.task import Task, task_number
from muster.core.types import RobotId, TaskId, TaskState

MOST_ROWS = 500
"""In one answer: it is one ROS message, and clients ask for more page by page."""
Period: TypeAlias = tuple[float, float]
"""[s] team time: its start, and the first moment after it. 0: no limit."""
ALWAYS: Period = (0.0, 0.0)


class TaskFilter(msgspec.Struct, frozen=True):
    """Selects tasks; an empty field matches all."""

    task_ids: tuple[TaskId, ...] = ()
    states: tuple[TaskState, ...] = ()
    labels: dict[str, str] = {}
    robot: RobotId = ''
    """It has the task, had it last, or is named by it."""
    kind: str = ''
    before: int = 0
    """Only tasks with a lower number."""
    submitted: Period = ALWAYS
    ended: Period = ALWAYS
    """With another period, only tasks that have ended match."""

    def select(self, tasks: Iterable[Task]) -> list[Task]:
        """The tasks that meet every condition."""
        ids = set(self.task_ids)
        return [task for task in tasks if (not ids or task.id in ids) and self._matches(task)]

    def _matches(self, task: Task) -> bool:
        return (
            (not self.states or task.state in self.states)
            and (not self.robot or self.robot in (task.robot, task.spec.robot, *task.crew))
            and self.kind.lower() in ('', task.spec.kind.lower())
            and self.labels.items() <= task.spec.labels.items()
            and (not self.before or task_number(task.id) < self.before)
            and _is_within(task.submitted_at, self.submitted)
            and _is_within(task.ended_at, self.ended)
            and (self.ended == ALWAYS or task.state.is_final)
        )


def _is_within(at: float, period: Period) -> bool:
    since, until = period
    return at >= since and (not until or at < until)
