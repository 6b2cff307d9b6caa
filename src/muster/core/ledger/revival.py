# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Revives a failed or cancelled task, with the successors that have failed because of it.

An ended task stays as it is, because clients rely on that. Its work goes on in a new task with the
label `revives`. A mission goes on where a takeover would. A `once` step or a command that has
begun and is not done gets an unknown outcome, so a person decides whether it is repeated (I18).
"""

from __future__ import annotations

from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger.missions import next_attempt
from muster.core.ledger.receipts import task_number
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import DROP, HANDLING
from muster.core.missions import REVIVES
from muster.core.types import Revive, Step, StepStatus, TaskId, TaskState

UNDONE = (TaskState.FAILED, TaskState.CANCELLED)


@rule.register(Revive)
def revive(request: Revive, state: LedgerState, at: float) -> Applied:
    """Answer with the new task."""
    if (task := state.tasks.get(request.task_id)) is None:
        reason = f'there is no task {request.task_id!r} in the ledger; submit an archived one anew'
        return reject(state, request.request_id, reason, code=refusals.NOT_FOUND)
    heirs = {
        x.spec.labels[REVIVES]: x.id for x in state.tasks.values() if REVIVES in x.spec.labels
    }
    if reason := _reason_not_to(state, task, heirs):
        return reject(state, request.request_id, reason, task.id)
    made = [_renew(state, task, request.request_id, heirs, at)]
    revived = {task.id}
    # A predecessor is always older than its successors.
    for one in sorted(state.tasks.values(), key=lambda one: task_number(one.id)):
        has_followed = one.state is TaskState.FAILED and revived.intersection(
            one.spec.predecessors
        )
        if has_followed and not _reason_not_to(state, one, heirs):
            made.append(_renew(state, one, f'revive:{one.id}', heirs, at))
            revived.add(one.id)
    first, *others = (
        Change('task_submitted', x.id, data={'kind': x.spec.kind, 'request_id': x.request_id})
        for x in made
    )
    accepted = accept(state, request.request_id, first.task_id, first)
    return replace(accepted, changes=(*accepted.changes, *others))


def _reason_not_to(state: LedgerState, task: Task, heirs: dict[TaskId, TaskId]) -> str:
    if task.state not in UNDONE:
        return f'{task.id} is {task.state.name}; only a failed or cancelled task can be revived'
    if task.id in heirs:
        return f'{task.id} goes on as {heirs[task.id]} already; revive that if it has ended'
    if task.hand_over or task.group or task.spec.starts_with:
        return f'{task.id} sets out with other tasks; submit them anew'
    if _is_undone(state, task):
        return f'the clean-up of {task.id} may undo the steps that it has done; submit it anew'
    for before in task.spec.predecessors:
        if state.state_of(newest := _newest(before, heirs)) in UNDONE:
            return f'its predecessor {newest} was not done; revive that, which revives this too'
    return ''


def _is_undone(state: LedgerState, task: Task) -> bool:
    """Whether a mission would skip steps, although its clean-up takes loads or runs machines."""
    steps = task.spec.on_cancel if task.state is TaskState.CANCELLED else task.spec.on_failure
    undoes = any(step.command or (step.kind in HANDLING and step.kind != DROP) for step in steps)
    return undoes and next_attempt(task, None, state)[0].first_step > 0


def _newest(task_id: TaskId, heirs: dict[TaskId, TaskId]) -> TaskId:
    """A user's label may point anywhere, so only later tasks count."""
    while task_number(heirs.get(task_id, '')) > task_number(task_id):
        task_id = heirs[task_id]
    return task_id


def _renew(
    state: LedgerState, old: Task, request_id: str, heirs: dict[TaskId, TaskId], at: float
) -> Task:
    before = (_newest(one, heirs) for one in old.spec.predecessors)
    spec = replace(
        old.spec,
        steps=tuple(map(_reopened, old.spec.steps)),
        predecessors=tuple(one for one in before if one in state.tasks),
        deadline_s=old.spec.deadline_s if old.spec.deadline_s > at else 0.0,
        labels={**old.spec.labels, REVIVES: old.id},
    )
    task = state.make_task(request_id, spec, at)
    heirs[old.id] = task.id
    if old.progress is None and old.cargo is None:
        return task
    spec, progress = next_attempt(replace(old, spec=task.spec), None, state)
    kept = {'attempt': old.attempt, 'cargo': old.cargo, 'result': old.result}
    return state.move(task, task.state, spec=spec, progress=progress, **kept)


def _reopened(step: Step) -> Step:
    if step.status != StepStatus.FAILED or step.optional:
        return step
    return replace(step, status=StepStatus.STARTED if step.once or step.command else '')
