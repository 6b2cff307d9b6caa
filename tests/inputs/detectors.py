# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detectors of people, of objects and of a load in the gripper that fail."""

from tests.inputs.lone_robot import INVALID, lone_robot

from muster.core.types import Pose2D
from muster.core.waits import Wait, WaitKind


def people(x=-9.0):
    return (Pose2D(x, 0.0),)


DRIVERS = {'neighbours': people, 'objects': lambda: {'box': Pose2D(0.0, 0.0)}, 'is_holding': bool}
EMPTY = {'neighbours': tuple, 'objects': dict, 'is_holding': bool}


def sees_nothing(robot, topic='neighbours'):
    """Show that a driver is periodic."""
    robot.drivers[topic] = EMPTY[topic]
    robot.walked(2.5)


def never_heard(tmp_path):
    for topic in DRIVERS:
        with lone_robot() as robot:
            assert robot.walks()
            robot.body.require([topic])
            assert robot.stops(0) and f'/r1/{topic}' in robot.alerts['sensor_failed']


def silent(tmp_path):
    for topic, driver in DRIVERS.items():
        with lone_robot() as robot:
            sees_nothing(robot, topic)
            robot.drivers[topic] = driver
            assert robot.walked(3) > 1.4
            del robot.drivers[topic]
            robot.walked(1.1)
            assert robot.walked(1) == 0 and not robot.flaw
            assert robot.executor.wait == Wait(WaitKind.INPUT, topic)
            assert robot.stops(0) and robot.flaw
            assert f'/r1/{topic}' in robot.alerts['sensor_failed']
            view = robot.body.view(robot.now)
            assert not (view.neighbours or view.objects)
            robot.drivers[topic] = driver
            assert robot.walks() and not robot.alerts['sensor_failed']


def stale(tmp_path):
    with lone_robot() as robot:
        sees_nothing(robot)
        robot.drivers['neighbours'] = lambda: robot.stamped(people())
        assert robot.walked(3) > 1.4
        last = robot.stamped(people())
        robot.drivers['neighbours'] = lambda: last
        assert robot.stops()


def invalid(tmp_path):
    with lone_robot() as robot:
        sees_nothing(robot)
        robot.drivers['neighbours'] = people
        assert robot.walked(3) > 1.4
        robot.drivers['neighbours'] = lambda: INVALID
        assert robot.stops() and robot.alerts['sensor_failed']


def restarted(tmp_path):
    with lone_robot() as robot:
        robot.drivers |= DRIVERS
        assert robot.walks()
        del robot.drivers['neighbours']
        robot.start()
        robot.body.require(DRIVERS)
        assert robot.stops(0)
        robot.drivers |= DRIVERS
        assert robot.walks()


def contradictory(tmp_path):
    with lone_robot() as robot:
        for x in (-9.0, -5.0):
            robot.say('neighbours', people(x))
        assert [at.x for at in robot.body.view(robot.now).neighbours] == [-5.0]
