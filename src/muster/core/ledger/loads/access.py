# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a body what its hands must know at stations, beyond the stops of its step."""

from __future__ import annotations

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import container_of
from muster.core.ledger.loads.table import LoadRow, Location
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    CARRY,
    DROP,
    PICK,
    Access,
    LoadEvent,
    in_words,
    named_load,
    with_access,
)
from muster.core.stations import Visit, steps_of
from muster.core.types import Step, Stop

MOST_PACKED = 64
"""Of the newest loads in containers that a body is told of."""
MOST_CONTAINERS = 32


def with_step_access(state: LedgerState, task: Task, index: int, parameters: str) -> str:
    """Return a step's parameters with its `Access`. A squad keeps that of the team's ledger."""
    step = steps_of(task.spec)[index]
    if not state.all_have(Feature.LOAD_MOVES) or step.kind not in (PICK, DROP, CARRY):
        return parameters
    if task.order or task.robot in state.vehicles or task.spec.robot in state.vehicles:
        return parameters
    job = state.job_records.get(task.id)
    visits = [x for x in job.visits if x.step == index and x.station] if job else []
    findings = [one for one in task.findings or () if one.step == index]
    # A robot's team file may name a station that the leader's lacks.
    barred = (x for x in findings if x.event in (LoadEvent.BARRED_TAKE, LoadEvent.BARRED_PUT))
    unknown = [one.place for one in barred if one.place not in state.stations]
    row = state.loads.outermost(named_load(parameters)) if step.kind != DROP else None
    goal = next((one.station for one in visits if one.action == 'put'), '')
    box = container_of(task, step) if step.into else ''
    access = Access(
        admitted=tuple(sorted({*(one.station for one in visits if one.stop < 0), *unknown})),
        source=_source(visits) if row is not None and row.location == Location.STATION else '',
        container=box,
        packed=_packed(state, goal),
        was_full=any((one.event, one.place) == (LoadEvent.SEEN, goal) for one in findings),
        containers=_containers(state, step, box) if state.all_have(Feature.REACH) else {},
    )
    return with_access(parameters, access)


def _containers(state: LedgerState, step: Step, own: str) -> dict[str, Stop | None]:
    """Return the loads that have contents, or that a mission has named as containers. One that the
    table does not have on the site is taken to lie where a running task fills it.

    If they are too many, the step's `own` comes first, then those that are being filled, at the
    step's stops or in hands, and then those that were named last.
    """
    table, tasks = state.loads, state.held_tasks()
    in_use: dict[str, Stop | None] = {
        container_of(task, one): one.stops[-1] if one.stops else None
        for task in sorted(tasks, key=lambda one: one.id)
        for one in task.spec.steps
        if one.into
    }
    in_use |= {own: step.stops[-1]} if own else {}
    found = dict.fromkeys(state.containers) | in_use
    places, near = {stop.place for stop in step.stops}, set(in_use)
    for name in sorted(table.filled.union(found)):
        if (row := table.rows.get(name)) is None or row.location in Location.OFF_SITE:
            continue
        found[name] = where_lying(row)
        if row.holder in places or row.location == Location.ROBOT:
            near.add(name)
    station = state.stations.get(step.stops[-1].place) if own else None
    if station is not None and station.config.is_reported and station.count == 0:
        found[own] = None  # Its sensor knows better.
    names = sorted(filter(None, found), key=lambda name: (name != own, name not in near))
    return {name: found[name] for name in names[:MOST_CONTAINERS]}


def where_lying(row: LoadRow) -> Stop | None:
    """Return where a load lies; None unless that is at a place or in a station."""
    if row.location not in (Location.PLACE, Location.STATION):
        return None
    at = row.report.at if in_words(row.report) == row.holder else None
    return Stop(row.holder) if at is None else Stop(pose=at)


def _source(visits: list[Visit]) -> str:
    takes = [one for one in visits if one.action == 'take' and not one.is_over]
    return takes[0].station if takes and all(one.is_retrieval for one in takes) else ''


def _packed(state: LedgerState, station: str) -> tuple[str, ...]:
    """Return `Access.packed` for a destination."""
    table = state.loads
    boxes = table.held_by(Location.STATION, station)[-MOST_PACKED:] if station else ()
    return tuple(part.name for box in boxes for part in table.contents_of(box.name))[-MOST_PACKED:]
