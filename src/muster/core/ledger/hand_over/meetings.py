# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ledger's rules for the three missions of a hand-over.

1. A humanoid reaches over a vehicle only while the vehicle waits at the meeting place.
2. The vehicle leaves when the loader is done, and is done when the unloader holds the parcel.
3. From the moment that the parcel may be on a vehicle, no other vehicle gets that mission.
4. If one of the three fails for good or is cancelled, the others end in the same entry. A vehicle
   that may still have the parcel is paused, so that a person takes it off before it gets another.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

from muster.core.failures import OTHER_PART
from muster.core.ledger import task_index
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.parts import (
    AWAITS_LOAD,
    AWAITS_UNLOAD,
    DELIVERS,
    LOADER_MEETS,
    UNLOADER_MEETS,
    parts_of,
)
from muster.core.ledger.missions import cleared
from muster.core.ledger.receipts import task_name
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import HandOver, Task
from muster.core.missions import step_in_words
from muster.core.types import (
    CARGO_MARK,
    HAND_OVER,
    UNREADABLE,
    Cargo,
    RequestId,
    RobotId,
    TaskSpec,
    TaskState,
)

LOADED_PRIORITY = 255
"""Of a loaded vehicle's mission, so that the vehicle does nothing else first."""
_UNDONE = {TaskState.FAILED: 'task_failed', TaskState.CANCELLED: 'task_cancelled'}


class Parts(NamedTuple):
    """The missions of one hand-over, as they are at one moment."""

    load: Task
    carry: Task
    unload: Task


def parts_with(state: LedgerState, task: Task) -> Parts | None:
    """The hand-over that a task belongs to; None if there is none, or it is partly forgotten."""
    if not task.hand_over:
        return None
    found = [state.tasks[one] for one in task.hand_over.parts if one in state.tasks]
    return Parts(*found) if len(found) == len(Parts._fields) else None


def awaited_partners(state: LedgerState) -> Iterator[tuple[RobotId, RobotId]]:
    """Yield each vehicle that waits at a meeting place, with the humanoid that it waits for."""
    for task in state.index.marked(task_index.HAND_OVER):
        if (parts := parts_with(state, task)) is not None and task.id == parts.carry.id:
            for step, partner in (AWAITS_LOAD, parts.load), (AWAITS_UNLOAD, parts.unload):
                if _is_at(task, step) and partner.is_held:
                    yield task.robot, partner.robot


def make_tasks(
    state: LedgerState, request_id: RequestId, spec: TaskSpec, at: float
) -> tuple[Task, tuple[Change, ...]]:
    """Enter what is asked for. Returns the task that stands for it, and the changes that tell of
    any others."""
    if not _is_order(state, spec):
        return state.make_task(request_id, spec, at), ()
    ids = tuple(task_name(state.tasks_made + number) for number in (1, 2, 3))
    load, carry, unload = (
        replace(one, labels={**one.labels, HAND_OVER: ids[2]}) for one in parts_of(spec)
    )
    made = (
        state.make_task(f'load:{ids[2]}', replace(load, starts_with=ids[1:2]), at),
        state.make_task(f'carry:{ids[2]}', replace(carry, starts_with=ids[:1]), at),
        state.make_task(request_id, replace(unload, predecessors=ids[:1]), at),
    )
    for task in made:
        state.move(task, task.state, hand_over=HandOver(ids))
    state.regroup(ids[:2], ids[0])
    told = (
        Change(
            'task_submitted', one.id, data={'kind': one.spec.kind, 'request_id': one.request_id}
        )
        for one in made[:2]
    )
    return state.tasks[ids[2]], tuple(told)


def _is_order(state: LedgerState, spec: TaskSpec) -> bool:
    """A team that commands no vehicle may have a skill of the same name."""
    if spec.kind != HAND_OVER or not state.all_have(Feature.VEHICLES):
        return False
    try:
        parts_of(spec)  # the leader has checked this, but no command may make the ledger raise
    except (*UNREADABLE, ValueError):
        return False
    return any(map(state.commands_vehicle, state.vehicles))


def with_meetings(state: LedgerState, result: Applied, at: float) -> Applied:
    """Add what follows for the hand-overs that a command has changed."""
    changes: list[Change] = []
    for change in result.changes:
        task = state.tasks.get(change.task_id)
        if task is None or (parts := parts_with(state, task)) is None:
            continue
        if change.kind in _UNDONE.values():
            changes += _end_all(state, parts, task)
        elif not parts.unload.state.is_final:
            changes += _go_on(state, parts, at)
        elif parts.unload.state is TaskState.DONE:  # a person may say so at any step
            changes += _finish(state, parts.carry, at)
        elif change.kind == 'parcel_left' and task.id == parts.load.id:
            order = parts.unload
            state.move(order, order.state, cargo=task.cargo, detail=order.detail)
    if state.duty.is_evacuating:
        changes += _break_off(state)
    return replace(result, changes=(*result.changes, *changes)) if changes else result


