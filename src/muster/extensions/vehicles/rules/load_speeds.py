# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed limit that a vehicle has from the kinds of its loads."""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.coordinator.leader.hidden_loads import speed_of_row
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.loads.table import Location
from muster.core.load_kinds import LoadKinds, speed_with
from muster.core.loads import named_load
from muster.core.missions import DROP, PICK
from muster.core.services.vehicles.types.work import Leg, is_loaded
from muster.core.stations import steps_of
from muster.core.types import RobotId, TaskSpec


def speed_for(kinds: LoadKinds, spec: TaskSpec) -> float:
    """[m/s] allowed with the loads that a task names, or of the kind that it states."""
    names = (named_load(step.parameters) for step in steps_of(spec))
    return speed_with(kinds, names, spec.load_kind) if kinds else math.inf


def speed_aboard(kinds: LoadKinds, ledger: Ledger, vehicle: RobotId, legs: Sequence[Leg]) -> float:
    """[m/s] allowed with what a vehicle carries now; 0 for no limit.

    Parameters
    ----------
    legs : those of its present attempt.
    """
    if not kinds:
        return 0.0
    record, table = ledger.vehicles[vehicle], ledger.loads
    rows = table.held_by(Location.VEHICLE, vehicle)
    rows += [inner for row in rows for inner in table.contents_of(row.name)]
    speeds = [speed_of_row(kinds, ledger, row) for row in rows]
    if record.load is not None:
        if (owner := ledger.tasks.get(record.load.task_id)) is not None:
            speeds.append(speed_for(kinds, owner.spec))
        else:  # The ledger has forgotten the task, so the load may be of any kind.
            speeds += (one.max_speed for one in kinds.values())
    task = ledger.tasks.get(record.work.task_id) if record.work else None
    if task and record.work and (task.is_loaded or _may_carry(legs, record.work.leg)):
        speeds.append(speed_for(kinds, task.spec))
    return min(filter(math.isfinite, speeds), default=0.0)


def _may_carry(legs: Sequence[Leg], done: int) -> bool:
    """A task without picks and drops may get its load at any stop."""
    if not any(one.kind in (PICK, DROP) for one in legs):
        return done > 0
    coming = next((one.kind for one in legs[done:] if one.kind in (PICK, DROP)), '')
    return coming == DROP or is_loaded(legs[:done])
