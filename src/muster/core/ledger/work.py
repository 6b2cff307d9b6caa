# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What becomes of tasks: awarded, traded, begun, ended, given up.

An attempt belongs to its crew, one robot or several. When anything goes wrong for one of them, the
attempt is in *trouble*: the others stop, and only when every body has stopped is the task free to
be awarded again (invariants I1 and I6).
"""

from __future__ import annotations

from collections.abc import Container, Iterable

import msgspec

from muster.core.failures import WRONG_KIT
from muster.core.ledger.commands import (
    Award,
    AwardTasks,
    BeginTask,
    CreditTask,
    EndTask,
    FailTask,
    ReadyForTask,
    RecallTask,
    ReturnTask,
    TradeTasks,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.kits import kit_flaw
from muster.core.ledger.missions import finish_step, needs_team_ledger, next_attempt
from muster.core.ledger.setbacks import note_setback
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task, wants_credit
from muster.core.types import Outcome, RobotId, TaskId, TaskState


def award(state: LedgerState, command: AwardTasks) -> Applied:
    """Give waiting tasks to robots."""
    changes = []
    for one in command.awards:
        task = state.tasks.get(one.task_id)
        if (
            task is not None
            and task.state is TaskState.PENDING
            and not (task.is_interrupted or (state.job_records and state.job_wait(task.id)))
            and one.attempt == task.attempt + 1
            and not task.spec.any_order
            and all(map(state.is_present, crew := _crew(one)))
            and not (task.group and state.busy_with_mates(task).intersection(crew))
        ):
            auction = task.newest_auction if command.are_promotions else b''
            changes.append(_give(state, task, one, command.at, auction))
    if changes:
        state.paths.update(command.paths)
    return Applied(tuple(changes))


def trade(state: LedgerState, command: TradeTasks) -> Applied:
    """Let tasks change hands, all or none."""
    data = {'trade': command.trade, 'tasks': [one.task_id for one in command.awards]}
    for one in command.awards:
        task = state.tasks.get(one.task_id)
        if (
            task is None
            or task.state is not TaskState.AWARDED
            or task.sets_out_together
            or task.trouble
            or one.attempt != task.attempt + 1
            or not all(map(state.is_present, _crew(one)))
        ):
            detail = f'{one.task_id} is no more what it was when the trade was agreed'
            return Applied((Change('trade_void', one.task_id, detail=detail, data=data),))
    changes = []
    for one in command.awards:
        task = state.tasks[one.task_id]
        changes.append(_give(state, task, one, command.at, task.newest_auction))
    state.paths.update(command.paths)
    return Applied((*changes, Change('tasks_traded', data=data)))


def ready(state: LedgerState, command: ReadyForTask) -> Applied:
    """A robot stands ready; when all that set out together do, they set out.

    A robot stands ready for one task at a time. It may change its mind while the others are still
    awaited: robots that came to wait for each other's partners get out of it so.
    """
    if not state.holds(command.robot, command.task_id, command.attempt):
        return Applied()
    task = state.tasks[command.task_id]
    together = state.setting_out_with(task)
    if command.robot in task.ready or any(
        mate.state is not TaskState.AWARDED or mate.trouble for mate in together
    ):
        return Applied()
    for other in state.held_by(command.robot):
        if other.sets_out_together and other.state is TaskState.EXECUTING:
            return Applied()
        if command.robot in other.ready:
            state.move(
                other, other.state, ready=tuple(r for r in other.ready if r != command.robot)
            )
    task = state.move(task, task.state, ready=(*task.ready, command.robot))
    together = state.setting_out_with(task)
    if any(set(mate.ready) != set(mate.crew) for mate in together):
        return Applied()
    return Applied(
        tuple(
            _of(state.move(mate, TaskState.EXECUTING, started_at=command.at), 'task_started')
            for mate in together
        )
    )


def begin(state: LedgerState, command: BeginTask) -> Applied:
    """A robot is at work on a task that it does alone."""
    if not state.holds(command.robot, command.task_id, command.attempt):
        return Applied()
    task = state.tasks[command.task_id]
    waits_for_others = task.sets_out_together and not state.is_of_units
    if task.state is not TaskState.AWARDED or waits_for_others:
        return Applied()
    state.move(task, TaskState.EXECUTING, started_at=command.at)
    return Applied((Change('task_started', task.id, task.attempt, task.robot),))


def end(state: LedgerState, command: EndTask) -> Applied:
    """A robot's body has stopped working on an attempt."""
    if not state.awaits_end(command.robot, command.task_id, command.attempt):
        return Applied()
    task = state.tasks[command.task_id]
    if task.state.is_final:
        return _note_stopped(state, task, command.robot)
    trouble = (
        '' if command.outcome is Outcome.SUCCEEDED else command.detail or 'it did not say why'
    )
    failures = command.failures if command.outcome is Outcome.TASK_FAILED else 0
    if failures and not task.failed_by and (command.failure or task.failure):
        task = state.move(task, task.state, failure=command.failure)
    if failures and command.is_impossible:
        task = state.move(task, task.state, is_impossible=True)
    if command.result is not None or not (task.ended or task.spec.steps):
        # A mission collects those of its steps. Other tasks have that of their last attempt.
        kept = task.result if task.ended or task.spec.steps else None
        task = state.move(task, task.state, result=command.result and command.result.after(kept))
    if not trouble and len(task.crew) == 1 and task.amended is None:
        # Whatever it was to stop for, the task was done before it could.
        task = state.move(task, task.state, trouble='')
    if command.outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED):
        task = note_setback(state, task, command.robot, trouble)
    if command.found_empty:
        task = state.move(task, task.state, found_empty=command.found_empty)
    ended = []
    if not trouble and task.id in state.job_records and task.progress is not None:
        ended, following = (
            finish_step(state, task, command.result, command.at),
            task.progress.step + 1,
        )
        progress, task = (
            msgspec.structs.replace(task.progress, step=following),
            state.tasks[task.id],
        )
        if following < len(task.spec.steps):
            trouble, task = (
                'steps were added as it ended',
                state.move(task, task.state, progress=progress),
            )
    left = _leave(state, task, command.robot, trouble, command.at, failures, command.detail)
    return Applied((*ended, *left.changes))


