# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks one robot to be located or to get up, without a leader."""

from __future__ import annotations

import math
import time
import uuid
from array import array
from typing import Any

from muster_msgs.srv import OperateBody
from rclpy.node import Node

from muster.client.errors import NoTeamError, OutcomeUnknownError, RefusedError
from muster.client.identity import account
from muster.client.ros.meant_team import MeantTeam
from muster.client.ros.team_link import FIND_S, Job, until
from muster.core.stops.requests import team_in
from muster.core.types import RobotId, Stop
from muster.ros.base import names
from muster.ros.base.same_names import text_to_msg
from muster.runtime.access.signing_key import operation_content, own_key

ANSWER_S = 10.0
REPEAT_S = 1.0
"""[s] after which an answer counts as lost."""
POLL_S = 0.1


def operate(
    node: Node,
    meant: MeantTeam,
    robot: RobotId,
    operation: str,
    by: str,
    stop: Stop | None = None,
    yaw: float | None = None,
    find_s: float = FIND_S,
) -> Job[str]:
    """Carry out an operation of `muster_msgs/OperateBody`, and return what the robot says.

    Parameters
    ----------
    stop, yaw : where the robot stands. A place has its own heading unless `yaw` is given.
    """
    if not names.ROBOT_NAME.fullmatch(robot):
        raise RefusedError(f'{robot!r} is not the name of a robot: see `muster status`')
    request = OperateBody.Request(request_id=f'{by}/{uuid.uuid4().hex}', operation=operation)
    if stop is not None:
        request.place, request.level = text_to_msg(stop.place), text_to_msg(stop.pose.level)
        request.x, request.y = float(stop.pose.x), float(stop.pose.y)
        request.yaw = float(yaw if yaw is not None else math.nan if stop.place else stop.pose.yaw)
    service = names.of_team(node, f'/{robot}/{names.OPERATE_BODY}')
    client: Any = node.create_client(OperateBody, service)
    try:
        if not (yield from until(client.service_is_ready, find_s)):
            raise NoTeamError(
                f'{robot} was not found within {find_s:g} s: check its name, and that it runs '
                'this release in this domain'
            )
        response = yield from _answer(client, robot, request)
        if response.challenge:
            if refusal := meant.refusal({team_in(response.challenge)} - {''}):
                raise RefusedError(refusal)
            key = own_key()
            request.request_id = key.request_id(request.request_id, account())
            request.challenge = response.challenge
            request.signature = array('B', key.sign(operation_content(robot, request)))
            response = yield from _answer(client, robot, request)
    finally:
        node.destroy_client(client)
    if not response.success:
        raise RefusedError(f'{robot}: {response.message}')
    return f'{robot} {response.message}'


def _answer(client: Any, robot: RobotId, request: Any) -> Job[Any]:
    deadline = time.monotonic() + ANSWER_S
    while time.monotonic() < deadline:
        call = client.call_async(request)
        if (yield from until(call.done, REPEAT_S)) and not call.result().is_pending:
            return call.result()
        yield from until(lambda: False, POLL_S)
    raise OutcomeUnknownError(
        f'{robot} has not answered: it may have done it; see `muster status`'
    )
