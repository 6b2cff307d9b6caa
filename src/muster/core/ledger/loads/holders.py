# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Enters into the table of loads what stations and vehicles say that they hold."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import location_at, table_from_tasks
from muster.core.ledger.loads.table import Location
from muster.core.ledger.state import LedgerState
from muster.core.loads import CARRY, PICK, delivery_of, named_load
from muster.core.services.vehicles.types.records import Load
from muster.core.stations import steps_of
from muster.core.types import RobotId, TaskState


def begin_table(state: LedgerState) -> None:
    """Make the first table of a team that is upgraded."""
    state.loads = table_from_tasks(state)
    for name in state.stations:
        follow_station(state, name, ())


def follow_station(state: LedgerState, name: str, before: tuple[str, ...]) -> None:
    """Take a station's report. It has named the loads `before` until now."""
    if not state.all_have(Feature.LOAD_TABLE):
        return
    table, station, at = state.loads, state.stations[name], state.last_stamp
    if len(station.loads) == station.count:
        for row in table.held_by(Location.STATION, name):
            # A robot may report a drop before the station's sensor does.
            if row.name not in station.loads and not _is_being_put(state, row.task_id, name):
                table.locate(row.name, Location.GONE, name, at)
    new = [one for one in station.loads if one not in before and may_lie_in(state, one, name)]
    for one in new:
        table.locate(one, Location.STATION, name, at)
    _note_product(state, name)


def follow_vehicle(
    state: LedgerState, name: RobotId, before: Load | None, now: Load | None
) -> None:
    """Follow a named load that a vehicle picks and drops by itself."""
    load = now or before
    task = state.tasks.get(load.task_id) if load is not None else None
    if load is None or task is None or before == now or not state.all_have(Feature.LOAD_TABLE):
        return
    steps = steps_of(task.spec)[: task.progress.step + 1 if task.progress else None]
    pick = max((n for n, one in enumerate(steps) if one.kind in (PICK, CARRY)), default=0)
    where, drop = (
        (Location.VEHICLE if now and now.legs else Location.UNKNOWN, name),
        delivery_of(steps, pick),
    )
    if now is None and drop is not None and steps[drop].stops and task.robot == name:
        where = location_at(state, steps[drop].stops[-1].place)
    if parcel := named_load(steps[pick].parameters):
        state.loads.locate(parcel, *where, state.last_stamp)


def note_unloaded(state: LedgerState, vehicle: RobotId) -> None:
    """A person has taken the loads of ended tasks off a vehicle."""
    if not state.held_by(vehicle):
        for row in state.loads.held_by(Location.VEHICLE, vehicle):
            state.loads.locate(row.name, Location.HANDED_OVER, vehicle, state.last_stamp)


def note_carried_away(state: LedgerState, robot: RobotId) -> None:
    """A load that a robot last held within a station may have stayed there. The station counts it
    until a robot has looked."""
    rows = state.loads.held_by(Location.ROBOT, robot) if state.all_have(Feature.KEPT_FACTS) else ()
    for row in (x for x in rows if x.report.at is not None and x.report.place in state.stations):
        report = replace(row.report, is_assumed=True)
        state.loads.put(
            replace(row, location=Location.STATION, holder=report.place, report=report)
        )


def _is_being_put(state: LedgerState, task_id: str, station: str) -> bool:
    job = state.job_records.get(task_id)
    visits = (one for one in job.visits if one.is_begun and not one.is_over) if job else ()
    return any((one.station, one.action) == (station, 'put') for one in visits)


def may_lie_in(state: LedgerState, load: str, station: str) -> bool:
    """A sensor also sees a load in the hands of a robot, or in a container."""
    row = state.loads.outermost(load)
    task = state.tasks.get(row.task_id) if row is not None else None
    if row is None or row.location != Location.ROBOT:
        return row is None or (row.location, row.holder) != (Location.STATION, station)
    if task is None or task.state is not TaskState.EXECUTING:
        return True
    # Another robot may have the task by now, and the old holder may never report again.
    return state.all_have(Feature.LOAD_MOVES) and not task.is_at_work(row.holder)


def _note_product(state: LedgerState, name: str) -> None:
    """Parts that vanish from a machine after their mission's command are in what it holds now."""
    table, station = state.loads, state.stations[name]
    task_id = station.command.task_id if station.command else ''
    visits = state.job_records[task_id].visits if task_id in state.job_records else ()
    if not any((x.station, x.action) == (name, 'take') and not x.is_begun for x in visits):
        return
    rows = table.held_by(Location.STATION, name)
    made = [x for x in rows if not x.was_moved] or [x for x in rows if x.task_id == task_id]
    for part in table.held_by(Location.GONE, name) if len(made) == 1 else ():
        if part.task_id == task_id:
            table.locate(part.name, Location.LOAD, made[0].name, state.last_stamp)
