# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Corrections of team time in the ledger, and what they do to tasks and schedules.

A moment that was given as a duration moves with a correction, and one given as a date stays. Where
a request did not say which it was, the ledger takes the reading that loses no work.

Time during which the whole team was off counts towards a wait, even if the clocks are set only
after the start. If the team stops at one plausible date and restarts at a later one, muster
assumes that it was off in between.

A plain ROS request does not say whether its times were given as dates or as durations. Times
before 2020 are treated as durations. Later ones are moved only if the correction would otherwise
fail or delay the task.
"""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import RecallTask, ReturnTask, SetTime, StepTime
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.load_history import follow_clock
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.state import Applied, Change, LedgerState, ScheduleEntry
from muster.core.ledger.task import Task
from muster.core.ledger.work import recall, send_back
from muster.core.time_steps import (
    DAY_S,
    EARLIEST_DATE,
    MOMENTS,
    YEAR_S,
    Cause,
    TimeStep,
    duration_text,
    guessed_since,
)
from muster.core.types import TaskSpec, TaskState

KEPT_STEPS = 16
_REASONS = {Cause.CLOCKS: 'to follow most wall clocks', Cause.OPERATOR: 'as an operator asked'}


def set_time(state: LedgerState, command: SetTime) -> Applied:
    """Record an operator's correction."""
    if command.epoch != state.time_epoch:
        reason = 'team time was corrected at the same moment; look at it with `muster clock show`'
        return reject(state, command.request_id, reason)
    step = TimeStep(state.time_epoch + 1, command.at, command.to, Cause.OPERATOR)
    recalled = _take(state, step)
    accepted = accept(state, command.request_id, '', _change(step))
    return Applied((*accepted.changes, *recalled), accepted.response)


def step_time(state: LedgerState, command: StepTime) -> Applied:
    """Record the leader's correction, or one of the group above."""
    step = command.step
    if step.number <= state.time_epoch:
        return Applied()
    told = (_change(step),) if step.cause in _REASONS and step.after != step.before else ()
    return Applied((*told, *_take(state, step)))


def _take(state: LedgerState, step: TimeStep) -> list[Change]:
    # A step that ends a guess adds the time for which the team was off. Older waits include it.
    wrong_since = guessed_since(state.time_steps) if step.after > step.before else 0.0
    state.time_steps = (*state.time_steps, step)[-KEPT_STEPS:]
    state.last_stamp = step.after
    for name, station in state.stations.items() if state.all_have(Feature.KEPT_CLAIMS) else ():
        if command := station.open_command:
            shift_s = command.clock_shift_s + step.after - step.before
            state.stations[name] = replace(
                station, command=replace(command, clock_shift_s=shift_s)
            )
    if step.cause is Cause.POWER_OFF or step.after == step.before:
        return []
    follow_clock(state, step.before, step.after)
    before = state.open_tasks()
    for task in before:
        spec = _corrected(state, task, task.spec, step, wrong_since)
        amended = task.amended and _corrected(state, task, task.amended, step, wrong_since)
        if (spec, amended) != (task.spec, task.amended):
            state.move(task, task.state, spec=spec, amended=amended)
    for name, entry in state.schedules.items():
        state.schedules[name] = _rescheduled(state, entry, step, wrong_since)
    if not state.all_have(Feature.KEPT_WAITS):
        return []
    return [change for task in before for change in _order_anew(state, task, step).changes]


def _corrected(
    state: LedgerState, task: Task, spec: TaskSpec, step: TimeStep, wrong_since: float
) -> TaskSpec:
    """Return one of a task's specs with the times that it has after a step."""
    guessed = _shifted(spec, step, task.submitted_at > step.after)
    if not state.all_have(Feature.KEPT_WAITS):
        return guessed
    known: dict[str, float] = {}
    for name in MOMENTS:
        moment, how = getattr(spec, name), state.stated.get(task.id, {}).get(name)
        if not moment:
            continue
        is_undated = max(moment, step.before) < EARLIEST_DATE
        if how is not None and how.date is not None and step.after >= EARLIEST_DATE:
            if name != 'deadline_s' or how.date > step.after:
                known[name] = how.date
        elif is_undated or (how is not None and how.at > wrong_since):
            known[name] = max(moment + step.after - step.before, 1e-3)  # 0 would mean none
    return replace(guessed, **known)


def _rescheduled(
    state: LedgerState, entry: ScheduleEntry, step: TimeStep, wrong_since: float
) -> ScheduleEntry:
    by_s = step.after - step.before
    if state.all_have(Feature.KEPT_WAITS):
        if entry.schedule.every_s and (not wrong_since or entry.since > wrong_since):
            return replace(entry, since=entry.since + by_s, after=entry.after + by_s)
        if step.before < EARLIEST_DATE <= step.after:  # it has not missed the years since 1970
            return replace(entry, since=entry.since + by_s, after=step.after)
    if entry.after > step.after + DAY_S:  # after a shorter step, no occurrence is repeated
        return replace(entry, since=entry.since + by_s, after=step.after)
    return entry


def _order_anew(state: LedgerState, task: Task, step: TimeStep) -> Applied:
    """Only the team's ledger knows how times were given, so squads give back what has not begun.

    Both sides act, because an order may be on its way. `task` is as it was before the step.
    """
    reason, spec = 'team time was corrected', task.spec
    if task.state is TaskState.EXECUTING or not (spec.earliest_start_s or spec.deadline_s):
        return Applied()
    if task.order:
        return send_back(state, ReturnTask(task.id, task.order, reason, step.after))
    if state.is_of_units:
        return recall(state, RecallTask(task.id, task.attempt, reason, step.after))
    return Applied()


def _change(step: TimeStep) -> Change:
    by_s = step.after - step.before
    direction = 'forward' if by_s > 0 else 'back'
    detail = f'team time went {direction} by {duration_text(by_s)}, {_REASONS[step.cause]}'
    return Change('time_stepped', detail=detail, data={'from': step.before, 'to': step.after})


def _shifted(spec: TaskSpec, step: TimeStep, is_postdated: bool) -> TaskSpec:
    """A spec whose deadline the step does not bring about, and whose start it does not put off.

    Parameters
    ----------
    is_postdated : the task was submitted at a time that lies in the future after the step.
    """
    by_s, start, deadline = step.after - step.before, spec.earliest_start_s, spec.deadline_s
    if by_s > 0 and step.before < deadline <= step.after:
        deadline += by_s
    if by_s < 0 and is_postdated and step.after < start < step.before - by_s:
        start = max(start + by_s, step.after)
    if by_s < -YEAR_S and step.before <= deadline < step.before - by_s and deadline + by_s > start:
        deadline += by_s
    return replace(spec, earliest_start_s=start, deadline_s=deadline)
