# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes `scan` for each robot that has a lidar."""

from __future__ import annotations

import math

from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from sensor_msgs.msg import LaserScan
from std_msgs.msg import Header

from muster.ros.base.names import SCAN
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.ros.conversions import stamp
from muster_sim.sensors.lidar import ANGLES, BEAMS, FAR_M, NEAR_M, Lidar
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

PERIOD_S = 0.1
EVERY_TICKS = round(PERIOD_S / TICK_S)


class LidarPort:
    """The scans are in the robots' base frames."""

    def __init__(self, node: Node, setup: Setup) -> None:
        self._lidar = Lidar(setup.world, setup.seed)
        self._robots = [
            (
                index,
                f'{one.name}/base_link',
                node.create_publisher(LaserScan, f'/{one.name}/{SCAN}', qos_profile_sensor_data),
            )
            for index, one in enumerate(setup.robots)
            if one.has_lidar
        ]

    def publish(self, tick: int, state: Snapshot) -> None:
        """Robots take turns, so that not all scans fall on one tick."""
        for index, frame, publisher in self._robots:
            if (tick + index) % EVERY_TICKS == 0:
                scan = LaserScan(
                    header=Header(stamp=stamp(state.time_s), frame_id=frame),
                    angle_min=float(ANGLES[0]),
                    angle_max=float(ANGLES[-1]),
                    angle_increment=math.tau / BEAMS,
                    scan_time=PERIOD_S,
                    range_min=NEAR_M,
                    range_max=FAR_M,
                    ranges=self._lidar.ranges(state, index).tolist(),
                )
                publisher.publish(scan)
