# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes single steps in the messages that ros2_control's position controllers take."""

from __future__ import annotations

import importlib
import math
from collections.abc import Sequence
from typing import Any

from rclpy.duration import Duration
from rclpy.node import Node
from std_msgs.msg import Float64MultiArray

from muster.core.types import ConfigurationError
from muster.ros.base import qos
from muster.ros.base.steady import steady_now
from muster.ros.skills.velocity_output import OBSERVERS, qos_conflict
from muster.runtime.files.policy_entry import PolicyEntry

MATCH_S = 0.5
"""[s] between looks at the subscribers while a controller listens."""


def trajectory_messages() -> Any:
    """The module `trajectory_msgs.msg`. Raises ConfigurationError if it is not installed."""
    try:
        return importlib.import_module('trajectory_msgs.msg')
    except ImportError as error:
        raise ConfigurationError(
            'JointTrajectory needs the ROS package trajectory_msgs; install it (among wheels: '
            'pip install ros-trajectory-msgs)'
        ) from error


class JointOutput:
    """The publisher of one policy's joint topic."""

    def __init__(self, node: Node, entry: PolicyEntry) -> None:
        self._node, self._entry = node, entry
        self._module = trajectory_messages() if entry.message == 'JointTrajectory' else None
        self._kind: Any = self._module.JointTrajectory if self._module else Float64MultiArray
        self._topic = node.resolve_topic_name(entry.topic)
        self._matched_at = -math.inf
        try:
            self._publisher = node.create_publisher(self._kind, entry.topic, qos.COMMANDS)
        except RuntimeError as error:
            raise ConfigurationError(
                f'{self._topic} already has another type than {entry.message} on this robot; '
                'correct topic or message of its policy'
            ) from error

    def why_unheard(self) -> str:
        """Why no controller gets the steps, with the remedy; empty if one does."""
        if steady_now() - self._matched_at < MATCH_S:
            return ''
        topic, message = self._topic, self._entry.message
        problem = f'no controller subscribes to {topic}; start it, or correct topic'
        for one in self._node.get_subscriptions_info_by_topic(topic):
            if OBSERVERS.match(one.node_name):
                continue
            if not one.topic_type.endswith(f'/{message}'):
                problem = f'{one.node_name} takes {topic} as {one.topic_type}; correct message'
            elif policy := qos_conflict(one.qos_profile):
                problem = f'{one.node_name} takes {topic} with another {policy}; use default QoS'
            elif self._publisher.get_subscription_count():
                self._matched_at = steady_now()
                return ''
        return problem

    def send(self, positions: Sequence[float]) -> None:
        """Publish one step. A trajectory has one point, one period ahead, and starts at once."""
        values = [float(one) for one in positions]
        if self._module is None:
            message = self._kind(data=values)
        else:
            period = Duration(seconds=1.0 / self._entry.rate_hz).to_msg()
            point = self._module.JointTrajectoryPoint(positions=values, time_from_start=period)
            message = self._kind(joint_names=list(self._entry.joints), points=[point])
        qos.try_publish(self._publisher, message)
