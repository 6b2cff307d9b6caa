# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recurring tasks and saved jobs in the ledger.

The leader works out when a schedule is due. The ledger takes an occurrence only if it follows the
last one that it has, so each makes one task, whichever leaders propose it.

Schedules keep these rules.

- An interval begins when the schedule is set. Setting the schedule again with the same times does
  not restart the interval.
- An occurrence that is more than 60 s late is *missed*, as after a power cut. The team creates a
  single task for all missed occurrences, or none with `--skip-missed`, and reports them with the
  event `schedule_missed`.
- `--cron` also takes macros such as `@daily`, and ranges that wrap around, such as `fri-mon`.
- Daylight saving time is handled as by Debian's cron. If the clock change skips a fixed time, the
  task is due at the change. If it repeats a fixed time, the task is due only once. An expression
  with `*` as its hour follows elapsed time.
- Tasks are made even while the team is paused or busy. An occurrence that `--skip-if-open` leaves
  out causes the event `schedule_skipped`.
- With `--after-success`, the first task is made at once, and there is never more than one. A task
  that fails is made again after 10 s, and after twice as long each further time, up to 10 minutes.
  After a cancellation the next one comes a whole interval later. The work is overdue until a task
  with the schedule's label succeeds, also one that you submit or revive yourself.
"""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger.commands import FireSchedule, RemoveSchedule, SetSchedule
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.meetings import make_tasks
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.section import KEPT, Backup, Field, Names, Scope, Section, keyed_field
from muster.core.ledger.state import Applied, Change, LedgerState, ScheduleEntry
from muster.core.ledger.task_index import SCHEDULE as SCHEDULE
from muster.core.missions import CLEANUP_OF
from muster.core.patches import revision_of, revision_of_schedule
from muster.core.site.renames import renamed_spec
from muster.core.time_steps import DAY_S, EARLIEST_DATE, MOMENTS, Stated, TimeStep
from muster.core.types import HAND_OVER, RemoveJob, SavedJob, SaveJob

MOST_SCHEDULES = 1000
MOST_JOBS = 200
OCCURRENCE = 'occurrence'
"""The label of a schedule's task that gives the team time [s] at which it was due."""


def set_schedule(state: LedgerState, command: SetSchedule) -> Applied:
    """Add or replace a schedule. One whose times stay the same keeps its rhythm."""
    new = command.schedule
    entry = state.schedules.get(new.name)
    if command.if_match:
        revision = revision_of_schedule(entry.schedule) if entry else ''
        if revision not in command.if_match:
            return _outdated(state, command.request_id, f'the schedule {new.name}', revision)
    if entry is None and len(state.schedules) >= MOST_SCHEDULES:
        reason = f'the team has {MOST_SCHEDULES:,} schedules, which is the most; remove one'
        return reject(state, command.request_id, reason)
    has_success = entry is not None and entry.schedule.after_success_s
    entry = entry or ScheduleEntry(new, command.at, command.at)
    old = entry.schedule
    if new.after_success_s:
        since = entry.since if has_success else command.at - new.after_success_s
        entry = replace(entry, since=since, after=since)
    elif (old.every_s, old.cron, old.time_zone) != (new.every_s, new.cron, new.time_zone):
        since = max(command.at, entry.after)
        entry = replace(entry, since=since, after=since)
    state.schedules[new.name] = msgspec.structs.replace(entry, schedule=new, failures=0)
    change = Change('schedule_set', detail=new.name, data={SCHEDULE: new.name})
    return accept(state, command.request_id, '', change)


def _outdated(state: LedgerState, request_id: str, what: str, revision: str) -> Applied:
    """Refuse a change of a version that is gone. `revision` is the present one, if any."""
    how = 'changed; open it again, and repeat your change' if revision else 'removed; add it anew'
    reason = f'{what} has meanwhile been {how}'
    return reject(state, request_id, reason, code=refusals.REVISION_CHANGED)


def remove_schedule(state: LedgerState, command: RemoveSchedule) -> Applied:
    """Make no more tasks for a schedule."""
    if state.schedules.pop(command.name, None) is None:
        reason = f'there is no schedule {command.name!r}; `muster schedule list` lists them'
        return reject(state, command.request_id, reason, code=refusals.NOT_FOUND)
    change = Change('schedule_removed', detail=command.name, data={SCHEDULE: command.name})
    return accept(state, command.request_id, '', change)


def fire(state: LedgerState, command: FireSchedule) -> Applied:
    """Make the task of one occurrence, or deal with several that were missed."""
    name, due = command.name, command.due
    entry = state.schedules.get(name)
    if entry is None or entry.after != command.after or due <= entry.after:
        return Applied()
    schedule, changes = entry.schedule, []
    is_missed = command.missed_until >= due
    entry = msgspec.structs.replace(entry, after=max(due, command.missed_until))
    if is_missed:
        result = 'no task is made' if schedule.skips_missed else 'one task is made for them'
        detail = f'{name} missed its occurrences of the last {command.at - due:.0f} s: {result}'
        changes.append(Change('schedule_missed', detail=detail, data={SCHEDULE: name}))
    makes_task = not (is_missed and schedule.skips_missed)
    last = state.tasks.get(entry.last_task) if schedule.skips_if_open else None
    if makes_task and last is not None and not last.state.is_final:
        detail = f'{name} makes no task, because {last.id} has not ended'
        changes.append(Change('schedule_skipped', detail=detail, data={SCHEDULE: name}))
    elif makes_task:
        spec, begins = schedule.spec, command.at if is_missed else due
        spec = msgspec.structs.replace(
            spec,
            earliest_start_s=spec.earliest_start_s and begins + spec.earliest_start_s,
            deadline_s=spec.deadline_s and begins + spec.deadline_s,
            labels={**spec.labels, SCHEDULE: name, OCCURRENCE: f'{due:.3f}'},
        )
        task, others = make_tasks(state, f'schedule:{name}:{due:.3f}', spec, command.at)
        durations = {field: Stated(command.at) for field in MOMENTS if getattr(spec, field)}
        for made in (task.id, *(one.task_id for one in others)):
            state.note_stated(made, durations)
        entry = msgspec.structs.replace(entry, last_task=task.id, tasks_made=entry.tasks_made + 1)
        data = {'kind': task.spec.kind, 'request_id': task.request_id, SCHEDULE: name}
        changes += *others, Change('task_submitted', task.id, data=data)
    state.schedules[name] = entry
    return Applied(tuple(changes))


