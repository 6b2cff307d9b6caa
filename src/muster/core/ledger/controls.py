# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies paused robots, evacuations, alerts, the progress of webhooks, shutdowns, and
requests for help.

A pause is a ledger value that each robot checks before starting anything. The leader keeps
awarding tasks meanwhile, so the plan is ready on resume. The value is numbered, so a late message
cannot end a newer pause.
"""

from __future__ import annotations

from typing import Any, NamedTuple

import msgspec
from msgspec.structs import replace

from muster.core.ledger.commands import (
    AcknowledgeAlert,
    AnswerHelp,
    NoteDelivery,
    NoteHelp,
    NoteStartUp,
    PauseRobot,
    SetAlerts,
    SetEvacuation,
    SetStops,
)
from muster.core.ledger.jobs.load_history import IN_HANDS, last_known, with_report
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import ATTEMPTS_PER_ORDER
from muster.core.loads import LoadEvent
from muster.core.stops.table import NO_STOPS
from muster.core.text import no_such_robot
from muster.core.types import (
    NOTICES,
    SKIPPED,
    Acknowledgement,
    Cargo,
    FindLoad,
    HelpRequest,
    Outcome,
    Pause,
    PlannedAbsence,
    RemoveLoad,
    Response,
    RobotId,
    ShutDown,
    SkipDelivery,
    TaskState,
    asked_by,
    person_of,
)

MOST_ACKNOWLEDGEMENTS = 500
MOST_DELIVERIES = 100
"""Beyond these numbers, the entry that has not changed for longest is dropped."""
START_UP_S = 900.0
"""[s] for which robots are awaited after a shutdown, before their silence is a fault again."""
SETTLE_S = 30.0
"""[s] in which the morning's first leader records the robots that were switched off last."""


class Restarts(NamedTuple):
    """Counts the robots that are on during a shutdown."""

    restarted: int
    left_on: int


def pause_robot(state: LedgerState, command: PauseRobot) -> Applied:
    """Pause one robot, or let it go on."""
    robot, paused = command.robot, {*state.duty.paused}
    if command.is_paused:
        if not (state.is_of_units or robot in state.members or state.commands_vehicle(robot)):
            return reject(state, command.request_id, no_such_robot(robot))
        paused.add(robot)
    elif robot not in paused and robot in state.vehicles and state.vehicles[robot].load:
        record = state.vehicles[robot]  # An operator has unloaded it by hand.
        state.vehicles[robot] = replace(record, revision=record.revision + 1, load=None)
    elif robot not in paused:
        reason = f'{robot[:64]} is not paused; `muster resume` without a robot resumes the team'
        return reject(state, command.request_id, reason)
    else:
        paused.remove(robot)
    state.change_duty(paused=tuple(sorted(paused)))
    change = Change('robot_paused' if command.is_paused else 'robot_resumed', robot=robot)
    return accept(state, command.request_id, '', change)


def set_evacuation(state: LedgerState, command: SetEvacuation) -> Applied:
    """Start or end an evacuation. Every robot reports a fire alarm, and only the first counts."""
    is_on = command.is_evacuating
    change = Change('evacuation_started' if is_on else 'evacuation_ended')
    accepted = accept(state, command.request_id, '', change)
    if is_on == state.duty.is_evacuating:
        return Applied(response=accepted.response)
    state.change_duty(is_evacuating=is_on)
    return accepted


def set_alerts(state: LedgerState, command: SetAlerts) -> Applied:
    """Open, update and end alerts of the leader. Servers post them, so this makes no event."""
    alerts = {one.id: one for one in (*state.alerts, *command.changed)}
    state.alerts = tuple(one for key, one in alerts.items() if key not in command.ended)
    return Applied()


def acknowledge(state: LedgerState, command: AcknowledgeAlert) -> Applied:
    """Record who has seen an alert. Not all are in the ledger, so any code or id is taken."""
    key = command.robot, command.code
    others = [one for one in state.acknowledgements if (one.robot, one.code) != key]
    new = Acknowledgement(*key, asked_by(command.request_id), command.at)
    state.acknowledgements = (*others, new)[-MOST_ACKNOWLEDGEMENTS:]
    code, is_id, _ = command.code.partition(':')
    data = {'id': command.code} if is_id else {}
    change = Change('alert_acknowledged', robot=command.robot, detail=code, data=data)
    return accept(state, command.request_id, '', change)


def note_delivery(state: LedgerState, command: NoteDelivery) -> Applied:
    """Replace a webhook's record by its next version.

    The version number makes a repetition harmless, so the request leaves no receipt. It makes no
    event either, which would have to be delivered in turn.
    """
    new = command.delivery
    old = next((one for one in state.deliveries if one.name == new.name), None)
    if new != old:
        if new.number != (old.number + 1 if old else 1):
            reason = 'another server has changed the record of this webhook; read it again'
            return Applied(response=Response(command.request_id, False, reason=reason))
        others = [one for one in state.deliveries if one is not old]
        state.deliveries = (*others, new)[-MOST_DELIVERIES:]
    return Applied(response=Response(command.request_id, True))


