# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""States of the body, whose last value counts however old it is."""

from tests.inputs.lone_robot import lone_robot


def never_heard(tmp_path):
    with lone_robot() as robot:
        assert robot.walks() and robot.body.posture.is_upright


def silent(tmp_path):
    with lone_robot() as robot:
        robot.say('is_fallen', True)
        assert robot.stops(0)


def stale(tmp_path):
    with lone_robot() as robot:
        robot.say('is_sitting', True)
        robot.walked(10)
        assert not robot.body.posture.is_upright


def invalid(tmp_path):
    with lone_robot(levels=['ground']) as robot:
        robot.say('level', 'roof')
        assert robot.stops(0) and 'roof' in robot.flaw


def restarted(tmp_path):
    with lone_robot() as robot:
        robot.drivers['is_fallen'] = lambda: True
        assert robot.stops(0)
        robot.start()
        assert robot.stops(0)


def contradictory(tmp_path):
    with lone_robot() as robot:
        for is_fallen in (True, False):
            robot.say('is_fallen', is_fallen)
            assert robot.walks() != is_fallen
