# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The messages of detectors and of camera ladders reach the senses."""

import math

import pytest
from diagnostic_msgs.msg import DiagnosticStatus, KeyValue
from geometry_msgs.msg import Point, Pose, PoseArray
from muster_msgs.msg import BodyLimits, SensedObject, SensedObjects
from tests.inputs.people import SEPARATED
from tests.inputs.ros_robot import bodies, ros_robot
from tiny_detector import write_picture_ladder

from muster.core.floor.people import PeopleConfig
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.types import Pose2D
from muster.execution.skills import HELD, Twist2D
from muster.ros.base.people_readings import copy_for_programs, reading_to_msg

pytestmark = pytest.mark.usefixtures('domain')
UNPLACED = {'not finite': bodies(math.nan), 'unknown frame': bodies(-9.0, frame='camera')}


def tell(robot, topic, *xs, frame='', age_s=0.0):
    robot.say(topic, robot.stamped(bodies(*xs, frame=frame), age_s))


def xs_of(poses):
    return sorted(at.x for at in poses)


@pytest.mark.parametrize('why', UNPLACED)
def test_a_neighbour_who_cannot_be_placed_counts_as_silence(why):
    with ros_robot() as robot:
        robot.drivers['neighbours'] = bodies
        robot.walked(2.5)
        robot.drivers['neighbours'] = lambda: bodies(-9.0)
        assert robot.walked(3) > 1.4
        robot.drivers['neighbours'] = lambda: UNPLACED[why]
        assert robot.stops() and '/r1/neighbours' in robot.alerts['sensor_failed']


@pytest.mark.parametrize('why', UNPLACED)
def test_a_person_who_cannot_be_placed_counts_as_silence(why):
    with ros_robot(people=SEPARATED) as robot:
        robot.drivers['people'] = lambda: robot.stamped(bodies(-9.0))
        assert robot.walks()
        robot.drivers['people'] = lambda: UNPLACED[why]
        robot.walked(0.5)
        sensed = robot.body.view(robot.now).people
        assert xs_of(sensed.poses) == [-9.0] and sensed.age_s > 0.45
        assert robot.stops() and robot.alerts['sensor_failed']


def test_a_message_brings_its_stamp_and_the_time_of_sending():
    """Only the second shows that the sender's clock is 90 s behind."""
    with ros_robot(people=PeopleConfig()) as robot:
        info = {'source_timestamp': round(1e9 * (robot.now - 90))}
        robot.say('people', robot.stamped(bodies(3.0), 90.4), info)
        assert robot.body.view(robot.now).people.age_s == pytest.approx(0.4)


def test_objects_come_with_their_level_and_whether_they_are_held():
    told = {'box@upper': 1.0, 'crate@roof': 2.0, f'{HELD}tote': 3.0, 'lost': math.nan}
    objects = [SensedObject(name=name, x=x) for name, x in told.items()]
    with ros_robot(levels=['upper']) as robot:
        robot.say('objects', SensedObjects(objects=objects))
        view = robot.body.view(robot.now)
    assert view.held == ('tote',) and view.objects == {
        'box': Pose2D(1.0, 0.0, 0.0, 'upper'),
        'crate@roof': Pose2D(2.0, 0.0),
        'tote': Pose2D(3.0, 0.0),
    }


def test_sightings_are_subscribed_to_only_while_a_skill_looks():
    box = SensedObjects(objects=[SensedObject(name='box', x=2.0)])
    with ros_robot() as robot:
        for robot.looks in (False, True, False):
            robot.walked(0.1)
            robot.say('sightings', robot.stamped(box, 0.3))
            sight = robot.body.view(robot.now).sight
            assert (sight is not None) == robot.looks
            if robot.looks:
                assert sight.things == (('box', Pose2D(2.0, 0.0)),)
                assert sight.age_s == pytest.approx(0.3)


def test_without_the_section_the_topic_is_read_as_neighbours():
    with ros_robot() as robot:
        tell(robot, 'people', 3.0)
        view = robot.body.view(robot.now)
        assert view.people is None and xs_of(view.neighbours) == [3.0]


def test_a_camera_is_a_source_and_the_oldest_source_sets_the_age(tmp_path):
    camera = {'topic': 'image', 'neighbours': ['person'], 'max_age_s': 3.0}
    write_picture_ladder(tmp_path, camera=camera)
    with ros_robot(people=SEPARATED) as robot:
        robot.inputs.expect_ladders(['people.yaml'], tmp_path)
        robot.drivers['limits'] = lambda: BodyLimits(source='inference/people', speed_factor=1.0)
        robot.wish = Twist2D()
        robot.walked(2)
        assert robot.body.view(robot.now).people is None
        robot.say('people_readings', reading(robot, 'people', 4.0, 5.0, age_s=0.8))
        robot.walked(0.5)
        sensed = robot.body.view(robot.now).people
        assert xs_of(sensed.poses) == [4.0, 5.0] and not robot.flaw
        assert sensed.age_s == pytest.approx(1.3)
        tell(robot, 'people', 4.1, -2.0, frame='base_footprint', age_s=0.1)
        sensed = robot.body.view(robot.now).people
        assert xs_of(sensed.poses) == [-2.0, 4.1, 5.0] and sensed.age_s == pytest.approx(1.3)


def test_drivers_on_one_topic_are_told_apart_by_their_publishers():
    with ros_robot(people=PeopleConfig()) as robot:
        for gid, poses in ((b'front', [Pose(position=Point(x=3.0))]), (b'rear', [])):
            info = {'source_timestamp': 0, 'publisher_gid': {'data': gid}}
            robot.say('people', robot.stamped(PoseArray(poses=poses)), info)
        assert xs_of(robot.body.view(robot.now).people.poses) == [3.0]


