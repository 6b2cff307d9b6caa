# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulator as other nodes meet it: clock, sensors, velocities, grip, failures, and its
end."""

from __future__ import annotations

import math
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import psutil
import pytest
import rclpy
from geometry_msgs.msg import PoseArray, PoseWithCovarianceStamped, Twist, Vector3
from muster_msgs.msg import Event, RobotStatus, SensedObjects
from muster_msgs.srv import InjectFailure
from nav_msgs.msg import Odometry
from rcl_interfaces.msg import Parameter, ParameterType, ParameterValue
from rcl_interfaces.srv import SetParameters
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy, qos_profile_sensor_data
from rosgraph_msgs.msg import Clock
from sensor_msgs.msg import BatteryState, Imu, JointState, LaserScan
from std_msgs.msg import Bool, Float32MultiArray, UInt8MultiArray
from std_srvs.srv import SetBool, Trigger
from tests.waiting import wait_until

from muster.client.ros.executor import ClientExecutor
from muster.client.ros.readings import seconds
from muster.ros.base import names
from muster.ros.base.nodes import BaseNode

PROGRAM = str(Path(sys.executable).with_name('muster_sim'))
pytestmark = [pytest.mark.ros, pytest.mark.physics]

TEAM = """
team: pair
world: warehouse
skills: {}
robots:
  - {name: one, squad: alpha, start: [4.0, 0.0, 0.0]}
  - {name: two, squad: alpha, start: [0.2, 0.0, 0.0], battery: 0.5, lidar: true}
