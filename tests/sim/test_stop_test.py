# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The doctor's stop test on the simulated robots, in simulated time."""

from __future__ import annotations

import math
from dataclasses import replace
from types import SimpleNamespace

import pytest
from nav_msgs.msg import Odometry

from muster.doctor import robot_stop
from muster.execution.skills import Twist2D
from muster.runtime.files.team_file import Coordination
from muster_sim.process.pace import Pace
from muster_sim.setup_file import read_setup
from muster_sim.simulation_setup import RobotStart
from muster_sim.world import World

from .stage import open_floor

pytestmark = pytest.mark.physics


class Robot:
    """Takes the place of the doctor's topics, publisher and clock."""

    command_topic = 'cmd_vel'

    def __init__(self, world: World) -> None:
        self.world = world
        self.session = SimpleNamespace(node=None, spin=self.sleep)
        self.odometry: list[tuple[float, Odometry]] = []

    def monotonic(self) -> float:
        return self.world.time_s

    def sleep(self, seconds: float) -> None:
        until = self.world.time_s + seconds
        while self.world.time_s < until:
            self.world.step()
            message, pose = Odometry(), self.world.pose(0)
            message.pose.pose.position.x, message.pose.pose.position.y = pose.x, pose.y
            q = message.pose.pose.orientation
            q.z, q.w = math.sin(pose.yaw / 2), math.cos(pose.yaw / 2)
            self.odometry.append((self.world.time_s, message))

    def send(self, velocity: Twist2D, frame: str) -> None:
        self.world.command(0, velocity.vx, velocity.vy, velocity.wz)

    def destroy(self) -> None:
        pass


@pytest.mark.parametrize(
    ('model', 'timeout_s', 'passes'),
    [('unitree_g1', None, True), ('booster_t1', None, True), ('unitree_g1', 0.8, False)],
)
def test_a_biped_passes_if_its_command_expires_within_the_grace_time(
    monkeypatch: pytest.MonkeyPatch, model: str, timeout_s: float | None, passes: bool
) -> None:
    setup = replace(
        read_setup('trio', None, 0, 0.0),
        world=open_floor(),
        robots=(RobotStart('one', (0.0, 0.0, 0.0), model=model),),
    )
    robot = Robot(World(replace(setup, command_timeout_s=timeout_s or setup.command_timeout_s)))
    monkeypatch.setattr(robot_stop, 'time', robot)
    monkeypatch.setattr(robot_stop, 'VelocityOutput', lambda *_: robot)
    monkeypatch.setattr(robot_stop, '_require_control', lambda _: None)
    robot.sleep(1.0)
    directions, finding = robot_stop.check_motion(robot, [], Coordination().lease_grace_s)
    assert directions.is_well, directions.detail
    assert 'stood' in finding.detail
    assert finding.is_well == passes, finding.detail


@pytest.mark.parametrize(('rate', 'simulated_s'), [(1.0, 0.3), (4.0, 1.2), (0.0, float('inf'))])
def test_the_timeout_is_stretched_by_the_rate(rate: float, simulated_s: float) -> None:
    assert Pace(rate, lambda: 0.0).simulated_s(0.3) == pytest.approx(simulated_s)
