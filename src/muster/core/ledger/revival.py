# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Revives a failed or cancelled task, with all successors that fail because of it.

An ended task stays as it is for clients, which rely on that. Its work goes on in a new task with
the label `revives`. That has all that the first knew, and waits for its next attempt as an
interrupted task does. A `once` step or a command that has begun and has no outcome waits for a
person, who decides whether it is repeated (I18).
"""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from muster.core import refusals
from muster.core.failures import PREDECESSOR
from muster.core.ledger.features import Feature
from muster.core.ledger.heirs import UNDONE, end_late_steps, has_undoing_clean_up
from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.loads.left_behind import Verdict, judge
from muster.core.ledger.loads.releases import follow_release
from muster.core.ledger.missions import next_attempt
from muster.core.ledger.receipts import task_number
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.revived_ties import newest, open_parts, reason_not_to_meet_again, tie_anew
from muster.core.ledger.state import Applied, Change, JobRecord, LedgerState
from muster.core.ledger.task import LastJob, Task
from muster.core.ledger.task_section import renamed_task
from muster.core.ledger.work import release
from muster.core.missions import CLEANUP_OF, REVIVES
from muster.core.stations import steps_of
from muster.core.types import Revive, Step, StepStatus, TaskId, TaskSpec, TaskState

_OWN = (
    *('id', 'request_id', 'state', 'submitted_at', 'waits_since', 'awarded_at', 'ended_at'),
    *('robot', 'rank', 'backup', 'award_reason', 'award_cost', 'account', 'auction_account'),
    *('failures', 'failure', 'failed_on', 'setbacks', 'avoid', 'found_empty', 'done_too'),
    *('group', 'revived_as', 'last_job', 'late_steps'),
)
"""The fields of a task that say nothing about its work. A revival keeps all others."""


@rule.register(Revive)
def revive(request: Revive, state: LedgerState, at: float) -> Applied:
    """Answer with the new task."""
    if (task := state.tasks.get(request.task_id)) is None:
        reason = f'there is no task {request.task_id!r} in the ledger; submit an archived one anew'
        return reject(state, request.request_id, reason, code=refusals.NOT_FOUND)
    heirs = _heirs(state)
    if task.state not in UNDONE:
        reason = f'{task.id} is {task.state.name}; only a failed or cancelled task can be revived'
        return reject(state, request.request_id, reason, task.id)
    if reason := _reason_not_to(state, task, heirs):
        return reject(state, request.request_id, reason, task.id)
    earlier = set(heirs)
    changes = _renew_parts(state, task, request.request_id, heirs, at)
    if state.all_have(Feature.KEPT_FACTS):
        changes += _renew_dependants(state, heirs, earlier, at)
        changes += tie_anew(state, {old: heirs[old] for old in heirs if old not in earlier}, heirs)
    else:
        changes += _renew_failed_successors(state, task, heirs, at)
    first = changes.pop([one.task_id for one in changes].index(heirs[task.id]))
    accepted = accept(state, request.request_id, first.task_id, first)
    return replace(accepted, changes=(*accepted.changes, *changes))


def _renew_dependants(
    state: LedgerState, heirs: dict[TaskId, TaskId], earlier: set[TaskId], at: float
) -> list[Change]:
    """Revive the successors of what has just been revived, and the tasks that have failed and were
    to set out with it. An amendment can make a task wait for a younger one, so this repeats."""
    changes: list[Change] = []
    made = {heirs[one] for one in heirs.keys() - earlier}
    groups = {state.tasks[one].group for one in heirs.keys() - earlier}
    candidates, count = _oldest_first(state), 0
    while count < len(made):
        count = len(made)
        for one in (state.tasks[x] for x in candidates if x not in heirs and x not in made):
            before = [x for x in one.spec.predecessors if x in heirs and newest(x, heirs) in made]
            is_doomed = before and not one.state.is_final and one.progress is None
            is_due = one.state is TaskState.FAILED and (
                before or (one.group and one.group in groups)
            )
            if not (is_doomed or is_due) or _reason_not_to(state, one, heirs):
                continue
            parts = open_parts(state, one)
            if is_doomed:
                changes += [_fail_now(state, x, state.tasks[min(before)], at) for x in parts]
            changes += _renew_parts(state, one, f'revive:{one.id}', heirs, at)
            for part in parts:
                made.add(heirs[part.id])
                groups.add(part.group)
                if part.is_interrupted:
                    state.move(state.tasks[heirs[part.id]], TaskState.PENDING, is_interrupted=True)
    return changes


def _renew_failed_successors(
    state: LedgerState, task: Task, heirs: dict[TaskId, TaskId], at: float
) -> list[Change]:
    """As logs of release 0.7 have it."""
    revived, changes = {task.id}, []
    for one in map(state.tasks.__getitem__, _oldest_first(state)):
        is_due = one.state is TaskState.FAILED and revived.intersection(one.spec.predecessors)
        if is_due and not _reason_not_to(state, one, heirs):
            changes += _renew(state, one, f'revive:{one.id}', heirs, at)
            revived.add(one.id)
    return changes


def _oldest_first(state: LedgerState) -> list[TaskId]:
    return sorted(state.tasks, key=task_number)


def _heirs(state: LedgerState) -> dict[TaskId, TaskId]:
    """Only the label records a revival from before the team had `KEPT_FACTS`."""
    tasks = state.tasks.values()
    labelled = {x.spec.labels[REVIVES]: x.id for x in tasks if REVIVES in x.spec.labels}
    return labelled | {x.id: x.revived_as for x in tasks if x.revived_as}


def _fail_now(state: LedgerState, task: Task, predecessor: Task, at: float) -> Change:
    """End a successor whose failure is still on its way, as the leader would."""
    reason = f'its predecessor {predecessor.id} is {predecessor.state.name}'
    state.move(task, TaskState.FAILED, detail=reason, failure=PREDECESSOR, ended_at=at)
    return Change('task_failed', task.id, task.attempt, task.robot, reason)


def _reason_not_to(state: LedgerState, task: Task, heirs: dict[TaskId, TaskId]) -> str:
    if task.id in heirs:
        return f'{task.id} goes on as {heirs[task.id]} already; revive that if it has ended'
    is_whole = state.all_have(Feature.KEPT_FACTS)
    if not is_whole and (task.hand_over or task.group or task.spec.starts_with):
        return f'{task.id} sets out with other tasks; submit them anew'
    if reason := reason_not_to_meet_again(state, task):
        return reason
    if has_undoing_clean_up(task) and next_attempt(task, None, state)[0].first_step > 0:
        return f'the clean-up of {task.id} may undo the steps that it has done; submit it anew'
    parts = {one.id: one for one in open_parts(state, task)}
    for before in (x for one in parts.values() for x in one.spec.predecessors if x not in parts):
        if state.state_of(last := newest(before, heirs)) in UNDONE:
            return f'its predecessor {last} was not done; revive that, which revives this too'
    reasons = (_judge_loads(state, one).refusal for one in parts.values() if is_whole)
    return next(filter(None, reasons), '')


def _judge_loads(state: LedgerState, old: Task) -> Verdict:
    work = _reopened(state, old)
    spec, progress = next_attempt(work, work.amended, state)
    aboard = list(_job_of(state, old).aboard.values())
    return judge(state, old, replace(work, spec=spec, progress=progress), aboard)


def _job_of(state: LedgerState, old: Task) -> JobRecord | LastJob:
    """A task has its record for as long as its robot may still work."""
    return state.job_records.get(old.id) or old.last_job or LastJob()


def _renew_parts(
    state: LedgerState, task: Task, request_id: str, heirs: dict[TaskId, TaskId], at: float
) -> list[Change]:
    """Make the new task, and for a hand-over those of its other missions."""
    changes = []
    for part in open_parts(state, task):
        own_id = request_id if part.id == task.id else f'revive:{part.id}'
        changes += _renew(state, part, own_id, heirs, at)
    return changes


def _renew(
    state: LedgerState, old: Task, request_id: str, heirs: dict[TaskId, TaskId], at: float
) -> list[Change]:
    """Make the new task. The first change is that of its submission."""
    work, is_whole = _reopened(state, old), state.all_have(Feature.KEPT_FACTS)
    is_cleaned_up = is_whole and has_undoing_clean_up(old)
    clean_ups = [x.id for x in state.index.labelled(CLEANUP_OF, old.id) if is_cleaned_up]

    def renewed(spec: TaskSpec) -> TaskSpec:
        before = (newest(one, heirs) for one in spec.predecessors)
        return replace(
            spec,
            predecessors=tuple(one for one in (*before, *clean_ups) if one in state.tasks),
            deadline_s=spec.deadline_s if spec.deadline_s > at else 0.0,
            starts_with=(),
            labels={**spec.labels, REVIVES: old.id},
        )

    task = state.make_task(request_id, renewed(work.spec), at)
    heirs[old.id] = task.id
    made = Change(
        'task_submitted', task.id, data={'kind': task.spec.kind, 'request_id': request_id}
    )
    if is_whole:
        own: dict[str, Any] = {name: getattr(task, name) for name in (*_OWN, 'spec')}
        amended = work.amended and renewed(work.amended)
        heir = replace(work, **own, amended=amended, revives=old.id)
        return [made, *_go_on(state, old, heir)]
    if old.progress is not None or old.cargo is not None:  # As logs of release 0.7 have it.
        spec, progress = next_attempt(replace(old, spec=task.spec), None, state)
        kept = {'attempt': old.attempt, 'cargo': old.cargo, 'result': old.result}
        state.move(task, task.state, spec=spec, progress=progress, **kept)
    return [made]


def _go_on(state: LedgerState, old: Task, heir: Task) -> list[Change]:
    """Give the new task the loads and the finished visits of the old one."""
    anew = _judge_loads(state, old).anew
    if has_undoing_clean_up(old):  # The loads belong to that, and the mission begins again.
        anew = frozenset(range(len(heir.spec.steps)))
    release(state, heir, '')
    heir = _without_loads(state, state.tasks[heir.id], anew)
    job, steps = _job_of(state, old), steps_of(old.spec)
    names = state.duty.sites.former_names if state.duty.sites is not None else {}
    visits = tuple(
        replace(x, wanted=names.get(x.wanted, x.wanted), station=names.get(x.station, x.station))
        for x in job.visits
        if x.is_over and x.step not in anew and steps[x.step].status != StepStatus.FAILED
    )
    if (visits or job.aboard) and (heir.progress is not None or heir.cargo is not None):
        state.job_records[heir.id] = JobRecord(visits, aboard=job.aboard)
    state.loads.pass_on((*newest_of(heir), *job.aboard.values()), old.id, heir.id)
    state.annotate(old.id, revived_as=heir.id)
    changes = end_late_steps(state, heir, old.late_steps or {})
    for report in newest_of(heir).values():  # It may have been handed over since the task ended.
        changes += follow_release(state, state.tasks[heir.id], report, is_late=False)
    return changes


def _without_loads(state: LedgerState, heir: Task, steps: frozenset[int]) -> Task:
    """Have some steps take their loads as if they had never run."""
    if not steps:
        return heir
    first = heir.spec.first_step
    return state.move(
        heir,
        heir.state,
        loads=tuple(one for one in heir.loads or () if one.step not in steps),
        cargo=None if heir.cargo is None or heir.cargo.step in steps else heir.cargo,
        progress=heir.progress and replace(heir.progress, step=first, action=None),
    )


def _reopened(state: LedgerState, old: Task) -> Task:
    """Return a task with its failed step open again, and with today's names of places."""
    work = replace(old, spec=replace(old.spec, steps=tuple(map(_reopened_step, old.spec.steps))))
    if state.duty.sites is None or not state.all_have(Feature.KEPT_FACTS):
        return work
    return renamed_task(work, state.duty.sites.former_names)


def _reopened_step(step: Step) -> Step:
    if step.status != StepStatus.FAILED or step.optional:
        return step
    return replace(step, status=StepStatus.STARTED if step.once or step.command else '')