"""
DEADLINE_S = 240.0
LATCHED = QoSProfile(depth=1, durability=DurabilityPolicy.TRANSIENT_LOCAL)
TOPICS = {
    'odom': Odometry,
    'imu': Imu,
    'joint_states': JointState,
    'battery': BatteryState,
    'neighbours': PoseArray,
    'is_fallen': Bool,
    'is_holding': Bool,
    'objects': SensedObjects,
}
SERVICES = {
    '/sim/inject_failure': InjectFailure,
    '/simulator/set_parameters': SetParameters,
    **dict.fromkeys(('/one/grip', '/sim/pause'), SetBool),
    **dict.fromkeys(('/sim/save', '/sim/restore', '/sim/reset', '/sim/step'), Trigger),
}


class Probe:
    """A node that listens to robot `one` and talks to the simulator."""

    def __init__(self, team: Path, *options: str) -> None:
        rclpy.init()
        self.simulator = subprocess.Popen(
            [PROGRAM, '--team', str(team), *options], stderr=subprocess.PIPE, text=True
        )
        self.node = BaseNode('probe')
        self.newest: dict[str, Any] = {}
        self.counts: dict[str, int] = {}
        for name, kind in TOPICS.items():
            self._listen(name, kind, f'/one/{name}')
        self._listen('clock', Clock, '/clock')
        self._listen('initialpose', PoseWithCovarianceStamped, '/one/initialpose')
        self._velocity = self.node.create_publisher(Twist, '/one/cmd_vel', qos_profile_sensor_data)
        # Made early and kept: Fast DDS drops the response to a client that it has not matched yet.
        self._clients = {
            name: self.node.create_client(kind, name) for name, kind in SERVICES.items()
        }
        self._command: Twist | None = None
        self.node.create_timer(0.05, self._publish)
        self._executor = ClientExecutor(self.node.context)
        self._executor.add_node(self.node)

    def close(self) -> None:
        # The node goes first: a killed peer can leave Fast DDS's shared memory half written.
        self._executor.shutdown()
        self.node.destroy_node()
        rclpy.shutdown()
        self.simulator.kill()
        self.simulator.communicate()

    def wait(self, condition: Callable[[], bool], what: str) -> None:
        def step():
            assert self.simulator.poll() is None, self.simulator.communicate()[1]
            self._executor.serve(0.1)

        wait_until(condition, what, DEADLINE_S, step=step)

    def end_simulator(self, number: signal.Signals) -> str:
        """Send it a signal, and go on talking to it until it is gone; returns its last words."""
        self.simulator.send_signal(number)
        wait_until(
            lambda: self.simulator.poll() is not None,
            'the end of the simulator',
            DEADLINE_S,
            step=lambda: self._executor.serve(0.1),
        )
        return self.simulator.communicate(timeout=DEADLINE_S)[1]

    def call(self, service: str, request: object) -> Any:
        client = self._clients[service]
        self.wait(client.service_is_ready, service)
        answer = client.call_async(request)
        self.wait(answer.done, f'an answer of {service}')
        return answer.result()

    def inject(self, failure: str, **fields: object) -> InjectFailure.Response:
        request = InjectFailure.Request(robot='one', failure=failure, **fields)
        return self.call('/sim/inject_failure', request)

    def walk(self, vx: float | None) -> None:
        """Command a velocity from now on, or nothing at all."""
        self._command = None if vx is None else Twist(linear=Vector3(x=vx))

    @property
    def x(self) -> float:
        return self.newest['odom'].pose.pose.position.x

    @property
    def time_s(self) -> float:
        clock = self.newest['clock'].clock
        return clock.sec + clock.nanosec * 1e-9

    def _listen(self, name: str, kind: type, topic: str) -> None:
        def keep(message: object) -> None:
            self.newest[name] = message
            self.counts[name] = self.counts.get(name, 0) + 1

        # The queue is deep, so that a pause of this process does not count as lost messages.
        deep = QoSProfile(depth=200, reliability=ReliabilityPolicy.BEST_EFFORT)
        qos = deep if name in ('clock', 'odom') else qos_profile_sensor_data
        self.node.create_subscription(kind, topic, keep, qos)

    def _publish(self) -> None:
        if self._command is not None:
            self._velocity.publish(self._command)


@pytest.fixture
def probe(domain: None, tmp_path: Path) -> Iterator[Probe]:
    team = tmp_path / 'pair.yaml'
    team.write_text(TEAM)
    probe = Probe(team)
    yield probe
    probe.close()


def test_every_sensor_is_published_in_the_robots_namespace(probe: Probe) -> None:
    probe.wait(lambda: set(probe.newest) == {*TOPICS, 'clock'}, 'every topic')
    probe.walk(0.0)
    probe.wait(lambda: probe.time_s > 3.0, 'the robot to stand')
    odom, joints, battery = (probe.newest[name] for name in ('odom', 'joint_states', 'battery'))
    assert odom.header.frame_id == 'map'
    assert odom.child_frame_id == 'one/base_link'
    assert odom.pose.pose.position.x == pytest.approx(4.0, abs=0.3)
    assert len(joints.name) == len(joints.position) == len(joints.effort) == 29
    assert probe.newest['imu'].linear_acceleration.z == pytest.approx(9.81, abs=1.0)
    assert 0.9 < battery.percentage < 1.0
    assert battery.current < -2.0
    assert not probe.newest['is_fallen'].data
    assert not probe.newest['is_holding'].data
    names = [each.name for each in probe.newest['objects'].objects]
    assert names == ['parcel_1', 'parcel_2', 'parcel_3']
    (other,) = probe.newest['neighbours'].poses
    assert other.position.x == pytest.approx(0.2, abs=0.3)
    # The other robot has a lidar in place of exact neighbours.
    probe._listen('scan', LaserScan, '/two/scan')
    probe.wait(lambda: 'scan' in probe.newest, 'a scan')
    scan = probe.newest['scan']
    assert scan.header.frame_id == 'two/base_link'
    ahead = round(-scan.angle_min / scan.angle_increment)
    assert min(scan.ranges[ahead - 3 : ahead + 4]) == pytest.approx(3.6, abs=0.4), 'robot one'
    assert probe.node.count_publishers('/two/neighbours') == 0
    assert probe.node.count_publishers('/one/scan') == 0


def test_the_clock_ticks_fifty_times_a_simulated_second(probe: Probe) -> None:
    probe.wait(lambda: probe.counts.get('clock', 0) > 10, 'the clock')
    began_s, began = probe.time_s, probe.counts['clock']
    probe.wait(lambda: probe.time_s > began_s + 4.0, 'time to pass')
    # A few may be lost: sensor data is sent best effort.
    assert probe.counts['clock'] - began >= 0.95 * 50 * (probe.time_s - began_s)
    assert probe.counts['odom'] >= 0.9 * probe.counts['clock'] - 10


@pytest.mark.slow
def test_a_robot_walks_while_it_is_told_to_and_fetches_what_it_reaches(probe: Probe) -> None:
    probe.wait(lambda: 'odom' in probe.newest and 'clock' in probe.newest, 'odometry')
    refused = probe.call('/one/grip', SetBool.Request(data=True))
    assert not refused.success
    assert 'no parcel' in refused.message
    probe.walk(0.5)
    probe.wait(lambda: probe.x > 5.4, 'the robot to walk to the parcel')
    probe.walk(None)
    stopping_s = probe.time_s
    probe.wait(lambda: probe.time_s > stopping_s + 2.0, 'the robot to stop')
    at = probe.x
    probe.wait(lambda: probe.time_s > stopping_s + 4.0, 'time to pass')
    assert abs(probe.x - at) < 0.1
    taken = probe.call('/one/grip', SetBool.Request(data=True))
    assert taken.success
    assert taken.message == 'holds parcel_3'
    probe.wait(lambda: probe.newest['is_holding'].data, 'the hands to hold')


def test_failures_bite_and_say_how_hard(probe: Probe) -> None:
    probe.wait(lambda: 'odom' in probe.newest, 'odometry')
    probe.walk(0.0)
    pushed = probe.inject('push', severity=20.0, direction=math.pi)
    assert pushed.accepted
    assert pushed.has_bitten
    assert 'm/s' in pushed.detail
    weakened = probe.inject('torque_loss', severity=0.95)
    assert weakened.has_bitten
    assert 'N m' in weakened.detail
    probe.wait(lambda: probe.newest['is_fallen'].data, 'the robot to fall')
    unknown = probe.inject('rust')
    assert not unknown.accepted
    assert "failure is 'rust', but failures are push" in unknown.detail


@pytest.mark.slow
def test_a_robot_tells_by_which_network_it_walks(probe: Probe) -> None:
    """In simulated time, like all that happens to the team."""
    probe._listen('event', Event, names.TEAM_EVENTS)
    probe.inject('fan_failure', severity=150.0)
    probe.wait(lambda: 'event' in probe.newest, 'an event')
    event = probe.newest['event']
    assert (event.kind, event.robot) == ('model_changed', 'one')
    assert event.detail.startswith('g1_walk: int8 takes over from full: the computer is ')
    assert 0 < event.stamp.sec <= probe.time_s


def test_nobody_is_pushed_who_is_not_there(probe: Probe) -> None:
    request = InjectFailure.Request(robot='three', failure='push', severity=20.0)
    answer = probe.call('/sim/inject_failure', request)
    assert not answer.accepted
    assert "no robot 'three'; there are one, two" in answer.detail


def test_a_robots_process_is_killed_by_what_its_status_says(probe: Probe) -> None:
    assert 'no status yet' in probe.inject('process_kill').detail
    idle = 'import signal; print("up", flush=True); signal.pause()'
    with subprocess.Popen(
        [sys.executable, '-c', idle, 'muster_robot'], stdout=subprocess.PIPE
    ) as robot:
        robot.stdout.readline()
        publisher = probe.node.create_publisher(RobotStatus, '/one/status', LATCHED)
        probe.wait(lambda: publisher.get_subscription_count() > 0, 'the simulator to listen')
        publisher.publish(RobotStatus(process_id=robot.pid, host=socket.gethostname()))
        answers: list[InjectFailure.Response] = []

        def has_heard() -> bool:
            answers.append(probe.inject('process_kill'))
            return answers[-1].accepted

        probe.wait(has_heard, 'the status to arrive')
        assert answers[-1].has_bitten
        assert answers[-1].detail == f'pid {robot.pid} gone'
        assert robot.wait(DEADLINE_S) == -signal.SIGKILL


def test_a_saved_moment_is_restored_and_the_clock_goes_on(probe: Probe) -> None:
    probe.wait(lambda: 'odom' in probe.newest and 'clock' in probe.newest, 'odometry')
    refused = probe.call('/sim/restore', Trigger.Request())
    assert not refused.success
    assert refused.message == 'nothing has been saved yet: call /sim/save first'
    probe.call('/sim/pause', SetBool.Request(data=True))
    saved = probe.call('/sim/save', Trigger.Request())
    assert saved.success, saved.message
    probe.call('/sim/pause', SetBool.Request(data=False))
    began = probe.x
    probe.walk(0.5)
    probe.wait(lambda: probe.x > began + 0.5, 'the robot to walk')
    probe.walk(None)
    walked_s = probe.time_s
    restored = probe.call('/sim/restore', Trigger.Request())
    assert restored.success, restored.message
    probe.wait(lambda: probe.x < began + 0.2, 'the robot to be back')
    ticks = probe.counts['clock']
    probe.wait(lambda: probe.counts['clock'] > ticks, 'the next tick of the clock')
    assert probe.time_s > walked_s
    probe.wait(lambda: 'initialpose' in probe.newest, 'the new pose')
    assert probe.newest['initialpose'].pose.pose.position.x == pytest.approx(began, abs=0.2)


@pytest.mark.slow
def test_a_paused_world_is_reset_and_goes_on_step_by_step(probe: Probe) -> None:
    probe.wait(lambda: 'odom' in probe.newest and 'clock' in probe.newest, 'odometry')
    probe.walk(0.5)
    probe.wait(lambda: probe.x > 4.5, 'the robot to walk')
    probe.walk(None)
    probe.call('/sim/pause', SetBool.Request(data=True))
    assert probe.call('/sim/reset', Trigger.Request()).success
    probe.call('/sim/step', Trigger.Request())
    probe.wait(lambda: probe.x < 4.1, 'the robot to be at its start')
    began_s = seconds(probe.newest['odom'].header.stamp)
    for _ in range(5):
        probe.call('/sim/step', Trigger.Request())
    probe.wait(lambda: probe.time_s > began_s + 0.09, 'five steps')
    assert probe.time_s == pytest.approx(began_s + 0.1)


@pytest.mark.slow
def test_a_large_team_is_told_of_and_steered_in_arrays(domain: None, tmp_path: Path) -> None:
    (tmp_path / 'field.yaml').write_text(
        '{name: field, bounds: [-5, -5, 50, 50], places: {corner: {x: 0, y: 0}}}'
    )
    robots = [
        {'name': f'r{y}', 'squad': f's{y // 5}', 'start': [0, y, 0], 'tier': 'kinematic'}
        for y in range(35)
    ]
    team = tmp_path / 'many.yaml'
    team.write_text(f'{{team: many, world: field.yaml, skills: {{}}, robots: {robots}}}')
    only_the_last = Float32MultiArray(data=[math.nan] * 3 * 34 + [0.5, 0.0, 0.0])
    arrays = {'poses': PoseArray, 'charge': Float32MultiArray, 'is_fallen': UInt8MultiArray}
    with closing(Probe(team)) as probe:
        for name, kind in arrays.items():
            probe._listen(name, kind, f'/fleet/{name}')
        command = probe.node.create_publisher(Float32MultiArray, '/fleet/cmd_vel', 1)
        probe.node.create_timer(0.05, lambda: command.publish(only_the_last))
        probe.wait(lambda: arrays.keys() <= probe.newest.keys(), 'the arrays')
        probe.wait(lambda: probe.newest['poses'].poses[-1].position.x > 0.5, 'the last to walk')
        assert max(one.position.x for one in probe.newest['poses'].poses[:-1]) < 0.2
        assert list(probe.newest['charge'].data) == pytest.approx([1.0] * 35, abs=0.05)
        assert list(probe.newest['is_fallen'].data) == [0] * 35
        assert not probe.node.count_publishers('/r0/odom')


def test_parameters_take_effect_while_running(probe: Probe) -> None:
    probe.wait(lambda: 'neighbours' in probe.newest, 'neighbours')
    assert probe.newest['neighbours'].poses
    value = ParameterValue(type=ParameterType.PARAMETER_DOUBLE, double_value=1.0)
    request = SetParameters.Request(parameters=[Parameter(name='sensing_range_m', value=value)])
    answer = probe.call('/simulator/set_parameters', request)
    assert answer.results[0].successful
    probe.wait(lambda: not probe.newest['neighbours'].poses, 'the other to be out of range')
    beyond = ParameterValue(type=ParameterType.PARAMETER_DOUBLE, double_value=-1.0)
    request = SetParameters.Request(parameters=[Parameter(name='sensing_range_m', value=beyond)])
    answer = probe.call('/simulator/set_parameters', request)
    assert not answer.results[0].successful


@pytest.mark.parametrize('number', [signal.SIGINT, signal.SIGTERM])
def test_a_signal_ends_everything_with_status_0(probe: Probe, number: signal.Signals) -> None:
    probe.wait(lambda: 'clock' in probe.newest, 'the clock')
    family = psutil.Process(probe.simulator.pid).children(recursive=True)
    assert family
    publisher = probe.node.create_publisher(RobotStatus, '/one/status', LATCHED)
    probe.wait(lambda: publisher.get_subscription_count() > 0, 'the simulator to listen')
    probe.node.create_timer(0.001, lambda: publisher.publish(RobotStatus()))
    errors = probe.end_simulator(number)
    assert probe.simulator.returncode == 0, errors
    assert 'Traceback' not in errors
    assert 'exception' not in errors
    assert not [process for process in family if process.is_running()]


def test_losing_the_physics_ends_the_simulator_with_a_word(probe: Probe) -> None:
    probe.wait(lambda: 'clock' in probe.newest, 'the clock')
    (physics,) = psutil.Process(probe.simulator.pid).children()
    physics.kill()
    _, errors = probe.simulator.communicate(timeout=DEADLINE_S)
    assert probe.simulator.returncode == 1
    assert 'the physics process ended with status -9' in errors
    assert 'Traceback' not in errors
