# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What operators' requests do to the ledger: each is answered once, and then always the same."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Iterator
from typing import Protocol

import msgspec

from muster.core import refusals
from muster.core.ledger.commands import (
    AmendTask,
    CancelTask,
    ConfirmTask,
    DismissRobot,
    InterruptTask,
    PinMembership,
    RefuseRequest,
    SetHome,
    SetLane,
    SetPause,
    SubmitTask,
    TakeBackTask,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.meetings import make_tasks
from muster.core.ledger.missions import awaits_confirmation, cleared, next_attempt
from muster.core.ledger.state import Applied, Change, JobRecord, LedgerState, lane
from muster.core.ledger.task import Task
from muster.core.missions import common_steps, from_step, step_in_words, with_kept_steps
from muster.core.patches import DESCRIPTIVE, UNOBTRUSIVE, differences, patched, reason_if_stale
from muster.core.text import no_such_robot
from muster.core.time_steps import read_stated
from muster.core.types import (
    Pause,
    Request,
    RequestId,
    Response,
    StepStatus,
    TaskId,
    TaskSpec,
    TaskState,
    asked_by,
)

_TOLD_OF = {
    Pause.NONE: Change('team_resumed'),
    Pause.FINISHING: Change('team_paused', detail='robots end what they are at'),
    Pause.HOLDING: Change('team_paused', detail='robots stop what they are at, and stand still'),
}


class _AboutTask(Protocol):
    @property
    def request_id(self) -> RequestId: ...

    @property
    def task_id(self) -> TaskId: ...


@functools.singledispatch
def rule(request: Request, state: LedgerState, at: float) -> Applied:
    """Apply a request that has no command of its own. Each type registers its rule here."""
    return reject(state, request.request_id, 'the ledger has no rule for this request')


def submit(state: LedgerState, command: SubmitTask) -> Applied:
    """Make a task of a specification."""
    if lost := _forgotten(state, command.spec):
        return reject(state, command.request_id, lost)
    spec = _without_dropped(state, command.spec)
    task, others = make_tasks(state, command.request_id, spec, command.at)
    for made in (task.id, *(one.task_id for one in others)) if command.times else ():
        state.note_stated(made, read_stated(command.times, command.at))
    parted = join_mates(state, task.id, command.spec.starts_with)
    change = Change('task_submitted', task.id, data={'kind': task.spec.kind})
    accepted = accept(state, command.request_id, task.id, change)
    return Applied((*others, *accepted.changes, *parted), accepted.response)


def join_mates(state: LedgerState, task_id: TaskId, others: Iterable[TaskId]) -> list[Change]:
    """Have a new task set out together with others."""
    mates = tuple(mate for mate in others if mate in state.tasks)
    if mates:
        state.regroup((*mates, task_id), min(state.tasks[mate].group or mate for mate in mates))
    return list(_part(state, mates))


def _part(state: LedgerState, mates: Iterable[TaskId]) -> Iterator[Change]:
    """Tasks that have become mates need robots of their own: who has two of them gives one
    back."""
    for mate in mates:
        for task in state.setting_out_with(state.tasks[mate]):
            if task.is_held and not task.trouble and state.clashes(task):
                trouble = 'its robot has a task that sets out at the same moment'
                state.move(task, task.state, trouble=trouble)
                yield Change('task_troubled', task.id, task.attempt, task.robot, trouble)


def cancel(state: LedgerState, command: CancelTask) -> Applied:
    """Take a task out of the team's work, whatever has become of it."""
    refusal = _refusal(state, command)
    if refusal is not None:
        return refusal
    task = state.tasks[command.task_id]
    state.move(task, TaskState.CANCELLED, detail='cancelled', ended_at=command.at)
    change = Change('task_cancelled', task.id, task.attempt, task.robot)
    return accept(state, command.request_id, task.id, change)


def amend(state: LedgerState, command: AmendTask) -> Applied:
    """Change a task: at once if nobody has to stop for that, else when its robots have stopped."""
    refusal = _refusal(state, command)
    if refusal is not None:
        return refusal
    task = state.tasks[command.task_id]
    spec, old = command.spec, task.amended or task.spec
    if command.fields:
        spec = patched(old, spec, command.fields, command.keeps_labels)
    if reason := reason_if_stale(task.id, old, command.if_match):
        return reject(state, command.request_id, reason, task.id, refusals.REVISION_CHANGED)
    if reason := _forgotten(state, spec):
        return reject(state, command.request_id, reason, task.id)
    if any(step.transfer for step in old.steps) or task.progress is None:
        spec = state.with_defaults(spec)
    if reason := _reason_to_keep_steps(task, spec):
        return reject(state, command.request_id, reason, task.id)
    goes_on = state.all_have(Feature.PATCHES) and _goes_on(task, spec)
    spec = _without_dropped(state, spec)
    stated = state.stated.get(task.id, {}).items()
    kept = {name: how for name, how in stated if getattr(old, name) == getattr(spec, name)}
    state.note_stated(task.id, kept | read_stated(command.times, command.at))
    if goes_on:
        state.move(task, task.state, spec=patched(old, spec, tuple(UNOBTRUSIVE), False))
    elif _changes_only_later_steps(state, task, spec):
        state.job_records.setdefault(task.id, JobRecord())
        progress = task.progress
        if progress is not None and progress.action is None and not state.job_wait(task.id):
            progress = msgspec.structs.replace(progress, action=old.steps[progress.step])
        spec = from_step(with_kept_steps(old, spec), old.first_step)
        state.move(task, task.state, spec=spec, progress=progress)
    elif task.is_held:
        trouble = task.trouble or 'an operator has changed the task'
        state.move(task, task.state, amended=spec, trouble=trouble)
    else:
        # An award that is on its way is one of the task as it was: it must not count any more.
        attempt = task.attempt + 1
        spec, progress = next_attempt(task, spec, state)
        state.move(task, task.state, spec=spec, progress=progress, attempt=attempt, backup='')
    change = Change('task_amended', task.id, task.attempt, task.robot)
    return accept(state, command.request_id, task.id, change)


def _reason_to_keep_steps(task: Task, spec: TaskSpec) -> str:
    """A mission whose earlier steps change begins anew, which would repeat a `once` step."""
    steps = task.spec.steps
    for index in range(common_steps(steps, spec.steps), len(steps)):
        step = steps[index]
        if (step.once or step.command) and step.status not in ('', StepStatus.SKIPPED):
            return (
                f'steps: {step_in_words(steps, index)} has begun and must not run twice; change '
                'only the steps after it, or cancel the mission'
            )
    return ''


def _changes_only_later_steps(state: LedgerState, task: Task, spec: TaskSpec) -> bool:
    if not state.all_have(Feature.JOBS | Feature.PATCHES) or task.state is not TaskState.EXECUTING:
        return False
    if task.progress is None or task.amended or task.robot in state.vehicles:
        return False
    is_of_steps = differences(task.spec, spec) <= UNOBTRUSIVE | {'steps', 'stops'}
    return is_of_steps and common_steps(task.spec.steps, spec.steps) > task.progress.step


def _goes_on(task: Task, spec: TaskSpec) -> bool:
    """The robots that have a task keep it despite this change. A task that has not begun is
    awarded anew for a new priority, which decides its place in the plan."""
    harmless = UNOBTRUSIVE if task.state is TaskState.EXECUTING else DESCRIPTIVE
    return task.is_held and task.amended is None and differences(task.spec, spec) <= harmless


def take_back(state: LedgerState, command: TakeBackTask) -> Applied:
    """Have those who hold a task stop, so that others do it."""
    refusal = _refusal(state, command)
    if refusal is not None:
        return refusal
    task = state.tasks[command.task_id]
    if not task.is_held:
        reason = f'{task.id} is {task.state.name}: no robot has it'
        return reject(state, command.request_id, reason, task.id)
    trouble = task.trouble or 'an operator has taken it back'
    avoid = tuple(dict.fromkeys((*task.avoid, *task.crew)))
    state.move(task, task.state, trouble=trouble, avoid=avoid)
    change = Change('task_taken_back', task.id, task.attempt, task.robot)
    return accept(state, command.request_id, task.id, change)


def confirm(state: LedgerState, command: ConfirmTask) -> Applied:
    """Let a mission go on that waits for a confirmation."""
    refusal = _refusal(state, command)
    if refusal is not None:
        return refusal
    task = state.tasks[command.task_id]
    if task.progress is None or not awaits_confirmation(task):
        reason = (
            f'{task.id} does not wait for a confirmation now; ask again, under a new request id, '
            'after its event confirmation_needed'
        )
        return reject(state, command.request_id, reason, task.id)
    index = task.progress.step
    state.move(task, task.state, progress=cleared(task.progress))
    detail, data = step_in_words(task.spec.steps, index), {'step': index + 1}
    change = Change('task_confirmed', task.id, task.attempt, task.robot, detail, data)
    return accept(state, command.request_id, task.id, change)


def interrupt(state: LedgerState, command: InterruptTask) -> Applied:
    """Stop a task and keep it from being awarded, or let it be awarded again."""
    refusal = _refusal(state, command)
    if refusal is not None:
        return refusal
    task = state.tasks[command.task_id]
    if task.is_interrupted == command.is_interrupted:
        reason = 'is interrupted already' if task.is_interrupted else 'is not interrupted'
        return reject(state, command.request_id, f'{task.id} {reason}', task.id)
    if task.may_have_been_done:
        return _resume_restored(state, command.request_id, task)
    if task.group:
        reason = f'{task.id} sets out with other tasks, which would wait for it; cancel it instead'
        return reject(state, command.request_id, reason, task.id)
    if not command.is_interrupted:
        state.move(task, task.state, is_interrupted=False)
    elif task.is_held:
        trouble = task.trouble or 'an operator has interrupted it'
        state.move(task, task.state, is_interrupted=True, trouble=trouble, backup='')
    else:
        state.move(task, task.state, is_interrupted=True, backup='')
    change = Change(
        'task_interrupted' if command.is_interrupted else 'task_resumed',
        task.id,
        task.attempt,
        task.robot,
    )
    return accept(state, command.request_id, task.id, change)


def _resume_restored(state: LedgerState, request_id: RequestId, task: Task) -> Applied:
    """Resume a task together with those that set out with it, and the parts of its hand-over."""
    mates = (one.id for one in state.setting_out_with(task))
    changes = []
    for task_id in (task.id, *mates, *(task.hand_over.parts if task.hand_over else ())):
        if (one := state.tasks.get(task_id)) is not None and one.may_have_been_done:
            spec = _in_doubt(one.spec) if state.all_have(Feature.SECTIONS) else one.spec
            state.move(one, one.state, is_interrupted=False, detail='', spec=spec)
            changes.append(Change('task_resumed', one.id, one.attempt, one.robot))
    accepted = accept(state, request_id, task.id, changes[0])
    return Applied((*accepted.changes, *changes[1:]), accepted.response)


def _in_doubt(spec: TaskSpec) -> TaskSpec:
    """Mark the steps that must not run twice as started, so that a person decides each (I18)."""
    steps = (
        msgspec.structs.replace(x, status=x.status or StepStatus.STARTED)
        if x.once or x.command
        else x
        for x in spec.steps
    )
    return msgspec.structs.replace(spec, steps=tuple(steps))


def set_lane(state: LedgerState, command: SetLane) -> Applied:
    """Close or open the way between two neighbouring places."""
    between = lane(command.a, command.b)
    state.closure_ends = tuple(one for one in state.closure_ends if one.lane != between)
    if command.is_closed:
        state.closed_lanes |= {between}
    else:
        state.closed_lanes -= {between}
    change = Change(
        'lane_closed' if command.is_closed else 'lane_opened',
        detail=f'{between[0]} to {between[1]}',
    )
    return accept(state, command.request_id, '', change)


def dismiss(state: LedgerState, command: DismissRobot) -> Applied:
    """Have a robot leave the group when it has no work left."""
    robot = command.robot
    if robot in state.duty.crossings and state.all_have(Feature.KEPT_CLAIMS):
        reason = (
            f'{robot} may be without radio in {state.duty.crossings[robot].area}, and would '
            'lose its floor; ask again when its crossing has ended and it is out of the way'
        )
        return reject(state, command.request_id, reason)
    if state.is_of_units:  # only the leader knows who belongs to the squads, and has checked
        state.change_duty(leaving={robot: state.duty.number + 1, **state.duty.leaving})
        return accept(state, command.request_id, '', Change('robot_leaving', robot=robot))
    others = state.members.keys() - state.leaving - {robot}
    if robot not in state.members:
        return reject(state, command.request_id, no_such_robot(robot), code=refusals.INVALID)
    if not others:
        reason = f'{robot} is the last robot of the team: stop it instead'
        return reject(state, command.request_id, reason)
    state.leaving |= {robot}
    return accept(state, command.request_id, '', Change('robot_leaving', robot=robot))


def pin(state: LedgerState, command: PinMembership) -> Applied:
    """Fix to which squad a robot belongs, or who belongs to a squad; or let that be."""
    name = command.name
    pinned = {one: squad for one, squad in state.homes.pinned.items() if one != name}
    if command.is_pinned:
        pinned[name] = command.squad
    elif name not in state.homes.pinned:
        reason = f'{name!r} is not pinned; `muster squads` shows what is'
        return reject(state, command.request_id, reason)
    homes = {**state.homes.robots, name: command.squad} if command.squad else state.homes.robots
    state.homes = msgspec.structs.replace(state.homes, pinned=pinned, robots=homes)
    change = Change(
        'membership_pinned' if command.is_pinned else 'membership_unpinned',
        robot=name,
        detail=command.squad,
    )
    return accept(state, command.request_id, '', change)


def set_pause(state: LedgerState, command: SetPause) -> Applied:
    """Have everybody pause, or go on."""
    if state.duty.is_evacuating and command.pause is Pause.NONE:
        reason = 'the site is being evacuated; `muster evacuate --end` lets work resume'
        return reject(state, command.request_id, reason)
    if (shutdown := state.duty.shutdown) is not None:
        shutdown = msgspec.structs.replace(shutdown, ends_pause=False)
        shutdown = shutdown if command.pause else shutdown.starting(command.at)
    state.change_duty(pause=command.pause, shutdown=shutdown)
    return accept(state, command.request_id, '', _TOLD_OF[command.pause])


def set_home(state: LedgerState, command: SetHome) -> Applied:
    """Send a robot home, or call it back."""
    robot, at_home = command.robot, {*state.duty.at_home}
    if command.is_home:
        if not state.is_of_units and robot not in state.members:
            return reject(state, command.request_id, no_such_robot(robot), code=refusals.INVALID)
        at_home.add(robot)
    elif robot not in at_home:
        return reject(state, command.request_id, f'{robot} was not sent home')
    else:
        at_home.remove(robot)
    state.change_duty(at_home=tuple(sorted(at_home)))
    change = Change('robot_sent_home' if command.is_home else 'robot_called_back', robot=robot)
    return accept(state, command.request_id, '', change)


def refuse(state: LedgerState, command: RefuseRequest) -> Applied:
    """Remember that a request was refused."""
    response = Response(command.request_id, False, reason=command.reason, code=command.code)
    state.requests[command.request_id] = response
    data = {'request_id': command.request_id}
    change = Change('request_refused', detail=command.reason, data=data)
    return Applied((change,), response)


def _forgotten(state: LedgerState, spec: TaskSpec) -> str:
    """Why a task cannot wait for its predecessors: one was there when that was asked for, and has
    been forgotten since."""
    dropped = (one for one in spec.predecessors if one not in state.tasks)
    lost = [one for one in dropped if state.state_of(one) is not TaskState.DONE]
    return f'predecessors: there is no task {lost[0]!r}; leave it out' if lost else ''


def _without_dropped(state: LedgerState, spec: TaskSpec) -> TaskSpec:
    """Leave out predecessors that were done and have left the ledger."""
    present = tuple(one for one in spec.predecessors if one in state.tasks)
    if present == spec.predecessors:
        return spec
    return msgspec.structs.replace(spec, predecessors=present)


def _refusal(state: LedgerState, command: _AboutTask) -> Applied | None:
    """The answer to a request about a task, if it cannot be granted."""
    task = state.tasks.get(command.task_id)
    if task is None:
        reason = f'there is no task {command.task_id!r}; `muster tasks` lists them'
        return reject(state, command.request_id, reason, code=refusals.NOT_FOUND)
    if task.state.is_final:
        reason = f'{task.id} is {task.state.name} already'
        return reject(state, command.request_id, reason, task.id)
    return None


def reject(
    state: LedgerState,
    request_id: RequestId,
    reason: str,
    task_id: TaskId = '',
    code: str = refusals.CONFLICT,
) -> Applied:
    """Record the refusal of a request that does not fit the ledger."""
    response = Response(request_id, False, task_id, reason, code)
    state.requests[request_id] = response
    return Applied(response=response)


def accept(state: LedgerState, request_id: RequestId, task_id: TaskId, change: Change) -> Applied:
    """Record that a request was granted, with the change that it made."""
    response = Response(request_id, True, task_id)
    state.requests[request_id] = response
    data = {'request_id': request_id, **change.data}
    if by := asked_by(request_id):
        data['by'] = by
    return Applied((msgspec.structs.replace(change, data=data),), response)
