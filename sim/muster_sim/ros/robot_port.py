# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The topics of one simulated robot: what its sensors publish, and the velocity it takes."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from geometry_msgs.msg import PoseArray, PoseWithCovarianceStamped, Twist, WrenchStamped
from muster_msgs.msg import BodyLimits, SensedObjects
from nav_msgs.msg import Odometry
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.qos import qos_profile_sensor_data
from rclpy.serialization import deserialize_message
from sensor_msgs.msg import BatteryState, Imu, JointState, Temperature
from std_msgs.msg import Bool, String

from muster.runtime.simulators import FOOT_FORCES, why_not
from muster_sim.process.physics_messages import Command, Ready
from muster_sim.ros import conversions
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot


@dataclass(frozen=True)
class Body:
    """What a message about one robot is made of, besides the snapshot."""

    robot: int
    name: str
    setup: Setup
    ready: Ready
    sensing_range_m: Callable[[], float]


@dataclass(frozen=True)
class Topic:
    """One thing that a robot's sensors tell."""

    kind: type
    every: int
    """Published once in so many ticks of 20 ms."""
    message: Callable[[Snapshot, Body], Any]
    sensor: str = ''
    """Whose silence silences the topic."""


TOPICS = {
    'odom': Topic(
        Odometry,
        1,
        lambda state, me: conversions.odometry(state, me.robot, me.name, me.setup.layout),
        'odometry',
    ),
    'step_odom': Topic(
        Odometry,
        1,
        lambda state, me: conversions.dead_reckoning(state, me.robot, me.name),
        'odometry',
    ),
    'imu': Topic(Imu, 1, lambda state, me: conversions.imu(state, me.robot, me.name), 'imu'),
    'joint_states': Topic(
        JointState,
        2,
        lambda state, me: conversions.joint_state(state, me.robot, me.ready.joint_names[me.robot]),
        'joints',
    ),
    'left_foot': Topic(
        WrenchStamped,
        2,
        lambda state, me: conversions.foot_force(state, me.robot, me.name, 0),
        'joints',
    ),
    'right_foot': Topic(
        WrenchStamped,
        2,
        lambda state, me: conversions.foot_force(state, me.robot, me.name, 1),
        'joints',
    ),
    'neighbours': Topic(
        PoseArray,
        5,
        lambda state, me: conversions.neighbours(
            state,
            me.robot,
            me.sensing_range_m(),
            me.setup.layout,
            with_people=me.setup.people is None
            and 'neighbours' not in me.setup.robots[me.robot].camera_topics,
        ),
    ),
    'level': Topic(
        String,
        5,
        lambda state, me: String(data=me.setup.layout.level_at(state.position[me.robot, 0])),
    ),
    'is_fallen': Topic(Bool, 5, lambda state, me: Bool(data=bool(state.is_fallen[me.robot]))),
    'is_holding': Topic(Bool, 5, lambda state, me: Bool(data=bool(state.is_holding[me.robot]))),
    'is_sitting': Topic(Bool, 5, lambda state, me: Bool(data=bool(state.is_sitting[me.robot]))),
    'objects': Topic(
        SensedObjects,
        10,
        lambda state, me: conversions.objects(state, me.robot, me.ready.parcel_names, me.setup),
    ),
    'battery': Topic(
        BatteryState,
        25,
        lambda state, me: conversions.battery(state, me.robot, me.setup),
        'battery',
    ),
    'computer_temperature': Topic(
        Temperature, 50, lambda state, me: conversions.computer_temperature(state, me.robot)
    ),
    'limits': Topic(BodyLimits, 50, lambda state, me: conversions.limits(state, me.robot)),
}
OF_BODY_NODE = ('step_odom', 'is_fallen', 'is_sitting', 'battery', 'limits')
"""Those that a robot with stock drivers has too."""


class RobotPort:
    """One robot's namespace."""

    def __init__(self, node: Node, body: Body, send: Callable[[Command], None]) -> None:
        self._body = body
        self._send = send
        is_stock = body.setup.robots[body.robot].has_stock_drivers
        self._publishers: list[tuple[Publisher, Topic]] = [
            (
                node.create_publisher(topic.kind, f'/{body.name}/{name}', qos_profile_sensor_data),
                topic,
            )
            for name, topic in TOPICS.items()
            if (name in OF_BODY_NODE or not is_stock)
            and (name != 'objects' or body.setup.handling.recognises_loads)
            and (name != 'neighbours' or not body.setup.robots[body.robot].has_lidar)
            and (topic.kind is not WrenchStamped or not why_not(body.setup.simulator, FOOT_FORCES))
        ]
        node.create_subscription(
            Twist, f'/{body.name}/cmd_vel', self._on_velocity, qos_profile_sensor_data
        )
        self._initial_pose: Publisher | None = None
        if not is_stock:
            # The simulator is the robot's localiser, and knows better than any given pose.
            kind, topic_name = PoseWithCovarianceStamped, f'/{body.name}/initialpose'
            node.create_subscription(kind, topic_name, lambda _: None, qos_profile_sensor_data)
            self._initial_pose = node.create_publisher(kind, topic_name, 1)

    def announce_pose(self, state: Snapshot) -> None:
        """Tell the robot that it was put elsewhere, so that it trusts the jump of its pose."""
        if self._initial_pose is None:
            return
        odometry = deserialize_message(TOPICS['odom'].message(state, self._body), Odometry)
        self._initial_pose.publish(
            PoseWithCovarianceStamped(header=odometry.header, pose=odometry.pose)
        )

    def publish(self, tick: int, state: Snapshot) -> None:
        """Publish the topics that are due and that somebody listens to. Robots take turns, so that
        not all fall on one tick."""
        for publisher, topic in self._publishers:
            is_due = (tick + self._body.robot) % topic.every == 0
            if not is_due or not publisher.get_subscription_count():
                continue
            if not state.is_silent(self._body.robot, topic.sensor):
                publisher.publish(topic.message(state, self._body))

    def _on_velocity(self, message: Twist) -> None:
        linear, angular = message.linear, message.angular
        self._send(Command(self._body.robot, linear.x, linear.y, angular.z))
