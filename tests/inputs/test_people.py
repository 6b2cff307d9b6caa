# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot on ROS tells its executor about people."""

import pytest
from geometry_msgs.msg import Point, Pose, PoseArray
from muster_msgs.msg import BodyLimits
from tests.inputs.lone_robot import lone_robot
from tests.inputs.people import SEPARATED
from tests.traffic.floors import hall
from tiny_detector import write_picture_ladder

from muster.core.floor.people import PeopleConfig
from muster.execution.skills import Twist2D
from muster.runtime.files.world_file import World

pytestmark = pytest.mark.background


def tell(robot, topic, *xs, frame='', age_s=0.0):
    message = PoseArray(poses=[Pose(position=Point(x=x)) for x in xs])
    message.header.frame_id = frame
    robot.say(topic, robot.stamped(message, age_s))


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


def test_without_the_section_the_topic_is_read_only_as_a_named_sensor():
    with lone_robot() as robot:
        tell(robot, 'people', 3.0)
        assert not robot.body.view(robot.now).neighbours
        robot.body.require(['people'])
        tell(robot, 'people', 3.0)
        view = robot.body.view(robot.now)
        assert view.people is None and xs_of(view.neighbours) == [3.0]


def test_a_person_is_placed_by_where_the_robot_was():
    with lone_robot(people=PeopleConfig()) as robot:
        assert robot.walked(2) > 0.9
        tell(robot, 'people', 4.0, frame='base_footprint', age_s=0.6)
        (person,) = robot.body.view(robot.now).people.poses
        assert person.x == pytest.approx(robot.at.real - 0.3 + 4.0, abs=0.06)


def test_the_age_of_a_driver_that_publishes_on_change_is_bounded():
    with lone_robot(people=PeopleConfig()) as robot:
        tell(robot, 'people', -9.0, age_s=0.2)
        robot.walked(8)
        assert robot.body.view(robot.now).people.age_s == pytest.approx(1.2)


def test_a_camera_is_a_source_and_the_oldest_source_sets_the_age(tmp_path):
    camera = {'topic': 'image', 'neighbours': ['person'], 'max_age_s': 3.0}
    write_picture_ladder(tmp_path, camera=camera)
    with lone_robot(people=SEPARATED) as robot:
        robot.inputs.expect_ladders(['people.yaml'], tmp_path)
        robot.drivers['limits'] = lambda: BodyLimits(source='inference/people', speed_factor=1.0)
        robot.wish = Twist2D()
        robot.walked(2)
        assert robot.body.view(robot.now).people is None
        tell(robot, 'neighbours', 4.0, 5.0, frame='base_footprint', age_s=0.8)
        robot.walked(0.5)
        sensed = robot.body.view(robot.now).people
        assert xs_of(sensed.poses) == [4.0, 5.0] and not robot.flaw
        assert sensed.age_s == pytest.approx(1.3)
        tell(robot, 'people', 4.1, -2.0, frame='base_footprint', age_s=0.1)
        sensed = robot.body.view(robot.now).people
        assert xs_of(sensed.poses) == [-2.0, 4.1, 5.0] and sensed.age_s == pytest.approx(1.3)


def test_a_source_is_needed_for_as_long_as_an_area_has_a_separation():
    area = {'kind': 'slow', 'speed': 0.5, 'polygon': [[0, 1], [2, 1], [2, 2]]}
    areas = {'desks': area | {'people': {'separation_m': 1.0}}}
    with lone_robot() as robot:
        robot.walked(0.1)
        robot.inputs.expect_people(None, World.model_validate(hall(2, 1) | {'areas': areas}))
        assert 'no source' in robot.flaw
        robot.inputs.expect_people(None, World.model_validate(hall(2, 1)))
        assert not robot.flaw


def test_a_second_driver_on_the_topic_does_not_erase_the_people_of_the_first():
    with lone_robot(people=PeopleConfig()) as robot:
        ((hear, _),) = robot.node.listeners['people']
        for gid, poses in ((b'front', [Pose(position=Point(x=3.0))]), (b'rear', [])):
            info = {'source_timestamp': 0, 'publisher_gid': {'data': gid}}
            hear(robot.stamped(PoseArray(poses=poses)), info)
        assert xs_of(robot.body.view(robot.now).people.poses) == [3.0]
