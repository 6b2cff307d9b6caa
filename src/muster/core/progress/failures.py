# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices a task on which a robot fails again and again.

A failure of the robot uses none of the task's retries. If every robot fails in the same way, the
task is handed round for ever, and nobody stands for long enough to count as stuck.
"""

from __future__ import annotations

from muster.core.floor.messages import FailingTask
from muster.core.types import TaskId

REPORTED_AFTER = 3
"""Failures of one robot on one task."""
FORGOTTEN_S = 600.0
"""[s] after the last of them."""
MOST_CHARACTERS = 160


class RepeatedFailures:
    """Belongs to one robot. Times are work time."""

    def __init__(self) -> None:
        self._counts: dict[TaskId, tuple[int, float]] = {}
        """By task, the number of failures and when they are forgotten."""
        self._reported: tuple[FailingTask | None, float] = None, 0.0

    def note(self, task_id: TaskId, detail: str, now: float) -> None:
        """An attempt has ended with a failure of the robot."""
        self._counts = {key: one for key, one in self._counts.items() if now < one[1]}
        count, until = self._counts.get(task_id, (0, now))[0] + 1, now + FORGOTTEN_S
        self._counts[task_id] = count, until
        if count >= REPORTED_AFTER:
            self._reported = FailingTask(task_id, detail[:MOST_CHARACTERS]), until

    def reported(self, now: float) -> FailingTask | None:
        """The newest task that operators are to hear of, if it is still open."""
        task, until = self._reported
        return task if now < until else None
