# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What Gazebo does not do for a body: stop it when nobody commands it any more, tell it who is
near, run its gait, and steer it if it is a person.

A body that went on after its robot's process has died would break the promise that an exclusive
task is executed once (`lease_grace_s` counts on bodies that stop), so commands pass through here
and run out.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

import numpy as np
from geometry_msgs.msg import Pose, PoseArray, Twist, Vector3
from muster_msgs.msg import BuildingState
from nav_msgs.msg import Odometry
from rclpy.qos import qos_profile_sensor_data

from muster.core.types import Pose2D, RobotId
from muster.ros.base.names import BUILDING_STATE
from muster.ros.base.nodes import BaseNode
from muster_sim.gazebo.bridge import GAZEBO_COMMAND
from muster_sim.gazebo.crowd import Crowd
from muster_sim.gazebo.walker import Walker
from muster_sim.gazebo.walker_port import WalkerPort
from muster_sim.simulation_setup import COMMAND_TIMEOUT_S
from muster_sim.snapshot import Whereabouts

SENSING_RANGE_M = 5.0
RATE_HZ = 20


class GazeboBodies(BaseNode):
    """One node for all bodies.

    Parameters
    ----------
    on_look : told `RATE_HZ` times a simulated second where the robots are, once that is known.
    command_timeout_s : [s] without a command after which a body is stopped.
    doors : the automatic ones. The scene has no leaves, so they are reported as open.
    walkers : the robots that walk. The others glide.
    """

    def __init__(
        self,
        robots: tuple[RobotId, ...],
        crowd: Crowd,
        on_look: Callable[[Whereabouts], None],
        command_timeout_s: float = COMMAND_TIMEOUT_S,
        doors: tuple[str, ...] = (),
        walkers: Mapping[RobotId, Walker] = {},
    ) -> None:
        super().__init__('gazebo_bodies')
        self._robots = robots
        self._crowd = crowd
        self._on_look = on_look
        self._command_timeout_s = command_timeout_s
        self._commanded_at = dict.fromkeys(robots, -math.inf)
        self._poses: dict[str, Pose] = {}
        self._commands: dict[str, Any] = {}
        self._neighbours: dict[str, Any] = {}
        self._wanted = {name: Twist() for name in walkers}
        self._ports = {
            name: WalkerPort(self, name, walker, partial(self._wanted.__getitem__, name))
            for name, walker in walkers.items()
        }
        for name in (*robots, *crowd.names):
            hear = partial(self._on_odometry, name)
            self.create_subscription(Odometry, f'/{name}/odom', hear, qos_profile_sensor_data)
            if name not in walkers:
                topic = f'/{name}/{GAZEBO_COMMAND}'
                self._commands[name] = self.create_publisher(Twist, topic, 1)
        for name in robots:
            obey = partial(self._on_command, name)
            self.create_subscription(Twist, f'/{name}/cmd_vel', obey, qos_profile_sensor_data)
            self._neighbours[name] = self.create_publisher(
                PoseArray, f'/{name}/neighbours', qos_profile_sensor_data
            )
        self.create_timer(1 / RATE_HZ, self._look_after)
        if doors:
            states = self.create_publisher(BuildingState, BUILDING_STATE, qos_profile_sensor_data)
            self.create_timer(0.2, partial(states.publish, BuildingState(open_doors=doors)))

    def _on_command(self, name: str, message: Twist) -> None:
        self._commanded_at[name] = self._now()
        self._drive(name, message)

    def _drive(self, name: str, message: Twist) -> None:
        if name in self._wanted:
            self._wanted[name] = message
        else:
            self._commands[name].publish(message)

    def _on_odometry(self, name: str, message: Odometry) -> None:
        self._poses[name] = message.pose.pose
        if name in self._ports:
            self._ports[name].on_odometry(message)

    def _look_after(self) -> None:
        now = self._now()
        for name, commanded_at in self._commanded_at.items():
            # Again and again: Gazebo keeps the last velocity that has reached it.
            if not 0.0 <= now - commanded_at <= self._command_timeout_s:
                self._drive(name, Twist())
        for name, publisher in self._neighbours.items():
            if name in self._poses:
                publisher.publish(self._who_is_near(name))
        if all(name in self._poses for name in self._robots):
            points = (self._poses[name].position for name in self._robots)
            robots = Whereabouts(now, np.array([(at.x, at.y, at.z) for at in points]))
            self._steer_people(robots)
            self._on_look(robots)

    def _steer_people(self, robots: Whereabouts) -> None:
        self._crowd.walk(robots.time_s, robots.position[:, :2])
        for name in self._poses.keys() & self._crowd.names:
            step = self._crowd.command(name, _on_the_floor(self._poses[name]))
            message = Twist(linear=Vector3(x=step.vx, y=step.vy), angular=Vector3(z=step.wz))
            self._commands[name].publish(message)

    def _who_is_near(self, name: str) -> PoseArray:
        message = PoseArray()
        message.header.frame_id = 'map'
        message.header.stamp = self.get_clock().now().to_msg()
        me = self._poses[name].position
        message.poses = [
            pose
            for other, pose in self._poses.items()
            if other != name
            and math.hypot(pose.position.x - me.x, pose.position.y - me.y) <= SENSING_RANGE_M
        ]
        return message

    def _now(self) -> float:
        """[s] simulated time, by which Gazebo moves."""
        return self.get_clock().now().nanoseconds * 1e-9


def _on_the_floor(pose: Pose) -> Pose2D:
    """Of a body that is upright."""
    turn = pose.orientation
    return Pose2D(pose.position.x, pose.position.y, 2.0 * math.atan2(turn.z, turn.w))
