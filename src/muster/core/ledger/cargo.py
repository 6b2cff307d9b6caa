# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records which parcel a task has taken up, and where an interrupted attempt left it.

The record tells the operator where the parcel is, sends the next attempt after the same parcel,
and keeps other tasks from taking it for theirs. It lasts as long as the ledger keeps the task.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterator
from typing import Any

import msgspec

from muster.core.ledger.commands import NoteCargo
from muster.core.ledger.features import Feature
from muster.core.ledger.loads import history as load_history
from muster.core.ledger.loads.access import with_step_access
from muster.core.ledger.loads.findings import is_new_finding
from muster.core.ledger.loads.table import Location
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    CARRY,
    DROP,
    FINDINGS,
    FIRST_PICKED,
    LAST_SEEN,
    PARCEL,
    UNDER_WAY,
    UNNAMED,
    LastSeen,
    LoadEvent,
    first_picked,
    named_load,
    open_picks,
)
from muster.core.missions import PICK, REVIVES, step_spec
from muster.core.parameters import read_parameters, with_parameters
from muster.core.types import Cargo, Step, Stop, TaskSpec, TaskState

NOT_PARCELS = 'not_parcels'
"""The parameter that lists the parcels of other tasks, for a task that names none."""
FETCHERS = (PICK, CARRY)
"""Skills that leave the parcels of all other tasks alone, not only of those of their own kind."""
SEARCHERS = (*FETCHERS, 'carry_together')
"""Skills that are told where their parcel was last seen."""


def is_news(task: Task | None, cargo: Cargo) -> bool:
    """Whether the ledger has yet to learn this about a task's parcel."""
    if cargo.event in FINDINGS:
        return task is not None and is_new_finding(task, cargo)
    return task is not None and (
        _is_newest(task, cargo) or load_history.is_unrecorded(task, cargo)
    )


def without_event(report: Cargo) -> Cargo | None:
    """Return a report as `Task.cargo` and releases without `LOAD_HISTORY` keep it, if they do."""
    if report.event not in ('', LoadEvent.PICKED, LoadEvent.LEFT):
        return None
    at = report.at if report.left_at else None
    return msgspec.structs.replace(
        report, at=at, event='', number=0, time=0.0, place='', is_assumed=False
    )


def _is_newest(task: Task, report: Cargo) -> bool:
    cargo = without_event(report)
    if cargo is None or task.state is TaskState.DONE or is_handed_over(task, cargo):
        return False
    known = task.cargo
    return known is None or _order(cargo) > _order(known)


def is_handed_over(task: Task, cargo: Cargo) -> bool:
    """Whether a mission has gone past the step that set this parcel down."""
    progress = task.progress
    if progress is None or progress.step <= cargo.step:
        return False
    return cargo.step not in open_picks(task.spec.steps, progress.step)


def _order(cargo: Cargo) -> tuple[int, int, int, bool]:
    return cargo.attempt, cargo.step, cargo.repeat, bool(cargo.left_at)


def note(state: LedgerState, command: NoteCargo) -> Applied:
    """Record a parcel, also for an attempt that is over: a cancelled one reports late."""
    task, cargo = state.tasks.get(command.task_id), command.cargo
    if task is None or not is_news(task, cargo):
        return Applied()
    is_told = task.cargo is not None and task.cargo.name == cargo.name
    if load_history.is_unrecorded(task, cargo):
        task = load_history.add_report(state, task, cargo)
    if _is_newest(task, cargo):
        for one in (task, *_heirs(state, task)):
            state.move(one, one.state, cargo=without_event(cargo), detail=one.detail)
    elif is_told:
        return Applied()
    if not cargo.left_at:
        return Applied()
    data = {'parcel': cargo.name, 'where': cargo.left_at}
    return Applied((Change('parcel_left', task.id, cargo.attempt, cargo.robot, str(cargo), data),))


