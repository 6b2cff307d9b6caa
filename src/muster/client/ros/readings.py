# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From the messages that a team publishes to the plain values of the core, for display and
records."""

from __future__ import annotations

import json
from typing import Any

from msgspec.structs import replace
from muster_msgs import msg as ros

from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    RobotSummary,
    RobotView,
    Role,
    TalkView,
    TeamView,
)
from muster.core.ledger.task import Task
from muster.core.types import Pause, Pose2D, TaskState
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record
from muster.ros.base.conversions import spec_from_msg
from muster.ros.base.same_names import from_msg
from muster.ros.base.spec_extras import readable_extras
from muster.ros.base.wait_extras import MARK, unpack_waits


def team_of(message: ros.TeamStatus) -> TeamView:
    robots = tuple(from_msg(RobotSummary, robot) for robot in message.robots)
    return from_msg(
        TeamView, message, robots=robots, pause=Pause(min(message.pause, Pause.HOLDING))
    )


def on_level(view: RobotView, level: str) -> RobotView:
    """A robot's status with the level that it has published beside it."""
    return replace(view, pose=replace(view.pose, level=level)) if level else view


def robot_of(message: ros.RobotStatus) -> RobotView:
    waits = unpack_waits(one.kind for one in message.talk)
    return from_msg(
        RobotView,
        message,
        pose=Pose2D(message.x, message.y, message.yaw),
        raft_role=Role(message.raft_role),
        groups=tuple(group_of(group) for group in message.groups),
        talk=tuple(from_msg(TalkView, x) for x in message.talk if not x.kind.startswith(MARK)),
        wait=waits[0] if waits else None,
    )


def group_of(message: ros.GroupStatus) -> GroupView:
    disk = from_msg(
        DiskView, message, size_bytes=message.disk_bytes, segments=message.disk_segments
    )
    return from_msg(GroupView, message, role=Role(message.role), disk=disk)


def tasks_of(message: ros.TaskArray) -> tuple[Task, ...]:
    return tuple(_task_of(task) for task in message.tasks)


def record_of_event(message: ros.Event, steady: float) -> Record:
    """A robot's event, as heard at `steady`; data that is no JSON object is kept as text."""
    return Record(
        at=seconds(message.stamp),
        steady=steady,
        kind=message.kind,
        robot=message.robot,
        incarnation=message.incarnation,
        sequence=message.sequence,
        severity=message.severity,
        task_id=message.task_id,
        attempt=message.attempt,
        subject=message.subject,
        detail=message.detail,
        data=_object(message.data),
    )


def record_of_alert(message: ros.Alert, steady: float) -> Record:
    return Record(
        at=seconds(message.stamp),
        steady=steady,
        kind=ALERT_RAISED if message.is_active else ALERT_CLEARED,
        robot=message.robot,
        detail=message.text,
        data={'code': message.code, 'level': message.level},
    )


def seconds(stamp: Any) -> float:
    """[s] of a builtin_interfaces/Time."""
    return float(stamp.sec) + float(stamp.nanosec) * 1e-9


def _task_of(message: ros.Task) -> Task:
    extras = readable_extras(message.spec.parameters)[1]
    return from_msg(
        Task,
        message,
        spec=spec_from_msg(message.spec),
        amended=spec_from_msg(message.amended[0]) if message.amended else None,
        state=TaskState(message.state),
        progress=extras.progress,
        is_interrupted=extras.is_interrupted,
    )


def _object(text: str) -> dict[str, Any]:
    if not text:
        return {}
    try:
        value = json.loads(text)
    except (ValueError, RecursionError):
        return {'text': text}
    return value if isinstance(value, dict) else {'value': value}