def credit(state: LedgerState, command: CreditTask) -> Applied:
    """A robot has done a task that is not exclusive where no leader was."""
    task = state.tasks.get(command.task_id)
    if task is None or task.spec.exclusive or task.amended:
        return Applied()
    if not wants_credit(task, command.robot, command.spec):
        return Applied()
    if task.state is TaskState.DONE:
        state.move(task, TaskState.DONE, done_too=(*task.done_too, command.robot))
        return Applied()
    detail = f'{command.robot} did it while there was no leader'
    others = [robot for robot in task.crew if robot != command.robot]
    if task.state is TaskState.EXECUTING and others:
        detail += f'; {" and ".join(others)} had begun it too, and had to stop'
    done = state.move(
        task,
        TaskState.DONE,
        robot=command.robot,
        crew=(command.robot,),
        ready=(),
        ended=(command.robot,),
        trouble='',
        award_reason='',
        account=b'',
        auction_account=b'',
        detail=detail,
        ended_at=command.at,
    )
    return Applied((_of(done, 'task_done', detail, outcome=Outcome.SUCCEEDED.name),))


def fail(state: LedgerState, command: FailTask) -> Applied:
    """Give up a task that nobody has."""
    task = state.tasks.get(command.task_id)
    if task is None or task.state is not TaskState.PENDING or task.attempt != command.attempt:
        return Applied()
    state.move(
        task, TaskState.FAILED, detail=command.reason, failure=command.failure, ended_at=command.at
    )
    return Applied((_of(task, 'task_failed', command.reason),))


def recall(state: LedgerState, command: RecallTask) -> Applied:
    """Have a task given back that nobody has begun."""
    task = state.tasks.get(command.task_id)
    if (
        task is None
        or task.state is not TaskState.AWARDED
        or task.attempt != command.attempt
        or task.trouble
    ):
        return Applied()
    state.move(task, task.state, trouble=command.reason)
    return Applied((_of(task, 'task_troubled', command.reason),))


def send_back(state: LedgerState, command: ReturnTask) -> Applied:
    """Rid this group of a task from above, and of what was to set out with it."""
    task = state.tasks.get(command.task_id)
    if task is None or task.state.is_final or task.order != command.number or task.is_returned:
        return Applied()
    mates = [mate for mate in state.setting_out_with(task) if mate.id != task.id]
    changes = []
    for one in (task, *mates):
        if one.is_held:
            trouble = one.trouble or command.reason
            avoid = (*one.avoid, *one.crew) if command.is_unwanted else one.avoid
            state.move(one, one.state, trouble=trouble, is_returned=True, avoid=avoid)
            changes.append(_of(one, 'task_troubled', command.reason))
        else:
            changes.append(_give_back(state, one, command.reason, command.at))
    return Applied(tuple(changes))


def release_all(
    state: LedgerState, robot: RobotId, reason: str, at: float, kept: Container[TaskId] = ()
) -> Iterable[Change]:
    """Take all tasks but the kept ones from a robot, whose body is at none."""
    for task in state.held_by(robot):
        if task.id not in kept:
            if task.state is TaskState.EXECUTING:
                task = _note_cut_off(state, task, robot)
            yield from _leave(state, task, robot, reason, at).changes
    for task in state.stopping_for(robot):
        if task.id not in kept:
            yield from _note_stopped(state, _note_cut_off(state, task, robot), robot).changes


def _note_cut_off(state: LedgerState, task: Task, robot: RobotId) -> Task:
    if not state.all_have(Feature.KEPT_FACTS):
        return task
    return state.move(task, task.state, cut_off={**(task.cut_off or {}), robot: task.attempt})


