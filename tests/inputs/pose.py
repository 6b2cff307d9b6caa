# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's pose that fails."""

import math
import re

from tests.inputs.lone_robot import lone_robot
from tests.inputs.teams import Team

from muster.core.types import Pose2D, separation


def never_heard(tmp_path):
    with lone_robot() as robot:
        driver = robot.drivers.pop('odom')
        assert robot.stops(0)
        robot.drivers['odom'] = driver
        assert robot.walks()


def silent(tmp_path):
    for offset in (0, -3):
        with lone_robot() as robot:
            assert robot.walks()
            del robot.drivers['odom']
            assert robot.stops()
            robot.drivers['odom'] = lambda offset=offset: robot.odometry(offset)
            assert robot.stops(0.1) if offset else robot.walks()


def stale(tmp_path):
    with lone_robot() as robot:
        assert robot.walks()
        last = robot.odometry()
        robot.drivers['odom'] = lambda: last
        assert robot.stops()


def invalid(tmp_path):
    for wrong in ((math.nan, 0.01), (0, math.nan), (0, math.inf), (0, 0.6**2)):
        with lone_robot() as robot:
            robot.drivers['odom'] = lambda: robot.odometry(variance=0.01)
            assert robot.walks()
            robot.drivers['odom'] = lambda wrong=wrong: robot.odometry(*wrong)
            assert robot.stops()


def restarted(tmp_path):
    for metres in (0.7, 3):  # The first is still on floor that begins at its start.
        _power_cut_resets_odometry(tmp_path, metres)


def _power_cut_resets_odometry(tmp_path, metres):
    team = Team(tmp_path)
    body = team.robots['r0'].body
    team.submit('p0_2', robot='r0')
    team.until(lambda: body.pose.y > metres, 20)

    def reset():
        body.pose = Pose2D(body.pose.x, body.pose.y)
        body.odometry.offset = -complex(body.pose.x, body.pose.y)
        body.odometry.read(body.pose, 0.0)

    team.restart(*team.robots, meanwhile=reset)
    stood_at = body.pose
    team.restart(*team.robots)
    assert body.unfit_reason and team.alerts['pose_doubted'].startswith('r0:')
    assert body.pose == stood_at and not team.ended()
    body.locate()
    team.until_all_done(30)
    assert separation(body.pose, team.world.pose_of('p0_2')) < 0.25
    assert not team.alerts['pose_doubted']


def contradictory(tmp_path):
    with lone_robot() as robot:
        assert robot.walks()
        robot.drivers['odom'] = lambda: robot.odometry(3j * (int(robot.now) % 2))
        assert robot.stops()
    for squads in (1, 2):
        team = Team(tmp_path, squads)
        team.carry('r1', 2, 0)
        team.robots['r2'].body.odometry.offset = 2j
        team.wait(2)
        team.restart(*team.robots)
        team.crosses()
        assert re.findall(r'(r\d):', team.alerts['pose_doubted']) == ['r1', 'r2']
