# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Corrections of team time in the ledger, and what they do to tasks and schedules.

The ledger cannot tell whether a moment was given as a date, or as a duration from a wrong present.
Where that matters, it takes the reading that loses no work.
"""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import SetTime, StepTime
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.time_steps import DAY_S, YEAR_S, Cause, TimeStep, duration_text
from muster.core.types import TaskSpec

KEPT_STEPS = 16
_REASONS = {Cause.CLOCKS: 'to follow most wall clocks', Cause.OPERATOR: 'as an operator asked'}


def set_time(state: LedgerState, command: SetTime) -> Applied:
    """Record an operator's correction."""
    if (known := state.answer_to(command.request_id)) is not None:
        return Applied(response=known)
    if command.epoch != state.time_epoch:
        reason = 'team time was corrected at the same moment; look at it with `muster clock show`'
        return reject(state, command.request_id, reason)
    step = TimeStep(state.time_epoch + 1, command.at, command.to, Cause.OPERATOR)
    _take(state, step)
    return accept(state, command.request_id, '', _change(step))


def step_time(state: LedgerState, command: StepTime) -> Applied:
    """Record the leader's correction, or one of the group above."""
    step = command.step
    if step.number <= state.time_epoch:
        return Applied()
    _take(state, step)
    return Applied(
        (_change(step),) if step.cause in _REASONS and step.after != step.before else ()
    )


def _take(state: LedgerState, step: TimeStep) -> None:
    state.time_steps = (*state.time_steps, step)[-KEPT_STEPS:]
    state.last_stamp, by_s = step.after, step.after - step.before
    if step.cause is Cause.POWER_OFF or not by_s:
        return
    for task in list(state.open_tasks()):
        is_postdated = task.submitted_at > step.after
        spec = _shifted(task.spec, step, is_postdated)
        amended = task.amended and _shifted(task.amended, step, is_postdated)
        if (spec, amended) != (task.spec, task.amended):
            state.move(task, task.state, spec=spec, amended=amended)
    for name, entry in state.schedules.items():
        if entry.after > step.after + DAY_S:  # after a shorter step, no occurrence is repeated
            state.schedules[name] = replace(entry, since=entry.since + by_s, after=step.after)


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
