# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies what equipment and people report about stations, commands and steps.

- A report with `valid_s` turns into `unknown` unless it is renewed. After a restore, every station
  is `unknown`.
- If you report `ready` without a count, robots may pick or drop as many loads as the station's
  capacity, until the next report. A station that is not `reported` keeps its earlier count when
  such a report ends a fault.
- A station's sensor may report a pick or a drop before the robot does, and muster still counts it
  only once. If a station turns `full` while the robot is within 1 m, muster assumes that it has
  sensed that robot's load.
- A robot that finds no load marks the station `empty`, and its task waits again. A pick that names
  its load uses a retry instead.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from muster.core import refusals
from muster.core.conditions import find_step
from muster.core.ledger import requests
from muster.core.ledger.cargo import is_handed_over
from muster.core.ledger.commands import ConfirmTask, ReviewStations
from muster.core.ledger.features import Feature
from muster.core.ledger.heirs import note_late_outcome
from muster.core.ledger.jobs.reach import intruders
from muster.core.ledger.jobs.steps import wait_for_outcome
from muster.core.ledger.jobs.stock import attribute_change
from muster.core.ledger.loads.counts import MOST_NAMES, follow_moves
from muster.core.ledger.loads.holders import follow_station
from muster.core.ledger.loads.transfers import note_late_transfer
from muster.core.ledger.missions import (
    awaits_confirmation,
    end_step,
    next_attempt,
    set_step_status,
)
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import TRANSFERS
from muster.core.missions import step_in_words
from muster.core.stations import ALIVE, LINK, OUT_OF_SERVICE, SENT_AS, Station, StationConfig
from muster.core.types import (
    CommandOutcome,
    Pause,
    Progress,
    ReportCommand,
    ReportStation,
    Response,
    StepStatus,
    TaskState,
)
from muster.core.waits import WaitKind


def no_such_station(name: str, stations: Mapping[str, object]) -> str:
    """Return the refusal of a name that is no station."""
    known = ', '.join([*stations][:12]) or 'none'
    return (
        f'there is no station {name[:64]!r}; add it to `stations` of the team file; known: {known}'
    )


@rule.register(ReportStation)
def report_station(request: ReportStation, state: LedgerState, at: float) -> Applied:
    """Replace what the ledger knows of a station."""
    if (old := state.stations.get(request.name)) is None:
        return reject(
            state,
            request.request_id,
            no_such_station(request.name, state.stations),
            code=refusals.INVALID,
        )
    available, room = _reported_stock(old, request)
    names = old.loads if available >= len(old.loads) else ()
    is_checked = (
        state.all_have(Feature.LOAD_MOVES) and not old.config.is_reported and old.available
    )
    new = replace(
        old,
        state=request.state,
        available=available,
        room=room,
        loads=names if request.loads is None else request.loads[:MOST_NAMES],
        values=old.values if request.values is None else request.values,
        reason=request.reason,
        valid_until=request.valid_s and at + request.valid_s,
        valid_s=request.valid_s,
        misses=old.misses if available and not is_checked else 0,
        surplus=0 if room else max(old.surplus, _stated_surplus(state, old, request)),
        emptied_at=at if is_checked and not available else old.emptied_at,
    )
    if state.all_have(Feature.LONG_RUNS):
        new = _with_unseen_drops(old, new, request, state.all_have(Feature.FEWER_GUESSES))
    state.stations[request.name] = new
    if old.config.is_reported and new.count is not None:
        attribute_change(state, request.name, new.available - old.available or old.room - new.room)
    follow_station(state, request.name, old.loads)
    follow_moves(state, counted_at=request.name)
    if state.all_have(Feature.LONG_RUNS) and _only_renews(old, new, request):
        return Applied(response=Response(request.request_id, True), is_routine=True)
    state.needs_job_review = True
    accepted = accept(state, request.request_id, '', _station_change(request.name, new))
    is_renewal = (old.state, old.count, old.reason) == (new.state, new.count, new.reason)
    return Applied(response=accepted.response) if is_renewal else accepted


def _stated_surplus(state: LedgerState, station: Station, report: ReportStation) -> int:
    """Return by how many loads a report exceeds the capacity. It may be negative."""
    count = len(report.loads or ()) if report.count is None else report.count
    return count - station.config.capacity if state.all_have(Feature.LOAD_MOVES) else 0


def _only_renews(old: Station, new: Station, report: ReportStation) -> bool:
    """Nothing but gauges and the validity has changed. A link's report that its equipment is
    still out of reach has no validity."""
    is_periodic = bool(report.valid_s) or LINK in (report.values or ())
    return is_periodic and new == replace(old, valid_until=new.valid_until, values=new.values)


