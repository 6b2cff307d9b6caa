# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The tasks of one group, from what its leaders tell: now and then all, at once what has changed.

Former leaders' words are still latched, and the two kinds come in any order: the word of the
highest term counts, and within a term the furthest ledger position.
"""

from __future__ import annotations

from muster_msgs import msg as ros

from muster.client.ros.readings import tasks_of
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import TaskId
from muster.ros.coordinator.task_news import SHORT


class ToldTasks:
    """What is known of a group's tasks."""

    def __init__(self) -> None:
        self.by_id: dict[TaskId, Task] = {}
        """In the order of submission."""
        self._awaits_changes = False
        self._whole_count = self._whole_newest = 0
        self._whole_version = (-1, -1)
        self._changed: dict[TaskId, Task] = {}
        self._changed_version = (-1, -1)

    @property
    def term(self) -> int:
        """Of the leader whose whole list was heard, with its changes; -1 when there is none."""
        if self._awaits_changes:
            return min(self._whole_version, self._changed_version)[0]
        return self._whole_version[0]

    @property
    def has_gap(self) -> bool:
        """Changes have overtaken a whole list, and the tasks that were new in that are missing.
        Only for the team's own list, whose tasks are numbered without gaps."""
        added = task_number(next(reversed(self.by_id), '')) - self._whole_newest
        return len(self.by_id) - self._whole_count < added

    def hear_all(self, message: ros.TaskArray) -> None:
        """Take in a whole list."""
        version = (message.term, message.log_index)
        if version >= self._whole_version:
            self._whole_version = version
            self._awaits_changes = len(message.tasks) > SHORT
            self.by_id = {task.id: task for task in tasks_of(message)}
            self._whole_count = len(self.by_id)
            self._whole_newest = task_number(next(reversed(self.by_id), ''))
            self._put_together()

    def hear_changes(self, message: ros.TaskArray) -> None:
        """Take in what has changed since the last whole list."""
        version = (message.term, message.log_index)
        if version >= self._changed_version:
            self._changed_version = version
            self._changed = {task.id: task for task in tasks_of(message)}
            self._put_together()

    def _put_together(self) -> None:
        """Earlier changes stay: these may have overtaken the whole list that holds those."""
        if self._changed_version > self._whole_version:
            self.by_id = self.by_id | self._changed
