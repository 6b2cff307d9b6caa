# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Poses and readings reach the frame on the floor, whatever frame the odometry names."""

import math
from contextlib import contextmanager
from types import SimpleNamespace

import numpy as np
import pytest
from numpy.linalg import inv
from rclpy.serialization import serialize_message
from std_msgs.msg import Header
from tests.inputs.mounted_body import (
    CAMERA,
    FLOOR,
    HEAD,
    LIDAR,
    PELVIS,
    PERSON,
    MountedBody,
    frame,
    link,
)
from tests.inputs.ros_robot import bodies, laser_scan, ros_robot
from tf2_msgs.msg import TFMessage

from muster.core.types import ConfigurationError, Pose2D
from muster.doctor.robot_sight import RobotSight, read_mounts
from muster.execution.skills import Twist2D
from muster.models.vision.settings import CameraSource
from muster.ros.inference.camera_geometry import CameraGeometry
from muster.ros.skills.body_frame import BodyFrame
from muster.ros.skills.transform_tree import from_angles

pytestmark = pytest.mark.usefixtures('domain')

OPTICAL = CAMERA @ frame(roll=-math.pi / 2, yaw=-math.pi / 2)
ASIDE = frame(-0.2, 0.1, 1.0, math.pi, 0.3, 2.0)


def joined(origin):
    return 'map', 'camera_init', origin


RIGS = {
    'on the floor': {'mount': FLOOR, 'links': [joined(FLOOR)]},
    'base_link': {'mount': FLOOR, 'links': [joined(FLOOR)], 'child': 'base_link'},
    'head': {'mount': HEAD, 'links': [joined(HEAD)]},
    'upside down': {'mount': LIDAR, 'links': [joined(LIDAR)]},
    'pelvis': {'mount': PELVIS, 'origin': FLOOR, 'links': [joined(FLOOR)], 'child': 'pelvis'},
    'raised base': {'mount': PELVIS, 'links': [joined(PELVIS)], 'child': 'base_link'},
    'base on a platform': {'mount': FLOOR, 'links': [joined(PELVIS)], 'child': 'base_link'},
    'footprint': {
        'mount': ASIDE,
        'links': [joined(ASIDE), ('body', 'r1/base_footprint', inv(ASIDE))],
    },
    'camera with a base': {
        'mount': CAMERA,
        'origin': frame(z=1.267),
        'links': [joined(FLOOR), ('base_link', 'body', CAMERA)],
    },
    'team file': {'mount': LIDAR, 'links': [joined(FLOOR)], 'stated': LIDAR},
    'parameter': {
        'mount': LIDAR,
        'links': [joined(FLOOR)],
        'text': '0, 0, 1.265, 180deg, 0.051, 0',
    },
}
STOCK = 'head', 'upside down', 'footprint'


@contextmanager
def rigged(stated=None, text='', lidar=LIDAR, **rig):
    """A robot that has found its frames, and stands."""
    with ros_robot(required=['points'], mount=text) as robot:
        robot.body.frame.odometry_mount = stated
        wish, robot.wish = robot.wish, Twist2D()
        body = MountedBody(robot, **rig)
        body.lidar = lidar
        robot.walked(2.5)
        robot.wish = wish
        yield robot, body


@pytest.mark.parametrize(
    'rig', [pytest.param(one, marks=[pytest.mark.smoke] * (one in STOCK)) for one in RIGS]
)
def test_a_swaying_body_walks_over_the_floor_and_stops_before_a_person(rig):
    with rigged(**RIGS[rig], boxes=[PERSON], sway=0.04) as (robot, _):
        robot.body.forget()
        robot.walked(7)
        assert 1.0 < robot.at.real < PERSON[0][0] - 0.25
        assert not robot.flaw


@pytest.mark.parametrize('rig', RIGS)
def test_the_pose_is_that_of_the_floor_under_the_body(rig):
    with rigged(**RIGS[rig]) as (robot, _):
        robot.wish = Twist2D(0.3, 0.0, 0.5)
        robot.walked(2)
        robot.say('odom', robot.drivers['odom']())
        pose = robot.body.pose
    assert robot.yaw > 0.5
    assert (pose.x, pose.y, pose.yaw) == pytest.approx(
        (robot.at.real, robot.at.imag, robot.yaw), abs=1e-3
    )


