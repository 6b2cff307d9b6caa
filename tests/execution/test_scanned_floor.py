# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A laser scan counts as seen floor only where it would have returned a person."""

import math

import numpy as np
import pytest
from scipy.spatial.transform import Rotation

from muster.core.floor.people import PeopleConfig
from muster.core.people_reading import SeenPerson
from muster.execution.people.memory import KEEP_S
from muster.execution.senses.ranges import RangeInputs, RangeSettings
from muster.execution.senses.scans import Scan

from .test_seen_floor import Camera, among

FIELD = PeopleConfig(field_m=1.0)
BEAMS = 360
FREE = np.full(BEAMS, 4.9)


class Scanner:
    """Sends the same ranges in each step, one for each degree from behind the robot."""

    def __init__(self, robot, ranges=FREE, near_m=0.1, step_deg=1, height_m=0.3, turn=(0, 0, 0)):
        senses, self.ranges, mount = robot.senses, ranges, np.eye(4)
        settings = RangeSettings(load_reach_m=lambda: 0.7)
        senses.ranges = RangeInputs(senses.setup, senses.odometry, senses.posture, settings)
        mount[:3, :3], mount[2, 3] = Rotation.from_euler('xyz', turn).as_matrix(), height_m

        def send():
            scan = Scan(self.ranges[::step_deg], -math.pi, math.radians(step_deg), near_m, 5.0)
            senses.ranges.hear_scan(scan, lambda: mount, robot.now)

        robot.drivers['scan'] = send


def ending(metres, first_deg=-20, last_deg=20):
    ranges = FREE.copy()
    ranges[180 + first_deg : 181 + last_deg] = metres
    return ranges


def shown(places, **scanner):
    robot = among()
    robot.is_stuck = True
    Scanner(robot, **scanner)
    robot.walked()
    floor = robot.senses.ranges.scanned
    return [floor is not None and bool(floor.shows(np.array([x], complex))[0]) for x in places]


@pytest.mark.parametrize(
    ('scanner', 'seen', 'unseen'),
    [
        ({}, [1, -1, 4j, -2 + 0.01j], [5.5]),
        ({'ranges': ending(2.0)}, [1.5, 3j], [2.5]),
        ({'ranges': ending(math.nan)}, [1j], [1]),
        ({'ranges': ending(0.0)}, [1j], [1]),
        ({'ranges': ending(-math.inf)}, [1j], [1]),
        ({'ranges': FREE[:150]}, [-1j], [1, 1j]),
        ({'near_m': 1.0}, [1.5], [0.7]),
        ({'step_deg': 10}, [1], [1.5]),
        ({'height_m': 1.8}, [], [1]),
        ({'turn': (0, -0.2, 0)}, [1], [2]),
        ({'turn': (0, 0.8, 0)}, [], [1]),
        ({'turn': (math.pi, 0, 0), 'ranges': ending(1.0, 70, 110)}, [2j], [-2j]),
        ({'turn': (0, 0, math.pi / 2), 'ranges': ending(1.0)}, [2], [2j]),
    ],
)
def test_floor_is_shown_as_far_as_valid_and_dense_beams_reach(scanner, seen, unseen):
    assert shown([*seen, *unseen], **scanner) == [True] * len(seen) + [False] * len(unseen)


@pytest.mark.parametrize(
    ('ranges', 'walks'),
    [(FREE, True), (ending(0.35), False), (ending(math.nan), False), (FREE[:90], False)],
    ids=['clear', 'the load is in the scan', 'invalid ahead', 'it looks back'],
)
def test_a_loaded_robot_walks_only_if_its_scanner_watches_the_way(ranges, walks):
    robot = among()
    robot.senses.posture.is_holding = True
    Camera(robot, far_m=0.4)
    Scanner(robot, ranges)
    robot.walked(12)
    assert robot.walks() == walks
    assert ('sensor_failed' in robot.alerts) != walks


@pytest.mark.parametrize(('ranges', 'is_kept'), [(FREE, False), (ending(1.3, -4, 4), True)])
def test_a_scan_shows_whether_somebody_behind_a_load_has_left(ranges, is_kept):
    robot = among()
    robot.is_stuck, robot.has_work = True, False
    camera, scanner = Camera(robot, people=[1.5 + 0j]), Scanner(robot, ending(1.3, -4, 4))
    robot.walked(1)
    camera.far_m, scanner.ranges = 0.4, ranges
    robot.walked(2)
    assert bool(robot.view.remembered) == is_kept


def watching(people=FIELD):
    """A robot that stands, and whose camera shows nobody."""
    robot = among(people=people)
    robot.is_stuck = True
    Camera(robot, far_m=0.4)
    scanner = Scanner(robot)
    robot.walked(1)
    return robot, scanner


def walk_across(robot, scanner, width_deg=10):
    """Something passes 2 m from the robot, and stands straight ahead of it."""
    for degrees in range(-48, 1, 4):
        scanner.ranges = ending(2.0, degrees - width_deg // 2, degrees + width_deg // 2)
        robot.walked()


def test_what_walks_in_a_scan_is_a_person_until_it_has_stood_for_long():
    robot, scanner = watching()
    walk_across(robot, scanner)
    robot.walked(KEEP_S - 2)
    (person,) = robot.view.people.poses
    assert (person.x, person.y) == pytest.approx((2.15, 0), abs=0.1)
    robot.walked(5)
    assert not robot.view.people.poses


@pytest.mark.parametrize(
    ('settings', 'width_deg'),
    [({}, 40), ({'people': PeopleConfig(separation_m=1.0)}, 10)],
    ids=['too wide', 'separation'],
)
def test_other_things_and_teams_have_no_such_people(settings, width_deg):
    robot, scanner = watching(**settings)
    walk_across(robot, scanner, width_deg)
    assert not robot.view.people.poses


def test_a_thing_that_only_comes_into_view_is_no_person():
    robot, scanner = watching()
    scanner.ranges = ending(1.0, -40, 40)
    robot.walked(2)
    scanner.ranges = ending(2.0, -5, 5)
    robot.walked(1)
    assert not robot.view.people.poses


def test_a_scan_places_somebody_whose_feet_are_hidden():
    robot = among()
    robot.is_stuck = True
    Camera(robot).fields = {'people': (SeenPerson(0.3 + 0j, 3 + 0j),)}
    Scanner(robot, ending(1.8, -5, 5))
    robot.walked(1)
    assert 1.4 < min(one.x for one in robot.view.people.poses) < 1.8