@rule.register(FindLoad)
@rule.register(RemoveLoad)
def place_load(request: FindLoad | RemoveLoad, state: LedgerState, at: float) -> Applied:
    """Add an operator's word to the history of a load."""
    name, known = request.name, last_known(state.tasks.values()).get(request.name)
    if known is None:
        reason = f'no robot has moved a load {name[:64]!r} recently; see `muster loads`'
        return reject(state, request.request_id, reason)
    task, last = known
    is_current = task.state is TaskState.EXECUTING and task.includes(last.attempt)
    if is_current and last.event in IN_HANDS:
        reason = f'{last.robot} is carrying {name}; cancel {task.id} first'
        return reject(state, request.request_id, reason)
    place = request.place if isinstance(request, FindLoad) else ''
    report = Cargo(
        name=name,
        robot='',
        attempt=last.attempt,
        source=last.source,
        step=last.step,
        event=LoadEvent.FOUND if place else LoadEvent.REMOVED,
        number=last.number + 1,
        time=max(at, last.time),
        place=place,
    )
    cargo = task.cargo
    if cargo is not None and cargo.name == name:  # An area around its old spot delays nothing.
        cargo = msgspec.structs.replace(cargo, at=None)
    detail = f'{name} is at {place}' if place else f'{name} has left the site'
    is_searching = bool(place) and task.is_held and last.event == LoadEvent.MISSING
    trouble = task.trouble or (detail if is_searching else '')  # The next attempt goes there.
    state.move(task, task.state, loads=with_report(task, report), cargo=cargo, trouble=trouble)
    change = Change('load_located', detail=detail, data={'parcel': name, 'where': place})
    return accept(state, request.request_id, '', change)


@rule.register(SkipDelivery)
def skip_delivery(request: SkipDelivery, state: LedgerState, at: float) -> Applied:
    """Mark the failing records of a webhook. Only its sender knows which event fails."""
    names = (request.name, request.name + NOTICES)
    failing = [one for one in state.deliveries if one.name in names and one.is_failing]
    if not failing:
        reason = f'no webhook {request.name[:64]!r} is failing; see `muster webhook status`'
        return reject(state, request.request_id, reason)
    state.deliveries = tuple(
        replace(one, number=one.number + 1, error=SKIPPED) if one in failing else one
        for one in state.deliveries
    )
    return accept(state, request.request_id, '', Change('webhook_skipped', detail=request.name))


# A shutdown is a pause that ends when the robots have been switched on again.


def set_stops(state: LedgerState, command: SetStops) -> Applied:
    """Merge the leader's table into the ledger's, so that only a release can end a stop."""
    before = state.duty.stops or NO_STOPS
    after = before.merge(command.stops)
    if after.open != before.open:
        state.change_duty(stops=after.summary(before.open))
    return Applied()


@rule.register(ShutDown)
def shut_down(request: ShutDown, state: LedgerState, at: float) -> Applied:
    """Pause the team, and expect every robot to fall silent."""
    duty = state.duty
    if duty.is_evacuating:
        reason = 'the site is being evacuated; run `muster evacuate --end` first'
        return reject(state, request.request_id, reason)
    is_own_pause = duty.shutdown is not None and duty.shutdown.ends_pause
    shutdown = PlannedAbsence(at, ends_pause=is_own_pause or not duty.pause)
    state.change_duty(pause=duty.pause or Pause.FINISHING, shutdown=shutdown)
    state.restarted = {}
    return accept(state, request.request_id, '', Change('team_paused', detail='it shuts down'))


def note_start_up(state: LedgerState, command: NoteStartUp) -> Applied:
    """Let work resume, record who is back, or stop waiting for the rest."""
    shutdown = state.duty.shutdown
    if shutdown is None or shutdown.since != command.since:
        return Applied()
    after = replace(shutdown.starting(command.at), back=command.back)
    state.change_duty(shutdown=None if command.is_over else after)
    if not shutdown.ends_pause:
        return Applied()
    state.change_duty(pause=Pause.NONE)
    return Applied((Change('team_resumed', detail='the robots are switched on again'),))


def note_loss(state: LedgerState, member: RobotId, at: float) -> bool:
    """Return whether a member's silence was planned.

    While robots are still being switched off, an earlier restart was not that of the morning.
    """
    if state.duty.is_shut_down and member not in state.restarted:
        state.restarted = {k: when for k, when in state.restarted.items() if at - when < SETTLE_S}
    return state.duty.is_shut_down if state.is_of_units else state.duty.may_be_off(member)


