# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A detection counts by the age of its picture, whatever clock has stamped it."""

import random

import pytest
from diagnostic_msgs.msg import DiagnosticStatus, KeyValue
from geometry_msgs.msg import Point, Pose, PoseArray
from muster_msgs.msg import BodyLimits, SensedObject, SensedObjects
from tests.inputs.detectors import DRIVERS, people
from tests.inputs.lone_robot import lone_robot
from tiny_detector import write_picture_ladder

from muster.core.health.stamp_age import StampAge
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.execution.skills import Twist2D
from muster.ros.base.people_readings import copy_for_programs, reading_to_msg

CLOCKS = {'own': 0.0, 'behind': 90.0, 'ahead': -3600.0}


@pytest.mark.parametrize('clock', CLOCKS)
@pytest.mark.parametrize('topic', ['neighbours', 'objects'])
def test_a_queue_before_a_detector_stops_the_robot(topic, clock):
    with lone_robot() as robot:
        robot.drivers[topic] = lambda: robot.stamped(DRIVERS[topic](), CLOCKS[clock])
        assert robot.walked(4) > 1.9
        assert (topic in robot.alerts.get('input_unstamped', '')) == (clock != 'own')
        working, since = robot.drivers[topic], robot.now
        robot.drivers[topic] = lambda: robot.stamped(
            DRIVERS[topic](), CLOCKS[clock] + (robot.now - since) / 2
        )
        assert robot.stops(2.2) and robot.walked(20) == 0
        assert 'too old' in robot.alerts['sensor_failed']
        robot.drivers[topic] = working
        assert robot.walks() and not robot.alerts['sensor_failed']


@pytest.mark.parametrize(('behind_s', 'share'), [(0.9, 1.0), (2.0, 0.5), (4.0, 0.25), (9.0, 0.25)])
def test_a_steady_delay_or_a_clock_that_is_behind_slows_the_robot(behind_s, share):
    """Stamps cannot tell the two apart. Such a driver works, until its delay grows."""
    with lone_robot() as robot:
        robot.drivers['neighbours'] = lambda: robot.stamped(people(), behind_s)
        robot.walked(1)
        assert robot.walked(20) == pytest.approx(10 * share, abs=0.1)
        assert ('neighbours' in robot.alerts.get('input_unstamped', '')) == (share < 1)
        robot.drivers['neighbours'] = lambda: robot.stamped(people(), behind_s + 0.7)
        assert robot.stops()


@pytest.mark.parametrize(
    ('delay_s', 'jitter_s', 'clock'), [(1.2, 0.0, 'own'), (1.2, 1.0, 'own'), (6.0, 0.1, 'behind')]
)
def test_a_detector_of_objects_that_takes_longer_only_slows_the_robot(delay_s, jitter_s, clock):
    draw = random.Random(1)
    with lone_robot() as robot:

        def detect(delay_s, jitter_s=0.0):
            robot.drivers['objects'] = lambda: robot.stamped(
                DRIVERS['objects'](), CLOCKS[clock] + delay_s + jitter_s * draw.random()
            )

        detect(0.2)
        assert robot.walked(4) > 1.9
        detect(delay_s, jitter_s)
        assert all(robot.walked(0.5) > 0.05 for _ in range(20))
        assert robot.walked(4) < 1.8 and not robot.alerts.get('sensor_failed')


@pytest.mark.parametrize('behind_s', [3.0, 90.0, -5.0])
def test_the_time_of_sending_tells_a_computers_clock_from_a_delay(behind_s):
    with lone_robot() as robot:

        def walked(seconds, driver_s=0.1, network_s=0.0):
            metres = 0.0
            for _ in range(10 * seconds):
                sent_ns = round(1e9 * (robot.now - behind_s - network_s))
                message = robot.stamped(people(), behind_s + network_s + driver_s)
                for callback, _ in robot.node.listeners['neighbours']:
                    callback(message, {'source_timestamp': sent_ns})
                metres += robot.walked(0.1)
            return metres

        assert walked(20) > 9.5 and 'neighbours' in robot.alerts['input_unstamped']
        assert walked(5, driver_s=2.0) == 0 and walked(5) > 2
        assert walked(5, network_s=2.0) == 0


@pytest.mark.parametrize('stamp', [0, 5])
def test_a_driver_without_stamps_works_and_is_reported(stamp):
    with lone_robot() as robot:
        robot.body.require(['neighbours'])
        message = people()
        message.header.stamp.sec = stamp
        robot.drivers['neighbours'] = lambda: message
        assert robot.walked(20) > 9.5 and 'neighbours' in robot.alerts['input_unstamped']


def test_a_detector_may_share_the_clock_of_the_odometry():
    with lone_robot() as robot:
        robot.drivers['odom'] = lambda: robot.stamped(robot.odometry(), 3.0)
        robot.drivers['neighbours'] = lambda: robot.stamped(people(), 3.2)
        assert robot.walked(20) > 9.5 and not any(robot.alerts.values())


