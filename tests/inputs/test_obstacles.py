# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a range sensor no longer sees, and what belongs to the body."""

import math

import pytest
from bench.parts.sight.ranges import box, livox
from tests.inputs.lone_robot import lone_robot
from tests.inputs.sensors import scan

from muster.core.floor.people import CREEP_SPEED
from muster.execution import locating
from muster.execution.skills import Twist2D


def look(robot, things, offset=False, down_deg=52, aside_deg=180):
    """A lidar in the head."""
    rays = 4000 * aside_deg // 180
    livox(offset=offset, rays=rays, view_deg=(aside_deg, -7, down_deg)).fit(robot, things)


@pytest.mark.parametrize('offset', [False, True])
@pytest.mark.parametrize(
    ('height', 'depth', 'down_deg'), [(0.45, 0.4, 52), (0.2, 0.1, 52), (0.4, 0.3, 25)]
)
def test_a_crate_below_the_field_of_view_stops_the_body(offset, height, depth, down_deg):
    with lone_robot() as robot:
        look(robot, things := [box(3, height, depth)], offset, down_deg)
        assert 2.5 < robot.walked(20) < 2.65
        assert robot.alerts['obstacle_hidden']
        things.clear()
        locating.trust_pose(robot.body, robot.executor)
        assert robot.walked(2) >= 2 * CREEP_SPEED - 0.01


@pytest.mark.parametrize('offset', [False, True])
@pytest.mark.parametrize('leaves_s', [1.0, 2.4, 3.5, 8.0])
def test_a_person_who_leaves_is_forgotten_with_their_feet(offset, leaves_s):
    with lone_robot() as robot:
        look(robot, things := [box(2, 1.7)], offset)
        assert robot.walked(leaves_s) < 1.61
        things.clear()
        assert robot.walked(6) > 2.5


def test_a_body_does_not_back_into_what_it_has_turned_away_from():
    with lone_robot() as robot:
        look(robot, [box(1.5, 1.0)], aside_deg=40)
        robot.wish = Twist2D(wz=math.pi / 4)
        robot.walked(4)
        robot.wish = Twist2D(-0.3)
        assert 1.0 < robot.walked(10) < 1.15


@pytest.mark.parametrize('metres', [0.35, -math.inf])
def test_a_load_does_not_stop_the_body_but_another_thing_does(metres):
    with lone_robot() as robot:
        robot.drivers['scan'] = lambda: scan(metres, degrees=30)
        assert robot.walked(2) == 0
        robot.drivers['is_holding'] = lambda: True
        assert robot.walked(6) == pytest.approx(6 * CREEP_SPEED, abs=0.15)
        robot.drivers['scan'] = lambda: scan(metres, 0.3, degrees=30)
        assert robot.walked(2) == 0


@pytest.mark.parametrize(
    ('metres', 'parts'), [(0.2, []), (-math.inf, []), (0.35, [((0, -0.2, -1), (0.4, 0.2, 1))])]
)
def test_its_own_hands_do_not_stop_the_body(metres, parts):
    with lone_robot(own_parts=parts) as robot:
        robot.drivers['scan'] = lambda: scan(metres, degrees=15)
        assert robot.walked(2) == pytest.approx(2 * CREEP_SPEED)


def test_a_narrow_thing_that_comes_too_near_stops_the_body():
    with lone_robot() as robot:
        robot.drivers['scan'] = scan
        assert robot.walks()
        robot.drivers['scan'] = lambda: scan(-math.inf, degrees=5)
        assert robot.walked(2) == 0
