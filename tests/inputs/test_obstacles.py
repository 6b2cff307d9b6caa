# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a range sensor no longer sees, and what belongs to the body."""

import itertools
import math

import numpy as np
import pytest
from tests.inputs.lone_robot import lone_robot
from tests.inputs.sensors import WALL, cloud, scan

from muster.execution import locating
from muster.execution.skills import Twist2D

MOUNTS = [0.0, 1.2]


def box(x, height, depth=0.3):
    axes = np.arange(x, x + depth, 0.1), np.arange(-0.3, 0.31, 0.1), np.arange(height, 0.15, -0.1)
    return list(itertools.product(*axes))


def look(robot, things, mount, down_deg=52, aside_deg=180):
    """A lidar in the head."""

    def read():
        x, y, z = np.array([*things, *((9 + x, y, z) for x, y, z in WALL)]).T
        at = (x + 1j * y - robot.at) * np.exp(-1j * robot.yaw)
        is_seen = np.degrees(np.arctan2(1.2 - z, abs(at))) <= down_deg
        is_seen &= abs(np.angle(at, deg=True)) <= aside_deg
        seen = np.column_stack((at.real, at.imag, z - mount))[is_seen]
        return cloud([*seen, (20, 0, 1)])

    robot.drivers['points'] = read


@pytest.mark.parametrize('mount', MOUNTS)
@pytest.mark.parametrize(
    ('height', 'depth', 'down_deg'), [(0.45, 0.4, 52), (0.2, 0.1, 52), (0.4, 0.3, 25)]
)
def test_a_crate_below_the_field_of_view_stops_the_body(mount, height, depth, down_deg):
    with lone_robot(mount_m=mount) as robot:
        look(robot, things := box(3, height, depth), mount, down_deg)
        assert 2.5 < robot.walked(14) < 2.65
        assert robot.alerts['obstacle_hidden']
        things.clear()
        locating.trust_pose(robot.body, robot.executor)
        assert robot.walks()


@pytest.mark.parametrize('mount', MOUNTS)
@pytest.mark.parametrize('leaves_s', [1.0, 2.4, 3.5, 8.0])
def test_a_person_who_leaves_is_forgotten_with_their_feet(mount, leaves_s):
    with lone_robot(mount_m=mount) as robot:
        look(robot, things := box(2, 1.7), mount)
        assert robot.walked(leaves_s) < 1.61
        things.clear()
        assert robot.walked(6) > 2.5


def test_a_body_does_not_back_into_what_it_has_turned_away_from():
    with lone_robot() as robot:
        look(robot, box(1.5, 1.0), 0.0, aside_deg=40)
        robot.wish = Twist2D(wz=math.pi / 4)
        robot.walked(4)
        robot.wish = Twist2D(-0.3)
        assert 1.0 < robot.walked(8) < 1.15


@pytest.mark.parametrize('metres', [0.35, -math.inf])
def test_a_load_does_not_stop_the_body_but_another_thing_does(metres):
    with lone_robot() as robot:
        robot.drivers['scan'] = lambda: scan(metres, degrees=30)
        assert robot.walked(2) == 0
        robot.drivers['is_holding'] = lambda: True
        assert robot.walked(6) > 2.8
        robot.drivers['scan'] = lambda: scan(metres, 0.3, degrees=30)
        assert robot.walked(2) == 0


@pytest.mark.parametrize(
    ('metres', 'parts'), [(0.2, []), (-math.inf, []), (0.35, [((0, -0.2, -1), (0.4, 0.2, 1))])]
)
def test_its_own_hands_do_not_stop_the_body(metres, parts):
    with lone_robot(own_parts=parts) as robot:
        robot.drivers['scan'] = lambda: scan(metres, degrees=15)
        assert robot.walks()


def test_a_narrow_thing_that_comes_too_near_stops_the_body():
    with lone_robot() as robot:
        robot.drivers['scan'] = scan
        assert robot.walks()
        robot.drivers['scan'] = lambda: scan(-math.inf, degrees=5)
        assert robot.walked(2) == 0
