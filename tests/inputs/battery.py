# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A battery whose readings fail."""

import math

from tests.inputs.lone_robot import lone_robot

from muster.execution.senses.battery import BatteryReading


def reads(robot, percentage, present=True):
    robot.drivers['battery'] = lambda: BatteryReading(percentage, present)


def never_heard(tmp_path):
    with lone_robot() as robot:
        assert robot.walks() and not robot.body.report('').is_battery_known
        robot.body.require(['battery'])
        assert robot.stops(0)


def silent(tmp_path):
    with lone_robot() as robot:
        robot.body.require(['battery'])
        reads(robot, 0.5)
        assert robot.walks()
        del robot.drivers['battery']
        assert robot.stops(60.1) and '50%' in robot.alerts['battery_unknown']


def stale(tmp_path):
    with lone_robot() as robot:
        reads(robot, 0.01)
        robot.walked(1)
        del robot.drivers['battery']
        assert robot.walked(70) == 0


def invalid(tmp_path):
    for wrong in (math.nan, -1.0, 255.0):
        with lone_robot() as robot:
            reads(robot, 0.01)
            robot.walked(1)
            reads(robot, wrong)
            assert robot.stops(0) and robot.alerts['battery_unknown']


def restarted(tmp_path):
    with lone_robot() as robot:
        reads(robot, 0.5)
        assert robot.walks()
        del robot.drivers['battery']
        robot.start()
        robot.body.require(['battery'])
        assert robot.stops(0)
        reads(robot, 0.5)
        assert robot.walks()


def contradictory(tmp_path):
    with lone_robot() as robot:
        reads(robot, 50.0)
        robot.walked(11)
        reads(robot, 1.0, present=False)
        assert robot.walks() and robot.stops(8.2)
