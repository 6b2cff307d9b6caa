# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work that is long over leaves the ledger, and nothing that anybody still needs does."""

from __future__ import annotations

import pytest

from muster.core.ledger.commands import FailTask, ForgetTasks, SubmitTask
from muster.core.ledger.ledger import outline_of
from muster.core.types import ProtocolError, TaskState

from .stage import Stage, name, spec

LATER = 1000.0


def done(stage: Stage, *numbers: int) -> None:
    for number in numbers:
        stage.award(number, 'a')
        stage.begin(number, 'a')
        stage.end(number, 'a')


def test_the_newest_that_ended_stay_and_all_still_count() -> None:
    stage = Stage()
    for _ in range(5):
        stage.submit()
    done(stage, 1, 2, 4)
    stage.cancel(3)
    stage.do(ForgetTasks(keep=2, before=LATER))
    assert list(stage.ledger.tasks) == [name(3), name(4), name(5)]
    counts = stage.ledger.count_tasks()
    assert counts == {TaskState.DONE: 3, TaskState.CANCELLED: 1, TaskState.PENDING: 1}
    assert stage.ledger.has_forgotten(name(1))
    assert not stage.ledger.has_forgotten(name(4))
    assert not stage.ledger.has_forgotten(name(6))


def test_an_outline_has_the_tasks_and_their_count_but_no_answers() -> None:
    stage = Stage()
    for _ in range(3):
        stage.submit()
    done(stage, 1)
    stage.do(ForgetTasks(keep=0, before=LATER, remember_s=LATER))
    outline = outline_of(stage.ledger.encode())
    assert (outline.tasks_made, outline.open_tasks()) == (3, stage.ledger.open_tasks())
    assert stage.ledger.answer_to('q1') and not outline.answer_to('q1')
    with pytest.raises(ProtocolError):
        outline_of(stage.ledger.encode()[:-1])


def test_no_id_is_given_twice() -> None:
    stage = Stage()
    stage.submit()
    stage.cancel(1)
    stage.do(ForgetTasks(keep=0, before=LATER))
    stage.submit()
    assert list(stage.ledger.tasks) == [name(2)]


def test_what_ended_lately_stays() -> None:
    stage = Stage()
    stage.submit()
    done(stage, 1)
    ended_at = stage[1].ended_at
    stage.do(ForgetTasks(keep=0, before=ended_at))
    assert list(stage.ledger.tasks) == [name(1)]
    stage.do(ForgetTasks(keep=0, before=ended_at + 1.0))
    assert not stage.ledger.tasks


def test_what_an_open_task_waits_for_stays() -> None:
    stage = Stage()
    stage.submit()
    stage.submit(predecessors=(name(1),))
    done(stage, 1)
    stage.do(ForgetTasks(keep=0, before=LATER))
    assert list(stage.ledger.tasks) == [name(1), name(2)]
    done(stage, 2)
    stage.do(ForgetTasks(keep=0, before=LATER))
    assert not stage.ledger.tasks


def test_requests_are_answered_from_memory_for_longer_than_their_tasks_are_known() -> None:
    stage = Stage()
    submitted = [SubmitTask(f'q{number}', spec(), at=1.0) for number in range(1, 16)]
    for number, command in enumerate(submitted, 1):
        stage.do(command)
        stage.do(FailTask(name(number), 0, 'why not', at=2.0))
    stage.do(ForgetTasks(keep=1, before=LATER))
    assert list(stage.ledger.tasks) == [name(15)]
    again = [stage.ledger.apply(command).response for command in reversed(submitted)]
    assert [one.task_id for one in again[:10]] == [name(number) for number in range(15, 5, -1)]
    assert again[10].task_id == name(16), 'it was forgotten, and is asked for anew'


def test_nothing_waits_for_a_task_that_was_forgotten_while_it_was_asked_for() -> None:
    stage = Stage()
    stage.submit()
    stage.cancel(1)
    stage.do(ForgetTasks(keep=0, before=LATER))
    answer = stage.ledger.apply(SubmitTask('late', spec(predecessors=(name(1),)), at=1.0)).response
    assert answer is not None and not answer.accepted
    assert answer.reason.startswith("predecessors: there is no task 'task_0001'")
    assert not stage.ledger.tasks
