# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Velocities from a server that steers the body. They reach it as the skill's own commands."""

from __future__ import annotations

import math
from typing import Any

from geometry_msgs.msg import Twist, TwistStamped
from rclpy.node import Node

from muster.execution.skills import Twist2D
from muster.ros.base import qos
from muster.ros.base.steady import steady_now

FRESH_S = 0.5
"""[s] for which a velocity counts."""


class VelocityInput:
    """Subscribes to a topic as `Twist` or `TwistStamped`, whichever its publisher uses."""

    def __init__(self, node: Node, topic: str) -> None:
        self._node = node
        self._topic = node.resolve_topic_name(topic)
        self._is_subscribed = False
        self._velocity = Twist2D()
        self._heard_at = -math.inf

    def connect(self) -> None:
        """Subscribe, if a publisher has appeared."""
        if self._is_subscribed:
            return
        for publisher in self._node.get_publishers_info_by_topic(self._topic)[:1]:
            kind: Any = TwistStamped if publisher.topic_type.endswith('Stamped') else Twist
            self._node.create_subscription(kind, self._topic, self._on_velocity, qos.SENSORS)
            self._is_subscribed = True

    def newest(self) -> Twist2D:
        return self._velocity if steady_now() - self._heard_at < FRESH_S else Twist2D()

    def _on_velocity(self, message: Any) -> None:
        twist = getattr(message, 'twist', message)
        self._velocity = Twist2D(twist.linear.x, twist.linear.y, twist.angular.z)
        self._heard_at = steady_now()
