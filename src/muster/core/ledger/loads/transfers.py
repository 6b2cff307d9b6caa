# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows the loads that machines put on a waiting robot, and take off it.

No teammate can take such a load over, so its mission stays with that robot.

The robot stays for the whole command, and no teammate takes the mission over while the load is
aboard. If the robot had to leave during the command, a person decides its outcome.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from muster.core.conditions import result_key
from muster.core.failures import LOAD_LOST
from muster.core.ledger.loads.hand_overs import hand_over_change
from muster.core.ledger.loads.history import with_entry
from muster.core.ledger.loads.table import Location
from muster.core.ledger.state import Change, JobRecord, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    FROM_ROBOT,
    PARCEL,
    TO_ROBOT,
    TRANSFERS,
    UNNAMED,
    LoadEvent,
    named_load,
)
from muster.core.types import Cargo, Outcome, Step, StepStatus, Stop, TaskState


def steps_aboard(steps: Sequence[Step]) -> list[int]:
    """Return the steps whose loads are on the robot. The oldest load is taken off first, but one
    load may serve several machines in a row, and the last machine takes all."""
    moves = [(n, x) for n, x in enumerate(steps) if x.transfer in TRANSFERS]
    aboard: list[int] = []
    for position, (index, step) in enumerate(moves):
        later = [one.transfer for _, one in moves[position + 1 :]]
        if step.status != StepStatus.DONE:
            continue
        if step.transfer == TO_ROBOT:
            aboard.append(index)
        elif FROM_ROBOT not in later:
            aboard = []
        elif len(aboard) > 1 or later[0] == TO_ROBOT:
            aboard = aboard[1:]
    return aboard


def follow_transfers(state: LedgerState, task: Task, job: JobRecord) -> list[Change]:
    """Bring the table and the task's robot up to date with the commands that have ended."""
    due, aboard, changes = steps_aboard(task.spec.steps), dict(job.aboard), []
    for index in (one for one in due if one not in aboard and not task.state.is_final):
        aboard[index] = _name_of(task, index)
        _record(state, task, aboard[index], index, LoadEvent.PICKED)
    for index in [one for one in aboard if one not in due or task.state is TaskState.DONE]:
        report = _record(state, task, aboard.pop(index), index, LoadEvent.RELEASED)
        changes.append(hand_over_change(task, report))
    job = state.job_records[task.id] = replace(job, aboard=aboard)
    if task.state.is_final:
        return changes
    carrier = ''
    for name in aboard.values():
        row = state.loads.rows.get(name)
        if row is None or row.location != Location.ROBOT or not row.holder:
            detail = f'{name} is no longer on a known robot; submit the delivery again'
            state.move(
                task, TaskState.FAILED, detail=detail, failure=LOAD_LOST, ended_at=state.last_stamp
            )
            data = {'outcome': Outcome.TASK_FAILED.name}
            return [
                *changes,
                Change('task_failed', task.id, task.attempt, task.robot, detail, data),
            ]
        carrier = row.holder
    if (
        task.state is TaskState.PENDING
        and carrier != task.spec.robot
        and (carrier or job.is_pinned)
    ):
        state.job_records[task.id] = replace(job, is_pinned=bool(carrier))
        state.move(task, task.state, spec=replace(task.spec, robot=carrier), backup='', avoid=())
    return changes


def note_late_transfer(state: LedgerState, task: Task, index: int) -> None:
    """A command has outlasted its mission. A load that it has handed out is now a stray one."""
    if index < len(task.spec.steps) and task.spec.steps[index].transfer == TO_ROBOT:
        _record(state, task, _name_of(task, index), index, LoadEvent.PICKED)


def _name_of(task: Task, index: int) -> str:
    step = task.spec.steps[index]
    values = (task.result.values if task.result else {}).get(result_key(step, index), {})
    name = str(values.get(PARCEL) or named_load(step.parameters))
    return name or f'{UNNAMED} of {task.id} step {index + 1}'


def _record(state: LedgerState, task: Task, name: str, index: int, event: str) -> Cargo:
    progress = task.progress
    robot, reached = (progress.robot, progress.step) if progress else ('', index)
    stops = [stop for step in task.spec.steps[: reached + 1] for stop in step.stops]
    place = stops[-1].place if stops else ''
    report = Cargo(
        name,
        robot,
        task.attempt,
        Stop(),
        step=index,
        event=event,
        time=state.last_stamp,
        place=place,
    )
    where = (Location.ROBOT, robot) if event == LoadEvent.PICKED else (Location.HANDED_OVER, place)
    state.loads.put(with_entry(state.loads.rows.get(name), task.id, report, where))
    return report
