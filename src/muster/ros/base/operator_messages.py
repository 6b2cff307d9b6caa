# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Typed messages of loads, stations, controls, schedules, waits and refusals."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable
from functools import lru_cache

from muster_msgs import msg as ros

from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.ledger.loads.retention import MOST_LOOSE
from muster.core.refusals import code_of
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.types import Response, RobotId, SavedJob, ScheduleStatus
from muster.core.waits import Wait
from muster.ros.base.conversions import spec_to_msg
from muster.ros.base.same_names import text_to_msg, to_msg


def refusal_to_msg(response: Response, answered_by: RobotId) -> ros.RequestRefusal:
    return to_msg(ros.RequestRefusal, response, code=code_of(response), answered_by=answered_by)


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
    return to_msg(
        ros.Load,
        load,
        position=[to_msg(ros.Position, load.at)] if load.at is not None else [],
        history=[to_msg(ros.LoadEvent, one, at_s=float(one.time)) for one in load.history],
    )


def stations_to_msg(stations: Iterable[StationStatus]) -> ros.StationArray:
    return ros.StationArray(stations=list(map(_station, stations)))


def _station(station: StationStatus) -> ros.Station:
    command = station.command
    return to_msg(
        ros.Station,
        station,
        count=-1 if station.count is None else min(station.count, 2**31 - 1),
        values=[_value(name, value) for name, value in station.values.items()],
        valid_until_s=float(station.valid_until),
        command=text_to_msg(command.name) if command else '',
        command_state=command.state if command else '',
        command_task_id=command.task_id if command else '',
    )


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
        help=[
            to_msg(ros.HelpRequest, x, position=to_msg(ros.Position, x.pose))
            for x in controls.help
        ],
        acknowledgements=[to_msg(ros.Acknowledgement, one) for one in controls.acknowledgements],
        vehicles=list(map(_vehicle, controls.vehicles)),
        without_radio=[name for name, one in controls.without_radio.items() if one.area],
        site_version=controls.sites.current.number if controls.sites is not None else 0,
    )


def _vehicle(vehicle: VehicleView) -> ros.Vehicle:
    return to_msg(
        ros.Vehicle,
        vehicle,
        position=[to_msg(ros.Position, vehicle.pose)] if vehicle.pose is not None else [],
        battery=math.nan if vehicle.battery is None else float(vehicle.battery),
    )


def schedules_to_msg(
    schedules: Iterable[ScheduleStatus], jobs: Iterable[SavedJob]
) -> ros.ScheduleArray:
    return ros.ScheduleArray(
        schedules=list(map(_schedule, schedules)),
        jobs=[ros.SavedJob(name=text_to_msg(x.name), spec=spec_to_msg(x.spec)) for x in jobs],
    )


def _schedule(status: ScheduleStatus) -> ros.Schedule:
    return to_msg(
        ros.Schedule,
        status.schedule,
        spec=spec_to_msg(status.schedule.spec),
        next_at_s=float(status.next_at),
        last_task=status.last_task,
        tasks_made=status.tasks_made,
    )
