# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The messages of a body's driver reach its senses."""

import itertools
import math
from types import SimpleNamespace
from unittest import mock

import pytest
from muster_msgs.msg import BodyLimits
from sensor_msgs.msg import BatteryState, PointField
from std_msgs.msg import Bool, String
from tests.inputs.ros_robot import laser_scan, point_cloud, ros_robot

from muster.core.types import ConfigurationError, Pose2D
from muster.ros.base import qos
from muster.ros.base.publisher_check import PublisherCheck

pytestmark = pytest.mark.usefixtures('domain')


@pytest.mark.parametrize(('gid', 'x'), [(b'first', 3.0), (b'restarted', 0.0)])
def test_a_saved_fix_holds_only_for_the_same_odometry_driver(tmp_path, gid, x):
    for publisher, locates in ((b'first', True), (gid, False)):
        with ros_robot(fix_file=tmp_path / 'located.json') as robot:
            found = [SimpleNamespace(endpoint_gid=publisher)]
            robot.node.get_publishers_info_by_topic = lambda topic, found=found: found
            robot.walked(0.1)
            if locates:
                assert not robot.body.locator.locate(Pose2D(3.0, 0.0))
    assert robot.body.pose.x == x


@pytest.mark.parametrize(('before', 'sigma_m'), [(0.0, 0.0), (0.04, math.inf)])
def test_a_covariance_that_turns_into_nan_has_diverged(before, sigma_m):
    with ros_robot() as robot:
        for variance in (before, math.nan):
            robot.now += 0.1
            robot.say('odom', robot.odometry(variance=variance))
        assert robot.body.odometry.sigma_m == sigma_m


@pytest.mark.parametrize('state', ['is_fallen', 'is_sitting', 'is_holding'])
def test_the_last_value_of_a_state_counts(state):
    with ros_robot() as robot:
        for value in (True, False):
            robot.say(state, Bool(data=value))
            assert getattr(robot.body.view(robot.now), state) is value


def test_the_charge_and_the_limits_reach_the_report():
    with ros_robot() as robot:
        robot.say('battery', BatteryState(percentage=0.5, present=True))
        robot.say(
            'limits', BodyLimits(source='arm', speed_factor=0.25, lost_capabilities=['lift'])
        )
        report = robot.body.report('')
    assert (report.battery, report.speed_factor, report.lost_capabilities) == (
        0.5,
        0.25,
        ('lift',),
    )


def test_the_level_reaches_the_pose():
    with ros_robot(levels=['ground']) as robot:
        robot.say('level', String(data='ground'))
        assert robot.body.pose.level == 'ground'


def test_a_pose_that_is_not_finite_counts_as_silence():
    with ros_robot() as robot:
        assert robot.walks()
        robot.drivers['odom'] = lambda: robot.odometry(math.nan)
        assert robot.stops()


@pytest.mark.parametrize(('safe', 'metres'), [(0.5, 0.5), ('slow', 0.0)])
def test_the_safe_speed_is_read_from_the_ladder_file(tmp_path, safe, metres):
    (tmp_path / 'people.yaml').write_text(
        f'{{ladder: people, period_s: 0.2, deadline_s: 0.2, safe_speed_factor: {safe}, '
        'rungs: [{name: full, model: people.py}]}'
    )
    with ros_robot() as robot:
        robot.inputs.expect_ladders(['people.yaml'], tmp_path)
        assert robot.walked(2) == pytest.approx(metres)
        assert ('safe_speed_factor' in robot.flaw) == (not metres)


def test_a_scanner_in_an_unknown_frame_stops_the_robot():
    with ros_robot() as robot:
        robot.drivers['scan'] = lambda: laser_scan(frame='laser')
        assert robot.stops(0) and '/r1/scan' in robot.alerts['sensor_ignored']


@pytest.mark.parametrize('value', [None, math.nan, 0.0, -math.inf])
def test_a_cloud_without_a_valid_point_counts_as_silence(value):
    bad = point_cloud([] if value is None else [(value,) * 3] * 9)
    with ros_robot() as robot:
        robot.drivers['points'] = point_cloud
        assert robot.walks()
        robot.drivers['points'] = lambda: bad
        assert robot.stops() and robot.alerts['sensor_failed']
        robot.drivers['points'] = point_cloud
        assert robot.walks()


