# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Corrects the table of loads by what robots find at stations while they work there."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import NoteCargo
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.counts import (
    MOST_NAMES,
    change_stock,
    follow_moves,
    has_unknown,
    note_miss,
)
from muster.core.ledger.loads.holders import may_lie_in
from muster.core.ledger.loads.table import Location
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import UNNAMED, LoadEvent
from muster.core.stations import MOST_MISSES
from muster.core.types import Cargo

MOST_FINDINGS = 32
"""That one task keeps."""


def is_new_finding(task: Task, report: Cargo) -> bool:
    """Return whether a task lacks a finding. Reports may come twice, and in any order."""
    known = [_order(one) for one in task.findings or ()]
    is_forgotten = len(known) >= MOST_FINDINGS and _order(report) < known[0]
    return not is_forgotten and _order(report) not in known


def note_finding(state: LedgerState, command: NoteCargo) -> Applied:
    """Keep a finding with its task, whose claims follow from it, and correct the table."""
    task, report = state.tasks.get(command.task_id), command.cargo
    if task is None or not is_new_finding(task, report):
        return Applied()
    findings = sorted((*(task.findings or ()), report), key=_order)[-MOST_FINDINGS:]
    state.move(task, task.state, findings=tuple(findings))
    row = state.loads.rows.get(report.name)
    if report.place not in state.stations or (row is not None and row.report.time > report.time):
        return Applied()
    if (report.event, report.name) == (LoadEvent.ABSENT, UNNAMED):  # It has seen no load at all.
        if not state.stations[report.place].config.is_reported:
            note_miss(state, report.place)
            state.needs_job_review = True
        return Applied()
    is_listed = row is not None and (row.location, row.holder) == (Location.STATION, report.place)
    is_seen = report.event == LoadEvent.SEEN or _refutes_emptiness(state, task, report)
    if is_seen and may_lie_in(state, report.name, report.place):
        _enter_sighting(state, report)
        detail, where = f'{report.robot} sees {report.name} at {report.place}', report.place
    elif is_seen and is_listed and _is_uncounted(state, report):
        change_stock(state, report.place, 1, report.name)
        detail, where = f'{report.robot} sees {report.name} at {report.place}', report.place
    elif report.event == LoadEvent.ABSENT and is_listed:
        _enter_absence(state, report)
        detail, where = f'{report.robot} does not find {report.name} at {report.place}', ''
    else:
        _note_doubt(state, report)
        return Applied()
    data = {'parcel': report.name, 'where': where}
    return Applied((Change('load_located', detail=detail, data=data),))


def _is_uncounted(state: LedgerState, report: Cargo) -> bool:
    """The table keeps a load that is being put down, even if its station is reported as empty."""
    station = state.stations[report.place]
    if station.config.is_reported or station.emptied_at > report.time:
        return False
    is_short = station.available + station.surplus < state.loads.count_at(report.place)
    return is_short and state.all_have(Feature.KEPT_FACTS)


def _refutes_emptiness(state: LedgerState, task: Task, report: Cargo) -> bool:
    """Loads may hide each other, so a robot can refute only a count of 0. A load that equipment
    has taken over may stay in sight."""
    station, row = state.stations[report.place], state.loads.outermost(report.name)
    if report.event != LoadEvent.REMAINS or station.config.is_reported or station.count != 0:
        return False
    grasps = (one.time for one in task.loads or () if one.event == LoadEvent.PICKED)
    if station.emptied_at > max(grasps, default=0.0):  # That may be newer than the picture.
        return False
    return row is None or row.location not in Location.OFF_SITE or row.holder != report.place


def _enter_sighting(state: LedgerState, report: Cargo) -> None:
    """The load may be one that the station has counted without its name."""
    name, table = report.place, state.loads
    is_counted = has_unknown(state, name)
    table.locate(report.name, Location.STATION, name, report.time)
    follow_moves(state, counted_at=name if is_counted else '')
    if is_counted:
        station = state.stations[name]
        others = tuple(one for one in station.loads if one != report.name)
        station = replace(station, loads=(*others, report.name)[-MOST_NAMES:])
        room = min(station.room, station.config.capacity - table.count_at(name))
        state.stations[name] = station.with_stock(station.available, room)
        state.needs_job_review = True


def _note_doubt(state: LedgerState, report: Cargo) -> None:
    if report.name not in state.loads.rows and _casts_doubt(state, report):
        station = state.stations[report.place]
        state.stations[report.place] = replace(station, misses=station.misses + 1)


def leave_doubts_to_people(state: LedgerState, task: Task) -> None:
    """A task that has ended or waits does not look for its load, so its misses raise their alert
    at once. A load that has turned up elsewhere may still be in the count."""
    for report in task.findings or () if state.all_have(Feature.KEPT_FACTS) else ():
        station = state.stations.get(report.place)
        if station and 0 < station.misses <= MOST_MISSES and _casts_doubt(state, report):
            state.stations[report.place] = replace(station, misses=MOST_MISSES + 1)


def _casts_doubt(state: LedgerState, report: Cargo) -> bool:
    """Return whether a missed load may have been one of those that its station counts. Others may
    be hidden there, so only a person can correct the count."""
    is_missed = report.event == LoadEvent.ABSENT
    is_reported = state.stations[report.place].config.is_reported
    return is_missed and has_unknown(state, report.place) and not is_reported


def _enter_absence(state: LedgerState, report: Cargo) -> None:
    """A station with a sensor knows its count better than the table does."""
    name = report.place
    state.loads.locate(report.name, Location.UNKNOWN, name, report.time)
    if (station := state.stations[name]).config.is_reported:
        follow_moves(state, counted_at=name)
        others = tuple(one for one in station.loads if one != report.name)
        state.stations[name], state.needs_job_review = replace(station, loads=others), True


def _order(report: Cargo) -> tuple[int, int]:
    return report.attempt, report.number