def _note_stopped(state: LedgerState, task: Task, member: RobotId) -> Applied:
    """Free the stations of an ended task once no body can be working on it (invariant I21)."""
    if others := tuple(one for one in state.stopping.pop(task.id) if one != member):
        state.stopping[task.id] = others
        return Applied()
    state.changed_jobs[task.id] = None
    return Applied((_of(task, 'claims_freed'),))


def _give(state: LedgerState, task: Task, one: Award, at: float, auction: bytes) -> Change:
    state.awards_made += 1
    data: dict[str, object] = {'cost': one.cost}
    if task.is_held:
        data['from'] = task.robot
    given = state.move(
        task,
        TaskState.AWARDED,
        attempt=one.attempt,
        robot=one.robot,
        crew=_crew(one),
        rank=state.awards_made,
        ready=(),
        ended=(),
        trouble='',
        failed_by='',
        backup=one.backup,
        award_reason=one.reason,
        award_cost=one.cost,
        account=one.account,
        auction_account=auction,
        awarded_at=at,
        started_at=0.0,
    )
    if len(given.crew) > 1:
        data['crew'] = list(given.crew)
    return _of(given, 'task_awarded', one.reason, **data)


def _leave(
    state: LedgerState,
    task: Task,
    robot: RobotId,
    trouble: str,
    at: float,
    failures: int = 0,
    detail: str = '',
) -> Applied:
    """One of the crew is at the attempt no more."""
    task = state.move(
        task,
        task.state,
        ended=(*task.ended, robot),
        trouble=task.trouble or trouble,
        failed_by=task.failed_by or (robot if failures else ''),
    )
    if set(task.ended) != set(task.crew):
        if task.trouble == trouble != '':
            return Applied((_of(task, 'task_troubled', trouble),))
        return Applied()
    if not task.trouble and (flaw := kit_flaw(state, task, len(task.spec.steps) - 1)):
        state.move(task, TaskState.FAILED, detail=flaw, failure=WRONG_KIT, ended_at=at)
        return Applied((_of(task, 'task_failed', flaw, outcome=Outcome.TASK_FAILED.name),))
    if not task.trouble:
        done = state.move(task, TaskState.DONE, detail=detail, ended_at=at)
        found = {'result': msgspec.to_builtins(done.result)} if done.result else {}
        return Applied((_of(done, 'task_done', detail, outcome=Outcome.SUCCEEDED.name, **found),))
    if task.is_returned or (task.order and needs_team_ledger(state, task)):
        return Applied((_give_back(state, task, task.trouble, at),))
    if not task.failed_by or task.amended is not None:
        return Applied((release(state, task, task.trouble),))
    failures = task.failures + max(failures, 1)
    if task.is_impossible:
        is_worded = state.is_of_units or task.spec.steps
        reason = task.trouble if is_worded else f'no robot can do it: {task.trouble}'
        state.move(task, TaskState.FAILED, failures=failures, detail=reason, ended_at=at)
        return Applied((_of(task, 'task_failed', reason, outcome=Outcome.TASK_FAILED.name),))
    if failures <= task.spec.retries:
        reason = f'attempt {task.attempt} failed: {task.trouble}'
        return Applied((release(state, task, reason, failures),))
    reason = f'failed {failures} times, last on {task.failed_by}: {task.trouble}'
    state.move(task, TaskState.FAILED, failures=failures, detail=reason, ended_at=at)
    return Applied((_of(task, 'task_failed', reason, outcome=Outcome.TASK_FAILED.name),))


def _give_back(state: LedgerState, task: Task, reason: str, at: float) -> Change:
    """No body here is at it, and none will be."""
    failures = task.failures + bool(task.failed_by)
    state.move(
        task,
        TaskState.CANCELLED,
        is_returned=True,
        failures=failures,
        detail=reason,
        ended_at=at,
    )
    return _of(task, 'task_returned', reason)


def release(state: LedgerState, task: Task, reason: str, failures: int | None = None) -> Change:
    """The attempt is over, and the task waits for another."""
    failed_on = task.failed_on if failures is None else (*task.failed_on, task.failed_by)
    spec, progress = next_attempt(task, task.amended, state)
    state.move(
        task,
        TaskState.PENDING,
        crew=(),
        ready=(),
        ended=(),
        trouble='',
        failed_by='',
        is_impossible=False,
        backup='' if task.amended is not None else task.backup,
        spec=spec,
        progress=progress,
        amended=None,
        failures=task.failures if failures is None else failures,
        failed_on=failed_on,
        detail=reason,
        started_at=0.0,
    )
    return _of(task, 'task_released', reason)


def _crew(one: Award) -> tuple[RobotId, ...]:
    return one.crew or (one.robot,)


def _of(task: Task, kind: str, detail: str = '', **data: object) -> Change:
    return Change(kind, task.id, task.attempt, task.robot, detail, data)
