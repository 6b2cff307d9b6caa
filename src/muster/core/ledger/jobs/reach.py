# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts a machine only if no robot is within its reach (invariant I21).

A command that is otherwise ready waits, which puts its station into `Duty.occupied`. The traffic
controller then reports who holds floor within the reach, in the same entries that record its
grants. The command is issued when that is nobody, and may be sent only while that stays so.
docs/design/machine-access.md has the proof.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from muster.core.ledger.jobs.exclusion import OCCUPIED
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.stations import ANYBODY, Visit, may_stay, steps_of
from muster.core.types import RobotId
from muster.core.waits import Wait, WaitKind


def kept_clear(state: LedgerState) -> list[str]:
    """Return the stations whose reach the traffic controller is to watch."""
    wanted = state.duty.occupied
    stations = state.stations.items()
    return [k for k, x in stations if x.config.reach and (k in wanted or x.open_command)]


def note_reach(state: LedgerState, found: Mapping[str, tuple[RobotId, ...]]) -> None:
    """Take the traffic controller's report."""
    for name in (one for one in kept_clear(state) if one in found) if found else ():
        state.stations[name] = replace(state.stations[name], in_reach=found[name])
        state.needs_job_review = True


def forget_reach(state: LedgerState) -> None:
    """Drop the reports that the traffic controller no longer keeps true."""
    known = {name for name, one in state.stations.items() if one.in_reach is not None}
    for name in known.difference(kept_clear(state)) if known else ():
        state.stations[name] = replace(state.stations[name], in_reach=None)


def wait_for_reach(
    state: LedgerState, task: Task, index: int, visits: Sequence[Visit]
) -> Wait | None:
    """Return the wait of a command for the robots within its machine's reach. A task without a
    robot waits only for those that are known, because it has yet to ask."""
    step = steps_of(task.spec)[index]
    for name in (x.station for x in visits if x.step == index and x.station in state.stations):
        robots = _intruders(state, name, task, index) if step.command and not step.status else ()
        if robots and (task.is_held or robots != ANYBODY):
            return Wait(WaitKind.STATION, name, OCCUPIED)
    return None


def intruders(state: LedgerState, name: str) -> tuple[RobotId, ...]:
    """Return the robots that keep a station's open command from being sent, or `ANYBODY`."""
    command = state.stations[name].open_command
    if command is None:
        return ()
    return _intruders(state, name, state.tasks.get(command.task_id), command.step - 1)


def unsent(state: LedgerState) -> Iterator[str]:
    """Yield the stations whose issued command waits for a robot that has got within reach."""
    for name, station in state.stations.items():
        is_pending = station.in_reach and station.command and station.command.state == 'pending'
        if is_pending and intruders(state, name):
            yield name


def _intruders(
    state: LedgerState, name: str, task: Task | None, index: int
) -> tuple[RobotId, ...]:
    station = state.stations[name]
    if not station.config.reach:
        return ()
    if station.in_reach is None:
        return ANYBODY
    return tuple(one for one in station.in_reach if not _is_allowed(state, one, task, index))


def _is_allowed(state: LedgerState, robot: RobotId, task: Task | None, index: int) -> bool:
    """Only the robot that stands upright at the command's own step may be allowed to stay."""
    if task is None or not task.is_held or (progress := task.progress) is None:
        return False
    is_own = (progress.robot, progress.step) == (robot, index) and task.includes(progress.attempt)
    has_fallen = robot in state.floor and state.floor[robot].footprint.is_fallen
    return is_own and not has_fallen and any(map(may_stay, task.spec.steps[index : index + 1]))
