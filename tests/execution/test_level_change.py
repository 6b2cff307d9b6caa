# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a robot takes itself to be after a lift ride, and after an operator has located it."""

import math

import numpy as np
import pytest
from pytest import approx

from muster.core.types import Pose2D
from muster.execution.level_change import LevelChange
from muster.execution.senses.inputs import Setup
from muster.execution.senses.locator import Locator
from muster.execution.senses.senses import Senses
from muster.execution.skills import Twist2D
from muster.runtime.files.occupancy import encode_map
from muster.runtime.files.world_file import World

CELLS = np.full((40, 100), 255, np.uint8)
CELLS[0] = 0
WORLD = World.model_validate(
    {
        'name': 'w',
        'bounds': [-2, -2, 8, 2],
        'levels': {'L1': {}, 'L2': {'elevation': 3}},
        'places': {
            'low': {'x': 0, 'y': 0},
            'hall': {'x': 3, 'y': 0},
            'high': {'x': 5, 'y': 0, 'level': 'L2'},
            'lobby': {'x': 2, 'y': 0, 'level': 'L2'},
        },
        'lanes': [['low', 'hall'], ['high', 'lobby']],
        'lifts': {'lift': {'places': ['low', 'high']}},
        'maps': [encode_map(CELLS, 0.1, (-2, -2, 0), 'L2')],
    }
)
"""The shaft lies 5 m further east on the upper level's map."""


class Localiser(Locator):
    has_localiser = True

    def _pass_on(self, pose):
        self.given.append(pose)


class Rider:
    """It stands in the cabin, 0.2 m from its middle, and serves its own maps."""

    def __init__(self, has_localiser=False, saved=None):
        self.now, self.reading, self.asked = 0.0, Pose2D(0.2, 0.0), []
        self.senses = Senses(Setup(*[lambda: self.now] * 3), 'L1', tuple(WORLD.levels))
        self.locator = (Localiser if has_localiser else Locator)(lambda: self.now, saved)
        self.senses.locator, self.locator.given = self.locator, []
        self.change = LevelChange(self.senses, self if has_localiser else None)
        self.wait(0.25)

    def connect(self):
        return True

    def load(self, grid, on_loaded):
        self.asked.append(on_loaded)

    def wait(self, seconds, *details):
        for _ in range(round(seconds * 4)):
            self.now += 0.25
            self.senses.hear_odometry(Twist2D(), self.now, self.reading, *details)
            self.change.step()

    @property
    def pose(self):
        return self.senses.odometry.pose


def test_plain_odometry_goes_on_from_the_cabin_once_it_has_settled():
    robot = Rider()
    robot.change.begin('L2', WORLD)
    robot.wait(1.25)
    assert robot.senses.is_localising
    robot.wait(0.25)
    assert not robot.senses.is_localising and robot.pose == Pose2D(5.2, 0.0, 0.0, 'L2')


@pytest.mark.parametrize('x', [5.2, 4.4])
def test_odometry_that_is_in_the_cabin_already_needs_no_fix(x):
    robot = Rider()
    robot.reading = Pose2D(x, 0.0)
    robot.wait(0.25)
    robot.change.begin('L2', WORLD)
    assert not robot.senses.is_localising


def test_the_map_and_then_the_pose_are_asked_for_until_they_are_taken():
    robot = Rider(has_localiser=True)
    robot.change.begin('L2', WORLD)
    robot.wait(3.25)
    assert len(robot.asked) == 1
    robot.wait(0.25)
    assert len(robot.asked) == 2 and not robot.locator.given
    robot.asked[0]()
    robot.wait(3.5)
    assert robot.locator.given == [Pose2D(5.2, 0.0, 0.0, 'L2')] * 2
    for x, yaw, is_taken in ((4.85, 0, False), (5.2, 0.35, False), (4.95, 0.25, True)):
        robot.reading = Pose2D(x, 0.0, yaw)
        robot.wait(1.5)
        assert robot.senses.is_localising != is_taken
    assert not robot.senses.flaw(1.0, 0.0)


@pytest.mark.parametrize('is_loaded', [False, True])
def test_a_robot_that_is_not_localised_in_time_is_unfit_until_it_is_located(is_loaded):
    robot = Rider(has_localiser=True)
    robot.change.begin('L2', WORLD)
    robot.wait(1)
    if is_loaded:
        robot.asked[0]()
    robot.wait(29)
    assert robot.senses.is_localising and not robot.senses.flaw(1.0, 0.0)
    robot.wait(0.25)
    assert not robot.senses.is_localising and 'muster locate' in robot.senses.flaw(1.0, 0.0)
    assert ('map server' in robot.senses.lost) != is_loaded
    robot.senses.trust_pose()
    assert not (robot.senses.flaw(1.0, 0.0) or robot.senses.is_localising)


def test_a_level_without_a_map_asks_for_none():
    robot = Rider(has_localiser=True)
    robot.change.begin('L1', WORLD)
    robot.wait(1)
    assert not (robot.senses.is_localising or robot.asked or robot.locator.given)


def test_a_fix_turns_and_shifts_the_odometry_and_only_later_drift_counts():
    robot = Rider()
    robot.wait(0.25, 0.16)
    assert robot.senses.odometry.sigma_m == approx(0.4)
    assert not robot.locator.locate(Pose2D(3.0, 1.0, math.pi / 2, 'L1'))
    robot.reading = Pose2D(1.2, 0.0)
    robot.wait(0.25, 0.25)
    assert (robot.pose.x, robot.pose.y, robot.pose.yaw) == approx((3, 2, math.pi / 2))
    assert robot.senses.odometry.sigma_m == approx(0.3)


@pytest.mark.parametrize(
    ('silent_s', 'moved_m', 'is_kept'), [(1.75, 5, True), (5, 1, True), (2, 1.1, False)]
)
def test_a_fix_ends_when_the_odometry_was_restarted(silent_s, moved_m, is_kept):
    robot = Rider()
    robot.locator.locate(Pose2D(3.2, 0.0))
    robot.now, robot.reading = robot.now + silent_s, Pose2D(0.2, moved_m)
    robot.wait(0.25)
    assert robot.pose.x == approx(3.2 if is_kept else 0.2)


@pytest.mark.parametrize(('silent_s', 'is_refused'), [(2, False), (2.25, True)])
def test_a_robot_without_current_odometry_cannot_be_located(silent_s, is_refused):
    robot = Rider()
    robot.now += silent_s
    assert bool(robot.locator.locate(Pose2D(3.0, 0.0))) == is_refused


def test_odometry_outside_the_map_counts_only_with_a_fix_for_its_frame():
    robot = Rider()
    robot.wait(2, 0.0, 'odom', 'no transform')
    assert 'no transform' in robot.senses.flaw(1.0, 0.0)
    robot.locator.locate(Pose2D(3.0, 0.0))
    robot.wait(0.25, 0.0, 'odom', 'no transform')
    assert robot.pose.x == approx(3.0) and not robot.senses.flaw(1.0, 0.0)
    robot.wait(0.25)
    assert robot.pose.x == 0.2


def test_the_next_process_has_the_fix_and_its_level():
    robot = Rider()
    robot.locator.locate(Pose2D(3.0, 0.0, 0.0, 'L1'))
    robot.senses.hear_level('L2')
    restarted = Rider(saved=robot.locator.fix)
    assert (restarted.pose.x, restarted.pose.level) == (approx(3.0), 'L2')
    restarted.senses.hear_level('L1')
    restarted.wait(0.25)
    assert restarted.pose.level == 'L1'