def with_late_report(heir: Task, report: Cargo) -> Task:
    """Return a task with a report that was made for the one which it revives."""
    if load_history.is_unrecorded(heir, report):
        heir = msgspec.structs.replace(heir, loads=load_history.with_report(heir, report))
    is_newest = _is_newest(heir, report)
    return msgspec.structs.replace(heir, cargo=without_event(report)) if is_newest else heir


def _heirs(state: LedgerState, task: Task) -> list[Task]:
    """Return the open task that has revived an ended one before the team had `KEPT_FACTS`, unless
    it knows better where the load is."""
    if task.revived_as or not (task.state.is_final and state.all_have(Feature.EDITIONS)):
        return []
    heirs = (one for one in state.open_tasks() if one.spec.labels.get(REVIVES) == task.id)
    return [one for one in heirs if one.cargo == task.cargo]


def spec_for_attempt(state: LedgerState, task: Task) -> TaskSpec:
    """A task as its skill is to get it. If it names no parcel, it gets the name of the one that an
    earlier attempt took up, or else the names of those that belong to other tasks. For a named
    parcel, it gets the last known position."""
    spec = task.spec
    if spec.steps:
        steps = tuple(_granted_step(state, task, index) for index in range(len(spec.steps)))
        return msgspec.structs.replace(spec, steps=steps)
    spec = _with_last_seen(state, _with_names(state, task))
    parameters = with_step_access(state, task, 0, spec.parameters)
    return msgspec.structs.replace(spec, parameters=parameters)


def _with_last_seen(state: LedgerState, spec: TaskSpec) -> TaskSpec:
    name = named_load(spec.parameters) if spec.kind in SEARCHERS and spec.stops else ''
    known = load_history.table_of(state).outermost(name) if name else None
    if known is None or (given := read_parameters(spec.parameters)) is None:
        return spec
    report = known.report
    if known.location == Location.STATION and (
        known.holder != report.place or not known.was_moved
    ):
        report = msgspec.structs.replace(
            report, event=LoadEvent.DELIVERED, place=known.holder, at=None
        )
    if _time_of(given.pop(LAST_SEEN, None)) >= report.time:  # The group above knows better.
        return spec
    is_in_place = report.event == LoadEvent.DELIVERED and spec.stops[0] == Stop(report.place)
    if not is_in_place and (hint := load_history.hint_from(report)) is not None:
        if known.location == Location.ROBOT and state.all_have(Feature.LOAD_MOVES):
            hint = msgspec.structs.replace(hint, is_in_hands=True)
        elif known.location in Location.OFF_SITE and state.all_have(Feature.LOAD_MOVES):
            hint = msgspec.structs.replace(hint, is_under_way=False)
        given[LAST_SEEN] = msgspec.to_builtins(hint)
    return msgspec.structs.replace(spec, parameters=json.dumps(given))


def _time_of(hint: Any) -> float:
    try:
        return msgspec.convert(hint, LastSeen).time
    except msgspec.ValidationError:
        return -math.inf


def _with_names(state: LedgerState, task: Task) -> TaskSpec:
    spec, own = task.spec, task.cargo
    if len(spec.stops) < (1 if spec.kind == PICK else 2):
        return spec
    name = own.name if own is not None and own.source == spec.stops[0] else ''
    others = set() if name else set(_parcels_of_others(state, task))
    given = read_parameters(spec.parameters) if name or others else None
    if given is None or given.get(PARCEL):
        return spec
    if isinstance(given.get(NOT_PARCELS), list):
        others.update(map(str, given[NOT_PARCELS]))
    added = {PARCEL: name} if name else {NOT_PARCELS: sorted(others)}
    return msgspec.structs.replace(spec, parameters=json.dumps(given | added))


def _granted_step(state: LedgerState, task: Task, index: int) -> Step:
    step = _step_for_attempt(state, task, index)
    if step.kind not in (*FETCHERS, DROP):
        return step
    parameters = with_step_access(state, task, index, step.parameters)
    return msgspec.structs.replace(step, parameters=parameters)