@pytest.fixture
def camera_robot(tmp_path):
    camera = {'topic': 'image', 'neighbours': ['person'], 'max_age_s': 3.0}
    write_picture_ladder(tmp_path, camera=camera)
    with ros_robot() as robot:
        robot.body.require(['neighbours'])
        robot.inputs.expect_ladders(['people.yaml'], tmp_path)
        robot.drivers['limits'] = lambda: BodyLimits(source='inference/people', speed_factor=1.0)
        yield robot


def nobody(robot, age_s):
    message = PoseArray()
    message.header.frame_id = 'base_footprint'
    return robot.stamped(message, age_s)


def test_a_robot_walks_for_as_long_as_its_cameras_picture_counts(camera_robot):
    robot = camera_robot
    assert robot.walked(1) == 0
    robot.say('people_readings', reading(robot, 'people', age_s=1.2))
    assert robot.walked(10) == pytest.approx(0.5 * (3.0 - 1.2), abs=0.06)


def test_a_person_is_placed_by_where_the_robot_was_and_beside_those_of_a_driver(camera_robot):
    robot = camera_robot
    robot.drivers['people_readings'] = lambda: reading(robot, 'people')
    assert robot.walked(4) > 1.9
    robot.say('people_readings', reading(robot, 'people', 5.0, age_s=2.0))
    assert not robot.body.view(robot.now).senses_others  # It sees neither robots nor behind it.
    robot.say('neighbours', robot.stamped(bodies(-9.0)))
    seen = sorted(one.x for one in robot.body.view(robot.now).neighbours)
    assert seen == pytest.approx([-9.0, robot.at.real - 1.0 + 5.0], abs=0.06)
    assert robot.stops()  # The team file requires that driver.


def test_a_person_who_leaves_the_picture_at_its_side_is_remembered(camera_robot):
    robot = camera_robot
    robot.wish, people = Twist2D(), (1.0 + 0.8j, 2.0)
    robot.walked(1)
    robot.say('people_readings', reading(robot, 'people', *people))
    robot.drivers['people_readings'] = lambda: reading(robot, 'people')

    def known_after(seconds):
        robot.walked(seconds)
        return [(one.x, one.y) for one in robot.body.view(robot.now).neighbours]

    assert known_after(10) == [(1.0, 0.8)]  # The camera shows that the other one has gone.
    assert known_after(6) == []
    robot.say('people_readings', reading(robot, 'people', *people))
    robot.yaw = 0.7
    assert known_after(1) == [(2.0, 0.0)]


def test_a_cameras_problem_becomes_an_alert(camera_robot):
    robot, problem = camera_robot, KeyValue(key='camera_problem', value='wrong topic')
    robot.say('ladders', DiagnosticStatus(name='people', values=[problem]))
    robot.walked(13)
    assert 'wrong topic' in robot.alerts['camera_failed']
    robot.say('ladders', DiagnosticStatus(name='people'))
    robot.walked(1)
    assert not robot.alerts['camera_failed']


def reading(robot, ladder, *xs, age_s=0.0):
    people = tuple(SeenPerson(complex(x)) for x in xs)
    seen = PeopleReading(ladder, people, (0j, 5 - 3j, 5 + 3j))
    return reading_to_msg(seen, robot.stamped(PoseArray(), age_s).header.stamp)


def known(robot):
    return sorted(one.x for one in robot.body.view(robot.now).neighbours)


def test_two_cameras_cannot_overwrite_each_others_people(tmp_path):
    write_picture_ladder(tmp_path, camera={'topic': 'image', 'neighbours': ['person']})
    text = (tmp_path / 'people.yaml').read_text()
    (tmp_path / 'chest.yaml').write_text(text.replace('ladder: people', 'ladder: chest'))
    with ros_robot() as robot:
        robot.inputs.expect_ladders(['people.yaml', 'chest.yaml'], tmp_path)
        robot.wish = Twist2D()
        for _ in range(10):
            robot.walked(0.1)
            robot.say('people_readings', reading(robot, 'people', 3.0))
            robot.say('people_readings', reading(robot, 'chest'))
            robot.say('neighbours', nobody(robot, 0.0))
        assert known(robot) == [3.0] and not robot.body.setting_problem


def test_a_driver_in_the_frame_of_the_camera_is_not_taken_for_it(camera_robot):
    robot = camera_robot
    robot.wish = Twist2D()
    robot.drivers['people_readings'] = lambda: reading(robot, 'people', 3.0)
    robot.drivers['neighbours'] = lambda: robot.stamped(bodies(-2.0, frame='base_footprint'))
    robot.walked(2)
    assert known(robot) == [-2.0, 3.0] and robot.body.view(robot.now).senses_others
    del robot.drivers['people_readings']
    robot.wish = Twist2D(0.5)
    assert robot.stops(3.2) and 'camera' in robot.alerts['sensor_failed']


def test_the_copy_of_a_reading_for_programs_is_not_taken_for_a_driver(camera_robot):
    robot, seen = camera_robot, PeopleReading('people', (SeenPerson(-2 + 0j),))
    robot.drivers['people_readings'] = lambda: reading(robot, 'people')
    assert robot.walks()
    stamp = robot.stamped(PoseArray()).header.stamp
    robot.say('neighbours', copy_for_programs(seen, stamp, 'base_footprint'))
    assert known(robot) == [] and not robot.body.view(robot.now).senses_others
    assert robot.walked(4) > 1.9  # No driver is now expected to go on.
