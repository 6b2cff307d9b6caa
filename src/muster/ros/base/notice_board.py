# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Events of programs that are no robot's coordinator: its models, a simulator, an operator's tool.

What a robot itself tells is numbered, so that a gap shows, and goes through its `EventLog`. These
have no number: they come from processes that may end at any time, and do not know of each other.
"""

from __future__ import annotations

from builtin_interfaces.msg import Time
from muster_msgs.msg import Event
from rclpy.duration import Duration
from rclpy.node import Node

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId
from muster.ros.base import qos
from muster.ros.base.conversions import report_to_msg
from muster.ros.base.names import TEAM_EVENTS, of_team
from muster.ros.base.steady import steady_now

QUIET_S = 1.5
"""[s] without a new listener after which all are taken to be found."""


class NoticeBoard:
    """Publishes them."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._events = node.create_publisher(Event, of_team(node, TEAM_EVENTS), qos.EVENTS)
        self._listeners = 0
        self._found_at = steady_now()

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

    def is_heard(self) -> bool:
        """Whether somebody listens to the team's events, and all who do would hear one from here.

        For programs that have just begun; ask a few times a second. They find listeners one by
        one, so all are taken to be found when none has been for a while.
        """
        listeners = self._node.count_subscribers(self._events.topic_name)
        if listeners != self._listeners:
            self._listeners, self._found_at = listeners, steady_now()
        is_ready = 0 < listeners <= int(self._events.get_subscription_count())
        return is_ready and steady_now() - self._found_at > QUIET_S

    def wait_until_told(self, timeout_s: float) -> bool:
        """Blocks until all listeners have said that they know, for programs that end then.

        Those who were not ready for it are sent it again as soon as they are. Returned is whether
        these are all: who was found only since `is_heard` has missed it.
        """
        self._events.wait_for_all_acked(Duration(seconds=timeout_s))
        return self._node.count_subscribers(self._events.topic_name) <= self._listeners
