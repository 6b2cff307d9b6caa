# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the people whom each robot senses, for a team with the section `people`."""

from __future__ import annotations

import math

from geometry_msgs.msg import Point, Pose, PoseArray
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from std_msgs.msg import Header

from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D
from muster.ros.base.names import NEIGHBOURS, PEOPLE
from muster.simulation.bodies.people_sensor import DELAY_S, PERIOD_S, PeopleSensor
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.ros.conversions import MAP, stamp
from muster_sim.scene.doors import shut
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

EVERY_TICKS, DELAY_TICKS = round(PERIOD_S / TICK_S), math.ceil(DELAY_S / TICK_S)


class PeoplePort:
    """Serves all robots but those that find people with their own camera ladder."""

    def __init__(self, node: Node, setup: Setup, config: PeopleConfig) -> None:
        self._setup, self._sensor = setup, PeopleSensor(setup.world, config)
        self._leaves = tuple(map(setup.world.leaf, setup.world.doors))
        self._publishers = {
            x.name: node.create_publisher(
                PoseArray, f'/{x.name}/{PEOPLE}', qos_profile_sensor_data
            )
            for x in setup.robots
            if NEIGHBOURS not in x.camera_topics and not x.has_stock_drivers
        }

    def publish(self, tick: int, state: Snapshot) -> None:
        """Take a look if one is due, and publish the one whose delay has just passed."""
        if tick % EVERY_TICKS == 0:
            robots = {x.name: at for x, at in zip(self._setup.robots, state.poses, strict=True)}
            people = {str(n): Pose2D(*at) for n, at in enumerate(state.people.tolist())}
            self._sensor.look(state.time_s, robots, people, shut(self._leaves, state.doors))
        if tick % EVERY_TICKS != DELAY_TICKS % EVERY_TICKS:
            return
        for name, publisher in self._publishers.items():
            then_s, seen = self._sensor.read(name, state.time_s)
            spots = map(self._setup.layout.in_site, seen.values())
            poses = [Pose(position=Point(x=at.x, y=at.y)) for at in spots]
            header = Header(stamp=stamp(max(then_s, 0.0)), frame_id=MAP)
            publisher.publish(PoseArray(header=header, poses=poses))
