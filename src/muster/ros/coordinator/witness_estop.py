# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers emergency stops for a witness, so that no operator waits for it. A witness has no body
and goes on voting, but it stores stops and passes them on as every member does."""

from __future__ import annotations

from collections.abc import Callable, Collection

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node

from muster.core.stops.keeper import StopKeeper
from muster.core.types import RobotId
from muster.ros.base.estop_topic import EstopTopic
from muster.runtime.access.signers import Verifier


def answer_estops(
    node: Node,
    keeper: StopKeeper,
    roster: Callable[[], Collection[RobotId]],
    verifier: Verifier | None,
) -> None:
    """Answer for as long as the node lives. `roster` gives the robots that must answer too."""

    def agree(request: EstopRequest, response: EstopResponse) -> EstopResponse:
        return EstopResponse(request_id=request.request_id, robot=response.robot, success=True)

    EstopTopic(node, keeper, roster, verifier, agree)
