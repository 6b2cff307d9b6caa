# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts loads by the steps of tasks, as the ledger does until a team has `LOAD_MOVES`.

Logs of earlier releases need these rules to replay to the same state. `visits` has today's.
"""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from muster.core.ledger.cargo import note
from muster.core.ledger.commands import NoteCargo
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.visits import with_loads
from muster.core.ledger.loads.counts import MOST_NAMES
from muster.core.ledger.loads.history import newest_of, table_of
from muster.core.ledger.missions import steps_done
from muster.core.ledger.state import Applied, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import IN_HANDS, LoadEvent, in_words
from muster.core.stations import Action, Visit, steps_of, visits_of
from muster.core.types import Cargo, StepStatus, TaskState

UNPLANNED = (LoadEvent.LEFT, LoadEvent.LOST, LoadEvent.FOUND, LoadEvent.REMOVED)
UNDONE = (TaskState.CANCELLED, TaskState.FAILED)


def follow_visits(state: LedgerState, task: Task, known: tuple[Visit, ...]) -> tuple[Visit, ...]:
    """Return a task's visits as they are now, and apply the finished ones to their stations."""
    by_key, steps, visits = {one.key: one for one in known}, steps_of(task.spec), []
    is_done = task.state is TaskState.DONE
    reached = len(steps) if is_done else task.progress.step if task.progress else 0
    plan = [*_retrievals(state, task, known), *visits_of(task.spec, state.station_configs())]
    for planned in sorted(plan, key=lambda one: one.step):
        visit, status = by_key.get(planned.key, planned), steps[planned.step].status
        if visit.station not in state.stations:
            visit = replace(planned, turn=visit.turn)
        if visit.action == 'use':  # A takeover may repeat its step.
            is_over = status in StepStatus.FINAL or visit.step < steps_done(task)
            station = '' if visit.is_over and not is_over else visit.station
            visit = replace(visit, is_over=is_over, station=station)
        elif status in (StepStatus.SKIPPED, StepStatus.FAILED):
            visit = replace(visit, is_over=True)
        elif not visit.is_over:
            visit = with_loads(state, task, visit, planned)
            has_lifted = task.cargo is not None and task.cargo.step == visit.step
            has_lifted &= not (visit.is_retrieval and _inherited_load(task))
            places = (one.place for one in newest_of(task).values() if one.name in visit.loads)
            was_left = task.state.is_final and visit.is_begun and visit.station in places
            if visit.step < reached or (has_lifted if visit.action == 'take' else was_left):
                visit = _finish(state, visit)
        visits.append(visit)
    for report in newest_of(task).values() if task.state.is_final else ():
        _count_unplanned_move(state, report)
    if task.found_empty:
        _note_miss(state, task.found_empty)
        state.move(task, task.state, found_empty=msgspec.UNSET)
        visits = [x if x.is_over else replace(x, is_begun=False, is_counted=False) for x in visits]
    return tuple(visits)


def _inherited_load(task: Task) -> Cargo | None:
    """Return the load of a clean-up's mission, until the clean-up has taken it up."""
    return task.cargo if task.cargo is not None and not task.cargo.attempt else None


def _retrievals(state: LedgerState, task: Task, known: tuple[Visit, ...]) -> list[Visit]:
    """Return a clean-up's visit to the station on which the load of its mission lies."""
    planned = [one for one in known if one.is_retrieval and one.step < len(task.spec.steps)]
    cargo = _inherited_load(task) if state.all_have(Feature.KEPT_CLAIMS) else None
    if cargo is None or cargo.step >= len(task.spec.steps) or any(x.is_begun for x in planned):
        return planned
    row = table_of(state).rows.get(cargo.name)
    report = row.report if row is not None else cargo
    if report.event in IN_HANDS or report.place not in state.stations:
        return []
    return [Visit(step=cargo.step, action='take', wanted=report.place, loads=(cargo.name,))]


def note_cargo(state: LedgerState, command: NoteCargo) -> Applied:
    """Record a report of a load. Count a grasp that is heard of after its task lost its claims."""
    task, cargo = state.tasks.get(command.task_id), command.cargo
    source = state.stations.get(name := cargo.source.place)
    is_due = state.all_have(Feature.KEPT_CLAIMS) and not state.all_have(Feature.LOAD_MOVES)
    if task and source and task.state in UNDONE and is_due:
        is_first = task.cargo is None and cargo.name not in newest_of(task)
        is_uncounted = task.id not in state.job_records and not source.config.is_reported
        result = note(state, command)
        if is_first and is_uncounted and state.tasks[task.id].cargo is not None:
            take = Visit(step=0, action='take', wanted=name, station=name, loads=(cargo.name,))
            _finish(state, take)
        return result
    return note(state, command)


def _count_unplanned_move(state: LedgerState, report: Cargo) -> None:
    """Count a load that an ended task has left on a station, or that an operator has moved."""
    row = table_of(state).rows.get(report.name) if report.event in UNPLANNED else None
    if row is not None and row.report == report and row.holder == in_words(report):
        count_move(state, report)


def count_move(state: LedgerState, report: Cargo, source: str = '') -> None:
    """Count a load at the place of its report, and nowhere else. The station `source` has had it,
    even if that does not know the names of all its loads."""
    for name, station in list(state.stations.items()):
        is_there, is_unnamed = name == report.place, len(station.loads) < station.available
        if is_there != (report.name in station.loads or (name == source and is_unnamed)):
            action: Action = 'put' if is_there else 'take'
            move = Visit(step=0, action=action, wanted=name, station=name, loads=(report.name,))
            _finish(state, move)


def attribute_change(state: LedgerState, name: str, change: int) -> None:
    """A sensor reports a move before the robot does. Keep that move from being counted twice."""
    action, left = 'put' if change > 0 else 'take', abs(change)
    is_marked = state.all_have(Feature.LOAD_MOVES)
    for task_id, job in state.job_records.active().items():
        visits = list(job.visits)
        for position, visit in enumerate(visits):
            is_open = visit.is_begun and not (visit.is_counted or visit.is_over)
            if left > 0 and is_open and (visit.station, visit.action) == (name, action):
                visits[position] = replace(visit, is_counted=True, is_sensed=is_marked)
                left -= visit.amount
                state.job_records[task_id] = replace(job, visits=tuple(visits))


def _finish(state: LedgerState, visit: Visit) -> Visit:
    if visit.amount and (station := state.stations.get(visit.station)):
        others = tuple(one for one in station.loads if one not in visit.loads)
        change = 0 if visit.is_counted else visit.amount
        if visit.action == 'take':
            station, change = replace(station, loads=others, misses=0), -change
        else:
            station = replace(station, loads=(*others, *visit.loads)[-MOST_NAMES:])
        stock = station.available + change, station.room - change
        state.stations[visit.station] = station.with_stock(*stock)
    return replace(visit, is_over=True, is_counted=True)


def _note_miss(state: LedgerState, name: str) -> None:
    if station := state.stations.get(name):
        station = replace(station, misses=station.misses + 1)
        state.stations[name] = station.with_stock(0, station.config.capacity)
