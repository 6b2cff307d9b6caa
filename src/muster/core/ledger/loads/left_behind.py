# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells whether the loads of an ended task still are where its revival needs them.

An interrupted task keeps its claims. An ended one does not, so other tasks and people may have
moved its loads, or have run a machine on them.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.loads.table import LoadRecord, LoadRow, Location
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, PICK, LoadEvent, delivery_of, named_load
from muster.core.missions import CLEANUP_OF
from muster.core.stations import steps_of
from muster.core.types import Cargo, Step, StepStatus


class Verdict(NamedTuple):
    """What a revival does about the loads."""

    refusal: str = ''
    anew: frozenset[int] = frozenset()
    """The steps that take a load as if they had never run."""


def judge(state: LedgerState, old: Task, heir: Task, aboard: Sequence[str]) -> Verdict:
    """Compare the table with the reports of a task.

    Parameters
    ----------
    heir : the task as it would go on.
    aboard : the loads that machines have put on its robot.
    """
    steps, first, anew = steps_of(heir.spec), heir.spec.first_step, set()
    for name in aboard:
        if (row := state.loads.rows.get(name)) is None or row.location != Location.ROBOT:
            return _moved(state, old, name)
    for report in newest_of(heir).values():
        if report.step >= len(steps) or _is_replaced(heir, report):
            continue
        step = steps[report.step]
        if report.step >= first and not (step.status or step.is_handed_over):
            if not _is_out_of_hand(state, old, report):
                continue
            if not _may_take_anew(state, old, steps, report):
                return _moved(state, old, report.name)
            anew.add(report.step)
        elif (verdict := _judge_delivered(state, old, heir, report)).refusal:
            return verdict
    return Verdict(anew=frozenset(anew))


def _is_replaced(task: Task, report: Cargo) -> bool:
    """A later attempt has taken another load in the same step."""
    return any(x.step == report.step and x.attempt > report.attempt for x in task.loads or ())


def _is_out_of_hand(state: LedgerState, old: Task, report: Cargo) -> bool:
    """Whether another task has had a load since, or it has left the site."""
    row = state.loads.rows.get(report.name)
    if row is None or row.task_id != old.id or row.location == Location.GONE:
        return True
    outer = state.loads.containers_of(row)[-1]
    return outer is not row and outer.task_id not in ('', old.id)


def _may_take_anew(state: LedgerState, old: Task, steps: Sequence[Step], report: Cargo) -> bool:
    """Whether a step may take what its source has now, because nothing was done for its load."""
    step, later = steps[report.step], steps[report.step :]
    places = {stop.place for stop in step.stops[:1]}
    was_served = any(
        one.station in places or any(stop.place in places for stop in one.stops[-1:])
        for one in steps[: report.step]
        if one.command or (one.is_skill and one.kind not in (PICK, 'go_to'))
    )
    if was_served or any(one.status and (one.once or one.command) for one in later):
        return False
    if not named_load(step.parameters):
        return True
    row = state.loads.outermost(report.name)
    mover = state.tasks.get(row.task_id) if row is not None else None
    is_cleaned_up = mover is not None and mover.spec.labels.get(CLEANUP_OF) == old.id
    return is_cleaned_up or (row is not None and _lies_at(row, places))


def _judge_delivered(state: LedgerState, old: Task, heir: Task, report: Cargo) -> Verdict:
    """A load that the mission has set down must be there for the steps that come back to it."""
    steps = steps_of(heir.spec)
    drop = delivery_of(steps, report.step)
    if drop is None or not steps[drop].stops or not (place := steps[drop].stops[-1].place):
        return Verdict()
    lifted = {one.step for one in heir.loads or ()}
    uses = []
    for index, step in enumerate(steps[drop + 1 :], drop + 1):
        stops = [stop.place for stop in step.stops]
        takes = step.kind in (PICK, CARRY) and stops[:1] == [place]
        takes = takes and named_load(step.parameters) in ('', report.name)
        if takes and (index in lifted or index < heir.spec.first_step):
            return Verdict()
        if takes or (step.command and step.station == place) or (step.into and place in stops):
            uses.append(step)
        if takes:
            break
    if all(one.status in StepStatus.FINAL for one in uses):
        return Verdict()
    if not _is_in_place(state, old, report, place, any(x.command and x.status for x in uses)):
        return _moved(state, old, report.name)
    command = state.stations[place].command if place in state.stations else None
    if command is None or _is_same_work(state, old, command.task_id) or command.state == 'failed':
        return Verdict()
    if command.issued_at + command.clock_shift_s > old.ended_at:
        why = f'{command.task_id} has given {place} a command since {old.id} left {report.name}'
        return Verdict(f'{why} there; check that load, and submit the remaining steps anew')
    return Verdict()


def _is_in_place(state: LedgerState, old: Task, report: Cargo, place: str, has_run: bool) -> bool:
    """A machine that has run may have made another load of it."""
    row = state.loads.outermost(report.name)
    if row is None:
        return False
    if row.location == Location.GONE and row.report.event == LoadEvent.DELIVERED:
        products = state.loads.held_by(Location.STATION, place)
        return has_run and row.task_id == old.id and any(not x.was_moved for x in products)
    is_own = state.loads.rows[report.name].task_id == old.id
    return is_own and _lies_at(row, {place})


def _is_same_work(state: LedgerState, task: Task | None, task_id: str) -> bool:
    while task is not None and task.id != task_id:
        task = state.tasks.get(task.revives or '')
    return task is not None


def _lies_at(row: LoadRow, places: set[str]) -> bool:
    return row.location in (Location.PLACE, Location.STATION) and row.holder in places


def _moved(state: LedgerState, old: Task, name: str) -> Verdict:
    row = state.loads.rows.get(name)
    where = LoadRecord(name, (), None, row.location, row.holder).whereabouts if row else 'unknown'
    by = f', moved by {row.task_id}' if row and row.task_id not in ('', old.id) else ''
    return Verdict(f'{name} is not as {old.id} has left it ({where}{by}); submit the work anew')
