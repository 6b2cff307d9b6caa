# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records what a silent member keeps, who crosses an area without radio, and dead spots."""

from __future__ import annotations

from muster.core.ledger.commands import KeepWork, SetRadio
from muster.core.ledger.state import Applied, Change, KeptWork, LedgerState
from muster.core.types import RobotId, TaskId


def keep_work(state: LedgerState, command: KeepWork) -> Applied:
    """Replace the tasks that a member is to keep if it falls silent."""
    if state.is_present(command.robot):
        state.kept_work[command.robot] = KeptWork(command.waits)
    return Applied()


def kept_tasks(state: LedgerState, member: RobotId) -> dict[TaskId, float]:
    """Return the waits [s] for those of the recorded tasks that a member could resume."""
    record = state.kept_work.get(member)
    return resumable(state, member, record.waits) if record is not None else {}


def resumable(
    state: LedgerState, member: RobotId, waits: dict[TaskId, float]
) -> dict[TaskId, float]:
    """Leave out the tasks that a member does not hold, or has to stop."""
    tasks = filter(None, map(state.tasks.get, waits))
    return {x.id: waits[x.id] for x in tasks if x.is_at_work(member) and not x.trouble}


def is_crossing(state: LedgerState, member: RobotId) -> bool:
    """Whether a robot, or any robot of a group, may have the longer lease of a crossing."""
    if state.is_of_units:
        return any(member in one.groups for one in state.duty.crossings.values())
    return member in state.duty.crossings


def set_radio(state: LedgerState, command: SetRadio) -> Applied:
    """Replace the crossings and the dead spots. The groups below follow the duty."""
    before, after = state.duty.crossings, command.crossings
    state.change_duty(crossings=after, dead_spots=command.dead_spots)
    sides = ('crossing_ended', before, after), ('crossing_granted', after, before)
    return Applied(
        tuple(
            Change(kind, robot=robot, detail=one.area)
            for kind, these, others in sides
            for robot, one in these.items()
            if robot not in others
        )
    )