def _step_for_attempt(state: LedgerState, task: Task, index: int) -> Step:
    step = task.spec.steps[index]
    if step.transfer == FIRST_PICKED:
        return _with_first_picked(task, index)
    if step.kind not in FETCHERS:
        return step
    cargo = taken_in(task, index)
    alone = msgspec.structs.replace(task, spec=step_spec(task.spec, step, index), cargo=cargo)
    parameters = _with_last_seen(state, _with_names(state, alone)).parameters
    return msgspec.structs.replace(step, parameters=parameters)


def _with_first_picked(task: Task, index: int) -> Step:
    """Return a drop that names the load of its pick."""
    steps, step = task.spec.steps, task.spec.steps[index]
    pick = first_picked(steps, index)
    if pick is None:
        return step
    taken = taken_in(task, pick)
    name = taken.name if taken is not None else named_load(steps[pick].parameters)
    if not name or name.startswith(UNNAMED):
        return step
    parameters = with_parameters(step.parameters, {PARCEL: name})
    return msgspec.structs.replace(step, parameters=parameters)


def taken_in(task: Task, index: int) -> Cargo | None:
    """Return the parcel that a step took up in an earlier attempt. A mission that goes back over
    a finished delivery, by `restart_from`, fetches a new one."""
    if task.cargo is not None and task.cargo.step == index:
        return task.cargo
    taken = next((one for one in reversed(task.loads or ()) if one.step == index), None)
    is_repeated = any(0 < one.restart_from <= index + 1 for one in task.spec.steps[index + 1 :])
    return None if taken and taken.event == LoadEvent.DELIVERED and is_repeated else taken


def last_taken(state: LedgerState, task: Task) -> Cargo | None:
    """Return the parcel that a clean-up is to fetch, even if its mission has set that down."""
    reports = list(load_history.newest_of(task).values())
    if task.cargo is not None or not reports:
        return task.cargo
    last = max(reports, key=lambda one: (one.event in UNDER_WAY, one.step))
    whole = state.loads.outermost(last.name) or last  # It may be part of a kit by now.
    return Cargo(whole.name, last.robot, last.attempt, last.source)


def _parcels_of_others(state: LedgerState, task: Task) -> Iterator[str]:
    """A parcel belongs to the task that had it last, until that one is done. If it was given up,
    it may be fetched again from the place that it came from."""
    carriers = [one for one in state.tasks.values() if one.cargo is not None]
    carriers.sort(key=lambda one: (not one.state.is_final, one.ended_at))
    last = {one.cargo.name: (one, one.cargo) for one in carriers if one.cargo is not None}
    table, tasks = load_history.table_of(state), state.tasks
    for name, row in table.rows.items():
        if row.task_id in tasks:
            last[name] = tasks[row.task_id], row.report
    for box in table.held_by(*load_history.location_at(state, task.spec.stops[0].place)):
        yield from (part.name for part in table.contents_of(box.name))
    for name, (other, cargo) in last.items():
        is_settled = cargo.event not in ('', *UNDER_WAY)
        if is_settled and (other.state.is_final or cargo.event == LoadEvent.DELIVERED):
            continue
        if task.order and other.state.is_final and other.ended_at < task.submitted_at:
            continue  # The group above has named it if need be, and hears what operators say.
        is_free = other.state is TaskState.DONE or (
            other.state.is_final and _is_same_stop(state, cargo.source, task.spec.stops[0])
        )
        is_alike = task.spec.kind in (other.spec.kind, *FETCHERS)
        if other.id != task.id and is_alike and not is_free:
            yield name


def _is_same_stop(state: LedgerState, one: Stop, other: Stop) -> bool:
    """A station is the same whether an order has named it or its group."""
    is_same_place = bool(one.place) and one.place == other.place
    return one == other or (is_same_place and state.all_have(Feature.KEPT_FACTS))