def test_a_sensor_that_has_worked_is_required_by_the_next_process(tmp_path):
    with ros_robot(folder=tmp_path) as robot:
        robot.drivers['scan'] = laser_scan
        assert robot.walks()
        del robot.drivers['scan']
        robot.start(folder=tmp_path)
        assert robot.stops(0) and str(tmp_path) in robot.alerts['sensor_failed']
        robot.drivers['scan'] = lambda: laser_scan(math.inf, degrees=15)
        assert robot.walks()


def test_each_sensor_on_a_topic_is_required_by_the_next_process(tmp_path):
    def clouds(*frames):
        messages = [point_cloud() for _ in frames]
        for message, frame in zip(messages, frames, strict=True):
            message.header.frame_id = frame
        robot.drivers['points'] = itertools.cycle(messages).__next__

    options = {'folder': tmp_path, 'mount': '0, 0, 0.3, 0, 0, 0'}
    with ros_robot(**options) as robot:
        clouds('lidar', 'camera')
        assert robot.walks()
        robot.start(**options)
        clouds('camera')
        assert robot.stops(0) and "'lidar'" in robot.flaw
        clouds('lidar', 'camera')
        assert robot.walks()


@pytest.mark.parametrize('is_named', [True, False], ids=['Kilted', 'Humble'])
def test_each_driver_in_one_frame_is_required_also_by_the_next_process(tmp_path, is_named):
    def clouds(*names):
        def send():
            for name in names:
                message, info = point_cloud(), {'source_timestamp': 0}
                if is_named:
                    info['publisher_gid'] = {'data': name.encode()}
                else:
                    message.fields.append(PointField(name=name))
                robot.say('points', message, info)

        robot.drivers['clouds'] = send

    with ros_robot(folder=tmp_path) as robot:
        clouds('lidar', 'camera')
        assert robot.walks()
        clouds('camera')
        assert robot.stops() and robot.alerts['sensor_failed']
        robot.start(folder=tmp_path)
        assert robot.stops(0) and str(tmp_path) in robot.flaw
        clouds('lidar', 'camera')
        assert robot.walks()


def test_a_silent_scanner_is_not_hidden_by_one_in_its_frame_where_ros_names_neither():
    with ros_robot() as robot:
        for name in 'ab':
            robot.node.create_publisher(type(laser_scan()), 'scan', 1)
            robot.drivers[name] = lambda: robot.say('scan', laser_scan())
        assert robot.walks() and robot.walks()
        del robot.drivers['a']
        assert robot.stops(1.5) and '/r1/scan' in robot.alerts['sensor_failed']
        robot.body.forget()
        assert robot.walks()


def test_a_cloud_that_two_subscriptions_deliver_counts_once():
    with ros_robot() as robot:
        for profile in (qos.SENSORS, qos.COMMANDS):
            robot.node.create_publisher(type(point_cloud()), 'points', profile)
        assert not PublisherCheck(robot.node).problems()
        robot.drivers['points'] = lambda: robot.stamped(point_cloud())
        with mock.patch.object(robot.body.ranges, 'hear', wraps=robot.body.ranges.hear) as hear:
            assert robot.walks() and hear.call_count == 20


def test_points_are_placed_by_the_mount_and_own_parts_are_left_out():
    with ros_robot(mount='0.5, 0, 1.2, 0, 0, 90deg', own_parts=['0, 0, 0, 1, 1.5, 2']) as robot:
        robot.say('points', point_cloud([(1, 0, 0), (2, 0, -0.2), (3, 0, -1.2)]))
        assert list(robot.body.view(robot.now).ranges.points) == [pytest.approx(0.5 + 2j)]


def test_an_empty_cloud_can_mean_free_floor():
    with ros_robot(required=['points'], points_may_be_empty=True) as robot:
        robot.drivers['points'] = lambda: point_cloud([])
        assert robot.walks()


@pytest.mark.parametrize('text', ['hands', '0, 0, 1', '1, 1, 1, 0, 0, 0'])
def test_a_wrong_box_is_refused(text):
    with pytest.raises(ConfigurationError, match='own_parts'), ros_robot(own_parts=[text]):
        pass
