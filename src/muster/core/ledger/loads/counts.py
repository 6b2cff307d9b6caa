# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets each station's stock follow the table of loads.

A station's count is what it has last reported, or began with, changed by every load that has
arrived in it or left it in the table since. The count may include loads without a row, whose names
nobody knows. Tasks change no count: they only move loads.
"""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.table import LoadRow, Location, Move
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import UNNAMED, LoadEvent, named_load
from muster.core.stations import Action, Visit, steps_of
from muster.core.types import Stop, TaskState

MOST_NAMES = 64
"""A station's record lists so many of its loads."""
_CARRIERS = (Location.ROBOT, Location.VEHICLE, Location.LOAD)


def follow_moves(state: LedgerState, counted_at: str = '') -> None:
    """Apply the table's changes to the stations, and have the tasks of those loads reviewed.

    Parameters
    ----------
    counted_at : a station whose count includes these changes already.
    """
    while (moves := state.loads.take_moves()) and state.all_have(Feature.LOAD_MOVES):
        moves = [one for one in moves if _place_of(one[0]) != _place_of(one[1])]
        for before, after in moves:
            _count(state, before, after, counted_at)
            _call_tasks(state, after or before)
            is_freed = before and (before.report.is_kept or before.location == Location.LOAD)
            if is_freed and state.job_records and state.all_have(Feature.KEPT_FACTS):
                state.needs_job_review = True  # A task that waits for it may have no visit.
        for name in sorted({_station_of(state, before) for before, _ in moves} - {''}):
            _remove_rows(state, name)
        _empty_returned_containers(state, moves)


def take_unknown(state: LedgerState, name: str) -> None:
    """Count that some load has left a station."""
    rows = state.loads.held_by(Location.STATION, name)
    unnamed = next((one for one in rows if one.name.startswith(UNNAMED)), None)
    if unnamed is not None and not has_unknown(state, name):
        state.loads.locate(unnamed.name, Location.GONE, name, state.last_stamp)
    else:
        change_stock(state, name, -1)
        _remove_rows(state, name)


def note_miss(state: LedgerState, name: str) -> None:
    """A robot has found no load that it may take. Those of interrupted tasks are not free."""
    if (station := state.stations.get(name)) is None:
        return
    table = state.loads
    for row in table.held_by(Location.STATION, name):
        if row.name not in table.under_way:
            table.locate(row.name, Location.GONE, name, state.last_stamp)
    follow_moves(state, counted_at=name)
    names = [one.name for one in table.held_by(Location.STATION, name)]
    listed = tuple(one for one in names if not one.startswith(UNNAMED))
    station = replace(station, misses=station.misses + 1, surplus=0, loads=listed)
    state.stations[name] = station.with_stock(len(names), station.config.capacity - len(names))


def has_unknown(state: LedgerState, name: str, apart_from: int = 0) -> bool:
    """Return whether a station may hold a load that the table does not have there. So many
    rows are left out, because the station has yet to count them."""
    station = state.stations[name]
    return station.available + station.surplus > state.loads.count_at(name) - apart_from


def change_stock(state: LedgerState, name: str, change: int, load: str = '') -> None:
    """Count loads that have arrived, or left if `change` is negative. `load` names one."""
    station = state.stations[name]
    surplus = max(station.surplus + change - (station.room if change > 0 else 0), 0)
    shown = change if change > 0 else change + station.surplus - surplus
    station = replace(station, surplus=surplus, misses=0 if change < 0 else station.misses)
    names = _names_after(station.loads, load, has_arrived=change > 0)
    station = replace(station, loads=names)
    state.stations[name] = station.with_stock(station.available + shown, station.room - shown)
    state.needs_job_review = True


def _remove_rows(state: LedgerState, name: str) -> None:
    """An empty station has none of the loads that were assumed to be in it."""
    rows = state.loads.held_by(Location.STATION, name)
    for row in () if state.stations[name].available else rows:
        state.loads.locate(row.name, Location.GONE, name, state.last_stamp)


def _names_after(names: tuple[str, ...], load: str, has_arrived: bool) -> tuple[str, ...]:
    others = tuple(one for one in names if one != load)
    is_listed = has_arrived and load and not load.startswith(UNNAMED)
    return (*others, load)[-MOST_NAMES:] if is_listed else others


