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

A robot that has picked a load stays admitted to its source until it has walked off, so that it may
put the load back. `reach` keeps commands from robots that merely stand there. Until the team has
that feature, a command waits only for the robots whose work at its station was interrupted.

A robot does not retreat while its mission is at a command, because that would lead it back to the
machine.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.claims import IN_USE
from muster.core.ledger.state import JobRecord, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, DROP, PICK, named_load, open_picks
from muster.core.stations import ANYBODY, Visit, steps_of
from muster.core.types import TaskState
from muster.core.waits import Wait, WaitKind

OCCUPIED = 'occupied'
"""The detail of a command's wait for a robot that remains at its station."""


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
        if is_command and _may_be_occupied(state, name, task):
            return Wait(WaitKind.STATION, name, IN_USE)
    return wait_for_occupants(state, task, index, visits)


def wait_for_occupants(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit]
) -> Wait | None:
    """Return the wait of a command for robots whose work was interrupted at its station."""
    own = task.progress.robot if task.progress is not None and task.is_held else None
    for visit in (x for x in visits if x.step == index and steps_of(task.spec)[index].command):
        station = state.stations.get(visit.station)
        if station is not None and any(one != own for one in station.occupants):
            detail = IN_USE if station.occupants == ANYBODY else OCCUPIED
            return Wait(WaitKind.STATION, visit.station, detail)
    return None


def follow_admissions(state: LedgerState, task: Task, job: JobRecord) -> tuple[str, ...]:
    """Return `JobRecord.admitted`, and mark the stations at which work has been interrupted."""
    if not state.all_have(Feature.LOAD_MOVES):
        return ()
    if task.state is TaskState.EXECUTING:
        return tuple(_admitted_to(state, task, job.visits))
    if task.id in state.stopping:
        return job.admitted
    for name in job.admitted if task.state is not TaskState.DONE else ():
        # Only the floor's records show where the robots are.
        station = state.stations.get(name)
        is_unwatched = station is not None and not station.config.reach
        if is_unwatched and state.floor and task.robot not in state.vehicles:
            state.stations[name] = replace(state.stations[name], occupants=ANYBODY)
    return ()


def _may_be_occupied(state: LedgerState, name: str, asking: Task) -> bool:
    tasks = (*state.held_tasks(), *map(state.tasks.__getitem__, state.stopping))
    jobs, follows_moves = state.job_records, state.all_have(Feature.LOAD_MOVES)
    # A mission may command beside its own robot.
    others = (x for x in tasks if x.id in jobs and not (follows_moves and x.id == asking.id))
    return any(name in _admitted_to(state, one, jobs[one.id].visits) for one in others)


def _admitted_to(state: LedgerState, task: Task, visits: Sequence[Visit]) -> list[str]:
    """Return the stations at which a task's robot may work without asking the ledger again."""
    progress, cargo = task.progress, task.cargo
    if not task.spec.steps:
        is_carrying = task.is_held and cargo is not None and task.includes(cargo.attempt)
        if not is_carrying:
            return _stations_of_step(state, task, 0, visits)
        # The body cannot tell which of the stations beyond its stops it is done with.
        keeps_others = state.all_have(Feature.LOAD_MOVES)
        unfinished = [x for x in visits if not x.is_over or (keeps_others and x.stop < 0)]
        ahead = _stations_of_step(state, task, 0, unfinished, first=1)
        return [*ahead, *_sources_in_reach(state, task, 0, visits)]
    if progress is None or not task.includes(progress.attempt):
        return []
    picks = open_picks(task.spec.steps, progress.step)
    sources = [name for pick in picks for name in _sources_in_reach(state, task, pick, visits)]
    if progress.action is None or progress.action.command:
        return sources
    return [*sources, *_stations_of_step(state, task, progress.step, visits)]


def _sources_in_reach(
    state: LedgerState, task: Task, pick: int, visits: Sequence[Visit]
) -> list[str]:
    """Return the stations of a pick, unless its load is known to have left them."""
    if not state.all_have(Feature.LOAD_MOVES) or task.robot in state.vehicles:
        return []
    reports = [x for x in task.loads or () if x.step == pick and task.includes(x.attempt)]
    stations = _stations_of_step(state, task, pick, visits)
    if reports:
        return [name for name in stations if name == reports[-1].place]
    # The report of the grasp may be overtaken by that of the next step.
    return stations if task.progress is not None and task.progress.step == pick + 1 else []


def _stations_of_step(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit], first: int = 0
) -> list[str]:
    """Finished visits count, because a takeover repeats a pick. So do the station on which a named
    load lies, and the stops from `first` on, at which the hands need no further word."""
    step = steps_of(task.spec)[index]
    load = named_load(step.parameters) if step.kind in (PICK, CARRY) else ''
    named = {one.station or one.wanted for one in visits if one.step == index}
    if step.kind in (PICK, DROP, CARRY) and state.all_have(Feature.LOAD_MOVES):
        named.update(stop.place for stop in step.stops[first:])
    return [name for name, one in state.stations.items() if name in named or load in one.loads]
