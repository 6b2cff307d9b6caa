# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's senses tell its executor about people."""

import pytest
from tests.inputs.lone_robot import lone_robot
from tests.traffic.floors import hall

from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D
from muster.runtime.files.world_file import World

pytestmark = pytest.mark.background


def tell(robot, name, *xs, age_s=0.0, **more):
    robot.say(name, robot.stamped([Pose2D(x, 0.0) for x in xs], age_s, **more))


def xs_of(poses):
    return sorted(at.x for at in poses)


def test_people_are_among_the_neighbours_once():
    with lone_robot(people=PeopleConfig()) as robot:
        tell(robot, 'people', 3.0, 3.2, 6.0)
        assert not robot.body.view(robot.now).senses_others
        tell(robot, 'neighbours', 2.9, 4.0)
        view = robot.body.view(robot.now)
        assert xs_of(view.people.poses) == [3.0, 3.2, 6.0]
        assert xs_of(view.neighbours) == [3.0, 3.2, 4.0, 6.0]


def test_a_person_is_placed_by_where_the_robot_was():
    with lone_robot(people=PeopleConfig()) as robot:
        assert robot.walked(2) > 0.9
        tell(robot, 'people', 4.0, is_relative=True, age_s=0.6)
        (person,) = robot.body.view(robot.now).people.poses
        assert person.x == pytest.approx(robot.at.real - 0.3 + 4.0, abs=0.06)


def test_the_age_of_a_driver_that_publishes_on_change_is_bounded():
    with lone_robot(people=PeopleConfig()) as robot:
        tell(robot, 'people', -9.0, age_s=0.2)
        robot.walked(8)
        assert robot.body.view(robot.now).people.age_s == pytest.approx(1.2)


def test_a_source_is_needed_for_as_long_as_an_area_has_a_separation():
    area = {'kind': 'slow', 'speed': 0.5, 'polygon': [[0, 1], [2, 1], [2, 2]]}
    areas = {'desks': area | {'people': {'separation_m': 1.0}}}
    with lone_robot() as robot:
        robot.walked(0.1)
        robot.body.follow_site(World.model_validate(hall(2, 1) | {'areas': areas}))
        assert 'no source' in robot.flaw
        robot.body.follow_site(World.model_validate(hall(2, 1)))
        assert not robot.flaw


def test_a_second_driver_on_the_topic_does_not_erase_the_people_of_the_first():
    with lone_robot(people=PeopleConfig()) as robot:
        tell(robot, 'people', 3.0, sender='front')
        tell(robot, 'people', sender='rear')
        assert xs_of(robot.body.view(robot.now).people.poses) == [3.0]