def _place_of(row: LoadRow | None) -> tuple[str, str, bool] | None:
    return None if row is None else (row.location, row.holder, row.report.is_kept)


def _station_of(state: LedgerState, row: LoadRow | None) -> str:
    is_in_station = row is not None and row.location == Location.STATION
    return row.holder if row and is_in_station and row.holder in state.stations else ''


def _count(
    state: LedgerState, before: LoadRow | None, after: LoadRow | None, counted_at: str
) -> None:
    left, came = _station_of(state, before), _station_of(state, after)
    if before is not None and left not in ('', came, counted_at):
        _count_departure(state, left, before, after)
    if after is not None and (source := _source_of(before, after)) != left:
        _count_unlisted(state, source, after)
    if after is not None and came not in ('', left, counted_at):
        if _is_counted_container(state, came, before, after):
            _list(state, came, after.name, has_arrived=True)
        else:
            _book(state, came, 'put', after)


def _is_counted_container(
    state: LedgerState, name: str, before: LoadRow | None, after: LoadRow
) -> bool:
    """A drop has shown a container to be in a station that had counted it without its name."""
    is_new = before is None or before.location in (*Location.OFF_SITE, Location.UNKNOWN)
    station = state.stations[name]
    had_unknown = station.available + station.surplus >= state.loads.count_at(name)
    return is_new and had_unknown and bool(state.loads.held_by(Location.LOAD, after.name))


def _count_departure(
    state: LedgerState, name: str, before: LoadRow, after: LoadRow | None
) -> None:
    station = state.stations[name]
    is_taken = after is not None and after.location in (Location.ROBOT, Location.VEHICLE)
    # Such a station has said already that it holds fewer loads than the table has there.
    is_known = station.available + station.surplus <= state.loads.count_at(name)
    is_counted = after is not None and is_taken and _is_of_done_task(state, after)
    if (is_taken or not is_known) and not is_counted:
        _book(state, name, 'take', after or before)
    else:
        _list(state, name, before.name, has_arrived=False)
    _keep_misses(state, name, station.misses)


def _keep_misses(state: LedgerState, name: str, misses: int) -> None:
    """A named load that leaves says nothing about those that robots have missed in a station."""
    if has_unknown(state, name) and not state.stations[name].config.is_reported:
        state.stations[name] = replace(state.stations[name], misses=misses)


def _is_of_done_task(state: LedgerState, row: LoadRow) -> bool:
    """The end of a task has overtaken this report of its pick, and has counted some load."""
    is_done = state.state_of(row.task_id) is TaskState.DONE
    return (
        is_done and row.report.event == LoadEvent.PICKED and row.task_id not in state.job_records
    )


def _source_of(before: LoadRow | None, after: LoadRow) -> str:
    """Return the place from which a robot has just lifted a load, if it has."""
    report = after.report
    if (before is not None and before.location in _CARRIERS) or not report.robot:
        return ''
    if report.event == LoadEvent.PICKED:
        is_from_machine = report.at is None and report.source == Stop()
        return '' if is_from_machine or after.location != Location.ROBOT else report.place
    # A later report may overtake that of the grasp.
    is_new = before is None or (before.location in Location.OFF_SITE and before.report != report)
    return report.source.place if is_new and report.event != LoadEvent.MISSING else ''


def _count_unlisted(state: LedgerState, name: str, row: LoadRow) -> None:
    """A robot has taken a load from a station in which the table did not have it."""
    station, task = state.stations.get(name), state.tasks.get(row.task_id)
    if station is None or task is None:
        return
    visit = _note_counted(state, name, 'take', row)
    if visit is not None:
        is_counted = visit.is_counted and not _has_counted_another(state, task, visit, row)
    else:  # The report is late, and the end of its task or the station's sensor has counted it.
        is_late = task.id not in state.job_records and task.state.is_final
        is_counted = is_late and (task.state is TaskState.DONE or station.config.is_reported)
    if is_counted:
        _list(state, name, row.name, has_arrived=False)
    elif has_unknown(state, name, apart_from=_station_of(state, row) == name):
        change_stock(state, name, -1, row.name)
        if not row.name.startswith(UNNAMED):
            _keep_misses(state, name, station.misses)
    elif row.report.is_assumed:  # It has not seen that it took one of the listed loads.
        take_unknown(state, name)


