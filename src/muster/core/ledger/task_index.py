# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the few open tasks that a periodic look is about, without going through the backlog."""

from __future__ import annotations

from bisect import bisect_left, insort
from collections import Counter
from collections.abc import Iterator

from muster.core.ledger.task import Task
from muster.core.missions import CLEANUP_OF
from muster.core.queues import HIGH_PRIORITY
from muster.core.types import TEAM, TaskId, TaskState

SCHEDULE = 'schedule'
"""The label that names the schedule which has made a task."""
LINKED, URGENT, RESTORED = 'linked', 'urgent', 'restored'
"""A task names others or is the team's own; has a high priority; may have been done."""


class TaskIndex:
    """Follows all tasks of a ledger. Results come oldest first."""

    def __init__(self) -> None:
        self.counts: Counter[TaskState] = Counter()
        self._tasks: dict[TaskId, Task] = {}
        self._marked: dict[object, set[TaskId]] = {}
        self._special: set[TaskId] = set()
        """The tasks that may have a mark or a deadline. Most have neither."""
        self._deadlines: list[tuple[float, TaskId]] = []

    def put(self, task: Task) -> None:
        old, spec = self._tasks.get(task.id), task.spec
        if old is not None:
            self.counts[old.state] -= 1
            if task.id in self._special:
                self._unmark(old)
        self.counts[task.state] += 1
        self._tasks[task.id] = task
        is_linked = spec.predecessors or spec.starts_with or spec.requester == TEAM
        is_pressing = spec.deadline_s or spec.priority >= HIGH_PRIORITY
        if is_linked or is_pressing or spec.labels or task.is_interrupted:
            self._special.add(task.id)
            for mark in _marks(task):
                self._marked.setdefault(mark, set()).add(task.id)
            if _may_expire(task):
                insort(self._deadlines, (spec.deadline_s, task.id))

    def remove(self, task_id: TaskId) -> None:
        if (task := self._tasks.pop(task_id, None)) is not None:
            self.counts[task.state] -= 1
            self._unmark(task)

    def _unmark(self, task: Task) -> None:
        task_id = task.id
        self._special.discard(task_id)
        for mark in _marks(task):
            self._marked[mark].remove(task_id)
            if not self._marked[mark]:
                del self._marked[mark]
        if _may_expire(task):
            del self._deadlines[bisect_left(self._deadlines, (task.spec.deadline_s, task_id))]

    def count(self, mark: str) -> int:
        return len(self._marked.get(mark, ()))

    def marked(self, mark: object) -> list[Task]:
        """Return the open tasks that are `LINKED`, `URGENT` or `RESTORED`."""
        if mark not in self._marked:
            return []
        return [self._tasks[one] for one in sorted(sorted(self._marked[mark]), key=len)]

    def labelled(self, name: str, value: str) -> list[Task]:
        """Return the open tasks with a label `SCHEDULE` or `CLEANUP_OF`."""
        return self.marked((name, value))

    def overdue(self, at: float) -> list[Task]:
        """Return the pending tasks whose hard deadline has passed, by deadline."""
        passed = self._deadlines[: bisect_left(self._deadlines, (at, ''))]
        return [self._tasks[task_id] for _, task_id in passed]


def _marks(task: Task) -> Iterator[object]:
    spec = task.spec
    if task.state.is_final:
        return
    if spec.predecessors or spec.starts_with or spec.requester == TEAM:
        yield LINKED
    if spec.priority >= HIGH_PRIORITY:
        yield URGENT
    if task.may_have_been_done:
        yield RESTORED
    for name in (SCHEDULE, CLEANUP_OF):
        if name in spec.labels:
            yield name, spec.labels[name]


def _may_expire(task: Task) -> bool:
    is_hard = task.spec.deadline_s > 0 and not task.spec.deadline_is_soft
    return is_hard and task.state is TaskState.PENDING and not task.is_interrupted
