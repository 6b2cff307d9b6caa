# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I2: a task whose submission was acknowledged is in the ledger for ever, and comes to an end.

A task that is still open breaks it only in a run that ended regularly. In one that a time limit
or an error cut short, the task is merely not done.
"""

from __future__ import annotations

from collections import Counter

from muster.core.types import TaskId, TaskState
from muster.invariants.record import REQUEST_ANSWERED, RUN_ENDED, History, Record, ledger_of
from muster.invariants.verdict import Offence, Verdict

_FINAL_EVENTS = {
    'task_done': TaskState.DONE.name,
    'task_failed': TaskState.FAILED.name,
    'task_cancelled': TaskState.CANCELLED.name,
}


def loss_of(state: TaskState | None, detail: str, may_be_open: bool) -> str:
    """Judge an acknowledged task by its last entry in the ledger. Empty if nothing is wrong."""
    if state is None:
        return 'acknowledged, but not in the ledger'
    if not (state.is_final or may_be_open):
        return f'still {state.name} at the end: {detail}'.rstrip(': ')
    return 'FAILED without a reason' if state is TaskState.FAILED and not detail else ''


def check_nothing_lost(history: History) -> Verdict:
    """Check I2: every acknowledged task is in the ledger, final, with a reason if it failed, and
    stays so."""
    acknowledged: dict[TaskId, Record] = {}
    finals: dict[TaskId, Record] = {}
    offences = []
    for record in history:
        if _is_acknowledgement(record):
            acknowledged.setdefault(record.task_id, record)
        if record.kind in _FINAL_EVENTS:
            before = finals.setdefault(record.task_id, record)
            if before.kind != record.kind:
                offences.append(
                    Offence(
                        f'{record.task_id}: {before.kind}, then {record.kind}', (before, record)
                    )
                )
    ledger = ledger_of(history)
    is_cut_short = any(record.kind == RUN_ENDED and record.detail for record in history)
    if not ledger and acknowledged:
        offences.append(Offence('the run ended without a ledger: no leader told it'))
    for task_id, answer in acknowledged.items() if ledger else ():
        task, told = ledger.get(task_id), finals.get(task_id)
        state, detail = (TaskState[task.state], task.detail) if task else (None, '')
        if loss := loss_of(state, detail, is_cut_short):
            offences.append(Offence(f'{task_id}: {loss}', (answer,)))
        if task and told and _FINAL_EVENTS[told.kind] != task.state:
            offences.append(
                Offence(f'{task_id}: {told.kind}, but {task.state} in the ledger', (told,))
            )
    states = Counter(ledger[task].state for task in acknowledged if task in ledger)
    tally = ', '.join(f'{count} {state}' for state, count in sorted(states.items()))
    return Verdict(
        invariant='I2',
        promise='nothing lost',
        checked=len(acknowledged),
        evidence=f'{len(acknowledged)} acknowledged: {tally or "none ended"}',
        offences=tuple(offences),
    )


def _is_acknowledgement(record: Record) -> bool:
    return (
        record.kind == REQUEST_ANSWERED
        and bool(record.data.get('accepted'))
        and record.data.get('operation', 'submit') == 'submit'
    ) or record.kind == 'task_submitted'
