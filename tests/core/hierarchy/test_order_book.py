# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a unit is told to do follows from the ledger, each step once unless it is lost."""

from __future__ import annotations

from muster.core.hierarchy.parent.order_book import RESEND_S, OrderBook
from muster.core.ledger.commands import (
    Award,
    AwardTasks,
    Command,
    EndTask,
    JoinRobot,
    SubmitTask,
    TakeBackTask,
)
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, TaskSpec


def ledger_of_squads(*commands: Command) -> Ledger:
    ledger = Ledger(is_of_units=True)
    for command in (JoinRobot('alpha', 1, 1.0), *commands):
        ledger.apply(command)
    return ledger


def submit(number: int, **fields: object) -> SubmitTask:
    return SubmitTask(f'q{number}', TaskSpec(kind='go_to', **fields), 1.0)  # type: ignore[arg-type]


def give(*task_ids: str) -> AwardTasks:
    return AwardTasks(tuple(Award(one, 1, 'alpha', 1.0, '') for one in task_ids), 2.0)


def test_an_order_is_sent_until_it_is_acknowledged() -> None:
    ledger = ledger_of_squads(submit(1), give('task_0001'))
    book = OrderBook('alpha', 1)
    book.update(ledger)
    first, orders = book.next_steps(10.0)
    assert (first, [one.task_id for one in orders]) == (1, ['task_0001'])
    assert book.next_steps(10.1)[1] == ()
    assert book.next_steps(10.2 + RESEND_S) == (1, orders)
    book.acknowledge(1)
    assert book.next_steps(20.0) == (2, ())


def test_tasks_that_set_out_together_are_ordered_together() -> None:
    later = submit(2, starts_with=('task_0001',))
    ledger = ledger_of_squads(submit(1), later, submit(3), give('task_0001', 'task_0002'))
    book = OrderBook('alpha', 1)
    book.update(ledger)
    _, orders = book.next_steps(10.0)
    assert [(one.task_id, one.company) for one in orders] == [('task_0001', 2), ('task_0002', 1)]
    assert orders[1].spec is not None
    assert orders[1].spec.starts_with == ('task_0001',)


def test_a_task_that_is_taken_back_is_stopped_first_and_then_gone() -> None:
    ledger = ledger_of_squads(submit(1), give('task_0001'))
    book = OrderBook('alpha', 1)
    book.update(ledger)
    book.next_steps(10.0)
    ledger.apply(TakeBackTask('q9', 'task_0001', 3.0))
    book.update(ledger)
    ledger.apply(EndTask('task_0001', 1, 'alpha', Outcome.STOPPED, '', 4.0))
    book.update(ledger)
    _, (stop, gone) = book.next_steps(10.1)
    assert (stop.spec, stop.is_unwanted, stop.is_gone) == (None, True, False)
    assert gone.is_gone


def test_retries_used_up_elsewhere_are_not_given_again() -> None:
    ledger = ledger_of_squads(submit(1, retries=2), give('task_0001'))
    failed = EndTask('task_0001', 1, 'alpha', Outcome.TASK_FAILED, 'stuck', 3.0, failures=2)
    ledger.apply(failed)
    ledger.apply(AwardTasks((Award('task_0001', 2, 'alpha', 1.0, ''),), 4.0))
    book = OrderBook('alpha', 1)
    book.update(ledger)
    _, (order,) = book.next_steps(10.0)
    assert order.spec is not None
    assert order.spec.retries == 0
