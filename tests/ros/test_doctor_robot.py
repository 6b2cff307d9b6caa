# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster doctor --robot` against good and bad drivers in another process."""

from __future__ import annotations

import json
import math
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from nav_msgs.msg import Odometry
from tests import forking
from wire import RobotProcesses, Wire

from muster.cli.main import cli
from muster.doctor.robot_stop import stop_time
from muster.ros.base import qos

pytestmark = pytest.mark.ros

DRIVERS = """
import cmath, math, time, rclpy
from geometry_msgs.msg import Twist, TwistStamped
from nav_msgs.msg import Odometry
from sensor_msgs.msg import BatteryState
from std_msgs.msg import Float32
from muster.ros.base import qos

def driver(name, kind, timeout_s, period_s=0.04, frame='map', profile=qos.SENSORS, charge=40.0,
           side=1):
    odometry = Odometry()
    odometry.header.frame_id = frame
    speed, rate, yaw, until, moved_at = 0j, 0.0, 0.0, 0.0, time.monotonic()
    def move():
        nonlocal moved_at, yaw
        now = time.monotonic()
        seconds, pose = max(min(now, until) - moved_at, 0.0), odometry.pose.pose
        step, yaw = speed * cmath.rect(seconds, yaw), yaw + rate * seconds
        pose.position.x += step.real
        pose.position.y += side * step.imag
        pose.orientation.z, pose.orientation.w = math.sin(side * yaw / 2), math.cos(yaw / 2)
        moved_at = now
    def obey(message):
        nonlocal speed, rate, until
        move()
        told, until = getattr(message, 'twist', message), moved_at + timeout_s
        speed, rate = complex(told.linear.x, told.linear.y), told.angular.z
    def tell():
        move()
        odometry.twist.twist.linear.x = speed.real if moved_at < until else 0.0
        poses.publish(odometry)
        battery.publish(BatteryState(percentage=charge))
    node.create_subscription(kind, f'/{name}/cmd_vel', obey, profile)
    poses = node.create_publisher(Odometry, f'/{name}/odom', qos.SENSORS)
    battery = node.create_publisher(BatteryState, f'/{name}/battery', qos.SENSORS)
    node.create_timer(period_s, tell)

rclpy.init()
node = rclpy.create_node('driver')
driver('r1', TwistStamped, 0.3)
driver('late', Twist, 0.9)
driver('runaway', Twist, math.inf)
driver('mirrored', Twist, 0.3, side=-1)
driver('bad', Twist, 0.3, period_s=0.5, frame='odom', profile=qos.STATE, charge=math.nan)
node.create_publisher(Float32, '/bad/is_fallen', 1)
rclpy.spin(node)
"""


class Drivers:
    """The drivers' process, as an observer sees it."""

    def __init__(self, wire: Wire) -> None:
        self._wire = wire

    def odometry(self, robot: str) -> Any:
        heard: list[Odometry] = []
        node = self._wire.node
        listener = node.create_subscription(Odometry, f'/{robot}/odom', heard.append, qos.SENSORS)
        self._wire.until(lambda: heard, 'odometry')
        node.destroy_subscription(listener)
        return heard[-1]


@pytest.fixture
def drivers(wire: Wire) -> Iterator[Drivers]:
    with forking.Popen([sys.executable, '-c', DRIVERS]) as process:
        try:
            running = Drivers(wire)
            running.odometry('bad')
            yield running
        finally:
            process.kill()


def doctor(robot: str, *options: str) -> tuple[dict[str, str], set[str]]:
    """The details of the checks that fail, and the names of those that pass."""
    arguments = [
        'doctor',
        '--robot',
        robot,
        '--json',
        '--listen',
        '2',
        '--timeout',
        '60',
        *options,
    ]
    muster = Path(sys.executable).with_name('muster')
    result = forking.run([muster, *arguments], stdout=subprocess.PIPE)
    checks = json.loads(result.stdout)['checks']
    failed = {one['name']: one['detail'] for one in checks if not one['is_well']}
    assert all(bool(one['remedy']) != one['is_well'] for one in checks)
    assert result.returncode == int(bool(failed))
    return failed, {one['name'] for one in checks if one['is_well']}


@pytest.mark.slow
def test_neither_a_bad_driver_nor_a_running_robot_is_moved(
    drivers: Drivers, wire: Wire, robots: RobotProcesses
) -> None:
    robots.only('r1')
    robots.start('r1')
    failed, passed = doctor('bad', '--stop-test')
    assert passed == {'odometry'}
    assert set(failed) == {'rate', 'frames', 'commands', 'types and QoS', 'battery', 'stop'}
    assert 'durability' in failed['commands']
    assert 'Float32' in failed['types and QoS']
    assert drivers.odometry('bad').pose.pose.position.x == 0.0
    failed, _ = doctor('misspelt', '--timeout', '0.1', '--listen', '1')
    assert set(failed) == {'odometry', 'commands'}
    wire.until(lambda: 'r1' in wire.status and wire.status['r1'].is_fit, 'a fit robot')
    failed, _ = doctor('r1', '--stop-test', '--listen', '4')
    assert set(failed) == {'stop'}
    assert 'muster_robot' in failed['stop']
    assert drivers.odometry('r1').pose.pose.position.x == 0.0


@pytest.mark.slow
def test_the_stop_test_tells_a_body_that_stops_from_one_that_does_not(
    drivers: Drivers, team_file: Path
) -> None:
    team_file.write_text(team_file.read_text().replace('wifi}', 'wifi, lease_grace_s: 1.2}'))
    failed, passed = doctor('r1', '--stop-test', '--team', str(team_file))
    assert not failed
    assert {'directions', 'stop'} <= passed
    assert drivers.odometry('r1').pose.pose.position.x > 0.25
    failed, _ = doctor('mirrored', '--stop-test')
    assert set(failed) == {'directions', 'stop'}
    failed, _ = doctor('late', '--stop-test')
    assert set(failed) == {'stop'}
    failed, _ = doctor('runaway', '--stop-test')
    assert set(failed) == {'stop'}
    after = drivers.odometry('runaway')
    assert after.pose.pose.position.x > 0.5
    assert after.twist.twist.linear.x == 0.0


@pytest.mark.parametrize('period_s', [0.01, 0.05])
@pytest.mark.parametrize('stops_s', [0.2, 0.55, 0.65, 1.0, math.inf])
def test_the_stop_time_is_found_to_within_a_sample(period_s: float, stops_s: float) -> None:
    times = [step * period_s - 1.0 for step in range(round(2.6 / period_s))]
    track = [(at, 0.25 * min(at, stops_s)) for at in times]
    assert stop_time(track) == pytest.approx(stops_s, abs=period_s)


@pytest.mark.parametrize(
    'arguments', [['--stop-test'], ['--robot', 'a b'], ['--robot', 'r1', '--fix']]
)
def test_options_that_make_no_sense_are_refused(arguments: list[str]) -> None:
    assert CliRunner().invoke(cli, ['doctor', *arguments]).exit_code == 2
