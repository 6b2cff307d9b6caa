# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detectors of people, of objects and of a load in the gripper that fail."""

import math

from geometry_msgs.msg import Point, Pose, PoseArray
from muster_msgs.msg import SensedObject, SensedObjects
from std_msgs.msg import Bool
from tests.inputs.lone_robot import lone_robot

from muster.core.waits import Wait, WaitKind


def people(x=-9.0, frame=''):
    message = PoseArray(poses=[Pose(position=Point(x=x))])
    message.header.frame_id = frame
    return message


DRIVERS = {
    'neighbours': people,
    'objects': lambda: SensedObjects(objects=[SensedObject(name='box')]),
    'is_holding': Bool,
}
EMPTY = {'neighbours': PoseArray, 'objects': SensedObjects, 'is_holding': Bool}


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
    for message in (people(math.nan), people(frame='camera')):
        with lone_robot() as robot:
            sees_nothing(robot)
            robot.drivers['neighbours'] = people
            assert robot.walked(3) > 1.4
            robot.drivers['neighbours'] = lambda message=message: message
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
