# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot in a process of its own, with the kinds of driver that people have."""

from __future__ import annotations

import math
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus, KeyValue
from geometry_msgs.msg import TransformStamped, Twist, TwistStamped
from muster_msgs.msg import Stop, TaskRequest, TaskSpec
from nav_msgs.msg import Odometry
from sensor_msgs.msg import BatteryState
from tests import forking
from wire import RobotProcesses, Wire

from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.slow]

DRIVER = """
import sys, rclpy
from geometry_msgs.msg import Twist
from muster.ros.base import qos
rclpy.init()
node = rclpy.create_node('driver')
node.create_subscription(Twist, '/r1/cmd_vel', lambda _: None, getattr(qos, sys.argv[1]))
sys.stdin.read()
node.destroy_node()
rclpy.shutdown()
"""


def repeat(wire: Wire, topic: str, message: Any) -> Any:
    publisher = wire.node.create_publisher(type(message), topic, qos.COMMANDS)
    return wire.node.create_timer(0.05, lambda: publisher.publish(message))


def unfit(wire: Wire, reason: str) -> None:
    wire.until(lambda: 'r1' in wire.status and reason in wire.status['r1'].unfit_reason, reason)


@contextmanager
def driver(profile: str) -> Iterator[None]:
    """Another process that subscribes to `Twist` with one of muster's QoS profiles."""
    with forking.Popen([sys.executable, '-c', DRIVER, profile], stdin=subprocess.PIPE):
        yield


def test_a_driver_works_or_the_robot_says_why_not(wire: Wire, robots: RobotProcesses) -> None:
    robots.only('r1')
    robots.start('r1', '-p', 'motion_timeout_s:=1.0')
    odometry = Odometry(child_frame_id='pelvis')
    odometry.header.frame_id = 'odom'
    repeat(wire, '/r1/odom', odometry)
    unfit(wire, 'not localised')
    assert math.isnan(wire.status['r1'].battery)
    odometry.header.frame_id = 'map'
    repeat(wire, '/r1/battery', BatteryState(percentage=40.0))
    unfit(wire, 'no driver subscribes to /r1/cmd_vel')
    with driver('STATE'):
        unfit(wire, 'incompatible QoS')
    with driver('SENSORS'):
        wire.until(lambda: wire.status['r1'].is_fit, 'a driver that takes Twist')
    heard: list[TwistStamped] = []
    wire.node.create_subscription(TwistStamped, '/r1/cmd_vel', heard.append, qos.SENSORS)
    wire.until(lambda: heard and wire.status['r1'].is_fit, 'stamped commands')
    assert heard[-1].header.frame_id == 'pelvis'
    assert heard[-1].header.stamp.sec
    wire.until(lambda: wire.status['r1'].battery == pytest.approx(0.4), 'a battery at 40 %')
    wire.until(lambda: wire.team and wire.requests.get_subscription_count(), 'a leader')
    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')])
    request = TaskRequest(request_id='one', spec=spec)
    asking = wire.node.create_timer(0.5, lambda: wire.requests.publish(request))
    wire.until(lambda: heard[-1].twist.linear.x > 0.0, 'a command to walk')
    asking.cancel()
    unfit(wire, 'has not moved')
    wire.until(lambda: 'has not moved' in wire.warnings().get('driver_fault', ''), 'the alert')
    wire.until(lambda: 'execution_ended' in wire.kinds(), 'the end of the attempt')
    at = odometry.pose.pose.position
    wire.node.create_timer(0.05, lambda: setattr(at, 'x', min(0.5, at.x + 0.02)))  # no jump
    wire.until(lambda: wire.status['r1'].is_fit, 'a body that moves again')


def test_a_robot_on_one_computer_walks_slowly_until_its_body_is_stated(
    wire: Wire, robots: RobotProcesses, bodies: object
) -> None:
    robots.only('r1')
    robots.team_file.write_text(robots.team_file.read_text().replace('radius_m: 0.25, ', ''))
    robots.start('r1')
    wire.until(lambda: 'r1' in wire.status and wire.status['r1'].is_fit, 'a fit robot')
    wire.until(lambda: wire.status['r1'].speed_factor == 0.5, 'half speed')