def test_another_clock_may_drift_for_a_month_and_restart():
    age = StampAge()
    stamps = [(1e6 + 0.9999 * now, now) for now in range(0, 30 * 86400, 600)]
    stamps += [(n + 1.0, 30 * 86400 + n) for n in range(5)]
    assert max(age.age_s(stamp, now, 2e9 + now) for stamp, now in stamps) < 0.1


def test_a_late_sighting_counts_only_where_the_robot_still_stands():
    with lone_robot() as robot:
        robot.body.look(True)
        box = SensedObjects(objects=[SensedObject(name='box')])
        robot.drivers['sightings'] = lambda: robot.stamped(box, 2.0)
        robot.walked(5)
        assert robot.body.view(robot.now).sight is None
        robot.wish = Twist2D()
        robot.walked(3)
        assert robot.body.view(robot.now).sight.age_s == pytest.approx(2.0)


@pytest.fixture
def camera_robot(tmp_path):
    camera = {'topic': 'image', 'neighbours': ['person'], 'max_age_s': 3.0}
    write_picture_ladder(tmp_path, camera=camera)
    with lone_robot() as robot:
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
    robot.say('neighbours', nobody(robot, 1.2))
    assert robot.walked(10) == pytest.approx(0.5 * (3.0 - 1.2), abs=0.06)


def test_an_inference_node_that_cannot_notice_a_frozen_picture_raises_a_doubt(camera_robot):
    robot = camera_robot
    robot.walked(1)
    assert not list(robot.body.detections.doubts())
    robot.drivers['neighbours'] = lambda: nobody(robot, 0.0)
    assert robot.walked(2) > 0.9
    assert any('frozen' in one for one in robot.body.detections.doubts())


def test_a_person_is_placed_by_where_the_robot_was_and_beside_those_of_a_driver(camera_robot):
    robot = camera_robot
    robot.drivers['neighbours'] = lambda: nobody(robot, 0.0)
    assert robot.walked(4) > 1.9
    robot.say('neighbours', robot.stamped(people(5.0, 'base_footprint'), 2.0))
    assert not robot.body.view(robot.now).senses_others  # It sees neither robots nor behind it.
    robot.say('neighbours', robot.stamped(people(-9.0)))
    seen = sorted(one.x for one in robot.body.view(robot.now).neighbours)
    assert seen == pytest.approx([-9.0, robot.at.real - 1.0 + 5.0], abs=0.06)
    assert robot.stops()  # The team file requires that driver.


def test_a_person_who_leaves_the_picture_at_its_side_is_remembered(camera_robot):
    robot = camera_robot
    robot.wish, message = Twist2D(), nobody(robot, 0.0)
    message.poses = [Pose(position=Point(x=x, y=y)) for x, y in ((1.0, 0.8), (2.0, 0.0))]
    robot.walked(1)
    robot.say('neighbours', robot.stamped(message))
    robot.drivers['neighbours'] = lambda: nobody(robot, 0.0)

    def known_after(seconds):
        robot.walked(seconds)
        return [(one.x, one.y) for one in robot.body.view(robot.now).neighbours]

    assert known_after(10) == [(1.0, 0.8)]  # The camera shows that the other one has gone.
    assert known_after(6) == []
    robot.say('neighbours', robot.stamped(message))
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


def reading(robot, ladder, *xs):
    people = tuple(SeenPerson(complex(x)) for x in xs)
    seen = PeopleReading(ladder, people, (0j, 5 - 3j, 5 + 3j))
    return reading_to_msg(seen, robot.stamped(PoseArray()).header.stamp)


def known(robot):
    return sorted(one.x for one in robot.body.view(robot.now).neighbours)


def test_two_cameras_cannot_overwrite_each_others_people(tmp_path):
    write_picture_ladder(tmp_path, camera={'topic': 'image', 'neighbours': ['person']})
    text = (tmp_path / 'people.yaml').read_text()
    (tmp_path / 'chest.yaml').write_text(text.replace('ladder: people', 'ladder: chest'))
    with lone_robot() as robot:
        robot.inputs.expect_ladders(['people.yaml', 'chest.yaml'], tmp_path)
        robot.wish = Twist2D()
        for _ in range(10):
            robot.walked(0.1)
            robot.say('people_readings', reading(robot, 'people', 3.0))
            robot.say('people_readings', reading(robot, 'chest'))
            robot.say('neighbours', nobody(robot, 0.0))
        assert known(robot) == [3.0] and not robot.inputs.flaw


def test_a_driver_in_the_frame_of_the_camera_is_not_taken_for_it(camera_robot):
    robot = camera_robot
    robot.wish = Twist2D()
    robot.drivers['people_readings'] = lambda: reading(robot, 'people', 3.0)
    robot.drivers['neighbours'] = lambda: robot.stamped(people(-2.0, 'base_footprint'))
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
