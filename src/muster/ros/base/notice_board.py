# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Events of programs that are no robot's coordinator, such as its inference node.

What a robot itself tells is numbered, so that a gap shows, and goes through its `EventLog`. These
have no number: they come from processes that may end at any time, and do not know of each other.
"""

from __future__ import annotations

from builtin_interfaces.msg import Time
from muster_msgs.msg import Event
from rclpy.node import Node

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId
from muster.ros.base import qos
from muster.ros.base.conversions import report_to_msg
from muster.ros.base.names import TEAM_EVENTS, of_team


class NoticeBoard:
    """Publishes them."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._events = node.create_publisher(Event, of_team(node, TEAM_EVENTS), qos.EVENTS)

    def tell(self, report: Report, robot: RobotId = '', stamp: Time | None = None) -> None:
        """Have all who listen know of something.

        Parameters
        ----------
        robot : to which it happened; empty where somebody else tells of it.
        stamp : when it happened, if that was not now.
        """
        message = report_to_msg(report)
        message.robot = robot
        message.stamp = stamp or self._node.get_clock().now().to_msg()
        qos.try_publish(self._events, message)
