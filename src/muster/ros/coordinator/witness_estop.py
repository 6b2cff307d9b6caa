# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers emergency stops for a witness, so that no operator waits for it. Nothing is stopped or
recorded: a witness has no body, and goes on voting."""

from __future__ import annotations

from collections.abc import Callable, Collection

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node
from rclpy.serialization import deserialize_message

from muster.core.types import RobotId
from muster.ros.base import names, qos


def answer_estops(node: Node, witness: RobotId, roster: Callable[[], Collection[RobotId]]) -> None:
    """Answer for as long as the node lives. `roster` gives the robots that must answer too."""
    topic = names.of_team(node, names.TEAM_ESTOP_RESPONSES)
    responses = node.create_publisher(EstopResponse, topic, qos.INBOX)

    def answer(serialized: bytes) -> None:
        try:
            request: EstopRequest = deserialize_message(serialized, EstopRequest)
        except (RuntimeError, UnicodeDecodeError):
            return
        if not request.robots or witness in request.robots:
            response = EstopResponse(
                request_id=request.request_id, robot=witness, success=True, roster=sorted(roster())
            )
            qos.try_publish(responses, response)

    node.create_subscription(
        EstopRequest,
        names.of_team(node, names.TEAM_ESTOP),
        answer,  # type: ignore[arg-type]
        qos.INBOX,
        raw=True,
    )
