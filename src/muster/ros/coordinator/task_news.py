# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a leader tells of its tasks: all of them now and then, and at once what has changed since.

Most tasks of a long list are over and stay as they are. Told whole at each change, five hundred
took 250 kB/s of a network that robots share with their cameras.

Both are latched, and each word on changes holds all that is new since the whole list. So whoever
comes late knows everything, and a word that is lost is made up for by the next one.

A latecomer cannot tell whether there are no changes, or DDS has yet to bring them. So a short
whole list is never followed by changes, and a long one always is: at once, by an empty word.
"""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.ledger.task import Task
from muster.core.types import TaskId

SHORT = 32
"""Lists up to this are always told whole: nobody who reads only those has to wait."""
PER_TASK_S = 0.02
"""[s] that a longer list waits for each of its tasks before it is told whole again. Less: readers
of the whole list are sooner up to date, and it takes more of the network."""


@dataclass(frozen=True)
class News:
    """What is to be told now."""

    tasks: tuple[Task, ...]
    is_whole: bool
    """They are all that there are; otherwise, those changed since the last whole list."""

    @property
    def begins_changes(self) -> bool:
        """An empty word on changes is to follow it."""
        return self.is_whole and len(self.tasks) > SHORT


class TaskNews:
    """What the leader of one group has told of its tasks, and has to tell."""

    def __init__(self) -> None:
        self._term = -1
        self._whole: dict[TaskId, Task] = {}
        self._whole_at = 0.0
        self._changed: tuple[Task, ...] = ()
        self._said = 0
        """Tasks told since the whole list, each as often as it was."""

    def take(self, tasks: tuple[Task, ...], term: int, now: float) -> News | None:
        """What to tell at steady time `now`; None when all is known. Call it at each change, and
        about once a second besides."""
        changed = tuple(task for task in tasks if self._whole.get(task.id) is not task)
        if term == self._term and not changed and len(tasks) == len(self._whole):
            return None
        if term != self._term or self._is_whole_due(len(tasks), len(changed), now):
            self._term = term
            self._whole = {task.id: task for task in tasks}
            self._whole_at = now
            self._changed, self._said = (), 0
            return News(tasks, is_whole=True)
        if changed == self._changed:
            return None
        self._changed = changed
        self._said += len(changed)
        return News(changed, is_whole=False)

    def _is_whole_due(self, count: int, changed: int, now: float) -> bool:
        return (
            min(count, len(self._whole)) <= SHORT
            or now >= self._whole_at + count * PER_TASK_S
            # From here on, telling changes alone costs more than it saves.
            or self._said + changed >= count
        )
