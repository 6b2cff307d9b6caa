# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a body what its hands must know at stations, beyond the stops of its step."""

from __future__ import annotations

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import container_of
from muster.core.ledger.loads.table import Location
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, DROP, PICK, Access, LoadEvent, named_load, with_access
from muster.core.stations import Visit, steps_of

MOST_PACKED = 64
"""Of the newest loads in containers that a body is told of."""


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
    access = Access(
        admitted=tuple(sorted({*(one.station for one in visits if one.stop < 0), *unknown})),
        source=_source(visits) if row is not None and row.location == Location.STATION else '',
        container=container_of(task, step) if step.into else '',
        packed=_packed(state, goal),
        was_full=any((one.event, one.place) == (LoadEvent.SEEN, goal) for one in findings),
    )
    return with_access(parameters, access)


def _source(visits: list[Visit]) -> str:
    takes = [one for one in visits if one.action == 'take' and not one.is_over]
    return takes[0].station if takes and all(one.is_retrieval for one in takes) else ''


def _packed(state: LedgerState, station: str) -> tuple[str, ...]:
    """Return `Access.packed` for a destination."""
    table = state.loads
    boxes = table.held_by(Location.STATION, station)[-MOST_PACKED:] if station else ()
    return tuple(part.name for box in boxes for part in table.contents_of(box.name))[-MOST_PACKED:]
