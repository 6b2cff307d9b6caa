# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the waiting tasks that one step considers.

A short backlog is taken whole. Of a long one, a step takes the oldest, the most urgent and the
newest tasks. A window passes over the rest, so that tasks which nobody can do hide no others.

With more than 512 waiting tasks, an auction considers the 128 oldest, the 128 most urgent and the
128 newest, and searches 1,024 more for some that can begin. A task in the middle is therefore
found late if all those before it cannot be done. The limits say what still takes longer with a
backlog.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence

from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import oldest_first
from muster.core.types import TaskId, TaskState

PART = 128
"""Tasks from each end of the backlog, and in the window: those of two full auctions."""
WHOLE = 4 * PART
"""A backlog of up to so many tasks is short."""
SEARCHED = 8 * PART
"""Tasks that one step goes through to fill the window."""


def is_long(ledger: LedgerState) -> bool:
    """Whether a step considers only a part of the waiting tasks."""
    return len(ledger.index.waiting) > WHOLE


def front_of(ledger: LedgerState, each: int = PART) -> Sequence[Task]:
    """Return a short backlog, or so many tasks from each end of a long one, oldest first."""
    return _tasks(ledger, ledger.index.front(each)) if is_long(ledger) else ledger.waiting_tasks()


class Shortlist:
    """Kept by a leader for one term, and by a robot for its work without a leader."""

    def __init__(self, ledger: LedgerState) -> None:
        self._ledger = ledger
        self._window: list[TaskId] = []
        self._passed = ''
        """The youngest task that the window has passed."""
        self.is_partial = False
        """The backlog was long at the last look."""
        self.is_through = False
        """The window has reached the end of a long backlog, and stays there until `rewind`."""

    def rewind(self) -> None:
        """Begin the next pass, if this one is through."""
        if self.is_through:
            self._passed, self.is_through = '', False

    def tasks(self, horizon: float, wanted: Container[TaskId] = ()) -> Sequence[Task]:
        """Return the tasks to consider now, oldest first, with those that they set out with.

        Parameters
        ----------
        horizon : [s] team time by which a task of the window must be able to start.
        wanted : tasks that stay in the window, because they have not had their turn.
        """
        ledger, waiting = self._ledger, self._ledger.index.waiting
        self.is_partial = is_long(ledger)
        if not self.is_partial:
            self._window, self._passed, self.is_through = [], '', False
            return ledger.waiting_tasks()
        self._window = [one for one in self._window if one in wanted and one in waiting]
        if not self.is_through:
            self._fill(horizon)
        chosen = ledger.index.front(PART).union(self._window, waiting.keys() & ledger.turns)
        for group in {ledger.tasks[one].group for one in chosen} - {''}:
            chosen.update(waiting.keys() & ledger.index.groups[group])
        return _tasks(ledger, chosen)

    def _fill(self, horizon: float) -> None:
        tasks, following = self._ledger.tasks, self._ledger.index.waiting_after
        for task in following(self._passed, SEARCHED):
            if len(self._window) >= PART:
                break
            self._passed = task.id
            if task.spec.earliest_start_s <= horizon and all(
                tasks[one].state is not TaskState.PENDING for one in task.spec.predecessors
            ):
                self._window.append(task.id)
        self.is_through = not following(self._passed, 1)


def _tasks(ledger: LedgerState, task_ids: Iterable[TaskId]) -> list[Task]:
    return list(map(ledger.tasks.__getitem__, oldest_first(task_ids)))
