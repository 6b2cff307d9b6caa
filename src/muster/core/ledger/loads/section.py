# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section of loads, with the reports of robots and the requests of operators."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.cargo import is_news
from muster.core.ledger.commands import NoteCargo, SetHiddenLoads
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.heirs import pass_report_on
from muster.core.ledger.jobs import stock
from muster.core.ledger.loads.findings import note_finding
from muster.core.ledger.loads.history import (
    add_report,
    location_at,
    newest_of,
    table_of,
    with_entry,
)
from muster.core.ledger.loads.releases import follow_release, forget_searches, is_late_release
from muster.core.ledger.loads.table import LoadRow, LoadTable, Location
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.section import KEPT, SHARED, Backup, Field, Names, Scope, Section
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.loads import FINDINGS, IN_HANDS, LoadEvent
from muster.core.site.renames import renamed_cargo
from muster.core.types import Cargo, FindLoad, RemoveLoad, TaskState

_CARRIERS = (Location.ROBOT, Location.VEHICLE, Location.LOAD)
"""The locations whose holder is no place."""


def note_cargo(state: LedgerState, command: NoteCargo) -> Applied:
    """Record a robot's report of a load."""
    if command.cargo.event in FINDINGS:
        return note_finding(state, command)
    task, report = state.tasks.get(command.task_id), command.cargo
    if task is None:
        return Applied()
    if is_late := is_late_release(state, task, report):
        forget_searches(state, task, report)
    is_passed_on = bool(task.revived_as) and is_news(task, report)
    result = stock.note_cargo(state, command)
    changes = follow_release(state, state.tasks[task.id], report, is_late)
    if is_passed_on:
        changes += pass_report_on(state, state.tasks[task.id], report)
    return Applied((*result.changes, *changes))


@rule.register(FindLoad)
@rule.register(RemoveLoad)
def place_load(request: FindLoad | RemoveLoad, state: LedgerState, at: float) -> Applied:
    """Take an operator's word on where a load is."""
    name, row = request.name, table_of(state).rows.get(request.name)
    if row is None:
        reason = f'no robot has moved a load {name[:64]!r} recently; see `muster loads`'
        return reject(state, request.request_id, reason)
    task, last = state.tasks.get(row.task_id), row.report
    if (
        task
        and task.state is TaskState.EXECUTING
        and task.includes(last.attempt)
        and last.event in IN_HANDS
    ):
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
    detail = f'{name} is at {place}' if place else f'{name} has left the site'
    stops = []
    if task is not None and name in newest_of(task):
        cargo = task.cargo
        if cargo is not None and cargo.name == name:  # An area around its old spot delays nothing.
            cargo = replace(cargo, at=None)
        is_searching = bool(place) and task.is_held and last.event == LoadEvent.MISSING
        trouble = task.trouble or (detail if is_searching else '')  # The next attempt goes there.
        add_report(state, task, report, cargo=cargo, trouble=trouble)
        if trouble != task.trouble:  # Only a change that names the task reaches its squad.
            stops.append(Change('task_troubled', task.id, task.attempt, task.robot, trouble))
    else:
        where = location_at(state, place) if place else (Location.GONE, '')
        state.loads.put(with_entry(row, row.task_id, report, where))
        state.changed_jobs.update({task.id: None} if task else {})
    is_by_visits = state.all_have(Feature.LOAD_TABLE) and not state.all_have(Feature.LOAD_MOVES)
    if (task is None or task.state.is_final) and is_by_visits:
        stock.count_move(state, report, row.holder if row.location == Location.STATION else '')
        state.needs_job_review = True
    change = Change('load_located', detail=detail, data={'parcel': name, 'where': place})
    accepted = accept(state, request.request_id, '', change)
    return replace(accepted, changes=(*accepted.changes, *stops))


def _rename(state: LedgerState, names: Names) -> None:
    def renamed(row: LoadRow) -> LoadRow:
        places = row.holder, row.report.place, row.report.source.place
        if names.keys().isdisjoint((*places, *(one.where for one in row.history))):
            return row
        return replace(
            row,
            holder=row.holder if row.location in _CARRIERS else names.get(row.holder, row.holder),
            report=renamed_cargo(row.report, names),
            history=tuple(replace(x, where=names.get(x.where, x.where)) for x in row.history),
        )

    if (rows := tuple(map(renamed, state.loads.stored()))) != state.loads.stored():
        state.loads = LoadTable(rows)


def _keep_order(state: LedgerState, correction: Correction) -> None:
    """Move back what would otherwise outrank all later reports, as `follow_clock` does."""
    before, after = correction.step.before, correction.step.after
    for row in state.loads.stored() if correction.by_s < 0 else ():
        report = replace(row.report, time=row.report.time + after - before)
        history = tuple(replace(one, time=one.time + after - before) for one in row.history)
        state.loads.put(replace(row, report=report, history=history))


def _doubt_hands(state: LedgerState, backup: Backup) -> None:
    """A robot has set down what it held. A load that a machine put on it may still be there."""
    for row in list(state.loads.under_way.values()):
        if row.location == Location.ROBOT and row.report.at is not None:
            state.loads.locate(row.name, Location.UNKNOWN, '', state.last_stamp)
    state.loads.take_moves()  # No station counts them.


def _set_hidden_loads(state: LedgerState, command: SetHiddenLoads) -> Applied:
    state.change_duty(hidden_loads=command.limits)
    return Applied()


SECTION = Section(
    'loads',
    Scope.EACH,
    fields=(
        Field('loads', KEPT, LoadTable.stored, LoadTable),
        Field('containers', KEPT),
        Field('duty.hidden_loads', SHARED),
    ),
    rules={NoteCargo: note_cargo, SetHiddenLoads: _set_hidden_loads},
    renamed=_rename,
    time_stepped=_keep_order,
    restored=_doubt_hands,
)
