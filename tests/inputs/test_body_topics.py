# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The messages of a body's driver reach its senses."""

import math
from types import SimpleNamespace

import pytest
from std_msgs.msg import Bool
from tests.inputs.lone_robot import lone_robot

from muster.core.types import Pose2D

pytestmark = pytest.mark.background


@pytest.mark.parametrize(('gid', 'x'), [(b'first', 3.0), (b'restarted', 0.0)])
def test_a_saved_fix_holds_only_for_the_same_odometry_driver(tmp_path, gid, x):
    for publisher, locates in ((b'first', True), (gid, False)):
        with lone_robot(fix_file=tmp_path / 'located.json') as robot:
            found = [SimpleNamespace(endpoint_gid=publisher)]
            robot.node.get_publishers_info_by_topic = lambda topic, found=found: found
            robot.inputs.look = lambda *_: None
            robot.walked(0.1)
            if locates:
                assert not robot.body.locator.locate(Pose2D(3.0, 0.0))
    assert robot.body.pose.x == x


@pytest.mark.parametrize(('before', 'sigma_m'), [(0.0, 0.0), (0.04, math.inf)])
def test_a_covariance_that_turns_into_nan_has_diverged(before, sigma_m):
    with lone_robot() as robot:
        for variance in (before, math.nan):
            robot.now += 0.1
            robot.say('odom', robot.odometry(variance=variance))
        assert robot.body.odometry.sigma_m == sigma_m


@pytest.mark.parametrize('state', ['is_fallen', 'is_sitting', 'is_holding'])
def test_the_last_value_of_a_state_counts(state):
    with lone_robot() as robot:
        for value in (True, False):
            robot.say(state, Bool(data=value))
            assert getattr(robot.body.view(robot.now), state) is value