def note_ends(state: LedgerState, result: Applied) -> None:
    """Note how the tasks of a schedule end, where that decides when the next one is made."""
    for change in result.changes:
        if change.kind not in ('task_done', 'task_failed', 'task_cancelled'):
            continue
        task = state.tasks[change.task_id]
        entry = state.schedules.get(name := task.spec.labels.get(SCHEDULE, ''))
        # The label of a clean-up, or of an early part of a hand-over, is that of other work.
        is_part = (
            CLEANUP_OF in task.spec.labels or task.spec.labels.get(HAND_OVER, task.id) != task.id
        )
        if entry is None:
            continue
        failures = entry.failures + 1 if change.kind == 'task_failed' else 0
        if entry.schedule.after_success_s and not is_part:
            since = task.ended_at if change.kind == 'task_done' else entry.since
            entry = replace(entry, since=since, after=task.ended_at, failures=failures)
        elif entry.schedule.whenever and change.kind != 'task_cancelled':
            entry = replace(entry, failures=failures)
        state.schedules[name] = entry


@rule.register(SaveJob)
def save_job(request: SaveJob, state: LedgerState, at: float) -> Applied:
    """Add or replace a saved job."""
    if request.if_match:
        revision = next((revision_of(x.spec) for x in state.jobs if x.name == request.name), '')
        if revision not in request.if_match:
            return _outdated(state, request.request_id, f'the job {request.name}', revision)
    others = [one for one in state.jobs if one.name != request.name]
    if len(others) >= MOST_JOBS:
        reason = f'the team has {MOST_JOBS} saved jobs, which is the most; remove one'
        return reject(state, request.request_id, reason)
    jobs = (*others, SavedJob(request.name, request.spec))
    state.jobs = tuple(sorted(jobs, key=lambda one: one.name))
    return accept(state, request.request_id, '', Change('job_saved', detail=request.name))


@rule.register(RemoveJob)
def remove_job(request: RemoveJob, state: LedgerState, at: float) -> Applied:
    """Forget a saved job."""
    others = tuple(one for one in state.jobs if one.name != request.name)
    if len(others) == len(state.jobs):
        reason = f'there is no saved job {request.name[:64]!r}'
        return reject(state, request.request_id, reason, code=refusals.NOT_FOUND)
    state.jobs = others
    return accept(state, request.request_id, '', Change('job_removed', detail=request.name))


def _rename(state: LedgerState, names: Names) -> None:
    for name, entry in state.schedules.items():
        schedule = replace(entry.schedule, spec=renamed_spec(entry.schedule.spec, names))
        state.schedules[name] = replace(entry, schedule=schedule)
    state.jobs = tuple(replace(one, spec=renamed_spec(one.spec, names)) for one in state.jobs)


def _keep_intervals(state: LedgerState, correction: Correction) -> None:
    for name, entry in state.schedules.items() if correction.by_s else ():
        state.schedules[name] = _rescheduled(state, entry, correction.step, correction.wrong_since)


def _rescheduled(
    state: LedgerState, entry: ScheduleEntry, step: TimeStep, wrong_since: float
) -> ScheduleEntry:
    by_s = step.after - step.before
    if state.all_have(Feature.KEPT_WAITS):
        interval_s = entry.schedule.every_s or entry.schedule.after_success_s
        if interval_s and (not wrong_since or entry.since > wrong_since):
            return replace(entry, since=entry.since + by_s, after=entry.after + by_s)
        if step.before < EARLIEST_DATE <= step.after:  # it has not missed the years since 1970
            return replace(entry, since=entry.since + by_s, after=step.after)
    if entry.after > step.after + DAY_S:  # after a shorter step, no occurrence is repeated
        return replace(entry, since=entry.since + by_s, after=step.after)
    return entry


def _skip_past(state: LedgerState, backup: Backup) -> None:
    """Occurrences since the backup may have been done."""
    for name, entry in state.schedules.items():
        if entry.after >= EARLIEST_DATE:
            state.schedules[name] = replace(entry, after=max(entry.after, backup.now))


SECTION = Section(
    'schedules',
    Scope.TEAM,
    fields=(keyed_field('schedules', KEPT, lambda one: one.schedule.name), Field('jobs', KEPT)),
    rules={SetSchedule: set_schedule, RemoveSchedule: remove_schedule, FireSchedule: fire},
    renamed=_rename,
    time_stepped=_keep_intervals,
    restored=_skip_past,
)
