# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the ledger need not hold any more.

A ledger that forgets nothing grows with every task that was ever done, and with it snapshots,
lists of tasks, and the time that a new leader takes to tell them.

The leader removes tasks that ended more than ten minutes ago, except the newest 500 and those that
open tasks depend on. The archives keep them, and `--after` may still name them, because the ledger
remembers the newest 20,000 that failed or were cancelled. Removal is a log entry, so replicas with
different settings cannot diverge.

A request id is recognised while its task is open and for `request_days` afterwards, for at most
250,000 requests about tasks and 20,000 others. A report that only renews a station's state is
neither counted nor archived.
"""

from __future__ import annotations

from itertools import islice

from muster.core.ledger import requests
from muster.core.ledger.commands import ApplyRequest, ForgetTasks, RefuseRequest
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import unattended
from muster.core.ledger.loads.retention import MOST_STRAYS, archive_loads
from muster.core.ledger.receipts import Receipts, task_number
from muster.core.ledger.section import KEPT, Field, Scope, Section, fields, keyed_field
from muster.core.ledger.state import Applied, LedgerState, Outcomes
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import HAND_OVER
from muster.core.time_steps import time_ago
from muster.core.types import Response, TaskState

ANSWERS = 10
"""Full answers to requests that are kept for each task that is; older ones become receipts."""
MOST_RENEWALS = 2048
"""Whose ids are recognised: a quarter of an hour of ten stations."""
MOST_UNDONE = 20_000
"""Failed and cancelled tasks whose outcome is remembered after they are dropped."""


def forget(state: LedgerState, command: ForgetTasks) -> Applied:
    """Drop tasks that have been over for long, and the oldest answers to requests."""
    keeps_receipts = command.remember_s > 0
    old = long_over(state, command.keep, command.before)
    state.outcomes = _with_outcomes(state, old) if keeps_receipts else None
    state.drop([task.id for task in old])

    def may_go(answer: Response) -> bool:
        task = state.tasks.get(answer.task_id)
        return task is None or (keeps_receipts and task.request_id != answer.request_id)

    surplus = max(len(state.requests) - ANSWERS * command.keep, 0)
    for answer in list(islice(filter(may_go, state.requests.values()), surplus)):
        del state.requests[answer.request_id]
        work = state.work_digests.pop(answer.request_id, 0)
        if keeps_receipts:
            state.receipts.add(answer, work, command.at)
    if keeps_receipts:
        state.receipts.expire(time_ago(command.at, command.remember_s, state.time_steps))
    return Applied(tuple(archive_loads(state, old)))


def note_renewal(state: LedgerState, request_id: str, work: int) -> None:
    """Remember a routine request for a short while, without displacing any other."""
    state.renewals[request_id] = work
    if len(state.renewals) > MOST_RENEWALS:
        del state.renewals[next(iter(state.renewals))]


def _with_outcomes(state: LedgerState, old: list[Task]) -> Outcomes:
    """The outcomes of dropped tasks, with those that are about to be dropped."""
    known = state.outcomes or Outcomes(task_number(state.forgotten.newest))
    undone = known.undone | {
        task_number(task.id): task.state for task in old if task.state is not TaskState.DONE
    }
    numbers = sorted(undone)
    after = max((known.after, *numbers[:-MOST_UNDONE]))
    return Outcomes(after, {number: undone[number] for number in numbers if number > after})


def long_over(state: LedgerState, keep: int, before: float) -> list[Task]:
    """Tasks that nothing depends on any more, oldest first.

    All but the newest `keep` of those that have ended, if they ended before that node time [s],
    and no task that is open names them or was to set out with them.
    """
    index = state.index
    amended = [task.amended for task in state.held_tasks() if task.amended]
    needed = {one for spec in amended for one in (*spec.predecessors, *spec.starts_with)}
    needed.update(
        x for one in index.marked(HAND_OVER) if one.hand_over for x in one.hand_over.parts
    )
    needed.update(state.stopping)
    if len(state.tasks) > keep:
        strays = [task.id for task, _ in unattended(state) if not task.order]
        needed.update(strays[-MOST_STRAYS:] if state.all_have(Feature.LOAD_TABLE) else strays)
    ended = state.ended_tasks()
    return [
        task
        for task in ended[: max(len(ended) - keep, 0)]
        if task.ended_at < before
        and not (task.id in needed or task.id in index.successors or task.id in index.partners)
        and not (task.group and state.setting_out_with(task))
    ]


SECTION = Section(
    'requests',
    Scope.EACH,
    fields=(
        keyed_field('requests', KEPT, lambda answer: answer.request_id),
        Field('receipts', KEPT, Receipts.pack, Receipts),
        *fields(KEPT, 'work_digests', 'renewals', 'outcomes', 'forgotten'),
    ),
    rules={
        ForgetTasks: forget,
        RefuseRequest: requests.refuse,
        ApplyRequest: lambda state, one: requests.rule(one.request, state, one.at),
    },
    renamed=None,
    time_stepped=None,  # `time_ago` allows for corrections.
    restored=None,
)
