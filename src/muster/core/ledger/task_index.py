# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All that is derived from a ledger's tasks, so that no question goes through the backlog.

Nothing here is stored. It follows from the present tasks alone, whatever led to them.
"""

from __future__ import annotations

import math
from bisect import bisect_left, bisect_right, insort
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from itertools import chain, islice
from operator import attrgetter, itemgetter
from typing import TypeAlias

from muster.core.ledger.ranking.inheritance import Inheritance
from muster.core.ledger.task import Task
from muster.core.missions import CLEANUP_OF
from muster.core.queues import HIGH_PRIORITY
from muster.core.types import TEAM, RobotId, TaskId, TaskState

SCHEDULE = 'schedule'
"""The label that names the schedule which has made a task."""
OWN, URGENT, TIMED, RESTORED = 'own', 'urgent', 'timed', 'restored'
"""A task is the team's own; has a high priority; has a deadline; may have been done."""
HAND_OVER, LOADED, TOGETHER = 'hand_over', 'loaded', 'together'
"""A task is a part of a hand-over; has reports of loads; may take several robots at once."""
FAILING = 'failing'
"""See `Task.keeps_failing`."""
ROUND = 'round'
"""A task waits for the order of its stops."""
UNDONE = (TaskState.FAILED, TaskState.CANCELLED)

Age: TypeAlias = tuple[int, TaskId]
_Turn: TypeAlias = tuple[int, float, int, TaskId]
_Sets: TypeAlias = dict[str, dict[TaskId, None]]
_ID = itemgetter(-1)
_PASSED_ON = attrgetter('spec.priority', 'spec.deadline_s', 'spec.predecessors', 'is_interrupted')


