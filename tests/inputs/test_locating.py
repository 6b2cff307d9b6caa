# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When an operator may locate a robot, and what its senses vouch for."""

import pytest
from tests.inputs.lone_robot import lone_robot

from muster.execution import locating
from muster.execution.safeguards.operator_commands import CommandRefusedError


def test_a_robot_at_work_is_located_only_while_it_waits_for_that():
    with lone_robot() as robot:
        locating.allow_locating(robot.body, robot.executor)
        assert robot.walks()
        with pytest.raises(CommandRefusedError):
            locating.allow_locating(robot.body, robot.executor)
        robot.body.is_localising = True
        locating.allow_locating(robot.body, robot.executor)


def test_silent_odometry_proves_neither_a_stop_nor_a_pose():
    with lone_robot() as robot:
        assert robot.walks()
        del robot.drivers['odom']
        robot.walked(0.9)
        assert not robot.body.odometry.stop_doubt()
        robot.walked(4)
        assert robot.body.odometry.stop_doubt()
        locating.allow_confirming(robot.body)
        robot.walked(0.2)
        with pytest.raises(CommandRefusedError):
            locating.allow_confirming(robot.body)


@pytest.mark.parametrize(('age_s', 'shown'), [(0.5, b'jpeg'), (0.6, b'')])
def test_a_skill_gets_only_a_picture_that_shows_the_present(age_s, shown):
    with lone_robot() as robot:
        robot.body.hear_picture(b'jpeg', age_s)
        assert robot.body.view(robot.now).picture == shown


def test_a_release_is_finished_only_between_attempts_and_without_a_stop():
    with lone_robot() as robot:

        def finishes():
            return robot.controller.step(robot.now, robot.now).finishes_release

        assert robot.walks() and not finishes()
        robot.controller.freeze('stopped')
        assert not finishes() and not finishes()
        robot.controller.thaw()
        assert finishes()
