# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a station's commands and the robots that work there apart (invariant I21).

Claims decide whose turn it is, and several tasks may have one on the same station. This module
decides whether a step may begin now. docs/design/machine-access.md has the proof.

An admission lasts until the robot has certainly stopped, however its work is interrupted. A task
that is taken back or amended stays with its robot until then. A task that is cancelled, or that
the ledger fails, shows its final state at once, but keeps its stations until the event
`claims_freed`. A robot that holds a load at a station reports the end only when its hands are
empty, it has fallen, or 60 s have passed without an emergency stop. The same goes for a robot at
the load's destination. A stopped robot that keeps a task for this reason raises `robot_stuck`.

A robot does not retreat while its mission is at a command, because that would lead it back to the
machine.
"""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.claims import IN_USE
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, PICK, named_load
from muster.core.stations import Visit, steps_of
from muster.core.waits import Wait, WaitKind


def wait_for_access(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit]
) -> Wait | None:
    """Return what keeps a step from beginning. A task that is no mission counts as step 0."""
    if not state.all_have(Feature.KEPT_CLAIMS):
        return None
    is_command = bool(steps_of(task.spec)[index].command)
    for name in _stations_of_step(state, task, index, visits):
        command = state.stations[name].open_command
        # A person may have a step repeat its own command, which keeps the station closed.
        if command and not (
            is_command and (command.task_id, command.step) == (task.id, index + 1)
        ):
            return Wait(WaitKind.STATION, name, IN_USE)
        if is_command and _may_be_occupied(state, name):
            return Wait(WaitKind.STATION, name, IN_USE)
    return None


def _may_be_occupied(state: LedgerState, name: str) -> bool:
    tasks = (*state.held_tasks(), *map(state.tasks.__getitem__, state.stopping))
    return any(name in _admitted_to(state, one) for one in tasks if one.id in state.job_records)


def _admitted_to(state: LedgerState, task: Task) -> list[str]:
    """Return the stations at which a task's robot may work without asking the ledger again."""
    visits, progress, cargo = state.job_records[task.id].visits, task.progress, task.cargo
    if not task.spec.steps:
        is_carrying = task.is_held and cargo is not None and task.includes(cargo.attempt)
        ahead = [one for one in visits if not (is_carrying and one.is_over)]
        return _stations_of_step(state, task, 0, ahead)
    if progress is None or progress.action is None or not task.includes(progress.attempt):
        return []
    return [] if progress.action.command else _stations_of_step(state, task, progress.step, visits)


def _stations_of_step(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit]
) -> list[str]:
    """Finished visits count, because a takeover repeats a pick. So does the station on which a
    named load lies, because the robot fetches it from there."""
    step = steps_of(task.spec)[index]
    load = named_load(step.parameters) if step.kind in (PICK, CARRY) else ''
    named = {one.station or one.wanted for one in visits if one.step == index}
    return [name for name, one in state.stations.items() if name in named or load in one.loads]
