# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows the report that a receiver has taken a load, whatever attempt has begun since."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.hand_overs import ends_delivery, hand_over_change, note_hand_overs
from muster.core.ledger.loads.history import is_unrecorded
from muster.core.ledger.missions import restart_after_hand_overs
from muster.core.ledger.state import Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import HANDLING, LoadEvent, open_picks
from muster.core.missions import GO_TO, restart_point, with_deliveries_done
from muster.core.types import Cargo, Step, StepStatus, TaskState


def is_late_release(state: LedgerState, task: Task, report: Cargo) -> bool:
    """Return whether a report is news of a hand-over, and another attempt has followed its own."""
    if report.event != LoadEvent.RELEASED or not state.all_have(Feature.KEPT_FACTS):
        return False
    if task.order or task.progress is None or not is_unrecorded(task, report):
        return False
    is_awarded_anew = task.is_held and not task.includes(report.attempt)
    return is_awarded_anew or task.progress.attempt != report.attempt


def forget_searches(state: LedgerState, task: Task, report: Cargo) -> None:
    """A load that later attempts have looked for in vain is not missing: its receiver has it."""
    loads = (x for x in task.loads or () if (x.event, x.name) != (LoadEvent.MISSING, report.name))
    state.move(task, task.state, loads=tuple(loads))


def follow_release(state: LedgerState, task: Task, report: Cargo, is_late: bool) -> list[Change]:
    """End the delivery of a load, after its report was recorded with its mission."""
    if report.event != LoadEvent.RELEASED or task.order or task.progress is None:
        return []
    if is_late:
        return _end_late(state, task, report)
    if _needs_load(task.spec.steps[task.progress.step]):
        return []
    if (changes := note_hand_overs(state, task)) and task.state is TaskState.PENDING:
        restart_after_hand_overs(state, state.tasks[task.id])
    return changes


def _needs_load(step: Step) -> bool:
    """If a user's skill is repeated, it needs its load again."""
    return step.is_skill and step.kind not in (GO_TO, *HANDLING)


def _end_late(state: LedgerState, task: Task, report: Cargo) -> list[Change]:
    """Mark the steps up to the hand-over as done, and end the attempt that looks for the load."""
    if task.state.is_final or (steps := _with_hand_over(task, report)) is None:
        return []
    cargo = None if task.cargo and task.cargo.name == report.name else task.cargo
    task = state.move(task, task.state, spec=replace(task.spec, steps=steps), cargo=cargo)
    changes = [hand_over_change(task, report)]
    if not task.is_held:
        restart_after_hand_overs(state, task)
    elif not task.trouble:
        trouble = f'{report.name} was handed over already'
        state.move(task, task.state, trouble=trouble)
        changes.append(Change('task_troubled', task.id, task.attempt, task.robot, trouble))
    return changes


def _with_hand_over(task: Task, report: Cargo) -> tuple[Step, ...] | None:
    """Return the steps as the attempt of a hand-over has left them, if that ends a delivery."""
    assert task.progress is not None
    known = {**(task.reached or {}), task.progress.attempt: task.progress.step}
    steps, pick, last = list(task.spec.steps), report.step, known.get(report.attempt, 0)
    if last >= len(steps) or pick not in open_picks(steps, last) or _needs_load(steps[last]):
        return None
    is_replaced = any(x.step == pick and x.attempt > report.attempt for x in task.loads or ())
    if is_replaced or not ends_delivery(steps, report):
        return None
    steps[pick] = replace(steps[pick], is_handed_over=True)
    marked, first = with_deliveries_done(steps, last), restart_point(steps, last)
    if not marked[pick].is_handed_over:
        return None  # `restart_from` asks for a new load.
    return tuple(
        replace(one, status=one.status or StepStatus.DONE) if index < first else one
        for index, one in enumerate(marked)
    )
