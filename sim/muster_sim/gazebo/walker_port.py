# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects one walking robot's gait to the bridged topics of its body."""

from __future__ import annotations

import math
from collections.abc import Callable

from geometry_msgs.msg import Twist
from nav_msgs.msg import Odometry
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from rclpy.serialization import deserialize_message
from sensor_msgs.msg import JointState
from std_msgs.msg import Bool, Empty
from trajectory_msgs.msg import JointTrajectory, JointTrajectoryPoint

from muster.core.types import RobotId
from muster.ros.base.names import IS_FALLEN
from muster_sim.gazebo.bridge import GAZEBO_JOINTS, GAZEBO_RELEASE, GAZEBO_TARGETS
from muster_sim.gazebo.walker import Walker

CONNECTS_S = 1.0
"""[s] for which the bridge must have listened before the robot is let go."""
TICKS_PER_REPORT = 5


class WalkerPort:
    """`on_odometry` is its clock, so a slow Gazebo slows the gait too.

    Parameters
    ----------
    command : gives the velocity that the robot is to walk by now.
    """

    def __init__(
        self, node: Node, name: RobotId, walker: Walker, command: Callable[[], Twist]
    ) -> None:
        self._walker, self._command = walker, command
        self._joints = b''
        self._connected_at, self._ticks = math.inf, 0
        # Gazebo publishes the joints in every physics step, so only the newest are read.
        node.create_subscription(
            JointState,
            f'/{name}/{GAZEBO_JOINTS}',
            self._on_joints,  # type: ignore[arg-type]
            qos_profile_sensor_data,
            raw=True,
        )
        self._targets = node.create_publisher(JointTrajectory, f'/{name}/{GAZEBO_TARGETS}', 1)
        self._release = node.create_publisher(Empty, f'/{name}/{GAZEBO_RELEASE}', 1)
        self._is_fallen = node.create_publisher(
            Bool, f'/{name}/{IS_FALLEN}', qos_profile_sensor_data
        )

    def on_odometry(self, message: Odometry) -> None:
        """Step the gait once."""
        if not self._joints:
            return
        walker, wanted = self._walker, self._command()
        state = deserialize_message(self._joints, JointState)
        at, turn = message.pose.pose.position, message.pose.pose.orientation
        time_s = message.header.stamp.sec + 1e-9 * message.header.stamp.nanosec
        targets = walker.step(
            time_s,
            (at.x, at.y, at.z),
            (turn.x, turn.y, turn.z, turn.w),
            dict(zip(state.name, zip(state.position, state.velocity, strict=True), strict=True)),
            (wanted.linear.x, wanted.linear.y, wanted.angular.z),
        )
        point = JointTrajectoryPoint(positions=targets.tolist())
        self._targets.publish(JointTrajectory(joint_names=walker.joint_names, points=[point]))
        if not walker.is_released and self._targets.get_subscription_count():
            self._connected_at = min(self._connected_at, time_s)
            if time_s - self._connected_at >= CONNECTS_S:
                self._release.publish(Empty())
        self._ticks += 1
        if self._ticks % TICKS_PER_REPORT == 0:
            self._is_fallen.publish(Bool(data=walker.is_fallen))

    def _on_joints(self, serialized: bytes) -> None:
        self._joints = serialized