def test_a_robot_obeys_its_speed_limit(wire: Wire, robots: RobotProcesses) -> None:
    text = robots.team_file.read_text()
    robots.team_file.write_text(text.replace('{name: r1,', '{name: r1, max_speed: 0.25,'))
    robots.only('r1')
    robots.start('r1')
    odometry, heard = Odometry(), []
    odometry.header.frame_id = 'map'
    repeat(wire, '/r1/odom', odometry)
    wire.node.create_subscription(Twist, '/r1/cmd_vel', heard.append, qos.SENSORS)
    wire.until(lambda: wire.team and wire.requests.get_subscription_count(), 'a leader')
    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')])
    request = TaskRequest(request_id='one', spec=spec)
    wire.node.create_timer(0.5, lambda: wire.requests.publish(request))
    wire.until(lambda: sum(one.linear.x > 0.0 for one in heard) > 20, 'a walk')
    assert max(math.hypot(x.linear.x, x.linear.y) for x in heard) == pytest.approx(0.25)


def test_diagnostics_of_stock_drivers_are_read(wire: Wire, robots: RobotProcesses) -> None:
    robots.only('r1')
    (robots.team_file.parent / 'mine.yaml').write_text(
        'faults:\n'
        '  knee: {fact: knee/heat, above: 80}\n'
        '  hip: {fact: hip/heat, above: 80}\n'
        'modes: [{mode: reduced, when: [knee, hip], speed_factor: 0.5}]\n'
    )
    robots.team_file.write_text(robots.team_file.read_text() + '\nhealth: mine.yaml\n')
    robots.start('r1', '-p', 'hardware_ids:=[SN1]')

    def hot(name: str, hardware: str) -> DiagnosticStatus:
        values = [KeyValue(key='heat', value='90 C')]
        return DiagnosticStatus(name=name, hardware_id=hardware, values=values)

    def health() -> str:
        return str(wire.diagnostics.get('r1: health', DiagnosticStatus()).message)

    repeat(wire, '/diagnostics', DiagnosticArray(status=[hot('knee', 'SN1'), hot('hip', 'SN2')]))
    wire.until(lambda: 'SN2' in wire.warnings().get('diagnostics_ignored', ''), 'the alert')
    wire.until(lambda: 'knee' in health(), 'a listed device')
    assert 'hip' not in health()
    repeat(wire, '/r1/diagnostics', DiagnosticArray(status=[hot('hip', 'SN2')]))
    wire.until(lambda: 'hip' in health(), "the robot's own topic")


def test_odometry_is_placed_by_tf_until_that_expires(wire: Wire, robots: RobotProcesses) -> None:
    messages = pytest.importorskip('tf2_msgs.msg')

    def shifted(parent: str, child: str, x: float) -> Any:
        one = TransformStamped(child_frame_id=child)
        one.header.frame_id, one.transform.translation.x = parent, x
        return messages.TFMessage(transforms=[one])

    robots.only('r1')
    robots.start('r1', '-p', 'transform_timeout_s:=1.0')
    wire.node.create_subscription(Twist, '/r1/cmd_vel', lambda _: None, qos.SENSORS)
    static = wire.node.create_publisher(messages.TFMessage, '/r1/tf_static', qos.STATE)
    static.publish(shifted('map', 'site', 1.0))
    odometry = Odometry()
    odometry.header.frame_id = 'r1/odom'
    repeat(wire, '/r1/odom', odometry)
    unfit(wire, 'no transform')
    localiser = repeat(wire, '/tf', shifted('site', 'r1/odom', 2.0))
    wire.until(lambda: wire.status['r1'].is_fit, 'a localised robot')
    assert wire.status['r1'].x == 3.0
    localiser.cancel()
    unfit(wire, 'expired')
