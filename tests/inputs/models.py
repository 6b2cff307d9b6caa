# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A ladder that limits the body's speed, and whose inference node fails."""

import math
from contextlib import contextmanager

import pytest
from tests.inputs.lone_robot import lone_robot


@contextmanager
def guarded(safe=0.0):
    with lone_robot() as robot:
        robot.body.expect_ladder('people', safe)
        yield robot


def says(robot, factor, source='inference/people'):
    robot.drivers['limits'] = lambda: (source, factor)


def never_heard(tmp_path):
    with guarded(safe=0.5) as robot:
        assert robot.walked(14) == pytest.approx(3.5)
        assert 'people' in robot.alerts['model_silent']
        says(robot, 1.0)
        assert robot.walks() and not robot.alerts['model_silent']


def silent(tmp_path):
    with guarded() as robot:
        says(robot, 1.0)
        assert robot.walks()
        del robot.drivers['limits']
        assert robot.stops(3.1) and robot.flaw and robot.alerts['model_silent']


def stale(tmp_path):
    for source in ('inference/people', 'inference/undeclared'):
        with guarded(safe=0.5) as robot:
            says(robot, 0.0, source)
            robot.walked(1)
            del robot.drivers['limits']
            assert robot.stops(0)


def invalid(tmp_path):
    with guarded(safe=0.5) as robot:
        says(robot, math.nan)
        assert robot.stops(0)


def restarted(tmp_path):
    with guarded() as robot:
        says(robot, 1.0)
        assert robot.walks()
        del robot.drivers['limits']
        robot.start()
        robot.body.expect_ladder('people', 0.0)
        assert robot.stops(0)


def contradictory(tmp_path):
    with guarded() as robot:
        says(robot, 0.2, 'thermostat')
        robot.walked(0.1)
        says(robot, 1.0)
        assert robot.walked(2) == pytest.approx(0.2)