def test_odometry_that_starts_upside_down_can_be_located():
    with rigged(mount=LIDAR, stated=LIDAR) as (robot, body):
        assert not robot.body.locator.locate(Pose2D(1.0, 0.0))
        robot.at, robot.yaw, robot.now = 0.1j, 0.2, robot.now + 0.1
        robot.say('odom', body.odometry())
        pose = robot.body.pose
    assert (pose.x, pose.y, pose.yaw) == pytest.approx((1.0, 0.1, 0.2))


@pytest.mark.parametrize(
    ('mount', 'child'),
    [(HEAD, 'body'), (LIDAR, 'body'), (PELVIS, 'pelvis'), (PELVIS, 'base_link')],
)
def test_a_robot_that_cannot_know_its_floor_stands_and_names_what_is_missing(mount, child):
    with rigged(mount=mount, links=[joined(FLOOR)], child=child) as (robot, _):
        assert robot.walked(2) == 0
        assert 'odometry_mount' in robot.flaw and 'base_footprint' in robot.flaw


UPRIGHT = frame(z=1.2)
"""A lidar that sees the floor only from 10 m on."""
WALLS = [((x, -9, 0), (x + 0.2, 9, 3)) for x in (-4, 4)]
WALLS += [((-9, y, 0), (9, y + 0.2, 3)) for y in (-4, 4)]
TABLE = (0.5, -2, 0), (3, 2, 0.75)


@pytest.mark.parametrize(
    ('z', 'child', 'lidar', 'boxes'),
    [
        (0.0, 'base_link', UPRIGHT, [((8, -9, 0), (8.2, 9, 3))]),
        (0.0, 'base_link', UPRIGHT @ frame(pitch=0.1), [*WALLS, ((2.5, -1, 0), (3, 1, 0.7))]),
        (0.0, 'base_link', LIDAR, [TABLE, ((-3, -2, 0), (-0.5, 2, 0.75))]),
        (1.5, 'base_link', UPRIGHT, WALLS),
        (1.5, 'pelvis', LIDAR, []),
        (0.6, 'pelvis', LIDAR, []),
    ],
    ids=['far floor', 'crate', 'tables', 'no floor', 'on a platform', 'in a pit'],
)
def test_a_height_that_is_guessed_wrongly_stops_the_robot(z, child, lidar, boxes):
    rig = {'mount': PELVIS, 'origin': frame(z=0.75 - z), 'links': [joined(FLOOR)]}
    with rigged(**rig, child=child, lidar=lidar, boxes=boxes) as (robot, _):
        assert robot.walked(2) == 0
        assert 'odometry_mount' in robot.flaw and 'base_footprint' in robot.flaw


@pytest.mark.parametrize(('height', 'metres'), [(0.25, 1.3), (0.4, 3.3), (1.2, 3.3)])
def test_a_base_on_the_floor_needs_no_mount_for_a_lidar_that_hardly_sees_the_floor(height, metres):
    """The lowest one has so few rays over the floor that its robot creeps."""
    with rigged(**RIGS['base_link'], lidar=frame(z=height), boxes=WALLS) as (robot, _):
        for _ in range(9):
            robot.walked(1)
            assert not robot.flaw
        assert robot.at.real > metres


@pytest.mark.parametrize(('height', 'walks'), [(0.3, True), (-0.4, False)])
def test_a_scanner_below_the_base_shows_that_this_is_not_on_the_floor(height, walks):
    links = [joined(FLOOR), ('base_link', 'laser', frame(z=height))]
    with ros_robot() as robot:
        MountedBody(robot, FLOOR, links=links, child='base_link')
        del robot.drivers['points']
        robot.drivers['scan'] = lambda: laser_scan(frame='laser')
        assert robot.walks() if walks else robot.stops(0) and 'odometry_mount' in robot.flaw


def test_a_base_that_has_walked_on_the_floor_is_not_lifted_by_a_drift_in_z():
    with rigged(**RIGS['base_link']) as (robot, body):
        del robot.drivers['points']
        for x, z in ((0.0, 0.0), (1.5, 0.0), (3.0, 0.6)):
            robot.at, body.origin, robot.now = complex(x), frame(z=-z), robot.now + 0.1
            robot.say('odom', body.odometry())
            assert robot.body.mount_of('base_link', robot.now) == pytest.approx(FLOOR)


def height_at(robot, body, x, z):
    """Of the odometry's frame, once the body is at a place with that frame raised by `z`."""
    robot.at, body.origin, robot.now = complex(x), frame(z=-z), robot.now + 0.1
    robot.say('odom', body.odometry())
    return robot.body.mount_of(body.child, robot.now)[2, 3]


