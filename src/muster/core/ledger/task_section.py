# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section of tasks: their commands, and what renames, corrections and restores do to them.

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

from muster.core.ledger import missions, orders, requests, work
from muster.core.ledger.commands import (
    AmendTask,
    AwardTasks,
    BeginTask,
    CancelTask,
    ClearStep,
    CreditTask,
    EndTask,
    FailTask,
    FollowSteps,
    InterruptTask,
    NoteStep,
    OrderRound,
    ReadyForTask,
    RecallTask,
    ReturnTask,
    SubmitTask,
    TakeBackTask,
    TakeOrders,
    TradeTasks,
)
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import follow_clock
from muster.core.ledger.rounds import order_round
from muster.core.ledger.section import (
    KEPT,
    LOST,
    Backup,
    Field,
    Names,
    Scope,
    Section,
    fields,
    keyed_field,
)
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import RESTORED, Task
from muster.core.ledger.work import recall, send_back
from muster.core.site.renames import renamed_cargo, renamed_spec, renamed_step, renamed_stop
from muster.core.time_steps import EARLIEST_DATE, MOMENTS, YEAR_S, TimeStep
from muster.core.types import TEAM, TaskSpec, TaskState


def _rename(state: LedgerState, names: Names) -> None:
    """Ended tasks are history, and keep the names of their time."""
    for task in state.open_tasks():
        new = renamed_task(task, names)
        if new.spec is not task.spec or new.amended is not task.amended:
            task = state.move(
                task, task.state, spec=new.spec, amended=new.amended, cargo=new.cargo
            )
        known = {name: getattr(new, name) for name in ('progress', 'loads', 'findings')}
        if replace(task, **known) != task and state.all_have(Feature.SECTIONS):
            state.move(task, task.state, **known)


def renamed_task(task: Task, names: Names) -> Task:
    """Return a task with new names of places in its work and in its reports."""
    cargo, progress = task.cargo, task.progress
    if progress is not None and progress.action is not None:
        progress = replace(progress, action=renamed_step(progress.action, names))
    return replace(
        task,
        spec=renamed_spec(task.spec, names),
        amended=task.amended and renamed_spec(task.amended, names),
        cargo=cargo and replace(cargo, source=renamed_stop(cargo.source, names)),
        progress=progress,
        loads=task.loads and tuple(renamed_cargo(one, names) for one in task.loads),
        findings=task.findings and tuple(renamed_cargo(one, names) for one in task.findings),
    )


def _interrupt(state: LedgerState, backup: Backup) -> None:
    for task in state.open_tasks():
        if task.spec.requester == TEAM:  # The team asks again if the need is still there.
            detail = 'the team was restored from a backup'
            state.move(task, TaskState.CANCELLED, detail=detail, ended_at=state.last_stamp)
        else:
            held = state.move(task, task.state, is_interrupted=True, backup='')
            work.release(state, held, RESTORED)


def _keep_waits(state: LedgerState, correction: Correction) -> list[Change]:
    step, wrong_since = correction.step, correction.wrong_since
    if not correction.by_s:
        return []
    follow_clock(state, step.before, step.after)
    before = state.open_tasks()
    for task in before:
        spec = _corrected(state, task, task.spec, step, wrong_since)
        amended = task.amended and _corrected(state, task, task.amended, step, wrong_since)
        since = task.waits_since
        if correction.is_complete:
            since = correction.shift(since or task.submitted_at)
        if (spec, amended, since) != (task.spec, task.amended, task.waits_since):
            state.move(task, task.state, spec=spec, amended=amended, waits_since=since)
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
            if name != 'deadline_s' or how.date > step.after or state.all_have(Feature.KEPT_DATES):
                known[name] = how.date
        elif is_undated or (how is not None and how.at > wrong_since):
            known[name] = max(moment + step.after - step.before, 1e-3)  # 0 would mean none
    return replace(guessed, **known)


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


SECTION = Section(
    'tasks',
    Scope.EACH,
    fields=(
        keyed_field('tasks', KEPT, lambda task: task.id),
        *fields(KEPT, 'stated', 'awards_made'),
        Field('paths', LOST),
    ),
    rules={
        SubmitTask: requests.submit,
        CancelTask: requests.cancel,
        AmendTask: requests.amend,
        OrderRound: order_round,
        TakeBackTask: requests.take_back,
        FollowSteps: missions.follow_steps,
        InterruptTask: requests.interrupt,
        NoteStep: missions.note_step,
        ClearStep: missions.clear_step,
        TakeOrders: orders.take,
        ReturnTask: work.send_back,
        AwardTasks: work.award,
        TradeTasks: work.trade,
        ReadyForTask: work.ready,
        BeginTask: work.begin,
        EndTask: work.end,
        CreditTask: work.credit,
        FailTask: work.fail,
        RecallTask: work.recall,
    },
    renamed=_rename,
    time_stepped=_keep_waits,
    restored=_interrupt,
)
