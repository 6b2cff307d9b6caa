# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The whole simulator on ROS, as fast as it can, with somebody who listens and commands."""

from __future__ import annotations

import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

import psutil
import rclpy
import yaml
from geometry_msgs.msg import PoseArray, Twist, Vector3
from nav_msgs.msg import Odometry
from rclpy.experimental import EventsExecutor
from rclpy.qos import qos_profile_sensor_data
from rmw_test_fixture_implementation import RMWTestIsolator
from rosgraph_msgs.msg import Clock
from sensor_msgs.msg import BatteryState
from std_msgs.msg import Bool

from muster_sim.simulation_setup import RobotStart

HEARD = {
    'odom': Odometry,
    'battery': BatteryState,
    'neighbours': PoseArray,
    'is_fallen': Bool,
    'is_holding': Bool,
}
"""What muster's own nodes listen to."""
COMMAND_S = 0.1
START_S = 600.0


def run_on_ros(robots: Sequence[RobotStart], seconds: float) -> float:
    """Simulated seconds per second of the processor that the simulator's processes take
    together."""
    with tempfile.TemporaryDirectory() as folder, RMWTestIsolator():
        team = Path(folder) / 'team.yaml'
        team.write_text(yaml.safe_dump(_described(robots)), encoding='utf-8')
        floor = {'name': 'floor', 'bounds': [-500, -500, 500, 500], 'places': {}}
        (Path(folder) / 'floor.yaml').write_text(yaml.safe_dump(floor), encoding='utf-8')
        program = Path(sys.executable).with_name('muster_sim')
        simulator = subprocess.Popen([program, '--team', team, '--rate', '0'])
        rclpy.init()
        node = rclpy.create_node('listener')
        executor = EventsExecutor()
        executor.add_node(node)
        newest: dict[str, float] = {}

        def on_clock(message: Clock) -> None:
            newest['s'] = message.clock.sec + message.clock.nanosec * 1e-9

        node.create_subscription(Clock, '/clock', on_clock, qos_profile_sensor_data)
        publishers = []
        for robot in robots:
            for name, kind in HEARD.items():
                topic = f'/{robot.name}/{name}'
                node.create_subscription(kind, topic, lambda _: None, qos_profile_sensor_data)
            topic = f'/{robot.name}/cmd_vel'
            publishers.append(node.create_publisher(Twist, topic, qos_profile_sensor_data))

        def command() -> None:
            for publisher in publishers:
                publisher.publish(Twist(linear=Vector3(x=0.5)))

        node.create_timer(COMMAND_S, command)
        try:
            _spin(executor, newest, 2.0)
            family = [psutil.Process(simulator.pid), *psutil.Process(simulator.pid).children()]
            began_s, spent_s = newest['s'], _cpu_s(family)
            _spin(executor, newest, began_s + seconds)
            return (newest['s'] - began_s) / (_cpu_s(family) - spent_s)
        finally:
            simulator.terminate()
            simulator.wait()
            executor.shutdown()
            node.destroy_node()
            rclpy.shutdown()


def _spin(executor: EventsExecutor, newest: dict[str, float], until_s: float) -> None:
    deadline = time.monotonic() + START_S
    while newest.get('s', 0.0) < until_s:
        if time.monotonic() > deadline:
            raise TimeoutError(f'the simulator did not get to {until_s:.0f} s')
        executor.spin_once(timeout_sec=0.1)


def _cpu_s(family: Sequence[psutil.Process]) -> float:
    return sum(sum(process.cpu_times()[:2]) for process in family)


def _described(robots: Sequence[RobotStart]) -> dict[str, object]:
    return {
        'team': 'bench',
        'world': 'floor.yaml',
        'skills': {},
        'robots': [
            {
                'name': robot.name,
                'squad': 'alpha',
                'start': list(robot.start),
                'model': robot.model,
            }
            for robot in robots
        ],
    }
