# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks and robots as JSON objects for programs: states by name, times in seconds."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import msgspec

from muster.core.ledger.task import Task
from muster.core.types import RobotId, Stop

if TYPE_CHECKING:
    from muster.client.team_state import TeamState
    from muster.core.coordinator.base.views import RobotView
    from muster.core.coordinator.status.explanation import Explanation
    from muster.extensions.rollout.rules.status import RolloutSummary

UNTOLD = ('rank', 'group', 'ready', 'ended', 'failed_by', 'avoid', 'failed_on', 'account')
"""What the ledger holds of a task and muster_msgs/Task does not."""


def task_fields(task: Task) -> dict[str, Any]:
    """What the team tells of a task, with its state by name."""
    fields: dict[str, Any] = all_fields(task)
    for name in UNTOLD:
        del fields[name]
    return fields | {'state': task.state.name, 'revision': task.revision}


def explanation_fields(
    explanation: Explanation, answered_by: RobotId, is_leader: bool
) -> dict[str, Any]:
    """An explanation with the task's state by name, and who gave it."""
    fields: dict[str, Any] = all_fields(explanation)
    return fields | {
        'state': explanation.state.name,
        'answered_by': answered_by,
        'is_leader': is_leader,
    }


def team_fields(state: TeamState) -> dict[str, Any]:
    """The team as its leader sees it, each robot completed by its own last word and the freshness
    of that; what was not measured is null."""
    fields: dict[str, Any] = msgspec.to_builtins(state.team)
    fields['alerts'] = msgspec.to_builtins(list(state.active_alerts()))
    fields['vehicles'] = [all_fields(one) for one in state.controls.vehicles]
    fields['freshness'] = msgspec.to_builtins(state.leader)
    for robot in fields['robots']:
        own = state.robots.get(robot['robot'])
        robot['own'] = _robot_fields(own) if own is not None else None
        robot['freshness'] = msgspec.to_builtins(state.report(robot['robot']))
    return fields


def _robot_fields(view: RobotView) -> dict[str, Any]:
    fields: dict[str, Any] = all_fields(view)
    for group, shown in zip(view.groups, fields['groups'], strict=True):
        shown['role'] = group.role.name
    return fields | {'raft_role': view.raft_role.name}


def all_fields(value: Any) -> Any:
    """As JSON has it, with all fields: programs need not know the defaults that are not sent."""
    match value:
        case Stop(group=''):
            return {'place': value.place, 'pose': all_fields(value.pose)}
        case msgspec.Struct():
            fields = msgspec.structs.asdict(value).items()
            return {name: all_fields(one) for name, one in fields if one is not msgspec.UNSET}
        case tuple() | list():
            return [all_fields(one) for one in value]
        case _:
            return msgspec.to_builtins(value)


def progress_line(rollout: RolloutSummary) -> str:
    stage = rollout.stage.value.replace('_', ' ')
    detail = rollout.reason or ', '.join(rollout.acting)
    paused = ', paused' if rollout.is_paused else ''
    return f'{rollout.ladder} {rollout.version}: {stage}{paused}' + (detail and f' ({detail})')
