# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps what a failed or cancelled task knew for its revival, and passes late news on to that."""

from __future__ import annotations

from typing import Any

from muster.core.ledger.cargo import with_late_report
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.loads.releases import follow_release, forget_searches, is_late_release
from muster.core.ledger.missions import end_step, set_step_status
from muster.core.ledger.state import Change, JobRecord, LedgerState
from muster.core.ledger.task import LastJob, Task
from muster.core.loads import DROP, HANDLING, TRANSFERS
from muster.core.stations import StationCommand
from muster.core.types import Cargo, StepStatus, TaskResult, TaskState

UNDONE = (TaskState.FAILED, TaskState.CANCELLED)


def heir_of(state: LedgerState, task: Task) -> Task | None:
    """Return the task in which the work of an ended one has gone on last, if any."""
    heir = None
    while task.revived_as and task.revived_as in state.tasks:
        task = heir = state.tasks[task.revived_as]
    return heir


def has_undoing_clean_up(task: Task) -> bool:
    """Return whether the clean-up of an ended mission takes loads or runs machines."""
    steps = task.spec.on_cancel if task.state is TaskState.CANCELLED else task.spec.on_failure
    return any(step.command or (step.kind in HANDLING and step.kind != DROP) for step in steps)


def keep_job(state: LedgerState, task: Task, job: JobRecord | None) -> None:
    """Keep the record of a task whose claims end."""
    if job is not None and task.state in UNDONE and state.all_have(Feature.KEPT_FACTS):
        done = tuple(one for one in job.visits if one.is_over)
        if done or job.aboard:
            state.annotate(task.id, last_job=LastJob(done, job.aboard))


def pass_report_on(state: LedgerState, task: Task, report: Cargo) -> list[Change]:
    """A robot may report on its load after its task was revived."""
    if (heir := heir_of(state, task)) is None or has_undoing_clean_up(task):
        return []
    state.loads.pass_on(newest_of(task), task.id, heir.id)
    if is_late := is_late_release(state, heir, report):
        forget_searches(state, heir, report)
    known = with_late_report(state.tasks[heir.id], report)
    heir = state.move(known, known.state, detail=known.detail)
    return follow_release(state, heir, report, is_late)


def note_late_outcome(
    state: LedgerState,
    task: Task,
    command: StationCommand,
    outcome: str,
    values: dict[str, Any] | None,
) -> list[Change]:
    """Record that the command of an ended task was done, or was never sent.

    Parameters
    ----------
    command : as it was before this outcome.
    """
    if task.state not in UNDONE or not state.all_have(Feature.KEPT_FACTS):
        return []
    is_unsent = (command.state, outcome) == ('pending', 'failed') and not command.is_repeat
    if not (is_unsent or outcome == 'done'):
        return []
    late = {command.step - 1: None if is_unsent else TaskResult(values or {})}
    last = heir_of(state, task) or task
    if not last.state.is_final:
        return end_late_steps(state, last, late)
    state.annotate(last.id, late_steps=(last.late_steps or {}) | late)
    return []


def end_late_steps(
    state: LedgerState, heir: Task, late: dict[int, TaskResult | None]
) -> list[Change]:
    """Spare people the question whether those commands were done. Only a person can say where the
    load of a transfer has gone."""
    changes = []
    for index, result in late.items():
        heir = state.tasks[heir.id]
        step = heir.spec.steps[index] if index < len(heir.spec.steps) else None
        if step is None or step.status != StepStatus.STARTED:
            continue
        if result is None:
            set_step_status(state, heir, index, '')
        elif step.transfer not in TRANSFERS:
            at = state.last_stamp
            changes += end_step(state, heir, index, StepStatus.DONE, at, result.values)
    return changes