def _with_unseen_drops(
    old: Station, new: Station, report: ReportStation, is_trusting: bool
) -> Station:
    """A stopped controller repeats its last count. If its link doubts that it runs, a count that
    has not changed since a robot's drop does not take that load away. A link that says nothing
    about this has no doubt if the ledger `is_trusting`."""
    values, is_counted = report.values or {}, (report.count, report.loads) != (None, None)
    if LINK not in values or values.get(ALIVE):
        return replace(new, sensed=None)
    if not is_counted:
        return new
    is_in_doubt = ALIVE in values or not is_trusting
    if is_in_doubt and new.available == old.sensed and new.available < old.available:
        reason = new.reason or 'its sensor has not shown the last drop'
        kept = replace(new, loads=old.loads, reason=reason)
        return kept.with_stock(old.available, min(old.room, new.room))
    return replace(new, sensed=new.available)


def _reported_stock(old: Station, report: ReportStation) -> tuple[int, int]:
    capacity, count = old.config.capacity, report.count
    count = len(report.loads) if count is None and report.loads is not None else count
    if report.state == 'empty':
        return 0, capacity
    if report.state == 'full':
        return capacity if count is None else min(count, capacity), 0
    if count is not None:
        return min(count, capacity), max(capacity - count, 0)
    ends_fault = old.state in OUT_OF_SERVICE and not old.config.is_reported
    if report.state in OUT_OF_SERVICE or ends_fault:
        return old.available, old.room
    return capacity, capacity


@rule.register(ReportCommand)
def report_command(request: ReportCommand, state: LedgerState, at: float) -> Applied:
    """Record that a command is about to be sent, which only one caller may do, or its outcome."""
    name, outcome = request.name, request.outcome
    if (station := state.stations.get(name)) is None:
        return reject(
            state, request.request_id, no_such_station(name, state.stations), code=refusals.INVALID
        )
    command, reason = station.command, ''
    if command is None or command.number != request.number:
        reason = f'{name} has no command {request.number}; `muster station list` shows its newest'
    elif not command.is_open or (outcome in ('sent', 'refused') and command.state != 'pending'):
        reason = f'command {command.number} is {command.state} already; do not send it'
    elif outcome == 'sent' and station.state in OUT_OF_SERVICE:
        reason = f'{name} is {station.state}; report its state before you send the command'
    elif outcome == 'sent' and state.duty.team_pause is Pause.HOLDING:
        reason = 'the team is on hold; ask again when it has resumed'
    elif outcome == 'sent' and (robots := intruders(state, name)):
        who = ' and '.join(robots) or 'a robot'
        reason = f'{who} may be within the reach of {name}; ask again when `may_start` is true'
    if reason:
        return reject(state, request.request_id, reason)
    number = (request.values or {}).get(SENT_AS)
    if command and command.sent_as and outcome == 'sent' and type(number) is int and number > 0:
        state.stations[name] = replace(station, command=replace(command, sent_as=number))
    first, *others = set_outcome(state, name, outcome, at, request.values, request.detail)
    accepted = accept(state, request.request_id, '', first)
    return replace(accepted, changes=(*accepted.changes, *others))


def set_outcome(
    state: LedgerState,
    name: str,
    outcome: CommandOutcome,
    at: float,
    values: dict[str, Any] | None = None,
    detail: str = '',
) -> list[Change]:
    """Change the state of a station's command, and end its step if the command has ended."""
    station = state.stations[name]
    assert station.command is not None
    command = replace(station.command, state='failed' if outcome == 'refused' else outcome)
    state.stations[name], state.needs_job_review = replace(station, command=command), True
    if command.is_repeat and (station.command.state, command.state) == ('pending', 'failed'):
        # Nothing was sent, so the equipment may still act on the command that this one replaced.
        doubtful = replace(command, state='unknown', is_abandoned=True)
        state.stations[name] = replace(station, command=doubtful)
    text = f'{command.name} at {name}: {outcome}' + (detail and f': {detail}')
    data = {'station': name, 'number': command.number, 'step': command.step, 'outcome': outcome}
    changes = [Change('command_reported', command.task_id, detail=text, data=data)]
    task, index = state.tasks.get(command.task_id), command.step - 1
    if task is not None and task.state.is_final and command.state == 'done':
        note_late_transfer(state, task, index)
    if task is not None and task.state.is_final:
        changes += note_late_outcome(state, task, station.command, command.state, values)
    if task is None or task.state.is_final or command.is_open or command.is_abandoned:
        return changes
    step, is_attended = (
        task.spec.steps[index],
        task.state is TaskState.EXECUTING and not task.trouble,
    )
    if step.transfer in TRANSFERS and command.state == 'done' and not is_attended:
        return changes  # The robot may have left, so a person must say where the load has gone.
    if step.status == StepStatus.STARTED:
        changes += end_step(state, task, index, command.state, at, values, text)
    return changes


def abandon_command(state: LedgerState, name: str) -> None:
    """Ask the link to withdraw a station's command, which stays open until then (I21)."""
    station = state.stations[name]
    assert station.command is not None
    state.stations[name] = replace(station, command=replace(station.command, is_abandoned=True))


