# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Typed messages of loads, stations, controls, schedules, waits and refusals."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable
from functools import lru_cache
from typing import Any

from muster_msgs import msg as ros

from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.ledger.loads.retention import MOST_LOOSE
from muster.core.refusals import code_of
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.types import HelpRequest, Pose2D, Response, RobotId, SavedJob, ScheduleStatus
from muster.core.waits import Wait
from muster.ros.base.conversions import spec_to_msg, text_to_msg


def refusal_to_msg(response: Response, answered_by: RobotId) -> ros.RequestRefusal:
    texts = _texts(response, 'request_id', 'task_id', 'reason')
    return ros.RequestRefusal(code=code_of(response), answered_by=answered_by, **texts)


def refusal_from_msg(message: ros.RequestRefusal) -> Response:
    return Response(message.request_id, False, message.task_id, message.reason, message.code)


def wait_to_msg(wait: Wait, robot: RobotId, task_id: str) -> ros.Wait:
    return ros.Wait(
        robot=text_to_msg(robot),
        task_id=text_to_msg(task_id),
        kind=wait.kind.value,
        blocked_by=text_to_msg(wait.blocked_by),
        text=text_to_msg(wait.words),
        since_s=float(wait.since),
    )


def loads_to_msg(loads: Iterable[LoadRecord]) -> ros.LoadArray:
    return ros.LoadArray(loads=list(map(_load, loads)))


@lru_cache(maxsize=4 * MOST_LOOSE)
def _load(load: LoadRecord) -> ros.Load:
    history = [
        ros.LoadEvent(
            at_s=float(one.time),
            is_assumed=one.is_assumed,
            **_texts(one, 'event', 'task_id', 'robot', 'where'),
        )
        for one in load.history
    ]
    return ros.Load(
        position=[_position(load.at)] if load.at is not None else [],
        history=history,
        **_texts(load, 'name', 'location', 'holder', 'contents'),
    )


def stations_to_msg(stations: Iterable[StationStatus]) -> ros.StationArray:
    return ros.StationArray(stations=list(map(_station, stations)))


def _station(station: StationStatus) -> ros.Station:
    message = ros.Station(
        capacity=min(station.capacity, 2**32 - 1),
        count=-1 if station.count is None else min(station.count, 2**31 - 1),
        values=[_value(name, value) for name, value in station.values.items()],
        waiting=station.waiting,
        valid_until_s=float(station.valid_until),
        **_texts(station, 'name', 'group', 'state', 'reason', 'loads', 'claims'),
    )
    if (command := station.command) is not None:
        message.command, message.command_state = text_to_msg(command.name), command.state
        message.command_task_id = command.task_id
    return message


def _value(name: str, value: object) -> ros.StationValue:
    is_number = isinstance(value, int | float) and abs(value) < 1e308
    return ros.StationValue(
        name=text_to_msg(name),
        number=float(value) if is_number else math.nan,  # type: ignore[arg-type]
        text=text_to_msg(value if isinstance(value, str) else json.dumps(value, default=str)),
    )


def controls_to_msg(controls: Controls) -> ros.Controls:
    return ros.Controls(
        is_evacuating=controls.is_evacuating,
        is_shut_down=controls.is_shut_down,
        paused=list(controls.paused),
        closed_lanes=[ros.Lane(lane_from=a, lane_to=b) for a, b in controls.closed_lanes],
        help=list(map(_help, controls.help)),
        acknowledgements=[
            ros.Acknowledgement(at_s=float(one.at), **_texts(one, 'robot', 'code', 'by'))
            for one in controls.acknowledgements
        ],
        vehicles=list(map(_vehicle, controls.vehicles)),
        without_radio=[name for name, one in controls.without_radio.items() if one.area],
        site_version=controls.sites.current.number if controls.sites is not None else 0,
    )


def _help(request: HelpRequest) -> ros.HelpRequest:
    return ros.HelpRequest(
        step=request.step,
        position=_position(request.pose),
        asked_at_s=float(request.asked_at),
        **_texts(request, 'id', 'robot', 'task_id', 'cause', 'reason', 'helper'),
    )


def _vehicle(vehicle: VehicleView) -> ros.Vehicle:
    return ros.Vehicle(
        is_commanded=vehicle.is_commanded,
        is_heard=vehicle.is_heard,
        is_stopped=vehicle.is_stopped,
        position=[_position(vehicle.pose)] if vehicle.pose is not None else [],
        battery=math.nan if vehicle.battery is None else float(vehicle.battery),
        **_texts(vehicle, 'name', 'unfit_reason', 'activity', 'task_id', 'errors'),
    )


def schedules_to_msg(
    schedules: Iterable[ScheduleStatus], jobs: Iterable[SavedJob]
) -> ros.ScheduleArray:
    return ros.ScheduleArray(
        schedules=list(map(_schedule, schedules)),
        jobs=[ros.SavedJob(name=text_to_msg(x.name), spec=spec_to_msg(x.spec)) for x in jobs],
    )


def _schedule(status: ScheduleStatus) -> ros.Schedule:
    schedule = status.schedule
    return ros.Schedule(
        spec=spec_to_msg(schedule.spec),
        every_s=float(schedule.every_s),
        skips_missed=schedule.skips_missed,
        skips_if_open=schedule.skips_if_open,
        next_at_s=float(status.next_at),
        last_task=status.last_task,
        tasks_made=status.tasks_made,
        **_texts(schedule, 'name', 'cron', 'time_zone', 'whenever'),
    )


def _position(pose: Pose2D) -> ros.Position:
    level = text_to_msg(pose.level)
    return ros.Position(x=float(pose.x), y=float(pose.y), yaw=float(pose.yaw), level=level)


def _texts(source: object, *names: str) -> dict[str, Any]:
    """The fields, each a text or a list of texts, that have the same name in the message."""
    values = {name: getattr(source, name) for name in names}
    return {
        name: text_to_msg(value) if isinstance(value, str) else list(map(text_to_msg, value))
        for name, value in values.items()
    }
