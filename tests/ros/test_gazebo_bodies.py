# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bodies in Gazebo stop when nobody commands them any more, and know who is near."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import rclpy
from geometry_msgs.msg import PoseArray, Twist
from nav_msgs.msg import Odometry
from rclpy.executors import SingleThreadedExecutor
from rclpy.node import Node
from rclpy.qos import qos_profile_sensor_data
from tests.waiting import wait_until

from muster.runtime.files.team_file import read_team
from muster_sim.gazebo.bodies import GazeboBodies
from muster_sim.gazebo.crowd import Crowd

pytestmark = [pytest.mark.ros]
PATIENCE_S = 90.0


class Peer(Node):
    """Both ends of one body: Gazebo, and the robot's skills."""

    def __init__(self) -> None:
        super().__init__('peer')
        self.moves: list[float] = []
        self.near: list[int] = []
        self.create_subscription(
            Twist, '/r1/gazebo/cmd_vel', lambda one: self.moves.append(one.linear.x), 10
        )
        self.create_subscription(
            PoseArray,
            '/r1/neighbours',
            lambda one: self.near.append(len(one.poses)),
            qos_profile_sensor_data,
        )
        self.command = self.create_publisher(Twist, '/r1/cmd_vel', qos_profile_sensor_data)
        self.odometry = {
            name: self.create_publisher(Odometry, f'/{name}/odom', qos_profile_sensor_data)
            for name in ('r1', 'r2', 'r3')
        }

    def tell_where(self, **at: float) -> None:
        for name, x in at.items():
            message = Odometry()
            message.pose.pose.position.x = x
            self.odometry[name].publish(message)


@pytest.fixture
def spin(
    domain: None, team_file: Path
) -> Iterator[tuple[Peer, Callable[[Callable[[], bool]], None]]]:
    rclpy.init()
    executor = SingleThreadedExecutor()
    nobody = Crowd(read_team(team_file)[1])
    peer, bodies = Peer(), GazeboBodies(('r1', 'r2', 'r3'), nobody, lambda robots: None)
    for node in (peer, bodies):
        executor.add_node(node)

    def until(condition: Callable[[], bool]) -> None:
        wait_until(
            condition,
            lambda: (peer.moves, peer.near),
            PATIENCE_S,
            step=lambda: executor.spin_once(timeout_sec=0.1),
        )

    yield peer, until
    executor.shutdown()
    for node in (peer, bodies):
        node.destroy_node()
    rclpy.shutdown()


def test_a_body_that_hears_nothing_any_more_stops(
    spin: tuple[Peer, Callable[[Callable[[], bool]], None]],
) -> None:
    peer, until = spin

    def walking() -> bool:
        peer.command.publish(_forward(0.5))
        return peer.moves[-2:] == [0.5, 0.5]

    until(walking)
    until(lambda: peer.moves[-3:] == [0.0] * 3)  # more than once, in case that one is lost


def test_only_those_within_range_are_neighbours(
    spin: tuple[Peer, Callable[[Callable[[], bool]], None]],
) -> None:
    peer, until = spin

    def seen() -> bool:
        peer.tell_where(r1=0.0, r2=2.0, r3=20.0)
        return 1 in peer.near

    until(seen)
    assert set(peer.near) <= {0, 1}


def _forward(speed: float) -> Twist:
    message = Twist()
    message.linear.x = speed
    return message
