# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drives a robot that asks for help, and fetches its camera picture, straight from the robot."""

from __future__ import annotations

import base64
import time
import uuid
from array import array
from typing import Any

from muster_msgs.srv import OperateBody

from muster.client.errors import NoTeamError, NotFoundError, RefusedError
from muster.client.identity import account
from muster.client.ros.team_link import FIND_S, Job, TeamLink, until
from muster.client.transport import CameraPicture, DriveCommand, DriveState
from muster.core.ledger.help_requests import no_request_for_help
from muster.core.types import RobotId
from muster.ros.base.same_names import text_to_msg
from muster.runtime.access.signers import UNSIGNED
from muster.runtime.access.signing_key import operation_content, own_key

ANSWER_S = 1.0
PICTURE_S = 5.0
"""[s] in which a camera that has just been subscribed to gives a picture."""


def drive(link: TeamLink, robot: RobotId, command: DriveCommand, by: str) -> Job[DriveState]:
    """Send one command. It is signed if the robot has refused one for the lack of that."""
    try:
        client = yield from _client(link, robot)
    except NotFoundError as error:
        raise RefusedError(str(error)) from None
    request = OperateBody.Request(request_id=f'{by}/{uuid.uuid4().hex}', operation='drive')
    request.x, request.y, request.yaw = float(command.vx), float(command.vy), float(command.wz)
    request.challenge = text_to_msg(command.ticket)
    if not link.signs_driving:
        response = yield from _call(link, client, robot, request)
        link.signs_driving = response.message == UNSIGNED
    if link.signs_driving:
        key = own_key()
        request.request_id = key.request_id(request.request_id, account())
        request.signature = array('B', key.sign(operation_content(robot, request)))
        response = yield from _call(link, client, robot, request)
    if not response.success:
        raise RefusedError(f'{robot}: {response.message}')
    return DriveState(response.challenge, not response.is_pending, response.message)


def picture(link: TeamLink, robot: RobotId) -> Job[CameraPicture]:
    """The newest picture of a robot that asks for help."""
    client = yield from _client(link, robot)
    request = OperateBody.Request(operation='picture')
    deadline = time.monotonic() + PICTURE_S
    while time.monotonic() < deadline:
        try:
            response = yield from _call(link, client, robot, request)
        except NoTeamError:
            if time.monotonic() < deadline:
                continue  # a service drops answers to clients it has not discovered
            raise
        if not response.success:
            raise NotFoundError(f'{robot} has no picture: {response.message}')
        if not response.is_pending:
            age_s, _, data = response.message.partition(' ')
            return CameraPicture('image/jpeg', base64.b64decode(data), float(age_s))
        yield from until(lambda: False, 0.1)
    raise NotFoundError(f'{robot} has no picture: its camera sent none within {PICTURE_S:g} s')


def _client(link: TeamLink, robot: RobotId) -> Job[Any]:
    """No leader is waited for if the robot is known to ask."""
    if not any(one.robot == robot for one in link.observer.controls.help):
        told = yield from link.controls()
        if not any(one.robot == robot for one in told.help):
            raise NotFoundError(no_request_for_help(robot))
    client, made_at = link.body_client(robot)
    patience_s = max(made_at + FIND_S - time.monotonic(), ANSWER_S)
    if not (yield from until(client.service_is_ready, patience_s)):
        raise NoTeamError(f'{robot} cannot be reached')
    return client


def _call(link: TeamLink, client: Any, robot: RobotId, request: Any) -> Job[Any]:
    call = client.call_async(request)
    call.add_done_callback(lambda done: link.wake())
    if not (yield from until(call.done, ANSWER_S)):
        client.remove_pending_request(call)
        raise NoTeamError(f'{robot} has not answered within {ANSWER_S:g} s')
    return call.result()
