# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Enters what robots and operators report of a load into the table.

A report is also stored with its task, with which it passes between squads and into the archive.

A history has these events.

- `picked`, `delivered`: A robot has taken the load up, or set it down at its destination.
- `lost`: It has slipped from the hands.
- `left`: Its attempt has ended early.
- `missing`: A later attempt has not found it where it was last known to be.
- `released`: A person or another skill has emptied the hands at a stop.
- `found`, `removed`: An operator has said where it is.
- `reported`: Only a station, a vehicle or a mission has named it so far.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Any

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.table import MOST_ENTRIES, LoadEntry, LoadRow, LoadTable, Location
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    IN_HANDS,
    TRAIL_M,
    UNDER_WAY,
    UNNAMED,
    LastSeen,
    LoadEvent,
    delivery_of,
    in_words,
    named_load,
)
from muster.core.site.renames import renamed_cargo
from muster.core.types import Cargo, Pose2D, Step, Stop, TaskId, TaskState

MOST_REPORTS = 256
"""That one task keeps."""
_LOCATIONS = {
    LoadEvent.LOST: Location.PLACE,
    LoadEvent.MISSING: Location.UNKNOWN,
    LoadEvent.RELEASED: Location.HANDED_OVER,
    LoadEvent.REMOVED: Location.GONE,
}


def is_unrecorded(task: Task, report: Cargo) -> bool:
    """Return whether a task's history lacks a report. Reports may come twice, and in any order."""
    known = task.loads or ()
    if not report.event or (len(known) >= MOST_REPORTS and _order(report) < _order(known[0])):
        return False
    if report.event == LoadEvent.CARRIED:
        return all(_order(one) < _order(report) for one in known if one.name == report.name)
    newest = newest_of(task).get(report.name) if report.event == LoadEvent.MISSING else None
    if newest is not None and newest.event not in UNDER_WAY:  # It was found during the search.
        return False
    key = report.attempt, report.number, report.event
    return all((one.attempt, one.number, one.event) != key for one in known)


def with_report(task: Task, report: Cargo) -> tuple[Cargo, ...]:
    """Return a task's history with one more report. Only the newest position of a walk is kept,
    and an unnamed load gets the name by which a later robot recognises it."""
    reports = [
        replace(one, name=report.name)
        if one.name.startswith(UNNAMED) and one.step == report.step
        else one
        for one in sorted((*(task.loads or ()), report), key=_order)
    ]
    newest = {one.name: one for one in reports}
    kept = [x for x in reports if x.event != LoadEvent.CARRIED or x is newest[x.name]]
    return tuple(kept[-MOST_REPORTS:])


def newest_of(task: Task) -> dict[str, Cargo]:
    """Return the newest report of each load that a task has moved."""
    return {one.name: one for one in task.loads or ()}


def table_of(state: LedgerState) -> LoadTable:
    """Return where each load is."""
    return state.loads if state.all_have(Feature.LOAD_TABLE) else table_from_tasks(state)


def table_from_tasks(state: LedgerState) -> LoadTable:
    """Derive the table of a ledger of release 0.5, which has only the reports in its tasks."""
    table, reports = LoadTable(), [(x, one) for x in state.tasks.values() for one in x.loads or ()]
    for task, report in sorted(reports, key=lambda pair: pair[1].time):
        _enter(state, table, task, report)
    table.take_moves()
    return table


def add_report(state: LedgerState, task: Task, report: Cargo, **fields: Any) -> Task:
    """Store a report with its task, of which further fields may change, and in the table."""
    before, table = newest_of(task), state.loads
    task = state.move(task, task.state, loads=with_report(task, report), **fields)
    if state.all_have(Feature.LOAD_TABLE):
        for name in sorted(before.keys() - newest_of(task).keys()):
            if name.startswith(UNNAMED) and (row := table.rows.get(name)) is not None:
                table.put(replace(row, report=replace(row.report, name=report.name)), name)
        _enter(state, table, task, report)
    return task


def with_entry(
    row: LoadRow | None, task_id: TaskId, report: Cargo, where: tuple[str, str]
) -> LoadRow:
    """Return a load's row after its newest report."""
    history, at = (row.history, row.at) if row is not None else ((), None)
    if report.event != LoadEvent.CARRIED and not report.is_kept:
        entries = sorted((*history, LoadEntry.of(task_id, report)), key=lambda one: one.time)
        history, at = tuple(entries[-MOST_ENTRIES:]), report.at
    return LoadRow(*where, report, task_id, history, at)


def location_at(state: LedgerState, place: str) -> tuple[str, str]:
    """Return the location and the holder of a load that lies at a place."""
    return Location.STATION if place in state.stations else Location.PLACE, place


def container_of(task: Task, step: Step) -> str:
    """Return the load into which a step sets its own, or nothing."""
    steps = task.spec.steps
    pick = next((n for n, one in enumerate(steps) if step.into and one.name == step.into), None)
    if pick is None:
        return step.into
    taken = (one.name for one in reversed(task.loads or ()) if one.step == pick)
    return next(taken, named_load(steps[pick].parameters))


