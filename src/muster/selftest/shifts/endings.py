# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges how the tasks of a shift have ended, by the crew's orders and not by the tasks' texts."""

from __future__ import annotations

import json

from muster.core.ledger.hand_over.meetings import parts_with
from muster.core.ledger.task import Task
from muster.core.types import TEAM, TaskState
from muster.extensions.vehicles.simulation.faults import FORGETTING, VehicleTrouble
from muster.scenarios.checks.routes import AROUND_M, crosses_area
from muster.scenarios.checks.truth import Truth
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import to_path


def has_ended_well(task: Task, truth: Truth) -> bool:
    """Whether a task is done, or has ended for a reason that is not the team's fault."""
    parts = parts_with(truth.run.ledger, task) or (task,)  # Those of a hand-over end together.
    return any(_is_accounted_for(one, truth) for one in parts if one.state is task.state)


def _is_accounted_for(task: Task, truth: Truth) -> bool:
    orders = truth.orders
    if task.state is TaskState.CANCELLED:
        is_given_up = orders.has('cancel', task.id) or task.spec.requester == TEAM
    elif task.state is TaskState.FAILED:
        is_given_up = any(orders.has('help_give_up', x) for x in (task.robot, *task.crew))
        troubles = (one for one in truth.run.faults if isinstance(one, VehicleTrouble))
        if any(one.vehicle == task.robot and one.kind in FORGETTING for one in troubles):
            return True  # The vehicle may have done its action, so nobody repeats the task.
        before = filter(None, map(truth.run.ledger.tasks.get, task.spec.predecessors))
        if any(one.state in (TaskState.CANCELLED, TaskState.FAILED) for one in before):
            return True  # It fails with its predecessor, which is judged by itself.
        if not is_given_up and _may_not_fit(task, truth):
            truth.exemptions[Exemption.NO_ROUTE_FOR_LOAD] += 1
            return True
    else:
        return task.state is TaskState.DONE
    truth.exemptions[Exemption.GIVEN_UP] += is_given_up
    return is_given_up


def _may_not_fit(task: Task, truth: Truth) -> bool:
    """Whether a load for two lacks a straight route on which it could turn anywhere."""
    if task.spec.kind != 'carry_together':
        return False
    world, name = truth.world, json.loads(task.spec.parameters)['parcel']
    half_m = next(one.size[0] for one in world.parcels if one.name == name) / 2
    line = truth.run.terrain.parcels.poses[name], world.pose_of(task.spec.stops[-1].place)
    areas = (one for one in truth.areas.values() if one.speed is None)
    return (
        not world.is_clear(*line, half_m)
        or any(crosses_area(world.level_of(x.level), x.polygon, *line) for x in areas)
        or any(to_path(at, line) < AROUND_M for at in truth.crates)
    )