@pytest.mark.parametrize('child', ['pelvis', 'base_link'])
@pytest.mark.parametrize('slope', [0.1, -0.1])
def test_a_pelvis_keeps_its_height_on_a_ramp_and_in_a_lift_but_may_crouch(child, slope):
    with rigged(**RIGS['pelvis'] | {'child': child}) as (robot, body):
        for x in np.arange(0.0, 16.0, 0.08):
            z = slope * np.clip(x - 1, 0, 14)
            assert height_at(robot, body, x, z) == pytest.approx(0.75, abs=0.04)
        assert height_at(robot, body, x, z - 0.3) == pytest.approx(0.45)
        for level_z in (z + 4, z - 4):
            assert height_at(robot, body, x, level_z) == pytest.approx(0.75)
            x += 0.4
            assert height_at(robot, body, x, level_z) == pytest.approx(0.75)


@pytest.mark.parametrize('child', ['pelvis', 'base_link'])
@pytest.mark.parametrize('z', [-0.75, 1.0, 4.0], ids=['odometry from zero', 'platform', 'storey'])
def test_the_feet_tell_the_height_wherever_the_robot_starts(child, z):
    feet = [(child, 'left_ankle_roll_link', frame(z=-0.71)), (child, 'r_sole', frame(z=-0.65))]
    links = [joined(FLOOR), *feet, ('map', 'footbridge', frame(z=-9))]
    with rigged(mount=PELVIS, origin=frame(z=-z), links=links, child=child) as (robot, body):
        assert robot.walks()
        assert height_at(robot, body, robot.at.real, z) == pytest.approx(0.75)


def test_a_reading_is_levelled_with_the_tilt_at_its_stamp():
    with rigged(**RIGS['upside down'], sway=0.1) as (robot, body):
        for behind_s in (0.0, 0.25, 0.55):
            mount = robot.body.mount_of('body', robot.now - behind_s)
            assert mount[2] == pytest.approx((body.torso(behind_s) @ LIDAR)[2], abs=0.005)


def test_a_neck_that_turns_counts_at_the_stamp_of_the_reading():
    with rigged(**RIGS['pelvis']) as (robot, _):
        for behind_s, yaw in ((0.2, 0.0), (0.0, 1.0)):
            neck = robot.stamped(link('pelvis', 'head', frame(z=0.5, yaw=yaw)), behind_s)
            robot.say('/r1/tf', TFMessage(transforms=[neck]))
        assert robot.body.mount_of('head', robot.now - 0.1) == pytest.approx(
            frame(z=1.25, yaw=0.5)
        )


def test_the_velocity_is_that_of_the_body():
    with rigged(**RIGS['footprint']) as (robot, body):
        robot.now += 0.1
        message = body.odometry()
        twist, back = message.twist.twist, ASIDE[:3, :3].T
        linear = back @ np.add((0.4, 0.1, 0.0), np.cross((0.0, 0.0, 0.5), ASIDE[:3, 3]))
        twist.linear.x, twist.linear.y, twist.linear.z = linear.tolist()
        twist.angular.x, twist.angular.y, twist.angular.z = (back @ (0.0, 0.0, 0.5)).tolist()
        robot.say('odom', message)
        found = robot.body.odometry.velocity
    assert (found.vx, found.vy, found.wz) == pytest.approx((0.4, 0.1, 0.5))


@pytest.mark.parametrize(('name', 'mount'), [('body', LIDAR), ('eye_optical', OPTICAL)])
def test_a_detection_in_a_frame_of_the_body_is_placed_on_the_floor(name, mount):
    links = [joined(LIDAR), ('body', 'eye_optical', inv(LIDAR) @ OPTICAL)]
    with rigged(mount=LIDAR, links=links) as (robot, _):
        message = robot.stamped(bodies(0.0, frame=name))
        at = message.poses[0].position
        at.x, at.y, at.z, _ = (inv(mount) @ (2.0, 1.0, 0.9, 1.0)).tolist()
        robot.say('neighbours', message)
        (seen,) = robot.body.view(robot.now).neighbours
    assert (seen.x, seen.y) == pytest.approx((2.0, 1.0))


