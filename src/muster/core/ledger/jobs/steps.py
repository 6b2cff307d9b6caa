# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides what happens at the step that a mission's robot has reached.

The entry that lets a robot begin a `once` step also marks it as started (invariant I18). Only a
report of its end, or a person's decision, changes that mark.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from msgspec.structs import replace

from muster.core.conditions import MissingValueError, holds, value_of
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.features import Feature
from muster.core.ledger.hand_over.meetings import make_tasks
from muster.core.ledger.loads.history import container_of, newest_of
from muster.core.ledger.loads.kits import kit_flaw
from muster.core.ledger.loads.table import Location
from muster.core.ledger.missions import end_step, set_step_status
from muster.core.ledger.state import Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    CARRY,
    DROP,
    PARCEL,
    PICK,
    UNNAMED,
    LoadEvent,
    is_needless_drop,
    named_load,
    open_picks,
    takes_from_hands,
)
from muster.core.missions import replayed_step, step_in_words
from muster.core.parameters import MOST_LEVELS, is_too_deep, with_parameters
from muster.core.stations import StationCommand, Visit
from muster.core.types import WAITS, Step, StepStatus, TaskState
from muster.core.waits import Wait, WaitKind

FOLLOW_UP_OF = 'follow_up_of'
"""The label of a follow-up task that names its mission."""
RUNNING = 'running a command'
"""The detail of a task's wait for its own command."""


def wait_for_outcome(state: LedgerState, task: Task) -> Wait | None:
    """Return the wait for a step that has started, and whose end no robot will report."""
    for index, step in enumerate(task.spec.steps):
        if step.status != StepStatus.STARTED:
            continue
        for name, station in state.stations.items() if step.command else ():
            command = station.command
            is_own = command and command.task_id in (task.id, task.revives)
            if command and is_own and command.state in ('pending', 'sent'):
                return Wait(WaitKind.STATION, name, RUNNING)
        if step.command or task.state is TaskState.PENDING:
            return Wait(WaitKind.OUTCOME, detail=step_in_words(task.spec.steps, index))
    return None


def apply_conditions(state: LedgerState, task: Task, index: int, at: float) -> list[Change]:
    """Skip or fail a step that is not to run."""
    steps, step = task.spec.steps, task.spec.steps[index]
    held = open_picks(steps, index)
    lacks_load = not held and any(one.kind == PICK and one.status for one in steps[:index])
    lacks_load |= is_needless_drop(steps, index) and any(
        x.is_handed_over and x.status for x in steps
    )
    try:
        is_needless = step.kind == DROP and lacks_load
        if not is_needless and all(holds(one, steps, task.result) for one in step.when):
            _inputs(task, step)
            flaw = _container_flaw(state, task, step) or _hand_over_flaw(state, task, index)
            flaw = flaw or kit_flaw(state, task, index)
            return end_step(state, task, index, StepStatus.FAILED, at, detail=flaw) if flaw else []
    except MissingValueError as error:
        return end_step(state, task, index, StepStatus.FAILED, at, detail=str(error))
    if step.kind == DROP and held and not any(one.kind == DROP for one in steps[index + 1 :]):
        detail = 'the conditions skip every drop, so the load has no destination'
        return end_step(state, task, index, StepStatus.FAILED, at, detail=detail)
    return end_step(state, task, index, StepStatus.SKIPPED, at)


def begin_step(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit], at: float
) -> list[Change]:
    """Begin a step whose conditions hold and whose stations are claimed."""
    step = task.spec.steps[index]
    inputs, changes = _inputs(task, step), []
    if step.task is not None:
        changes.append(_follow_up(state, task, index, inputs, at))
        return changes + end_step(state, task, index, StepStatus.DONE, at)
    if not named_load(step.parameters) and (load := _own_load(state, task, visits, index)):
        inputs.setdefault(PARCEL, load)
    step = replace(step, parameters=with_parameters(step.parameters, inputs))
    steps = (*task.spec.steps[:index], step, *task.spec.steps[index + 1 :])
    step = spec_for_attempt(state, replace(task, spec=replace(task.spec, steps=steps))).steps[
        index
    ]
    if step.command:
        name = next((one.station for one in visits if one.step == index), '')
        if not name:
            detail = f'the team has no station {step.station} any more'
            return end_step(state, task, index, StepStatus.FAILED, at, detail=detail)
        changes.append(_issue(state, name, task, index, step, at))
    if step.once or step.command:
        task = set_step_status(state, task, index, StepStatus.STARTED)
    _instruct(state, task, step, is_cleared=not (step.command or step.kind in WAITS))
    return changes


def pass_step(state: LedgerState, task: Task, index: int) -> None:
    """Let the robot go past a step that has ended.

    If it has just fetched a load that this command was to take, the machine has not got that load.
    No command is repeated unasked, so a person decides.
    """
    step, progress, cargo = task.spec.steps[index], task.progress, task.cargo
    is_fetched = progress and progress.action is None and cargo and task.includes(cargo.attempt)
    if is_fetched and step.status == StepStatus.DONE and takes_picked_load(state, task, index):
        task = set_step_status(state, task, index, StepStatus.STARTED)
        _instruct(state, task, step, is_cleared=False)
    else:
        _instruct(state, task, replayed_step(task.spec.steps, index), is_cleared=True)


