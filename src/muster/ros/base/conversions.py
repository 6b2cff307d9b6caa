# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Between the core's values and muster_msgs.

Inbound, everything is handed over as it is, for the core to judge. Outbound, `same_names` fits
each value into its field.
"""

from __future__ import annotations

import math

import msgspec
from builtin_interfaces.msg import Time
from muster_msgs import msg as ros

from muster.core.coordinator.base.effects import Report, Warn
from muster.core.coordinator.base.views import (
    GroupView,
    RobotView,
    TeamView,
)
from muster.core.coordinator.status.explanation import Explanation, PricedOffer
from muster.core.ledger.task import Task
from muster.core.types import (
    LEVEL_MARK,
    Pose2D,
    Response,
    RobotId,
    Role,
    Stop,
    TaskSpec,
    TaskState,
)
from muster.ros.base.same_names import fitted, from_msg, text_to_msg, to_msg
from muster.ros.base.spec_extras import (
    Extras,
    carried_fields,
    extras_of,
    readable_extras,
    with_extras,
)
from muster.ros.base.wait_extras import MARK, pack_waits, unpack_waits

_JSON = msgspec.json.Encoder()


def time_to_msg(seconds: float) -> Time:
    """Node-clock seconds as a stamp; what a stamp cannot hold becomes 0."""
    if not 0 <= seconds < 2**31:
        return Time()
    whole = math.floor(seconds)
    return Time(sec=whole, nanosec=min(round((seconds - whole) * 1e9), 999_999_999))


# Tasks, and the answers to requests


def response_to_msg(response: Response, answered_by: RobotId) -> ros.TaskResponse:
    return to_msg(ros.TaskResponse, response, answered_by=answered_by)


def response_from_msg(message: ros.TaskResponse) -> Response:
    return from_msg(Response, message)


def _stop_from_msg(message: ros.Stop) -> Stop:
    x, y, yaw = message.x, message.y, message.yaw
    if message.place.startswith(LEVEL_MARK) and (x or y or yaw):
        return Stop('', Pose2D(x, y, yaw, message.place[1:]))
    return Stop(message.place, Pose2D(x, y, yaw))


def _stop_to_msg(stop: Stop) -> ros.Stop:
    """The level of coordinates travels in `place`. Coordinates that are all zero would make it
    the name of a place, so they get a full turn."""
    place, at = stop.place, stop.pose
    yaw = at.yaw
    if at.level and not place:
        place, yaw = LEVEL_MARK + at.level, yaw if at.x or at.y or yaw else math.tau
    return ros.Stop(place=text_to_msg(place), x=float(at.x), y=float(at.y), yaw=float(yaw))


def spec_from_msg(message: ros.TaskSpec) -> TaskSpec:
    parameters, extras = readable_extras(message.parameters)
    stops = tuple(
        msgspec.structs.replace(_stop_from_msg(stop), group=extras.groups.get(index, ''))
        for index, stop in enumerate(message.stops)
    )
    roles = tuple(from_msg(Role, one) for one in message.roles)
    carried = carried_fields(extras)
    return from_msg(TaskSpec, message, stops=stops, roles=roles, parameters=parameters, **carried)


def spec_to_msg(spec: TaskSpec, more: Extras | None = None) -> ros.TaskSpec:
    """`more` is sent along with what the message has no fields for."""
    return to_msg(
        ros.TaskSpec,
        spec,
        stops=[_stop_to_msg(stop) for stop in spec.stops],
        roles=[to_msg(ros.TaskRole, role) for role in spec.roles],
        parameters=with_extras(text_to_msg(spec.parameters), extras_of(spec, more)),
    )


# What a coordinator shows


def task_to_msg(task: Task) -> ros.Task:
    state = None
    if task.progress is not None or task.is_interrupted:
        state = Extras(progress=task.progress, is_interrupted=task.is_interrupted)
    amended = [] if task.amended is None else [spec_to_msg(task.amended)]
    return to_msg(ros.Task, task, spec=spec_to_msg(task.spec, state), amended=amended)


def robot_view_to_msg(view: RobotView) -> ros.RobotStatus:
    """All but the stamp and the process, which the caller knows."""
    wait = [ros.TalkStatus(kind=pack_waits([view.wait]))] if view.wait else []
    return to_msg(
        ros.RobotStatus,
        view,
        stamp=Time(),
        process_id=0,
        host='',
        x=float(view.pose.x),
        y=float(view.pose.y),
        yaw=float(view.pose.yaw),
        groups=[group_view_to_msg(group) for group in view.groups],
        talk=[to_msg(ros.TalkStatus, talk) for talk in view.talk] + wait,
    )


def group_view_to_msg(view: GroupView) -> ros.GroupStatus:
    return to_msg(
        ros.GroupStatus,
        view,
        disk_bytes=fitted('uint64', view.disk.size_bytes),
        disk_segments=fitted('uint32', view.disk.segments),
        sync_p50_s=float(view.disk.sync_p50_s),
        sync_p99_s=float(view.disk.sync_p99_s),
        recent_sync_p99_s=float(view.disk.recent_sync_p99_s),
    )


def team_view_to_msg(view: TeamView, stamp: Time) -> ros.TeamStatus:
    robots = [to_msg(ros.RobotSummary, one) for one in view.robots]
    return to_msg(ros.TeamStatus, view, stamp=stamp, robots=robots)


def explanation_to_msg(explanation: Explanation) -> ros.Explanation:
    refusals = [
        ros.Refusal(robot=text_to_msg(robot), reason=text_to_msg(reason))
        for robot, reason in explanation.refusals.items()
    ]
    offers = list(map(_offer_to_msg, explanation.offers))
    return to_msg(ros.Explanation, explanation, offers=offers, refusals=refusals)


def _offer_to_msg(offer: PricedOffer) -> ros.Offer:
    terms = [
        ros.CostTerm(name=text_to_msg(name), cost=float(cost))
        for name, cost in offer.terms.items()
    ]
    return to_msg(ros.Offer, offer, terms=terms)


def explanation_from_msg(message: ros.Explanation) -> Explanation:
    return from_msg(
        Explanation,
        message,
        state=TaskState(message.state),
        offers=tuple(
            from_msg(PricedOffer, one, terms={term.name: term.cost for term in one.terms})
            for one in message.offers
        ),
        refusals={x.robot: x.reason for x in message.refusals if not x.robot.startswith(MARK)},
        waits=unpack_waits(one.robot for one in message.refusals) or (),
    )


# What happened


def report_to_msg(report: Report) -> ros.Event:
    """All but the teller's name, incarnation and number, and the stamp."""
    return ros.Event(
        severity=int(report.severity),
        kind=report.kind,
        task_id=text_to_msg(report.task_id),
        attempt=fitted('uint32', report.attempt),
        subject=text_to_msg(report.subject),
        detail=text_to_msg(report.detail),
        data=_json(report.data),
    )


def warning_to_msg(warning: Warn, robot: RobotId, stamp: Time) -> ros.Alert:
    return ros.Alert(
        stamp=stamp,
        robot=robot,
        code=warning.code,
        level=warning.level,
        is_active=warning.is_active,
        text=text_to_msg(warning.text),
    )


def _json(data: dict[str, object]) -> str:
    return _JSON.encode(data).decode() if data else ''
