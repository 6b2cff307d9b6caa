# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot process with a body as labs have it: plain odometry, a drifting gait, range sensors,
and other nodes on its `cmd_vel`."""

import math
import os
import signal
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
import rclpy
from geometry_msgs.msg import PoseWithCovarianceStamped, Twist
from lone_body import Body
from muster_msgs.msg import Stop, TaskRequest, TaskSpec
from muster_msgs.srv import OperateBody
from sensor_msgs.msg import LaserScan, PointCloud2, PointField
from test_signed_requests import key_file  # noqa: F401
from tests import forking

from muster.core.types import Pose2D
from muster.ros.base import qos
from muster.ros.bodies.node import BodyNode

pytestmark = [pytest.mark.ros, pytest.mark.slow]


class LabBody(Body):
    """Its odometry has a frame and a variance, and it moves by `drift` [m] in each period."""

    frame, variance, drift = 'odom', 0.0, 0.0
    ignores_zero = False

    def __init__(self, wire, frame='odom'):
        super().__init__(wire.node, 'r1', Pose2D(0.0, 0.0))
        self.frame, publish = frame, self._odometry.publish

        def stamped(message):
            message.header.frame_id, message.pose.covariance[0] = self.frame, self.variance
            self.pose = Pose2D(self.pose.x, self.pose.y + self.drift, self.pose.yaw)
            publish(message)

        self._odometry.publish = stamped

    def _move(self):
        while self.ignores_zero and len(self.commands) > 1 and self.commands[-1] == Twist():
            self.commands.pop()
        self._obeyed = min(self._obeyed, len(self.commands))
        super()._move()


def muster(wire, *words):
    """Run a command while the body goes on. Returns its exit status and its output."""
    command = [Path(sys.executable).with_name('muster'), *words, '--timeout', '30']
    with forking.Popen(
        command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    ) as process:
        wire.until(lambda: process.poll() is not None, f'the end of {words}')
        return process.returncode, process.stdout.read()


def alone(robots, *parameters):
    robots.only('r1')
    robots.start('r1', *(word for one in parameters for word in ('-p', one)))


def unfit(wire, reason):
    wire.until(lambda: 'r1' in wire.status and reason in wire.status['r1'].unfit_reason, reason)


def fit_at(wire, x, y):
    def is_there():
        status = wire.status.get('r1')
        return status and status.is_fit and math.hypot(status.x - x, status.y - y) < 0.05

    wire.until(is_there, f'a fit robot at {x}, {y}')


def go_east(wire):
    wire.until(lambda: wire.team and wire.requests.get_subscription_count(), 'a leader')
    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')])
    assert wire.ask(TaskRequest(request_id='east', spec=spec)).accepted


def test_plain_odometry_serves_once_an_operator_has_located_the_robot(wire, robots):
    body = LabBody(wire)
    alone(robots)
    unfit(wire, 'muster locate')
    for wrong, named in (('nowhere', 'nowhere'), ('50,0,0', 'bounds'), ('0,0,0@roof', 'roof')):
        status, said = muster(wire, 'locate', 'r1', wrong)
        assert status and named in said
    assert muster(wire, 'locate', 'r1', '3,0,180deg')[0] == 0
    fit_at(wire, 3, 0)
    go_east(wire)
    wire.until(lambda: wire.team.tasks_done, 'the walk')
    assert math.hypot(body.pose.x + 1, body.pose.y) < 0.15, 'east is a metre behind the origin'

    robots.kill('r1')
    body.pose = Pose2D(0.0, 0.0)
    robots.start('r1')
    fit_at(wire, 3, 0)

    body.pose = Pose2D(1.0, 0.0)
    unfit(wire, 'jumped')
    assert wire.stays(lambda: not wire.status['r1'].is_fit, 1.5)
    assert muster(wire, 'locate', 'r1', '--confirm')[0] == 0
    fit_at(wire, 2, 0)

    body.variance = 0.6**2
    unfit(wire, 'pose_limit_m')
    message = PoseWithCovarianceStamped()
    message.header.frame_id, message.pose.pose.position.y = 'map', 1.0
    publisher = wire.node.create_publisher(type(message), '/r1/initialpose', 1)
    wire.repeat(lambda: publisher.publish(message), lambda: wire.status['r1'].is_fit, 'a pose')
    fit_at(wire, 0, 1)

    robots.kill('r1')  # With a new driver, the odometry may have another origin.
    body.cut_sensors()
    wire.node.destroy_publisher(body._odometry)
    LabBody(wire)
    robots.start('r1')
    unfit(wire, 'muster locate')


def test_a_localiser_is_given_the_pose_and_must_take_it(wire, robots):
    body, heard = LabBody(wire, 'map'), []
    wire.node.create_subscription(PoseWithCovarianceStamped, '/r1/initialpose', heard.append, 1)
    alone(robots)
    fit_at(wire, 0, 0)
    assert muster(wire, 'locate', 'r1', 'east')[0], 'this localiser ignores the pose'
    assert [(one.header.frame_id, one.pose.pose.position.x) for one in heard] == [('map', 4.0)]
    wire.node.create_timer(0.1, lambda: heard[1:] and setattr(body, 'pose', Pose2D(2.0, 0.0)))
    assert muster(wire, 'locate', 'r1', 'middle')[0] == 0
    fit_at(wire, 2, 0)


def test_a_team_with_operators_takes_only_signed_poses(key_file, wire):  # noqa: F811
    LabBody(wire)
    unfit(wire, 'muster locate')
    client = wire.node.create_client(OperateBody, '/r1/operate_body')
    request = OperateBody.Request(request_id='alice/1', operation='locate', place='east')
    request.challenge = wire.call(client, request).challenge
    request.signature = bytes(64)
    assert request.challenge
    assert not wire.call(client, request).success
    publisher = wire.node.create_publisher(PoseWithCovarianceStamped, '/r1/initialpose', 1)
    wire.until(publisher.get_subscription_count, 'a listener')
    publisher.publish(PoseWithCovarianceStamped())
    assert wire.stays(lambda: not wire.status['r1'].is_fit, 1.5)
    assert muster(wire, 'locate', 'r1', 'middle')[0] == 0
    fit_at(wire, 2, 0)


def test_a_stop_reports_drift_a_second_commander_and_a_body_that_moves(wire, robots):
    body = LabBody(wire, 'map')
    alone(robots)
    fit_at(wire, 0, 0)
    body.drift = 0.003
    wire.until(lambda: any(one.linear.y < 0 for one in body.commands), 'a step back')
    assert wire.stays(lambda: abs(body.pose.y) < 0.3, 6)
    assert muster(wire, 'estop', 'r1')[0] == 0
    body.commands[:-1], body._obeyed = [], 0
    wire.until(lambda: 'drifted' in wire.warnings(), 'the alert')
    assert all(one == Twist() for one in body.commands[1:])

    publisher, turn = wire.node.create_publisher(Twist, '/r1/cmd_vel', 1), Twist()
    turn.angular.z = 1.0
    # muster's zeros have the body's period, so one could arrive just before each of its steps.
    body.ignores_zero = True
    wire.node.create_timer(0.005, lambda: publisher.publish(turn))
    wire.until(lambda: '/observer' in wire.warnings().get('second_commander', ''), 'the alert')
    wire.until(lambda: body.pose.yaw > 0.5, 'a body that obeys the second commander')
    status, said = muster(wire, 'estop', 'r1')
    assert status
    assert 'still moves' in said
    assert 'r1: stopped' not in said
    status, said = muster(wire, 'doctor', '--robot', 'r1')
    assert status
    assert '/observer' in said


def scan_of(metres):
    """Of a wall, with a beam that is invalid and one without a return at its ends."""
    ranges = [math.inf, *(metres / np.cos(np.arange(-20, 21) * 0.05)), math.nan]
    return LaserScan(angle_min=-1.05, angle_increment=0.05, range_max=10.0, ranges=ranges)


def cloud_of(metres):
    """From a sensor that hangs upside down, 1.2 m high: a wall, the floor and a beam."""
    aside, down = (x.ravel() for x in np.meshgrid(np.r_[-1:1:0.03], np.r_[0.05:2:0.05]))
    rays = np.column_stack((np.ones_like(aside), aside, down, np.zeros_like(aside)))
    ends = rays * np.minimum(metres, 1.2 / down)[:, np.newaxis]
    points = np.array([*ends, (0.5, 0, -1.0, 0)], '<f4')
    fields = [PointField(name=x, offset=4 * n, datatype=7, count=1) for n, x in enumerate('xyz')]
    shape = {'height': 1, 'width': len(points), 'point_step': 16, 'row_step': points.nbytes}
    message = PointCloud2(fields=fields, data=points.tobytes(), **shape)
    message.header.frame_id = 'lidar'
    return message


@pytest.mark.parametrize(('topic', 'reading'), [('scan', scan_of), ('points', cloud_of)])
def test_a_range_sensor_stops_the_body_and_must_not_fall_silent(wire, robots, topic, reading):
    body, wall = LabBody(wire, 'map'), [1.5]
    alone(robots, f'required_sensors:=[{topic}]', 'points_mount:=0, 0, 1.2, 180deg, 0, 0')
    unfit(wire, f'/r1/{topic}')
    publisher = wire.node.create_publisher(type(reading(1.0)), f'/r1/{topic}', qos.SENSORS)
    timer = wire.node.create_timer(0.05, lambda: publisher.publish(reading(wall[0] - body.pose.x)))
    go_east(wire)
    wire.until(lambda: body.pose.x > 1.0, 'a walk up to the obstacle')
    assert wire.stays(lambda: body.pose.x < 1.15, 2)
    wall[0] = 9.0
    wire.until(lambda: body.pose.x > 2.0, 'a walk on')
    timer.cancel()
    unfit(wire, f'/r1/{topic}')
    wire.until(lambda: not body.is_moving, 'the next step of the body', patience_s=1.0)
    assert wire.stays(lambda: not body.is_moving, 0.5)
    assert body.pose.x < 3.0


def test_a_fallen_robot_gets_up_only_when_an_operator_asks(wire, robots, tmp_path):
    paths = [str(Path(__file__).with_name('fake_makers')), os.environ.get('PYTHONPATH', '')]
    variables = {'STAND_IN_FOLDER': str(tmp_path), 'PYTHONPATH': os.pathsep.join(paths)}
    command = [sys.executable, '-m', 'muster.ros.bodies', 'booster_t1', '--robot', 'r1']
    command += ['--team', robots.team_file, '--ros-args', '-p', 'origin_is_start:=true']
    alone(robots)
    with subprocess.Popen(command, env=os.environ | variables) as node:
        try:
            fit_at(wire, 0, 0)
            assert muster(wire, 'get-up', 'r1')[0], 'it has not fallen'
            (tmp_path / 'fallen').touch()
            unfit(wire, 'fallen')
            assert muster(wire, 'estop', 'r1')[0] == 0
            assert muster(wire, 'get-up', 'r1')[0], 'it is stopped'
            assert muster(wire, 'estop', 'r1', '--release')[0] == 0
            unfit(wire, 'fallen')
            assert muster(wire, 'get-up', 'r1')[0] == 0
            fit_at(wire, 0, 0)
        finally:
            node.send_signal(signal.SIGTERM)


def test_large_clouds_are_taken_reliably_and_a_best_effort_driver_is_heard_too(wire, robots):
    def offered():
        found = wire.node.get_subscriptions_info_by_topic('/r1/points')
        return {one.qos_profile.reliability.name for one in found}

    LabBody(wire, 'map')
    alone(robots, 'required_sensors:=[points]', 'points_mount:=0, 0, 1.2, 180deg, 0, 0')
    cloud = cloud_of(9.0)
    cloud.data, cloud.width, cloud.row_step = cloud.data * 8, cloud.width * 8, cloud.row_step * 8
    assert len(cloud.data) > 300_000, 'as large as a cloud of FAST-LIO'
    publisher = wire.node.create_publisher(PointCloud2, '/r1/points', 20)
    wire.node.create_timer(0.1, lambda: publisher.publish(cloud))
    wire.until(lambda: offered() == {'RELIABLE'}, 'reliable subscriptions')
    fit_at(wire, 0, 0)
    assert wire.stays(lambda: wire.status['r1'].is_fit, 3)
    other = wire.node.create_publisher(PointCloud2, '/r1/points', qos.SENSORS)
    wire.until(lambda: offered() == {'RELIABLE', 'BEST_EFFORT'}, 'a subscription for each')
    wire.until(other.get_subscription_count, 'a match with the best-effort driver')
    assert wire.stays(lambda: wire.status['r1'].is_fit, 3), 'the large clouds still arrive'


@pytest.mark.parametrize('gives_pose', [True, False])
def test_a_body_node_leaves_the_pose_to_a_localiser(domain, request, gives_pose):
    rclpy.init()
    request.addfinalizer(rclpy.shutdown)
    node = BodyNode('r1', Pose2D(0.0, 0.0), 0.3, gives_pose=gives_pose)
    topics = {one.topic_name for one in node.publishers}
    node.destroy_node()
    assert topics & {'/r1/odom', '/r1/tf'} == ({'/r1/odom', '/r1/tf'} if gives_pose else set())