def _has_counted_another(state: LedgerState, task: Task, visit: Visit, row: LoadRow) -> bool:
    """An attempt that has not heard of the grasp of an earlier one takes a second load."""
    others = (x for x in task.loads or () if x.step == visit.step and x.name != row.name)
    is_second = any(one.source.place == visit.station for one in others)
    return is_second and not state.stations[visit.station].config.is_reported


def _book(state: LedgerState, name: str, action: Action, row: LoadRow) -> None:
    visit = _note_counted(state, name, action, row)
    if visit is not None and ((visit.is_sensed and not visit.is_over) or _awaits_name(visit, row)):
        _list(state, name, row.name, has_arrived=action == 'put')
    else:
        change_stock(state, name, 1 if action == 'put' else -1, row.name)


def _awaits_name(visit: Visit, row: LoadRow) -> bool:
    """The end of a pick has overtaken this report of it, and has counted some load already."""
    is_unknown = visit.action == 'take' and visit.is_over and visit.is_counted and not visit.loads
    return is_unknown and visit.step == row.report.step and not row.name.startswith(UNNAMED)


def _list(state: LedgerState, name: str, load: str, has_arrived: bool) -> None:
    station = state.stations[name]
    state.stations[name] = replace(station, loads=_names_after(station.loads, load, has_arrived))


def _note_counted(state: LedgerState, name: str, action: Action, row: LoadRow) -> Visit | None:
    """Mark the visit that makes a move as counted, and return it as it was before."""
    jobs = state.job_records
    for task_id in (x for x in (row.task_id, *jobs.naming(row.name)) if x in jobs):
        visits = list(jobs[task_id].visits)
        for position, visit in reversed(list(enumerate(visits))):
            is_its_load = task_id == row.task_id or row.name in visit.loads
            is_begun = visit.is_begun or visit.is_over or not state.tasks[task_id].spec.steps
            if action == 'take' and task_id == row.task_id and visit.step > row.report.step:
                continue  # An earlier attempt has begun that later pick.
            if (visit.station, visit.action) == (name, action) and is_its_load and is_begun:
                loads = (row.name,) if _awaits_name(visit, row) else visit.loads
                visits[position] = replace(visit, is_counted=True, loads=loads)
                jobs[task_id] = replace(jobs[task_id], visits=tuple(visits))
                return visit
    return None


def _call_tasks(state: LedgerState, row: LoadRow | None) -> None:
    if row is not None and row.location == Location.LOAD and state.all_have(Feature.KEPT_FACTS):
        for other in state.held_tasks():  # It may have to wait for a kit now.
            names = (named_load(step.parameters) for step in steps_of(other.spec))
            state.changed_jobs |= {other.id: None} if row.name in names and not other.order else {}
    for one in (row, *state.loads.contents_of(row.name)) if row is not None else ():
        # A task whose stops are no stations has no visit by which it would be found.
        held = state.held_tasks() if row and row.location == Location.STATION else ()
        fetching = (x.id for x in held if named_load(x.spec.parameters) == one.name)
        for task_id in (one.task_id, *state.job_records.naming(one.name), *fetching):
            task = state.tasks.get(task_id)
            is_concerned = task_id in state.job_records or one.report.is_kept or state.stations
            if task is not None and is_concerned and not (task.order or task.state.is_final):
                state.changed_jobs[task_id] = None


def _empty_returned_containers(state: LedgerState, moves: list[Move]) -> None:
    """What has left the site in a container does not come back with it."""
    moved = {after.name for _, after in moves if after is not None}
    for before, after in moves:
        if before is None or after is None or before.location not in Location.OFF_SITE:
            continue
        parts = state.loads.held_by(Location.LOAD, after.name)
        for part in () if after.location in Location.OFF_SITE else parts:
            if part.name not in moved:
                state.loads.locate(part.name, before.location, before.holder, state.last_stamp)
