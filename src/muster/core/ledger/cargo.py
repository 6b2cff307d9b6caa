# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records which parcel a task has taken up, and where an interrupted attempt left it.

The record tells the operator where the parcel is, sends the next attempt after the same parcel,
and keeps other tasks from taking it for theirs. It lasts as long as the ledger keeps the task.
"""

from __future__ import annotations

import json
from collections.abc import Iterator

import msgspec

from muster.core.ledger.commands import NoteCargo
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.missions import PICK, open_pick, step_spec
from muster.core.types import Cargo, Step, TaskId, TaskSpec, TaskState

PARCEL = 'parcel'
"""The task parameter that names a parcel."""
NOT_PARCELS = 'not_parcels'
"""The parameter that lists the parcels of other tasks, for a task that names none."""
FETCHERS = (PICK, 'carry_parcel')
"""Skills that leave the parcels of all other tasks alone, not only of those of their own kind."""
REPEATED_S = 30.0
"""[s] after the end of a task for which a group reports its parcel to the group above."""


def is_news(task: Task | None, cargo: Cargo) -> bool:
    """Whether the ledger has yet to learn this about a task's parcel."""
    if task is None or task.state is TaskState.DONE or is_handed_over(task, cargo):
        return False
    known = task.cargo
    return known is None or _order(cargo) > _order(known)


def is_handed_over(task: Task, cargo: Cargo) -> bool:
    """Whether a mission has gone past the step that set this parcel down."""
    progress = task.progress
    if progress is None or progress.step <= cargo.step:
        return False
    return open_pick(task.spec.steps, progress.step) != cargo.step


def _order(cargo: Cargo) -> tuple[int, int, int, bool]:
    return cargo.attempt, cargo.step, cargo.repeat, bool(cargo.left_at)


def note(state: LedgerState, command: NoteCargo) -> Applied:
    """Record a parcel, also for an attempt that is over: a cancelled one reports late."""
    task, cargo = state.tasks.get(command.task_id), command.cargo
    if task is None or not is_news(task, cargo):
        return Applied()
    state.move(task, task.state, cargo=cargo, detail=task.detail)
    if not cargo.left_at:
        return Applied()
    data = {'parcel': cargo.name, 'where': cargo.left_at}
    return Applied((Change('parcel_left', task.id, cargo.attempt, cargo.robot, str(cargo), data),))


def spec_for_attempt(state: LedgerState, task: Task) -> TaskSpec:
    """A task as its skill is to get it. If it names no parcel, it gets the name of the one that an
    earlier attempt took up, or else the names of those that belong to other tasks."""
    spec, own = task.spec, task.cargo
    if spec.steps:
        steps = tuple(_step_for_attempt(state, task, index) for index in range(len(spec.steps)))
        return msgspec.structs.replace(spec, steps=steps)
    if len(spec.stops) < (1 if spec.kind == PICK else 2):
        return spec
    name = own.name if own is not None and own.source == spec.stops[0] else ''
    others = set() if name else set(_parcels_of_others(state, task))
    try:
        given = json.loads(spec.parameters or '{}') if name or others else None
    except (ValueError, RecursionError):
        return spec  # the skill says what is wrong with them
    if not isinstance(given, dict) or given.get(PARCEL):
        return spec
    if isinstance(given.get(NOT_PARCELS), list):
        others.update(map(str, given[NOT_PARCELS]))
    added = {PARCEL: name} if name else {NOT_PARCELS: sorted(others)}
    return msgspec.structs.replace(spec, parameters=json.dumps(given | added))


def _step_for_attempt(state: LedgerState, task: Task, index: int) -> Step:
    step = task.spec.steps[index]
    if step.kind not in FETCHERS:
        return step
    cargo = task.cargo if task.cargo is not None and task.cargo.step == index else None
    alone = msgspec.structs.replace(task, spec=step_spec(task.spec, step, index), cargo=cargo)
    return msgspec.structs.replace(step, parameters=spec_for_attempt(state, alone).parameters)


def recent_notes(state: LedgerState, now: float) -> tuple[tuple[TaskId, Cargo], ...]:
    """The records that the group above may lack; `now` is the team's time."""
    return tuple(
        (task.id, task.cargo)
        for task in state.tasks.values()
        if task.cargo is not None
        and task.state is not TaskState.DONE
        and (not task.state.is_final or now < task.ended_at + REPEATED_S)
    )


def _parcels_of_others(state: LedgerState, task: Task) -> Iterator[str]:
    """A parcel belongs to the task that had it last, until that one is done. If it was given up,
    it may be fetched again from the place that it came from."""
    carriers = [one for one in state.tasks.values() if one.cargo is not None]
    carriers.sort(key=lambda one: (not one.state.is_final, one.ended_at))
    last = {one.cargo.name: (one, one.cargo) for one in carriers if one.cargo is not None}
    for name, (other, cargo) in last.items():
        is_free = other.state is TaskState.DONE or (
            other.state.is_final and cargo.source == task.spec.stops[0]
        )
        is_alike = task.spec.kind in (other.spec.kind, *FETCHERS)
        if other.id != task.id and is_alike and not is_free:
            yield name
