# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A detection counts by the age of its picture, whatever clock has stamped it."""

import random

import pytest
from tests.inputs.detectors import DRIVERS, people
from tests.inputs.lone_robot import Reading, lone_robot

from muster.core.health.stamp_age import StampAge
from muster.core.types import Pose2D
from muster.execution.skills import Twist2D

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
                sent_s = robot.now - behind_s - network_s
                robot.say('neighbours', Reading(people(), sent_s - driver_s, sent_s))
                metres += robot.walked(0.1)
            return metres

        assert walked(20) > 9.5 and 'neighbours' in robot.alerts['input_unstamped']
        assert walked(5, driver_s=2.0) == 0 and walked(5) > 2
        assert walked(5, network_s=2.0) == 0


@pytest.mark.parametrize('stamp', [0, 5])
def test_a_driver_without_stamps_works_and_is_reported(stamp):
    with lone_robot() as robot:
        robot.body.require(['neighbours'])
        robot.drivers['neighbours'] = lambda: Reading(people(), stamp)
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
        robot.looks, box = True, (('box', Pose2D(0.0, 0.0)),)
        robot.drivers['sightings'] = lambda: robot.stamped(box, 2.0)
        robot.walked(5)
        assert robot.body.view(robot.now).sight is None
        robot.wish = Twist2D()
        robot.walked(3)
        assert robot.body.view(robot.now).sight.age_s == pytest.approx(2.0)