def _enter(state: LedgerState, table: LoadTable, task: Task, report: Cargo) -> None:
    row, is_newest = table.rows.get(report.name), newest_of(task).get(report.name) == report
    is_told = row is not None and row.report.event in (LoadEvent.FOUND, LoadEvent.REMOVED)
    is_told &= state.all_have(Feature.KEPT_FACTS)  # A robot's earlier report may arrive later.
    if row is not None and row.was_moved and (is_told or row.task_id != task.id):
        is_newest &= report.time >= row.report.time
    if table is state.loads and state.duty.sites is not None:
        report = renamed_cargo(report, state.duty.sites.former_names)
    where = _location_of(state, task, report)
    if report.event == LoadEvent.LEFT and (below := _container_at(state, task, report, where)):
        report, where = replace(report, is_assumed=True), (Location.LOAD, below)
    new = with_entry(row, task.id, report, where)
    table.put(new if is_newest or row is None else replace(row, history=new.history))
    if new.location == Location.LOAD and is_newest:
        state.note_container(new.holder)
        box = table.rows.get(new.holder)
        if box is None or (box.location != Location.ROBOT and box.holder != in_words(report)):
            table.locate(new.holder, *location_at(state, in_words(report)), report.time)


def _container_at(state: LedgerState, task: Task, report: Cargo, where: tuple[str, str]) -> str:
    """Return a container that a task fills, if it stands where a load was given up. The load has
    most likely fallen into it."""
    if not state.all_have(Feature.LOAD_MOVES):
        return ''
    names = {container_of(task, one) for one in task.spec.steps} - {report.name}
    return min(names & {one.name for one in state.loads.held_by(*where)}, default='')


def _location_of(state: LedgerState, task: Task, report: Cargo) -> tuple[str, str]:
    if report.event in IN_HANDS:
        return Location.ROBOT, report.robot
    if report.event == LoadEvent.LOST and state.all_have(Feature.LOAD_MOVES):
        return location_at(state, in_words(report))
    if report.event in _LOCATIONS:
        return _LOCATIONS[report.event], in_words(report)
    if report.event == LoadEvent.DELIVERED:
        parts, steps = task.hand_over.parts if task.hand_over else (), task.spec.steps
        if parts and task.id == parts[0] and parts[1] in state.tasks:
            return Location.VEHICLE, state.tasks[parts[1]].spec.robot
        drop = delivery_of(steps, report.step) if any(one.into for one in steps) else None
        box = container_of(task, steps[drop]) if drop is not None else ''
        if box not in ('', report.name) and not _has_missed(state, task, report, box):
            return Location.LOAD, box
    return location_at(state, in_words(report))


def _has_missed(state: LedgerState, task: Task, report: Cargo, box: str) -> bool:
    """Return whether a container was reported elsewhere while a robot was on its way to it, and
    that robot has not seen its load go in."""
    row = state.loads.outermost(box)
    if row is None or not report.is_assumed or not state.all_have(Feature.KEPT_FACTS):
        return False
    grasps = (x for x in task.loads or () if (x.event, x.name) == (LoadEvent.PICKED, report.name))
    since = max((one.time for one in grasps), default=math.inf)
    is_gone = row.location == Location.GONE or row.holder != in_words(report)
    return is_gone and row.was_moved and since < row.report.time < report.time


def hint_from(report: Cargo) -> LastSeen | None:
    """Return where to look for a load. A carrier may have walked on after its last report."""
    at = report.at
    if at is None:
        return LastSeen((Stop(report.place),), True, report.time) if report.place else None
    spots = [at]
    if report.event in (LoadEvent.CARRIED, LoadEvent.MISSING):
        x, y = at.x + TRAIL_M * math.cos(at.yaw), at.y + TRAIL_M * math.sin(at.yaw)
        spots.append(Pose2D(round(x, 2), round(y, 2), at.yaw, at.level))
    return LastSeen(tuple(Stop(pose=x) for x in spots), report.event in UNDER_WAY, report.time)


def unattended(state: LedgerState) -> Iterator[tuple[Task, Cargo]]:
    """Yield the loads that were taken from their source and not delivered, and that are missing
    or whose task no robot is working on."""
    for row in table_of(state).under_way.values():
        if (task := state.tasks.get(row.task_id)) is None:
            continue
        report = row.report
        is_kept = task.state is TaskState.DONE and report.event in IN_HANDS
        is_at_source = bool(report.place) and report.place == report.source.place
        if is_at_source and state.all_have(Feature.KEPT_FACTS):  # The order's stop may be wrong.
            grasps = (x for x in task.loads or () if x.event == LoadEvent.PICKED)
            taken_at = next((x.place for x in grasps if x.name == report.name), '')
            is_at_source = taken_at in ('', report.place)
        # A robot that has left the team will never say whether it has put the load back.
        if row.location == Location.ROBOT and state.all_have(Feature.LOAD_MOVES):
            is_at_source &= not state.has_left(row.holder)
        is_attended = task.state is TaskState.EXECUTING and report.event != LoadEvent.MISSING
        if not (is_attended or is_kept or is_at_source):
            yield task, report


def follow_clock(state: LedgerState, before: float, after: float) -> None:
    """Team time has been corrected. Move back what would otherwise outrank all later reports."""
    for task in list(state.tasks.values()) if after < before else ():
        if task.loads:
            moved = tuple(replace(one, time=one.time + after - before) for one in task.loads)
            state.move(task, task.state, loads=moved)


def _order(report: Cargo) -> tuple[int, int, float]:
    return report.attempt, report.number, report.time
