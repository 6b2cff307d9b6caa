# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body that moves against its commands is stopped, and no other is."""

import cmath
import math
import random
from collections import deque

import pytest
from tests.plane import pose

from muster.execution.motion_direction import DirectionCheck
from muster.execution.skills import Twist2D

from .body import STANDS
from .robot import Robot

PERIOD_S = 0.05
COMMANDS = Twist2D(0.5), Twist2D(0.0, -0.25), Twist2D(wz=0.5), Twist2D(0.5, 0.2, -0.6)


def stopped_at(command, walk=lambda v: v, turn=1.0, lag_s=0.3, error=lambda now: 0j):
    """The body accelerates at 0.8 m/s^2. `error` is what pushes, sway and drift add to its
    place."""
    check, at, yaw, speed, rate = DirectionCheck(), 0j, 3.0, 0j, 0.0
    late = deque([pose(at, yaw)], maxlen=1 + round(lag_s / PERIOD_S))
    for tick in range(800):
        told = command(now := tick * PERIOD_S)
        check.update(told, late[0], now)
        if check.problem:
            return now
        change = walk(complex(told.vx, told.vy)) - speed
        speed += change * min(1.0, 0.8 * PERIOD_S / max(abs(change), 1e-9))
        rate += (turn * told.wz - rate) * 0.2
        at, yaw = at + speed * cmath.rect(PERIOD_S, yaw), yaw + rate * PERIOD_S
        late.append(pose(at + error(now), math.remainder(yaw, math.tau)))
    return math.inf


@pytest.mark.parametrize('gain', [1.0, 0.5])
@pytest.mark.parametrize(
    ('command', 'walk', 'turn'),
    [
        (Twist2D(wz=0.6), complex, -1),
        (Twist2D(0.4), lambda v: -v, 1),
        (Twist2D(0.4), lambda v: 1j * v, 1),
        (Twist2D(0.5, 0.25), complex.conjugate, 1),
    ],
)
def test_a_wrong_sign_or_axis_is_found_within_seconds(command, walk, turn, gain):
    assert stopped_at(lambda now: command, lambda v: gain * walk(v), gain * turn) <= 3.0


@pytest.mark.parametrize('gain', [1.0, 0.5, 0.0])
@pytest.mark.parametrize(
    'error',
    [
        lambda now: 0.06 * cmath.rect(1.0, 5.0 * now),
        lambda now: 0.04j * now,
        lambda now: 0.8 * (now // 5 + min(now % 5, 1.0)),
        lambda now: 3.0 * (now // 7),
        lambda now: complex(*(random.Random(now + n).gauss(0, 0.02) for n in (0, 99))),
    ],
    ids=['sway', 'drift', 'pushes', 'jumps', 'noise'],
)
def test_a_body_that_is_slow_blocked_or_disturbed_is_not_stopped(gain, error):
    for one in COMMANDS:
        assert (
            stopped_at(lambda _, one=one: one, lambda v: gain * v, gain, error=error) == math.inf
        )


@pytest.mark.parametrize('every_s', [0.3, 0.7, 1.0, 1.6, 2.5])
def test_a_body_that_reverses_late_is_not_stopped(every_s):
    def command(now):
        sign = (-1) ** int(now / every_s)
        return Twist2D(0.6 * sign, 0.2 * sign, sign)

    assert stopped_at(command, lag_s=0.8) == math.inf


def test_the_body_gets_no_command_until_it_is_stopped_and_released():
    robot = Robot()
    robot.drivers['odom'] = lambda: robot.senses.odometry.hear(pose(-robot.at), STANDS, robot.now)
    assert robot.walked(3) < 1.2
    assert robot.flaw and robot.alerts['driver_fault'].text == robot.flaw
    assert robot.walked(40) == 0 and robot.flaw
    offset = 2 * robot.at
    robot.drivers['odom'] = lambda: robot.senses.odometry.hear(
        pose(robot.at - offset), STANDS, robot.now
    )
    robot.controller.thaw()
    assert robot.walks() and not robot.alerts
