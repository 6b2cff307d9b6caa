# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose camera ladder is briefly blind stands, keeps its task, and goes on."""

import itertools
from types import SimpleNamespace

import pytest
from geometry_msgs.msg import PoseArray
from muster_msgs.msg import BodyLimits
from tests.inputs.lone_robot import lone_robot

from muster.ros.skills.detections import CAMERA_GRACE_S
from muster.runtime.files.share import share_folder


@pytest.fixture
def robot():
    with lone_robot() as robot:
        clock = SimpleNamespace(now=lambda: SimpleNamespace(nanoseconds=round(robot.now * 1e9)))
        robot.node.get_clock = lambda: clock
        robot.inputs.expect_ladders(['head_people'], share_folder())
        yield robot


def run_ladder(robot, speed_factor=1.0, has_results=True):
    limits = BodyLimits(source='inference/head_people', speed_factor=speed_factor, reason='slow')
    nobody = PoseArray()
    nobody.header.frame_id = 'base_footprint'
    robot.drivers = {'odom': robot.odometry}
    if has_results:
        robot.drivers['neighbours'] = lambda: robot.stamped(nobody)
    robot.drivers['limits'] = lambda: limits


@pytest.mark.parametrize('is_frozen', [False, True])
def test_a_short_gap_keeps_the_attempt_and_stops_its_clock(robot, is_frozen):
    run_ladder(robot)
    assert robot.walks()
    attempt, clocks, step = robot.executor.execution, [], robot.step
    robot.step = lambda body: clocks.append(body.now_s) or step(body)
    run_ladder(robot, 0.0, has_results=False)
    if is_frozen:
        del robot.drivers['limits']
    assert robot.stops(2.6) and not robot.flaw
    assert 'no fresh results' in robot.alerts['sensor_failed']
    run_ladder(robot)
    assert robot.walks() and robot.executor.execution is attempt
    assert max(after - before for before, after in itertools.pairwise(clocks)) < 0.2


@pytest.mark.parametrize('has_results', [False, True])
def test_a_long_gap_makes_the_robot_unfit(robot, has_results):
    run_ladder(robot)
    assert robot.walks()
    run_ladder(robot, 0.0, has_results)
    robot.walked(CAMERA_GRACE_S + 3)
    assert robot.flaw and robot.executor.execution is None


def test_a_robot_is_unfit_until_its_first_result(robot):
    run_ladder(robot, has_results=False)
    assert robot.walked(1) == 0 and 'no fresh results' in robot.flaw


def test_another_limit_of_zero_makes_it_unfit_at_once(robot):
    run_ladder(robot)
    assert robot.walks()
    robot.say('limits', BodyLimits(source='inference/grasp', speed_factor=0.0, reason='no model'))
    assert robot.flaw == 'no model'