def confirm(state: LedgerState, command: ConfirmTask) -> Applied:
    """Answer a `confirm` step, or decide a step whose outcome is unknown."""
    task, outcome = state.tasks.get(command.task_id), command.outcome
    if task is None or task.state.is_final or not state.all_have(Feature.JOBS):
        return requests.confirm(state, command)
    steps, wait = task.spec.steps, wait_for_outcome(state, task)
    is_unknown = wait is not None and wait.kind is WaitKind.OUTCOME
    if is_unknown:
        index = [one.status for one in steps].index(StepStatus.STARTED)
    elif task.progress is not None and awaits_confirmation(task):
        index = task.progress.step
    else:
        return requests.confirm(state, command)
    words, reason = step_in_words(steps, index), ''
    if (command.step != '' or is_unknown) and find_step(steps, command.step) != index:
        reason = f'{task.id} waits at {words}; check that step, and name it in the confirmation'
    elif outcome == 'repeat' and not is_unknown:
        reason = f'{words} only waits for an answer: give the outcome done or failed'
    if reason:
        return reject(state, command.request_id, reason, task.id)
    if not (is_unknown or command.values or outcome == 'failed'):
        return requests.confirm(state, command)
    changes = []
    if outcome == 'repeat':
        task = set_step_status(state, task, index, '')
        state.move(
            task, task.state, progress=task.progress and replace(task.progress, action=None)
        )
    else:
        detail, task = f'an operator reports it as {outcome}', _advance_to(state, task, index)
        changes += end_step(state, task, index, outcome, command.at, command.values, detail)
    for name, station in state.stations.items():
        if (issued := station.open_command) is None or issued.task_id != task.id:
            continue
        if outcome != 'done' and state.all_have(Feature.KEPT_CLAIMS):
            abandon_command(state, name)
        elif not issued.is_abandoned:
            changes += set_outcome(
                state, name, 'done' if outcome == 'done' else 'failed', command.at
            )
    data = {'step': index + 1, 'outcome': outcome}
    confirmed = Change('task_confirmed', task.id, task.attempt, task.robot, words, data)
    accepted = accept(state, command.request_id, task.id, confirmed)
    return replace(accepted, changes=(*accepted.changes, *changes))


def _advance_to(state: LedgerState, task: Task, index: int) -> Task:
    """A step that has run since a backup shows that the steps before it have run too."""
    is_reached = task.is_held or (task.progress is not None and task.progress.step >= index)
    if is_reached or not state.all_have(Feature.SECTIONS):
        return task
    robot = task.progress.robot if task.progress is not None else ''
    reached = replace(task, progress=Progress(step=index, attempt=task.attempt, robot=robot))
    spec, progress = next_attempt(reached, None, state)
    cargo = None if task.cargo and is_handed_over(reached, task.cargo) else task.cargo
    return state.move(task, task.state, spec=spec, progress=progress, cargo=cargo)


def review_stations(state: LedgerState, command: ReviewStations) -> Applied:
    """Take the stations of the leader's team file, and end the reports that have expired."""
    if command.configs is not None:
        state.stations = {
            k: _defined(state.stations.get(k), x) for k, x in command.configs.items()
        }
        state.changed_jobs.update(dict.fromkeys(task.id for task in state.open_tasks()))
    for name, robots in (command.occupants or {}).items():
        if name in state.stations:
            state.stations[name] = replace(state.stations[name], occupants=robots)
    state.needs_job_review, changes = True, []
    for name, station in tuple(state.stations.items()):
        if has_expired(station, command.at):
            reason = f'it was not reported for {station.valid_s:g} s'
            state.stations[name] = replace(
                station, state='unknown', reason=reason, valid_until=0.0
            )
            changes.append(_station_change(name, state.stations[name]))
        if station.command and is_command_overdue(station, command.at):
            outcome: CommandOutcome = 'unknown' if station.command.state == 'sent' else 'failed'
            detail = f'no answer within {station.command.timeout_s:g} s'
            changes += set_outcome(state, name, outcome, command.at, detail=detail)
    return Applied(tuple(changes))


def has_expired(station: Station, at: float) -> bool:
    """Whether a report no longer counts. Setting team time back must not prolong one."""
    return bool(station.valid_until) and not 0 < station.valid_until - at < 2 * station.valid_s


def is_command_overdue(station: Station, at: float) -> bool:
    """Whether a command has outlasted the timeout of its step."""
    command = station.command
    if command is None or command.state not in ('pending', 'sent'):
        return False
    return 0 < command.timeout_s < abs(command.age_s(at))


def _defined(old: Station | None, config: StationConfig) -> Station:
    if old is not None:
        room = old.room + config.capacity - old.config.capacity
        new, is_alike = (
            replace(old, config=config),
            replace(old.config, reach=config.reach) == config,
        )
        return new if is_alike else new.with_stock(old.available, room)
    if config.is_reported:
        return Station(config=config, reason='nothing has reported it yet')
    return Station(config=config, state='ready').with_stock(
        config.count, config.capacity - config.count
    )


def _station_change(name: str, station: Station) -> Change:
    detail = f'{name} is {station.state}' + (station.reason and f': {station.reason}')
    data = {'station': name, 'state': station.state, 'count': station.count}
    return Change('station_reported', detail=detail, data=data)
