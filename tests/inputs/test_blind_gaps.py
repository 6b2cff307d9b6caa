# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose camera ladder is briefly blind stands, keeps its task, and goes on."""

import itertools

import pytest
from tests.inputs.lone_robot import lone_robot

from muster.core.people_reading import PeopleReading
from muster.execution.senses.detections import CAMERA_GRACE_S
from muster.models.serving.ladder_file import LadderFile
from muster.runtime.files.share import find_config, share_folder
from muster.runtime.files.yaml_file import read_yaml

NOBODY = PeopleReading('head_people', (), (0j, 5 - 3j, 5 + 3j))


@pytest.fixture
def robot():
    file = read_yaml(find_config('head_people', 'ladders', share_folder()), LadderFile)
    with lone_robot() as robot:
        robot.body.expect_ladder(file.ladder, file.safe_speed_factor, file.max_age_s, True)
        yield robot


def run_ladder(robot, speed_factor=1.0, has_results=True):
    robot.drivers = {'odom': robot.odometry}
    if has_results:
        robot.drivers['camera'] = lambda: robot.stamped(NOBODY)
    robot.drivers['limits'] = lambda: ('inference/head_people', speed_factor, (), 'slow')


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
    robot.say('limits', ('inference/grasp', 0.0, (), 'no model'))
    assert robot.flaw == 'no model'