def placed_camera(rig, has_floor):
    """Return the pose of a camera by its ladder, and the true one."""
    mount, child = RIGS[rig]['mount'], RIGS[rig].get('child', 'body')
    links = [*RIGS[rig]['links'], (child, 'eye_optical', inv(mount) @ OPTICAL)]
    links += [(child, 'left_foot', inv(mount) @ frame(z=0.04))] * has_floor
    with ros_robot() as robot:
        body = MountedBody(robot, **RIGS[rig] | {'links': links}, sway=0.05)
        source = CameraSource(topic='image', neighbours=('person',))
        camera = CameraGeometry(robot.node, 'people', source, lambda: robot.now)
        robot.say('/r1/tf_static', robot.drivers['/r1/tf_static']())
        for _ in range(5):
            robot.now += 0.11
            camera._on_odometry(serialize_message(body.odometry()))
        header = robot.stamped(Header(frame_id='eye_optical'), 0.15)
        picture = SimpleNamespace(header=header, taken_at=robot.now - 0.15, has_other_clock=False)
        found, torso = camera._to_base(picture)[0], body.torso(0.15)
    under_child = frame(*(torso @ mount)[:2, 3])
    return under_child @ found, torso @ OPTICAL


@pytest.mark.parametrize('rig', ['upside down', 'pelvis', 'base_link'])
def test_a_camera_is_placed_in_the_same_frame(rig):
    found, true = placed_camera(rig, has_floor=rig != 'base_link')
    assert found == pytest.approx(true, abs=0.005)


def test_a_camera_is_not_placed_by_the_z_of_a_pelvis_alone():
    with pytest.raises(ConfigurationError, match='odometry_mount'):
        placed_camera('pelvis', has_floor=False)


def test_another_node_learns_the_stated_floor_from_tf():
    with rigged(**RIGS['team file']) as (robot, _):
        assert robot.node.count_publishers('/r1/tf_static') == 1
    links = [joined(FLOOR), ('body', 'r1/stated_floor', inv(LIDAR))]
    with rigged(mount=LIDAR, links=links) as (robot, _):
        assert robot.body.mount_of('body', robot.now) == pytest.approx(LIDAR)


@pytest.mark.smoke
def test_a_mirrored_odometry_stops_the_body():
    with ros_robot() as robot:
        MountedBody(robot, LIDAR, links=[joined(FLOOR)])
        del robot.drivers['points']
        robot.wish = Twist2D(wz=0.5)
        robot.walked(10)
        assert 0.5 < robot.yaw < 1.5 and 'against its commands' in robot.flaw


@pytest.mark.parametrize(
    ('stated', 'is_well'),
    [
        (LIDAR, True),
        (frame(z=0.12) @ LIDAR, False),
        (frame(z=-0.6) @ LIDAR, False),
        (frame(z=0.6) @ LIDAR, False),
        (LIDAR @ frame(pitch=0.1), False),
        (LIDAR @ frame(pitch=0.8), False),
    ],
)
def test_the_doctor_finds_the_floor_in_a_cloud(stated, is_well):
    with rigged(**RIGS['upside down'], boxes=[PERSON]) as (robot, body):
        own = BodyFrame(robot.body.localisation, lambda: robot.now)
        sight = RobotSight(robot.node, '/r1', own, {'points': stated})
        robot.say('/r1/points', body.cloud())
        cloud, scan = sight.examine(('scan', 'points'))
    assert (cloud.is_well, scan.is_well) == (is_well, False)
    if is_well:
        (row,) = (one for one in cloud.detail.splitlines() if one.startswith('+0.0 m'))
        assert row.index('#') - row.index('>') == 16 and '.' in row


@pytest.mark.parametrize(
    ('stated', 'is_well'), [(frame(z=0.3), True), (frame(z=0.3, pitch=0.2), False), (None, False)]
)
def test_the_doctor_checks_that_a_scan_is_placed_and_stays_off_the_floor(stated, is_well):
    with ros_robot() as robot:
        sight = RobotSight(robot.node, '/r1', robot.body.frame, {'scan': stated})
        robot.say('/r1/scan', laser_scan(2.0, 2.0, 2.0, frame='laser'))
        (found,) = sight.examine()
    assert found.is_well == is_well == (not found.remedy)


def test_the_doctor_reads_the_mounts_of_its_robot_from_a_parameter_file(tmp_path):
    (file := tmp_path / 'parameters.yaml').write_text(
        '/**/skills: {ros__parameters: {points_mount: "0, 0, 1.2, 180deg, 0, 0"}}\n'
        'r1: {skills: {ros__parameters: {scan_mount: [0.1, 0, 0.3, 0, 0.2, 1]}}}\n'
    )
    assert read_mounts(file, 'r1')['scan'] == pytest.approx(from_angles(0.1, 0, 0.3, 0, 0.2, 1))
    assert list(read_mounts(file, 'r2')) == ['points']