def takes_picked_load(state: LedgerState, task: Task, index: int) -> bool:
    """Return whether a step is a command that takes what its robot has picked, for good."""
    steps = task.spec.steps
    if not (state.all_have(Feature.LOAD_MOVES) and takes_from_hands(steps[index])):
        return False
    is_needed_later = any(one.kind == DROP or takes_from_hands(one) for one in steps[index + 1 :])
    return bool(open_picks(steps, index)) and not is_needed_later


def _instruct(state: LedgerState, task: Task, action: Step, is_cleared: bool) -> None:
    assert task.progress is not None
    progress = replace(task.progress, action=action, is_cleared=is_cleared)
    state.move(task, task.state, progress=progress)


def _inputs(task: Task, step: Step) -> dict[str, Any]:
    if step.inputs and is_too_deep((step.task or step).parameters):
        raise MissingValueError(
            f'inputs cannot be added to parameters that are nested more than {MOST_LEVELS} '
            'levels deep; flatten them'
        )
    return {key: value_of(one, task.spec.steps, task.result) for key, one in step.inputs.items()}


def _own_load(state: LedgerState, task: Task, visits: Sequence[Visit], index: int) -> str:
    """Return what the mission has left where this step takes a load: its own load, the container
    that it has filled, or what a machine has made of it."""
    steps = task.spec.steps
    source = steps[index].stops[:1] if steps[index].kind in (PICK, CARRY) else ()
    station = next((x.station for x in visits if x.step == index and x.action == 'take'), '')
    earlier = [one for one in visits if station and one.station == station and one.step < index]
    taken = {name for one in earlier if one.action == 'take' for name in one.loads}
    put = [name for one in earlier if one.action == 'put' for name in one.loads]
    if put and state.all_have(Feature.LOAD_MOVES):
        put = _truly_put(task, station, put)
    filled = [container_of(task, x) for x in steps[:index] if x.into and x.stops[-1:] == source]
    for name in (*filled, *(one for one in put if one not in taken)):
        if (row := state.loads.outermost(name)) is None:
            return name
        is_replaced = row.location == Location.GONE and bool(
            station and state.stations[station].loads
        )
        is_delivered = (
            row.report.event == LoadEvent.DELIVERED
            and source
            and source[0].place not in ('', row.holder)
        )
        if not (is_replaced or (is_delivered and row.task_id == task.id)):
            return row.name
    return ''


def _truly_put(task: Task, station: str, booked: list[str]) -> list[str]:
    """Prefer the loads that a robot has reported in a station. A visit also lists a load that an
    earlier attempt has picked up and left behind."""
    reports = (x for x in newest_of(task).values() if not x.name.startswith(UNNAMED))
    there = [x.name for x in reports if (x.event, x.place) == (LoadEvent.DELIVERED, station)]
    return [name for name in booked if name in there] or there or booked


def _container_flaw(state: LedgerState, task: Task, step: Step) -> str:
    """People move loads at ordinary places without saying so, so only a station is believed."""
    box = state.loads.rows.get(container_of(task, step)) if step.into else None
    if box is None or box.location != Location.STATION or box.holder == step.stops[-1].place:
        return ''
    return f'{box.name} is in {box.holder}; fetch it first, or run `muster load found`'


def _hand_over_flaw(state: LedgerState, task: Task, index: int) -> str:
    """A machine cannot take a load that a person has taken from the robot first."""
    steps = task.spec.steps
    if not (state.all_have(Feature.LOAD_MOVES) and takes_from_hands(steps[index])):
        return ''
    picks = [n for n in range(index) if steps[n].kind == PICK]
    is_served = any(x.command or x.kind == DROP for x in steps[max(picks, default=0) : index])
    if picks and steps[picks[-1]].is_handed_over and not (is_served or open_picks(steps, index)):
        return 'its load was taken from the robot before the command; submit the delivery again'
    return ''


def _issue(state: LedgerState, name: str, task: Task, index: int, step: Step, at: float) -> Change:
    state.turns_taken += 1
    earlier = state.stations[name].open_command
    command = StationCommand(
        number=state.turns_taken,
        name=step.command,
        parameters=step.parameters,
        task_id=task.id,
        step=index + 1,
        issued_at=at,
        timeout_s=step.timeout_s,
        is_repeat=earlier is not None and earlier.is_abandoned,
    )
    if state.all_have(Feature.LONG_RUNS):
        command = replace(command, duration_s=step.duration_s, sent_as=command.number)
    state.stations[name] = replace(state.stations[name], command=command)
    data = {'station': name, 'number': command.number, 'step': command.step}
    return Change('command_issued', task.id, task.attempt, task.robot, step.command, data)


def _follow_up(
    state: LedgerState, task: Task, index: int, inputs: dict[str, Any], at: float
) -> Change:
    spec = task.spec.steps[index].task
    assert spec is not None
    texts = {k: (x if isinstance(x, str) else json.dumps(x))[:256] for k, x in inputs.items()}
    spec = replace(
        spec,
        parameters=with_parameters(spec.parameters, {} if spec.steps else inputs),
        labels={**spec.labels, **(texts if spec.steps else {}), FOLLOW_UP_OF: task.id},
        requester=spec.requester or task.spec.requester,
        earliest_start_s=spec.earliest_start_s and at + spec.earliest_start_s,
        deadline_s=spec.deadline_s and at + spec.deadline_s,
    )
    made, _ = make_tasks(state, f'follow_up:{task.id}:{index + 1}', spec, at)
    data = {'kind': made.spec.kind, 'request_id': made.request_id, FOLLOW_UP_OF: task.id}
    return Change('task_submitted', made.id, data=data)
