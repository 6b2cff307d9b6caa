# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies robots' requests for help, the answers of people, and their control of robots.

A robot's own request ends with its attempt. Control belongs to the robot: it is a request without
a task, which people see and answer whenever the robot has none of its own. It begins when a person
takes the robot or its request. An answer to either gives the robot back.
"""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from muster.core import refusals
from muster.core.failures import GIVEN_UP
from muster.core.ledger.commands import AnswerHelp, NoteHelp
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.section import LOST, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import ATTEMPTS_PER_ORDER
from muster.core.types import TAKEN_OVER, HelpRequest, Outcome, TakeControl, TaskState, person_of

TAKEN_REASON = 'an operator has taken control'


def no_request_for_help(robot: str) -> str:
    """The reason for which nobody can help a robot that does not ask."""
    return f'there is no request for help from {robot[:64]!r}; `muster assist list` shows them'


def is_waited_on(state: LedgerState, request: HelpRequest) -> bool:
    """Whether the attempt or the control of a request goes on, as far as this ledger can tell."""
    if not request.task_id:
        control = state.duty.control_of(request.robot)
        return control is not None and control.id == request.id
    if not state.is_of_units:
        return state.holds(request.robot, request.task_id, request.attempt)
    task, order = state.tasks.get(request.task_id), request.attempt
    while task is not None and order > task.attempt:
        order //= ATTEMPTS_PER_ORDER
    return task is not None and task.is_held and order == task.attempt


def is_help_news(state: LedgerState, note: NoteHelp) -> bool:
    """Whether the ledger would record this."""
    new, known = note.request, state.duty.help_for(note.request.robot)
    orders = state.duty.orders_of(new.robot)
    if orders.control is not None and not new.task_id:
        return new.id == orders.control.id and new.number > orders.control.number
    if known is not None and known.id == new.id:
        return note.is_over or (new.driven_m > known.driven_m and not known.answer)
    if note.is_over or not is_waited_on(state, new):
        return False
    is_given_back = state.all_have(Feature.KEPT_FACTS) and not (orders.control or orders.takeover)
    if new.cause == TAKEN_OVER and is_given_back:
        return False  # The robot resumes by itself.
    if known is None or known.task_id != new.task_id:
        return True
    return (new.attempt, new.number) > (known.attempt, known.number)


def note_help(state: LedgerState, command: NoteHelp) -> Applied:
    """Open, update or remove a robot's request."""
    if not is_help_news(state, command):
        return Applied()
    new, known = command.request, state.duty.help_for(command.request.robot)
    control = state.duty.control_of(new.robot)
    if control is not None and not new.task_id:
        moved = replace(control, number=new.number, pose=new.pose, driven_m=new.driven_m)
        state.change_orders(new.robot, control=moved)
        return Applied((_driven(new),) if new.driven_m > control.driven_m else ())
    if known is not None and known.id == new.id and not command.is_over:
        _update(state, replace(known, pose=new.pose, driven_m=new.driven_m))
        return Applied((_driven(new),))
    changes = []
    if known is not None and not known.answer:
        changes.append(_about(known, 'help_ended', waited_s=_waited_s(known, command.at)))
    kept = tuple(one for one in state.duty.help if one is not known)
    if not command.is_over:
        helper = state.duty.orders_of(new.robot).driver if new.cause == TAKEN_OVER else ''
        helper = helper if control is None else control.helper
        kept += (replace(new, asked_at=command.at, helper=helper, answer=''),)
        changes.append(_about(new, 'help_requested', new.reason, step=new.step))
    state.change_duty(help=kept)
    return Applied(tuple(changes))


def begin_control(state: LedgerState, request: TakeControl, at: float) -> Applied:
    """Give a person control of a robot, whatever it is doing, unless another person helps it."""
    robot, person = request.robot, person_of(request.request_id)
    asked = _open_request(state, robot)
    if asked is not None and asked.helper not in ('', person):
        reason = f'{asked.helper} is helping {robot}; ask them, or take the request over'
        return reject(state, request.request_id, reason)
    taken = _take(state, robot, person, at)
    detail = f'{robot} stops, so that a person can drive it'
    change = Change('robot_ordered', robot=robot, detail=detail)
    accepted = accept(state, request.request_id, '', change)
    return replace(accepted, changes=(*accepted.changes, *taken))


def _take(state: LedgerState, robot: str, person: str, at: float) -> tuple[Change, ...]:
    """Give a person a robot, with its own request if it has one."""
    asked, before = _open_request(state, robot), state.duty.control_of(robot)
    control = before or HelpRequest(
        id=f'{robot}.control.{state.duty.number + 1}',
        robot=robot,
        task_id='',
        attempt=0,
        number=0,
        cause=TAKEN_OVER,
        reason=TAKEN_REASON,
        asked_at=at,
    )
    state.change_orders(robot, control=control, takeover=0, driver='')
    _set_helper(state, asked or control, person)
    return () if before else (Change('robot_taken', robot=robot, data={'by': person}),)


