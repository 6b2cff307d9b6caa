# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A source of people that fails, on a robot that must keep a separation."""

from tests.inputs.detectors import people
from tests.inputs.lone_robot import INVALID, lone_robot

from muster.core.floor.people import PeopleConfig

SEPARATED = PeopleConfig(separation_m=1.0, sight_m=20.0)


def tracks(robot):
    robot.drivers['people'] = lambda: robot.stamped(people())
    return robot.walks()


def never_heard(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        robot.drivers['neighbours'] = tuple
        assert robot.stops(0) and 'no source of them: publish /r1/people' in robot.flaw
        assert robot.flaw in robot.alerts['sensor_failed']
        assert tracks(robot) and not robot.alerts['sensor_failed']
    with lone_robot(people=PeopleConfig()) as robot:
        assert robot.walks() and robot.body.view(robot.now).people is None
        robot.body.require(['people'])
        assert robot.stops() and '/r1/people' in robot.alerts['sensor_failed']


def silent(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        assert tracks(robot)
        del robot.drivers['people']
        assert robot.stops() and 'no new valid data on /r1/people' in robot.flaw
        assert robot.body.view(robot.now).people is None and robot.alerts['sensor_failed']
        assert tracks(robot)


def stale(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        assert tracks(robot)
        last = robot.stamped(people())
        robot.drivers['people'] = lambda: last
        assert robot.stops() and robot.flaw


def invalid(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        assert tracks(robot)
        robot.drivers['people'] = lambda: INVALID
        robot.walked(0.5)
        sensed = robot.body.view(robot.now).people
        assert [at.x for at in sensed.poses] == [-9.0] and sensed.age_s > 0.45
        assert robot.stops() and robot.alerts['sensor_failed']


def restarted(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        assert tracks(robot)
        del robot.drivers['people']
        robot.start(people=SEPARATED)
        assert robot.stops(0) and tracks(robot)


def contradictory(tmp_path):
    with lone_robot(people=SEPARATED) as robot:
        robot.say('people', people(-9.0))
        robot.say('people', people(-5.0))
        robot.say('neighbours', ())
        view = robot.body.view(robot.now)
        assert [at.x for at in view.people.poses] == [at.x for at in view.neighbours] == [-5.0]