def _break_off(state: LedgerState) -> Iterator[Change]:
    """An evacuated vehicle leaves its meeting place, so it must drive there in a new attempt."""
    for task in state.index.marked(task_index.HAND_OVER):
        is_carrier = bool(task.hand_over and task.id == task.hand_over.parts[1])
        if is_carrier and task.state is TaskState.EXECUTING and not task.trouble:
            trouble = 'the site is being evacuated'
            state.move(task, task.state, trouble=trouble)
            yield Change('task_troubled', task.id, task.attempt, task.robot, trouble)


def _go_on(state: LedgerState, parts: Parts, at: float) -> Iterator[Change]:
    load, carry, unload = parts
    if _is_at(unload, DELIVERS):
        yield from _finish(state, carry, at)
    elif load.state is TaskState.DONE:
        if load.cargo is not None and unload.cargo is None:
            source, step = unload.spec.steps[0].stops[0], UNLOADER_MEETS + 1
            cargo = Cargo(load.cargo.name, carry.robot, 0, source, step=step)
            unload = state.move(unload, unload.state, cargo=cargo)
        yield from _clear(state, carry, AWAITS_LOAD)
        if _is_at(carry, AWAITS_UNLOAD) or carry.state is TaskState.DONE:
            yield from _clear(state, unload, UNLOADER_MEETS)
        else:
            yield from _hold_back(state, unload, UNLOADER_MEETS)
    elif not _is_at(carry, AWAITS_LOAD):
        yield from _hold_back(state, load, LOADER_MEETS)
    elif _is_at(load, LOADER_MEETS):
        assert carry.hand_over
        spec = replace(carry.spec, robot=carry.robot, priority=LOADED_PRIORITY)
        state.move(
            carry, carry.state, spec=spec, hand_over=replace(carry.hand_over, is_loaded=True)
        )
        yield from _clear(state, load, LOADER_MEETS)
    if load.is_held and not unload.is_held and load.robot not in unload.avoid:
        state.move(unload, unload.state, avoid=(*unload.avoid, load.robot))


def _is_at(task: Task, step: int) -> bool:
    """The present attempt has reached this step, and nothing stops it."""
    progress = task.progress
    if progress is None or task.state is not TaskState.EXECUTING or task.trouble:
        return False
    return task.includes(progress.attempt) and progress.step == step


def _clear(state: LedgerState, task: Task, step: int) -> Iterator[Change]:
    if task.progress is not None and _is_at(task, step) and not task.progress.is_cleared:
        state.move(task, task.state, progress=cleared(task.progress))
        words = step_in_words(task.spec.steps, step)
        yield Change('meeting_ended', task.id, task.attempt, task.robot, words, {'step': step + 1})


def _hold_back(state: LedgerState, task: Task, meeting: int) -> Iterator[Change]:
    """Stop a humanoid that has been let past its meeting, because the vehicle waits no more."""
    is_let = task.progress is not None and task.progress.is_cleared
    if is_let and (_is_at(task, meeting) or _is_at(task, meeting + 1)):
        trouble = 'the vehicle no longer waits at the meeting place'
        state.move(task, task.state, trouble=trouble)
        yield Change('task_troubled', task.id, task.attempt, task.robot, trouble)


def _finish(state: LedgerState, carry: Task, at: float) -> Iterator[Change]:
    if not carry.state.is_final:
        state.move(carry, TaskState.DONE, detail='unloaded', trouble='', ended_at=at)
        data = {'outcome': 'SUCCEEDED'}
        yield Change('task_done', carry.id, carry.attempt, carry.robot, 'unloaded', data)


def _end_all(state: LedgerState, parts: Parts, cause: Task) -> Iterator[Change]:
    load, carry, unload = parts
    name = Parts._fields[[one.id for one in parts].index(cause.id)]
    reason = f'{cause.id} ({name}) is {cause.state.name}'
    if cause.state is TaskState.FAILED:
        reason += f': {cause.detail.partition(f"; {CARGO_MARK}")[0]}'
    cargo = unload.cargo or load.cargo
    is_on_board = carry.is_loaded and carry.state is not TaskState.DONE
    for task in parts:
        if not task.state.is_final:
            failure = OTHER_PART if cause.state is TaskState.FAILED else task.failure
            task = state.move(
                task, cause.state, detail=reason, failure=failure, ended_at=cause.ended_at
            )
            yield Change(_UNDONE[cause.state], task.id, task.attempt, task.robot, reason)
    order = state.tasks[unload.id]
    order = state.move(order, order.state, cargo=cargo, detail=order.detail)
    if is_on_board:
        vehicle, parcel = carry.spec.robot, cargo.name if cargo is not None else 'the parcel'
        is_reached_over = load.state is not TaskState.DONE or (
            unload.progress is not None and unload.progress.step > UNLOADER_MEETS
        )
        where = f'{parcel} {"may be" if is_reached_over else "is"} on {vehicle}'
        state.move(order, order.state, detail=f'{where}; {order.detail}')
        state.change_duty(paused=tuple(sorted({*state.duty.paused, vehicle})))
        detail = f'{where}: take it off, and run `muster resume --robot {vehicle}`'
        yield Change('robot_paused', order.id, robot=vehicle, detail=detail)
