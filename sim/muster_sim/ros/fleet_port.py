# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The topics of a team too large for topics of each robot: arrays, in the order of the team
file."""

from __future__ import annotations

from collections.abc import Callable

import numpy as np
from geometry_msgs.msg import PoseArray
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from std_msgs.msg import Float32MultiArray, Header, UInt8MultiArray

from muster_sim.process.physics_messages import CommandAll
from muster_sim.ros import conversions
from muster_sim.snapshot import Snapshot

EVERY = 5
"""Ticks between two messages: 10 Hz."""


class FleetPort:
    """`/fleet/poses`, `/fleet/charge`, `/fleet/is_fallen`, and `/fleet/cmd_vel` to be obeyed."""

    def __init__(self, node: Node, robots: int, send: Callable[[CommandAll], None]) -> None:
        self._robots = robots
        self._send = send
        qos = qos_profile_sensor_data
        self._poses = node.create_publisher(PoseArray, '/fleet/poses', qos)
        self._charge = node.create_publisher(Float32MultiArray, '/fleet/charge', qos)
        self._fallen = node.create_publisher(UInt8MultiArray, '/fleet/is_fallen', qos)
        node.create_subscription(Float32MultiArray, '/fleet/cmd_vel', self._on_velocities, qos)

    def publish(self, tick: int, state: Snapshot) -> None:
        """Publish what is due and listened to."""
        if tick % EVERY:
            return
        if self._poses.get_subscription_count():
            header = Header(stamp=conversions.stamp(state.time_s), frame_id=conversions.MAP)
            poses = [conversions.pose(state, robot) for robot in range(self._robots)]
            self._poses.publish(PoseArray(header=header, poses=poses))
        if self._charge.get_subscription_count():
            self._charge.publish(Float32MultiArray(data=state.charge.astype(np.float32)))
        if self._fallen.get_subscription_count():
            self._fallen.publish(UInt8MultiArray(data=state.is_fallen.astype(np.uint8)))

    def _on_velocities(self, message: Float32MultiArray) -> None:
        """Rows of vx, vy [m/s] and turning rate [rad/s]; NaN leaves a robot as it is."""
        velocities = np.array(message.data, float)
        if len(velocities) == 3 * self._robots:
            self._send(CommandAll(velocities.reshape(-1, 3)))
