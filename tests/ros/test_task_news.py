# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a leader tells of its tasks, and what those know who listen."""

from __future__ import annotations

import random

import msgspec
import pytest
from muster_msgs.msg import TaskArray

from muster.client.ros.told_tasks import ToldTasks
from muster.core.ledger.task import Task
from muster.core.types import TaskSpec
from muster.ros.base.conversions import task_to_msg
from muster.ros.coordinator.task_news import PER_TASK_S, SHORT, TaskNews

STEP_S = 0.1


class Leader:
    """Changes its tasks and tells of them; the last word of either kind can still be heard."""

    def __init__(self, count: int, term: int = 1) -> None:
        self.tasks: dict[str, Task] = {}
        self.term = term
        self.told = 0
        """Tasks, each as often as it was."""
        self._index = 0
        self._now = 0.0
        self._news = TaskNews()
        self.latched: dict[bool, TaskArray] = {}
        self.change(*(f'task_{number}' for number in range(count)))

    def change(self, *names: str) -> None:
        """Some tasks are changed, or new; then a moment passes."""
        for name in names:
            known = self.tasks.get(name) or Task(
                id=name, request_id=name, spec=TaskSpec(kind='go_to')
            )
            self.tasks[name] = msgspec.structs.replace(known, attempt=known.attempt + 1)
            self._index += 1
        news = self._news.take(tuple(self.tasks.values()), self.term, self._now)
        self._now += STEP_S
        if news is not None:
            self.told += len(news.tasks)
            if news.begins_changes:
                self.latched[False] = TaskArray(term=self.term, log_index=self._index)
            self.latched[news.is_whole] = TaskArray(
                term=self.term,
                log_index=self._index,
                tasks=[task_to_msg(task) for task in news.tasks],
            )

    @property
    def whole_list(self) -> dict[str, int]:
        return {task.id: task.attempt for task in self.latched[True].tasks}

    def heard_by(self, listener: ToldTasks, *, changes_first: bool = False) -> None:
        for is_whole in sorted(self.latched, reverse=not changes_first):
            hear = listener.hear_all if is_whole else listener.hear_changes
            hear(self.latched[is_whole])

    @property
    def truth(self) -> dict[str, int]:
        return {task.id: task.attempt for task in self.tasks.values()}


def known_to(listener: ToldTasks) -> dict[str, int]:
    return {name: task.attempt for name, task in listener.by_id.items()}


@pytest.mark.parametrize('count', [3, 60])
def test_whoever_comes_late_or_misses_words_knows_every_task(count: int) -> None:
    rng = random.Random(count)
    leader = Leader(count)
    forgetful = ToldTasks()
    for step in range(60):
        names = rng.choices([*leader.tasks], k=rng.randrange(3))
        leader.change(*names, *([f'new_{step}'] if rng.random() < 0.1 else []))
        late = ToldTasks()
        leader.heard_by(late, changes_first=rng.random() < 0.5)
        assert known_to(late) == leader.truth
        if rng.random() < 0.2:
            leader.heard_by(forgetful)
            assert known_to(forgetful) == leader.truth


def test_a_new_leader_is_believed_whatever_a_former_one_said_last() -> None:
    former, leader = Leader(50, term=1), Leader(45, term=2)
    former.change('task_7')
    leader.change('task_8')
    for order in ((former, leader), (leader, former)):
        listener = ToldTasks()
        for one in order:
            one.heard_by(listener)
        assert known_to(listener) == leader.truth


def test_a_leader_that_is_elected_again_tells_all_again() -> None:
    leader = Leader(50)
    leader.term = 3
    leader.change()
    listener = ToldTasks()
    leader.heard_by(listener)
    assert listener.term == 3


@pytest.mark.parametrize(('count', 'suffices'), [(SHORT, True), (SHORT + 1, False)])
def test_a_whole_list_alone_is_believed_only_if_it_is_up_to_date(
    count: int, suffices: bool
) -> None:
    leader, late = Leader(count), ToldTasks()
    late.hear_all(leader.latched[True])
    assert (late.term == leader.term) is suffices
    leader.heard_by(late)
    assert late.term == leader.term
    leader.change('one_more')
    assert (leader.whole_list == leader.truth) is suffices


def test_no_task_falls_back_when_changes_overtake_their_whole_list() -> None:
    leader, listener = Leader(50), ToldTasks()
    leader.change('task_7')
    leader.heard_by(listener)
    leader.term = 2
    leader.change()
    listener.hear_changes(leader.latched[False])
    assert known_to(listener) == leader.truth


def test_short_lists_are_whole_at_once_and_long_ones_soon() -> None:
    short, long = Leader(SHORT), Leader(50)
    for leader in (short, long):
        leader.change('task_1')
    assert short.whole_list == short.truth
    assert long.whole_list != long.truth
    for _ in range(round(50 * PER_TASK_S / STEP_S)):
        long.change()
    assert long.whole_list == long.truth


@pytest.mark.parametrize('at_once', [1, 20])
def test_a_long_list_is_told_in_small_parts(at_once: int) -> None:
    leader = Leader(500)
    leader.told = 0
    for step in range(100):
        leader.change(*(f'task_{(step * at_once + one) % 500}' for one in range(at_once)))
    assert leader.told < 100 * 500 / 3


def test_a_task_that_ends_and_is_dropped_between_two_looks_leaves_the_list() -> None:
    leader = Leader(2)
    del leader.tasks['task_0']
    leader.change()
    assert [task.id for task in leader.latched[True].tasks] == ['task_1']