class TaskIndex:
    """Holds the tasks of a ledger. Lists come oldest first."""

    def __init__(self) -> None:
        self.tasks: dict[TaskId, Task] = {}
        self.open: dict[TaskId, Task] = {}
        self.ended: dict[TaskId, Task] = {}
        self.counts: Counter[TaskState] = Counter()
        self.waiting: dict[TaskId, _Turn] = {}
        """The tasks that an auction may offer."""
        self.held: dict[RobotId, dict[TaskId, None]] = {}
        self.paths: dict[RobotId, tuple[tuple[TaskId, ...], tuple[Task, ...]]] = {}
        """What `held_by` last said, by robot, with the path from which it followed."""
        self.groups: dict[TaskId, tuple[TaskId, ...]] = {}
        self.successors: _Sets = {}
        """The open tasks that name a task as a predecessor."""
        self.partners: _Sets = {}
        """Likewise in `starts_with`."""
        self.inheritance = Inheritance(self.open, self.successors)
        self._by_age: list[Age] = []
        self._by_turn: list[_Turn] = []
        self._marked: _Sets = {}
        self._marks: dict[TaskId, list[str]] = {}
        """Of the open tasks that may have links, marks or a deadline. Most have none."""
        self._deadlines: list[tuple[float, TaskId]] = []
        self._dependants: _Sets = {}
        """The successors that fail with a task: those that are pending and not interrupted."""
        self._undone: dict[TaskId, None] = {}
        """The failed and cancelled tasks that have dependants."""

    def put(self, task: Task, is_withheld: bool = False) -> None:
        """Add or replace a task. One that waits for a station is withheld from auctions."""
        task_id, spec, old = task.id, task.spec, self.tasks.get(task.id)
        if old is not None:
            self._withdraw(old)
        self.tasks[task_id] = task
        self.counts[task.state] += 1
        if task.group and (old is None or old.group != task.group):
            self.groups[task.group] = tuple(sorted({*self.groups.get(task.group, ()), task_id}))
        was_open, is_open = task_id in self.open, not task.state.is_final
        if is_open:
            self.open[task_id] = task
            is_linked = spec.predecessors or spec.starts_with or spec.requester == TEAM
            is_pressing = spec.deadline_s or spec.priority >= HIGH_PRIORITY
            is_special = task.is_interrupted or task.loads or task.group or spec.robots_needed > 1
            is_withheld = is_withheld or spec.any_order
            is_special = is_special or spec.any_order
            if is_linked or is_pressing or is_special or spec.labels or task.setbacks:
                self._mark(task)
            if task.state is TaskState.PENDING and not (task.is_interrupted or is_withheld):
                self._queue(task)
            for robot in task.crew:
                if task.is_at_work(robot):
                    self.held.setdefault(robot, {})[task_id] = None
                    self.paths.pop(robot, None)
        else:
            self.open.pop(task_id, None)
            self.ended[task_id] = task
        if spec.predecessors or task_id in self.successors or self.inheritance.found:
            self._follow_links(old if was_open else None, task)

    def remove(self, task_id: TaskId) -> Task:
        """Remove a task that has ended."""
        task = self.tasks.pop(task_id)
        self._withdraw(task)
        if mates := tuple(one for one in self.groups.pop(task.group, ()) if one != task_id):
            self.groups[task.group] = mates
        return task

    def count(self, mark: str) -> int:
        return len(self._marked.get(mark, ()))

    def marked(self, mark: str, most: int | None = None) -> list[Task]:
        """Return the open tasks with a mark, or at most so many of them."""
        if mark not in self._marked:
            return []
        return [self.tasks[one] for one in oldest_first(islice(self._marked[mark], most))]

    def labelled(self, name: str, value: str) -> list[Task]:
        """Return the open tasks with a label `SCHEDULE` or `CLEANUP_OF`."""
        return self.marked(f'{name}={value}')

    def doomed(self, most: int) -> list[Task]:
        """Return some of the pending tasks whose predecessor has failed or was cancelled."""
        found = islice(chain.from_iterable(map(self._dependants.__getitem__, self._undone)), most)
        return [self.tasks[one] for one in oldest_first(set(found))] if self._undone else []

    def overdue(self, at: float, most: int) -> list[Task]:
        """Return the first pending tasks whose hard deadline has passed, by deadline."""
        passed = self._deadlines[: min(bisect_left(self._deadlines, (at, '')), most)]
        return [self.tasks[task_id] for _, task_id in passed]

    def waiting_after(self, task_id: TaskId, most: int) -> tuple[Task, ...]:
        """Return the next waiting tasks that are younger than one, which may be empty."""
        start = bisect_right(self._by_age, (len(task_id), task_id))
        return tuple(map(self.tasks.__getitem__, map(_ID, self._by_age[start : start + most])))

    def front(self, each: int) -> set[TaskId]:
        """Return so many each of the oldest, the most urgent and the newest waiting tasks."""
        ends = (*self._by_age[:each], *self._by_turn[:each], *self._by_age[-each:])
        return set(map(_ID, ends))

    def _withdraw(self, task: Task) -> None:
        self.counts[task.state] -= 1
        self.ended.pop(task.id, None)
        for robot in task.crew:
            self.held.get(robot, {}).pop(task.id, None)
            self.paths.pop(robot, None)
        if task.id in self.waiting:
            self._unqueue(task.id)
        if task.id in self._marks:
            _discard(self._marked, self._marks.pop(task.id), task.id)
            _discard(self.successors, task.spec.predecessors, task.id)
            _discard(self.partners, task.spec.starts_with, task.id)
            _discard(self._dependants, task.spec.predecessors, task.id)
            self._note_outcomes(task.spec.predecessors)
            if _may_expire(task):
                del self._deadlines[bisect_left(self._deadlines, (task.spec.deadline_s, task.id))]

    def _mark(self, task: Task) -> None:
        marks = self._marks[task.id] = list(_marks(task))
        _add(self._marked, marks, task.id)
        _add(self.successors, task.spec.predecessors, task.id)
        _add(self.partners, task.spec.starts_with, task.id)
        if _may_fail(task):
            _add(self._dependants, task.spec.predecessors, task.id)
        if _may_expire(task):
            insort(self._deadlines, (task.spec.deadline_s, task.id))

    def _queue(self, task: Task) -> None:
        urgency, age = self.inheritance.found.get(task.id, task.spec), (len(task.id), task.id)
        turn = self.waiting[task.id] = (-urgency.priority, urgency.deadline_s or math.inf, *age)
        insort(self._by_turn, turn)
        insort(self._by_age, age)

    def _unqueue(self, task_id: TaskId) -> None:
        turn = self.waiting.pop(task_id)
        del self._by_turn[bisect_left(self._by_turn, turn)]
        del self._by_age[bisect_left(self._by_age, turn[2:])]

    def _note_outcomes(self, task_ids: Iterable[TaskId]) -> None:
        for one in task_ids:
            if one in self._dependants and one in self.tasks and self.tasks[one].state in UNDONE:
                self._undone[one] = None
            else:
                self._undone.pop(one, None)

    def _follow_links(self, was: Task | None, task: Task) -> None:
        """Pass a change on to the neighbours of a task. `was` is None unless it was open."""
        self._note_outcomes((task.id, *task.spec.predecessors))
        if was is None or task.id not in self.open or _PASSED_ON(was) != _PASSED_ON(task):
            for one in self.inheritance.follow(task.id, was):
                if one in self.waiting:
                    self._unqueue(one)
                    self._queue(self.tasks[one])


def oldest_first(task_ids: Iterable[TaskId]) -> list[TaskId]:
    """Sort tasks as they were made: their ids count."""
    return sorted(sorted(task_ids), key=len)


def _marks(task: Task) -> Iterator[str]:
    spec = task.spec
    if spec.requester == TEAM:
        yield OWN
    if spec.priority >= HIGH_PRIORITY:
        yield URGENT
    if spec.deadline_s:
        yield TIMED
    if task.hand_over:
        yield HAND_OVER
    if task.loads:
        yield LOADED
    if task.group or spec.robots_needed > 1:
        yield TOGETHER
    if task.may_have_been_done:
        yield RESTORED
    if spec.any_order and task.state is TaskState.PENDING:
        yield ROUND
    if task.keeps_failing:
        yield FAILING
    for name in (SCHEDULE, CLEANUP_OF):
        if name in spec.labels:
            yield f'{name}={spec.labels[name]}'


def _may_fail(task: Task) -> bool:
    return task.state is TaskState.PENDING and not task.is_interrupted


def _may_expire(task: Task) -> bool:
    return task.spec.deadline_s > 0 and not task.spec.deadline_is_soft and _may_fail(task)


def _add(sets: _Sets, keys: Collection[str], task_id: TaskId) -> None:
    for key in keys:
        sets.setdefault(key, {})[task_id] = None


def _discard(sets: _Sets, keys: Collection[str], task_id: TaskId) -> None:
    for key in sets.keys() & keys:
        sets[key].pop(task_id, None)
        if not sets[key]:
            del sets[key]