def answer_help(state: LedgerState, command: AnswerHelp) -> Applied:
    """Take, release or answer a request.

    `done` and `give_up` end the task here, so that they hold even if the robot is lost now.
    """
    request, action = _open_request(state, command.robot), command.action
    if request is None:
        reason = no_request_for_help(command.robot)
        return reject(state, command.request_id, reason, code=refusals.NOT_FOUND)
    person, task_id = person_of(command.request_id), request.task_id
    control = state.duty.control_of(command.robot)
    if control is not None and control.id == command.help_id:
        command = replace(command, help_id='')  # The robot may have stopped its task since.
    if reason := _reason_not_to_answer(request, command, person):
        return reject(state, command.request_id, reason, task_id)
    if action in ('take', 'take_over', 'release'):
        is_taken = action != 'release'
        _set_helper(state, request, person if is_taken else '')
        is_lasting = is_taken and state.all_have(Feature.KEPT_FACTS)
        taken = _take(state, command.robot, person, command.at) if is_lasting else ()
        change = _about(request, 'help_taken' if is_taken else 'help_released', by=person)
        accepted = accept(state, command.request_id, task_id, change)
        return replace(accepted, changes=(*accepted.changes, *taken))
    if task_id:
        _update(state, replace(request, helper=person, answer=action))
    data = {'by': person, 'action': action, 'waited_s': _waited_s(request, command.at)}
    change = _about(request, 'help_answered', action, **data)
    accepted = accept(state, command.request_id, task_id, change)
    if control is not None:
        state.change_orders(command.robot, control=None)
        given = Change('robot_given_back', robot=command.robot, data={'by': person})
        accepted = replace(accepted, changes=(*accepted.changes, given))
    if action in ('retry', 'skip'):
        return accepted
    end = _end_task(state, request, action == 'done', person, command.at)
    return Applied((*accepted.changes, end), accepted.response)


def _open_request(state: LedgerState, robot: str) -> HelpRequest | None:
    own = state.duty.help_for(robot)
    is_open = own is not None and not own.answer and is_waited_on(state, own)
    return own if is_open else state.duty.control_of(robot)


def _set_helper(state: LedgerState, request: HelpRequest, person: str) -> None:
    if request.task_id:
        _update(state, replace(request, helper=person))
    if (control := state.duty.control_of(request.robot)) is not None:
        state.change_orders(request.robot, control=replace(control, helper=person))


def _reason_not_to_answer(request: HelpRequest, command: AnswerHelp, person: str) -> str:
    robot = request.robot
    if command.help_id not in ('', request.id):
        return f'{robot} has made a newer request, {request.id}; read that first'
    if request.helper not in ('', person) and command.action != 'take_over':
        return f'{request.helper} is helping {robot}; ask them, or take the request over'
    if command.action in ('skip', 'done', 'give_up') and not request.task_id:
        return f'{robot} has stopped no task; `muster assist retry {robot}` gives it back'
    if command.action == 'skip' and not request.step:
        return f'{request.task_id} is no mission, so it has no step to skip; mark it done instead'
    if command.action == 'release' and not request.helper:
        return f'nobody has taken the request of {robot}'
    return ''


def _end_task(
    state: LedgerState, request: HelpRequest, is_done: bool, person: str, at: float
) -> Change:
    task = state.tasks[request.task_id]
    if is_done:
        end, kind, outcome = TaskState.DONE, 'task_done', Outcome.SUCCEEDED
        detail = f'{person} marked it done'
    else:
        end, kind, outcome = TaskState.FAILED, 'task_failed', Outcome.TASK_FAILED
        detail = f'{person} gave up: {request.reason}'
    failures, failure = (task.failures, task.failure) if is_done else (task.failures + 1, GIVEN_UP)
    state.move(task, end, detail=detail, ended_at=at, failures=failures, failure=failure)
    data = {'outcome': outcome.name, 'by': person}
    return Change(kind, task.id, task.attempt, task.robot, detail, data)


def _update(state: LedgerState, request: HelpRequest) -> None:
    now = (request if one.robot == request.robot else one for one in state.duty.help)
    state.change_duty(help=tuple(now))


def _driven(request: HelpRequest) -> Change:
    where = {'x': request.pose.x, 'y': request.pose.y, 'driven_m': request.driven_m}
    return _about(request, 'help_driven', '', by=request.helper, **where)


def _waited_s(request: HelpRequest, at: float) -> float:
    return round(max(at - request.asked_at, 0.0), 1)


def _about(request: HelpRequest, kind: str, detail: str = '', **data: Any) -> Change:
    data = {'id': request.id, 'cause': request.cause, **data}
    return Change(kind, request.task_id, request.attempt, request.robot, detail, data)


def _keep_waits(state: LedgerState, correction: Correction) -> None:
    moved = (replace(one, asked_at=correction.shift(one.asked_at)) for one in state.duty.help)
    orders = dict(state.duty.robot_orders)
    for robot, one in orders.items():
        if one.control is not None:
            control = replace(one.control, asked_at=correction.shift(one.control.asked_at))
            orders[robot] = replace(one, control=control)
    state.adjust_duty(help=tuple(moved), robot_orders=orders)


SECTION = Section(
    'help',
    Scope.EACH,
    fields=fields(LOST, 'duty.help'),
    rules={NoteHelp: note_help, AnswerHelp: answer_help},
    renamed=None,
    time_stepped=_keep_waits,
    restored=None,
)