def count_restarts(state: LedgerState) -> Restarts:
    """Count in the ledger of a squad. Witnesses may run all night, so they are left out."""
    on = {k for k, has in state.members.items() if state.is_present(k) and not has.is_witness}
    return Restarts(len(on & state.restarted.keys()), len(on - state.restarted.keys()))


# Requests for help


def no_request_for_help(robot: str) -> str:
    """The reason for which nobody can help a robot that does not ask."""
    return f'there is no request for help from {robot[:64]!r}; `muster assist list` shows them'


def is_waited_on(state: LedgerState, request: HelpRequest) -> bool:
    """Whether the attempt of a request goes on, as far as this ledger can tell."""
    if not state.is_of_units:
        return state.holds(request.robot, request.task_id, request.attempt)
    task, order = state.tasks.get(request.task_id), request.attempt
    while task is not None and order > task.attempt:
        order //= ATTEMPTS_PER_ORDER
    return task is not None and task.is_held and order == task.attempt


def is_help_news(state: LedgerState, note: NoteHelp) -> bool:
    """Whether the ledger would record this."""
    new, known = note.request, state.duty.help_for(note.request.robot)
    if known is not None and known.id == new.id:
        return note.is_over or (new.driven_m > known.driven_m and not known.answer)
    if note.is_over or not is_waited_on(state, new):
        return False
    if known is None or known.task_id != new.task_id:
        return True
    return (new.attempt, new.number) > (known.attempt, known.number)


def note_help(state: LedgerState, command: NoteHelp) -> Applied:
    """Open, update or remove a robot's request."""
    if not is_help_news(state, command):
        return Applied()
    new, known = command.request, state.duty.help_for(command.request.robot)
    if known is not None and known.id == new.id and not command.is_over:
        _update(state, replace(known, pose=new.pose, driven_m=new.driven_m))
        where = {'x': new.pose.x, 'y': new.pose.y, 'driven_m': new.driven_m}
        return Applied((_about(known, 'help_driven', '', by=new.helper, **where),))
    changes = []
    if known is not None and not known.answer:
        changes.append(_about(known, 'help_ended', waited_s=_waited_s(known, command.at)))
    kept = tuple(one for one in state.duty.help if one is not known)
    if not command.is_over:
        kept += (replace(new, asked_at=command.at, helper='', answer=''),)
        changes.append(_about(new, 'help_requested', new.reason, step=new.step))
    state.change_duty(help=kept)
    return Applied(tuple(changes))


def answer_help(state: LedgerState, command: AnswerHelp) -> Applied:
    """Take, release or answer a request.

    `done` and `give_up` end the task here, so that they hold even if the robot is lost now.
    """
    request, action = state.duty.help_for(command.robot), command.action
    if request is None or request.answer or not is_waited_on(state, request):
        reason = no_request_for_help(command.robot)
        return reject(state, command.request_id, reason)
    person, task_id = person_of(command.request_id), request.task_id
    if reason := _reason_not_to_answer(request, command, person):
        return reject(state, command.request_id, reason, task_id)
    if action in ('take', 'take_over', 'release'):
        is_taken = action != 'release'
        _update(state, replace(request, helper=person if is_taken else ''))
        change = _about(request, 'help_taken' if is_taken else 'help_released', by=person)
        return accept(state, command.request_id, task_id, change)
    _update(state, replace(request, helper=person, answer=action))
    data = {'by': person, 'action': action, 'waited_s': _waited_s(request, command.at)}
    change = _about(request, 'help_answered', action, **data)
    accepted = accept(state, command.request_id, task_id, change)
    if action in ('retry', 'skip'):
        return accepted
    end = _end_task(state, request, action == 'done', person, command.at)
    return Applied((*accepted.changes, end), accepted.response)


def _reason_not_to_answer(request: HelpRequest, command: AnswerHelp, person: str) -> str:
    robot = request.robot
    if command.help_id not in ('', request.id):
        return f'{robot} has made a newer request, {request.id}; read that first'
    if request.helper not in ('', person) and command.action != 'take_over':
        return f'{request.helper} is helping {robot}; ask them, or take the request over'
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
    state.move(task, end, detail=detail, ended_at=at, failures=task.failures + (not is_done))
    data = {'outcome': outcome.name, 'by': person}
    return Change(kind, task.id, task.attempt, task.robot, detail, data)


def _update(state: LedgerState, request: HelpRequest) -> None:
    now = (request if one.robot == request.robot else one for one in state.duty.help)
    state.change_duty(help=tuple(now))


def _waited_s(request: HelpRequest, at: float) -> float:
    return round(max(at - request.asked_at, 0.0), 1)


def _about(request: HelpRequest, kind: str, detail: str = '', **data: Any) -> Change:
    data = {'id': request.id, 'cause': request.cause, **data}
    return Change(kind, request.task_id, request.attempt, request.robot, detail, data)
