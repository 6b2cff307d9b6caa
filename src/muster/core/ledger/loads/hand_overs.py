# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ends the delivery of a load that its receiver has taken from a robot's hands."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.state import Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import LIES_AT_M, PICK, LoadEvent, delivery_of, in_words
from muster.core.types import Cargo, Step, separation


def handed_over(state: LedgerState, task: Task) -> list[Cargo]:
    """Return the hand-overs of a mission's newest attempt that its steps do not show yet."""
    is_open = not task.state.is_final if state.all_have(Feature.LOAD_MOVES) else task.is_held
    if task.progress is None or not (is_open and state.all_have(Feature.LOAD_TABLE)):
        return []
    return [
        one
        for one in newest_of(task).values()
        if (one.event, one.attempt) == (LoadEvent.RELEASED, task.progress.attempt)
        and 0 <= one.step < min(task.progress.step, len(task.spec.steps))
        and ends_delivery(task.spec.steps, one)
    ]


def note_hand_overs(state: LedgerState, task: Task) -> list[Change]:
    """Mark the picks of those loads, so that no later attempt fetches them again."""
    steps, changes = list(task.spec.steps), []
    for report in handed_over(state, task):
        steps[report.step] = replace(steps[report.step], is_handed_over=True)
        cargo = None if task.cargo and task.cargo.name == report.name else task.cargo
        task = state.move(
            task, task.state, spec=replace(task.spec, steps=tuple(steps)), cargo=cargo
        )
        changes.append(hand_over_change(task, report))
    return changes


def hand_over_change(task: Task, report: Cargo) -> Change:
    """Return the change which says that a receiver has a load."""
    data = {'parcel': report.name, 'where': in_words(report)}
    return Change('load_handed_over', task.id, task.attempt, task.robot, report.name, data)


def ends_delivery(steps: Sequence[Step], report: Cargo) -> bool:
    """A load that is taken on its way to another destination is still owed."""
    if steps[report.step].kind != PICK or steps[report.step].is_handed_over:
        return False
    drop = delivery_of(steps, report.step)
    if report.is_kept:
        return drop is None
    if drop is None or any(one.kind == PICK for one in steps[report.step + 1 : drop]):
        return True
    return all(
        stop.place == report.place
        if stop.place or report.at is None
        else separation(replace(stop.pose, level=report.at.level), report.at) < 2 * LIES_AT_M
        for stop in steps[drop].stops
    )
