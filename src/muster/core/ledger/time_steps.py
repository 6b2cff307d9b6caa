# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records corrections of team time, and has every section of the ledger follow them.

A correction has these effects:

- History and request ids are kept, and skipped time does not count as their age.
- A time that was given as a duration, and a schedule with an interval, keep their wait.
- A date stays, so a task fails whose hard deadline has really passed.
- A cron schedule treats skipped occurrences as missed, unless team time was before 2020. After a
  step back of more than a day, it goes on from the new time.

Time during which the whole team was off counts towards a wait.
"""

from __future__ import annotations

from muster.core.ledger.commands import SetTime, StepTime
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.section import SHARED, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.time_steps import Cause, TimeStep, duration_text, guessed_since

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
    correction = Correction(step, wrong_since, state.all_have(Feature.SECTIONS))
    hooks = filter(None, (section.time_stepped for section in state.sections))
    return [change for hook in hooks for change in hook(state, correction) or ()]


def _change(step: TimeStep) -> Change:
    by_s = step.after - step.before
    direction = 'forward' if by_s > 0 else 'back'
    detail = f'team time went {direction} by {duration_text(by_s)}, {_REASONS[step.cause]}'
    return Change('time_stepped', detail=detail, data={'from': step.before, 'to': step.after})


SECTION = Section(
    'time',
    Scope.EACH,
    fields=fields(SHARED, 'time_steps', 'last_stamp'),
    rules={SetTime: set_time, StepTime: step_time},
    renamed=None,
    time_stepped=None,
    restored=None,
)
