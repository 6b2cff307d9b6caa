# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot does about inputs that are silent, late, frozen or stamped by another clock."""

import math

import numpy as np
import pytest
from pytest import approx
from tests.plane import pose

from muster.core.health.handicaps import Handicap
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.waits import Wait, WaitKind
from muster.execution.scanned_floor import Beams
from muster.execution.senses.battery import BatteryGauge, BatteryReading
from muster.execution.senses.ranges import RangeInputs, RangeReading, RangeSettings
from muster.execution.skills import SkillStep, Twist2D

from .body import STANDS
from .robot import Robot

FAR = (pose(-9),)
DETECTORS = {
    'neighbours': lambda robot, stamp_s: robot.seen.hear_bodies('neighbours', FAR, stamp_s),
    'people': lambda robot, stamp_s: robot.seen.hear_bodies('people', FAR, stamp_s),
    'objects': lambda robot, stamp_s: robot.seen.hear_objects({'box': FAR[0]}, (), stamp_s),
    'is_holding': lambda robot, stamp_s: robot.senses.hear_holding(False),
}
ALL_ROUND = Beams(-math.pi, math.tau / 72, np.ones(72, bool), 0.0, 5.0)
STAMPED = ('neighbours', 'people', 'objects')


def detecting(name, stamp=lambda now: now, robot=None):
    robot = robot or Robot()
    robot.senses.require([name])
    robot.drivers[name] = lambda: DETECTORS[name](robot, stamp(robot.now))
    return robot


def xs_of(poses):
    return sorted(round(at.x, 2) for at in poses)


def test_a_robot_works_only_with_current_odometry():
    robot = Robot()
    driver = robot.drivers.pop('odom')
    assert robot.stops(0) and robot.flaw == 'no odometry yet'
    robot.drivers['odom'] = driver
    assert robot.walks()
    del robot.drivers['odom']
    assert robot.walked(1) == approx(0.5) and not robot.flaw
    assert robot.stops(0) and 'more than 1.0 s' in robot.flaw
    robot.senses.odometry.problem = 'no transform'
    robot.walked(3.5)
    assert robot.flaw == robot.alerts['driver_fault'].text == 'no transform'
    robot.drivers['odom'] = driver
    assert robot.walks() and not robot.alerts


@pytest.mark.parametrize('flaw', ['repeated', 'no pose', 'no velocity'])
def test_invalid_odometry_counts_as_silence(flaw):
    robot = Robot()
    assert robot.walks()
    odometry, then = robot.senses.odometry, robot.now
    last = odometry.pose
    robot.drivers['odom'] = {
        'repeated': lambda: odometry.hear(last, STANDS, then),
        'no pose': lambda: odometry.hear(None, STANDS, robot.now),
        'no velocity': lambda: odometry.hear(pose(robot.at), Twist2D(wz=math.nan), robot.now),
    }[flaw]
    assert robot.stops() and 'no odometry' in robot.flaw


@pytest.mark.parametrize('stamp_s', [0.0, 5.0])
def test_odometry_whose_stamp_never_changes_is_not_taken_for_frozen(stamp_s):
    robot = Robot(SkillStep())
    robot.drivers['odom'] = lambda: robot.senses.odometry.hear(pose(0), STANDS, stamp_s)
    robot.walked(3)
    assert not robot.flaw


@pytest.mark.parametrize('behind_s', [0.0, 3.0, 90.0])
def test_odometry_that_becomes_late_stops_the_robot(behind_s):
    robot = Robot()
    for late_s in (0.0, 0.9, 1.1, 0.0):
        robot.drivers['odom'] = lambda late_s=late_s: robot.odometry(behind_s + late_s)
        is_noticed = late_s > 1
        assert robot.walks() != is_noticed and ('late' in robot.flaw) == is_noticed
        assert robot.view.sensed_age_s == approx(late_s, abs=0.01)


def test_poses_that_arrive_together_keep_the_times_of_their_stamps():
    robot = Robot()
    for n in range(5):
        robot.senses.odometry.hear(pose(0.05 * n), STANDS, 50.0 + 0.1 * n)
    assert robot.view.pose_time_s == approx(0.4)
    assert robot.senses.odometry.motion() == '0.5 m/s and 0.0 rad/s'
    robot.now += 0.6
    assert not robot.senses.odometry.motion()


@pytest.mark.parametrize(
    ('command', 'moves'),
    [
        (Twist2D(0.11), False),
        (Twist2D(0.13), True),
        (Twist2D(wz=0.14), False),
        (Twist2D(wz=-0.16), True),
    ],
)
def test_a_body_that_only_sways_stands(command, moves):
    robot = Robot(SkillStep(command))
    robot.walked(1)
    assert bool(robot.senses.odometry.motion()) == moves


def test_the_level_is_that_which_the_driver_has_named():
    robot = Robot(SkillStep(), levels=('low', 'high'))
    robot.senses.hear_level('high')
    robot.walked()
    assert robot.view.pose.level == 'high' and not robot.flaw
    robot.senses.hear_level('roof')
    assert 'roof' in robot.flaw and robot.view.pose.level == 'high'


def test_a_fallen_robot_is_unfit():
    robot = Robot()
    robot.senses.posture.is_fallen = True
    assert robot.stops(0) and robot.flaw == 'fallen' and robot.senses.report('x').has_fallen


@pytest.mark.parametrize('name', DETECTORS)
def test_a_silent_detector_stops_the_robot_before_it_is_unfit(name):
    robot = detecting(name)
    assert robot.walks()
    driver = robot.drivers.pop(name)
    assert robot.walked(1) == approx(0.5)
    assert robot.walked(2) == 0 and robot.executor.wait == Wait(WaitKind.INPUT, name)
    assert not (robot.flaw or robot.view.fault or robot.view.neighbours or robot.view.objects)
    robot.walked()
    assert f'no new valid data on /r1/{name}' in robot.flaw == robot.view.fault
    robot.walked(6.75)
    assert not robot.alerts  # Drivers get 10 s to start, and a problem must last 2 s.
    robot.walked(0.5)
    assert robot.flaw in robot.alerts['sensor_failed'].text
    robot.drivers[name] = driver
    assert robot.walks() and not robot.alerts


@pytest.mark.parametrize('name', STAMPED)
def test_a_frozen_detector_counts_as_silent(name):
    robot = detecting(name, lambda now: min(now, 102.0))
    assert robot.walks() and robot.stops() and name in robot.flaw


@pytest.mark.parametrize(('seconds', 'is_watched'), [(2.0, False), (2.125, True)])
def test_an_unnamed_detector_is_watched_once_it_has_repeated_nothing(seconds, is_watched):
    robot = Robot()
    robot.drivers['tracker'] = lambda: robot.seen.hear_bodies('neighbours', (), robot.now)
    robot.walked(seconds)
    del robot.drivers['tracker']
    assert robot.view.senses_others
    assert robot.stops() == is_watched and not robot.view.senses_others


@pytest.mark.parametrize('behind_s', [0.0, 90.0, -3600.0])
@pytest.mark.parametrize('name', STAMPED)
def test_a_growing_delay_stops_the_robot_whatever_the_clock(name, behind_s):
    robot = detecting(name, lambda now: now - behind_s - max(now - 104.0, 0.0) / 2)
    assert robot.walked(4) == approx(2.0)
    assert ('input_unstamped' in robot.alerts) == bool(behind_s)
    assert robot.stops(2.25) and 'too old' in robot.flaw


@pytest.mark.parametrize(('late_s', 'share'), [(0.9, 1.0), (2.0, 0.5), (9.0, 0.25)])
def test_a_steady_delay_slows_the_robot(late_s, share):
    robot = detecting('neighbours', lambda now: now - late_s)
    robot.walked(1)
    assert robot.walked(4) == approx(2 * share)
    assert ('input_unstamped' in robot.alerts) == bool(robot.commands.output.causes) == (share < 1)


def test_a_detector_of_objects_that_becomes_slow_only_slows_the_robot():
    robot = detecting('objects', lambda now: now - 2.0 * (now > 102))
    robot.walked(3)
    assert robot.walked(4) == approx(1.0)


def test_a_detector_may_share_the_clock_of_the_odometry():
    robot = detecting('neighbours', lambda now: now - 3.2)
    robot.drivers['odom'] = lambda: robot.odometry(behind_s=3.0)
    assert robot.walked(4) == approx(2.0) and not robot.alerts


def test_a_reading_that_cannot_be_placed_keeps_people_and_counts_as_silence():
    robot = detecting('people', robot=detecting('neighbours'))
    robot.seen.expect_people(True, False)
    robot.walked(1)
    for name in ('people', 'neighbours'):
        robot.drivers[name] = lambda x=name: robot.seen.hear_invalid(x, [pose(-5)], False)
    robot.walked(0.5)
    assert xs_of(robot.view.neighbours) == [-9, -5] and not robot.view.senses_others
    assert robot.view.people.poses == FAR and robot.view.people.age_s == approx(0.5)
    assert robot.stops(0.5)


@pytest.mark.parametrize(('tells_people', 'xs'), [(True, [3.0, 3.5]), (False, [2.8, 3.5])])
def test_two_reports_of_one_body_are_one_neighbour(tells_people, xs):
    robot = Robot()
    robot.seen.expect_people(tells_people, False)
    robot.seen.hear_bodies('people', [pose(3)], robot.now)
    robot.seen.hear_bodies('neighbours', [pose(2.8), pose(3.5)], robot.now)
    assert xs_of(robot.view.neighbours) == xs and (robot.view.people is not None) == tells_people


def test_a_separation_needs_a_source_of_people():
    robot = Robot()
    robot.seen.expect_people(True, True)
    assert robot.stops(0) and 'no source of them' in robot.flaw
    robot.drivers['people'] = lambda: DETECTORS['people'](robot, robot.now)
    assert robot.walks()
    del robot.drivers['people']
    assert robot.stops() and robot.view.people is None


def picture(*people):
    """The result of a camera that shows the floor 9 m ahead, and 45 degrees to either side."""
    return PeopleReading('', tuple(map(SeenPerson, people)), (0j, 9 - 9j, 9 + 9j))


def with_camera():
    robot = Robot()
    robot.seen.expect_camera(3.0, has_neighbours=True, has_sightings=True)
    robot.seen.expect_people(True, True)
    robot.drivers['camera'] = lambda: robot.seen.hear_camera(picture(), robot.now)
    assert robot.walked(4) == approx(2.0)
    del robot.drivers['camera']
    return robot


@pytest.mark.parametrize('has_pictures', [True, False])
def test_only_a_failed_camera_is_blamed_while_the_robot_has_no_pose(has_pictures):
    robot = Robot()
    robot.seen.expect_camera(3.0, has_neighbours=True, has_sightings=False)
    robot.drivers.clear()
    if has_pictures:
        robot.drivers['camera'] = lambda: robot.seen.hear_camera(picture(), robot.now)
    assert robot.walked(40) == 0
    assert bool(robot.alerts.get('sensor_failed')) != has_pictures


def test_a_person_is_placed_by_where_the_robot_was_and_remembered_beside_it():
    robot = with_camera()
    robot.seen.hear_camera(picture(5 + 0j, 1 + 1j), robot.now - 2.0)
    assert xs_of(robot.view.people.poses) == approx([1.94, 5.94])
    assert robot.view.people.age_s == approx(2.0)
    robot.seen.hear_camera(picture(), robot.now)
    assert xs_of(robot.view.people.poses) == approx([1.94])


def test_a_robot_waits_longer_for_its_camera_ladder():
    robot = with_camera()
    robot.senses.wait_for('ladder')
    robot.senses.note('ladder', Handicap())
    assert robot.walked(4) == approx(1.5)
    robot.drivers['limits'] = lambda: robot.senses.note('ladder', Handicap(0.0, reason='slow'))
    assert robot.walked(26) == 0 and not robot.flaw
    assert 'no fresh results' in robot.alerts['sensor_failed'].text
    robot.walked()
    assert robot.flaw == 'slow'
    robot.walked(3)
    assert 'no fresh results' in robot.flaw


@pytest.mark.parametrize('command', [STANDS, Twist2D(0.2), Twist2D(wz=0.2)])
@pytest.mark.parametrize('age_s', [0.9, 2.0, 9.0])
def test_a_late_sighting_counts_only_where_the_robot_is_known_to_have_stood(command, age_s):
    robot = Robot(SkillStep(command, looks=True))
    robot.walked(4)
    robot.seen.hear_sightings((('box', pose(1)),), robot.now - age_s)
    if age_s < 1 or (command == STANDS and age_s < 4):
        assert robot.view.sight.age_s == approx(age_s)
    else:
        assert robot.view.sight is None


def test_a_silent_model_imposes_its_safe_speed():
    robot = Robot()
    robot.senses.handicaps.expect('ladder', 0.5)
    assert robot.walked(13) == approx(3.25) and 'ladder' in robot.alerts['model_silent'].text


def test_what_the_fault_tree_takes_away_does_not_end_the_present_work():
    robot = Robot()
    robot.senses.note('health', Handicap(lost_capabilities=frozenset({'arms'}), is_limping=True))
    robot.senses.note('driver', Handicap(lost_capabilities=frozenset({'camera'})))
    report = robot.senses.report('')
    assert robot.view.lost_capabilities == {'camera'}
    assert report.lost_capabilities == ('arms', 'camera') and report.is_limping


@pytest.mark.parametrize('is_named', [False, True])
def test_only_a_named_battery_must_be_known(is_named):
    robot = Robot()
    robot.senses.require(['battery'] * is_named)
    assert robot.walks() != is_named and not robot.senses.report('').is_battery_known
    robot.senses.battery.read(BatteryReading(0.5), robot.now - 57.0)
    assert robot.walks() and robot.view.battery == 0.5 and not robot.alerts
    assert robot.stops() == is_named and '50%' in robot.alerts['battery_unknown'].text
    robot.senses.battery.read(BatteryReading(0.02), robot.now)
    assert robot.stops(0) and robot.flaw == 'battery below 3%'


@pytest.mark.parametrize(
    ('readings', 'charge'),
    [
        ([(4.0,), (1.0,)], 0.01),
        ([(1.04,)], 1.0),
        ([(1.0, True, 0.1, 10.0)], 0.01),
        ([(math.nan, True, 4.0, 10.0)], 0.4),
        ([(0.4, False), (0.0, False)], 0.0),
        ([(0.4,), (0.0, False)], None),
        ([(0.4,), (-1.0,)], None),
    ],
)
def test_a_battery_is_read_as_drivers_report_it(readings, charge):
    gauge = BatteryGauge()
    for one in readings:
        gauge.read(BatteryReading(*one), 0.0)
    assert (gauge.charge if gauge.is_known(1.0) else None) == approx(charge)


def charges_after(*runs):
    """The believed charge at the end of each run of a `percentage` and its seconds."""
    gauge, now, found = BatteryGauge(), 0.0, []
    for told, seconds in runs:
        for _ in range(round(seconds * 2)):
            gauge.read(BatteryReading(told), now := now + 0.5)
            assert gauge.is_known(now)
        found.append(gauge.charge)
    return found


@pytest.mark.parametrize(
    ('runs', 'charges'),
    [
        ([(0.8, 60), (0.0, 9), (0.8, 1)], [0.8, 0.8, 0.8]),
        ([(80.0, 60), (0.0, 1), (79.0, 1)], [0.8, 0.8, 0.79]),
        ([(0.8, 60), (0.02, 11)], [0.8, 0.02]),
        ([(0.1, 60), (1.0, 5), (1.0, 6)], [0.1, 0.1, 1.0]),
        ([(0.8, 60), (0.0, 6), (0.5, 6), (0.0, 6)], [0.8] * 4),
        ([(0.0, 1), (0.8, 1.5)], [0.0, 0.8]),
        ([(1.0, 1), (1.06, 600), (0.96, 1)], [1.0, 1.0, 0.96]),
        ([(1.06, 600), (0.96, 1)], [1.0, 0.96]),
        ([(0.95, 60), (95.0, 1), (0.95, 1)], [0.95] * 3),
        ([(50.0, 0.5), (0.95, 1)], [0.5, 0.95]),
        ([(50.0, 60), (1.0, 11)], [0.5, 0.01]),
        ([(3.0, 60), (2.0, 60), (1.0, 600), (0.0, 1)], [0.03, 0.02, 0.01, 0.0]),
        ([(1.0, 60), (2.0, 11)], [1.0, 0.02]),
    ],
)
def test_an_impossible_change_of_charge_counts_only_if_it_lasts(runs, charges):
    assert charges_after(*runs) == approx(charges)


@pytest.mark.parametrize('behind_s', [0.0, 90.0])
@pytest.mark.parametrize('step_s', [1.5, 3.0, 9.0])
def test_a_sensor_whose_clock_steps_back_is_late_for_only_twenty_seconds(behind_s, step_s):
    robot = Robot()
    robot.drivers['odom'] = lambda: robot.odometry(behind_s)
    assert robot.walks()
    robot.drivers['odom'] = lambda: robot.odometry(behind_s + step_s)
    assert robot.walked(19) == 0
    robot.walked(2)
    assert robot.walks() and robot.view.sensed_age_s == approx(0, abs=0.01)


def test_a_delay_that_grows_without_reversing_the_stamps_stays_a_delay():
    robot = Robot()
    assert robot.walks()
    began = robot.now
    robot.drivers['odom'] = lambda: robot.odometry(min(0.9 * (robot.now - began), 3.0))
    robot.walked(3)
    assert robot.walked(30) == 0


def ranging(things, name='scan', stamp=lambda now: now, sees=lambda points: True, **settings):
    """`things` are points of the map, each a complex number and a height."""
    robot = Robot()
    senses = robot.senses
    senses.ranges = RangeInputs(
        senses.setup, senses.odometry, senses.posture, RangeSettings(**settings)
    )

    def covers(points):
        return np.ones(len(points), bool) & sees(points)

    def send():
        points = np.array([((x - robot.at).real, x.imag, z) for x, z in things]).reshape(-1, 3)
        points, view = points[covers(points)], covers if name == 'scan' else None
        beams = ALL_ROUND if name == 'scan' else None
        is_near = np.zeros(len(points), bool)
        reading = RangeReading(points, is_near, np.eye(4), view, beams, is_filtered=True)
        senses.ranges.hear(name, reading, stamp(robot.now))

    robot.drivers[name] = send
    return robot


@pytest.mark.parametrize('name', ['scan', 'points'])
def test_a_range_sensor_stops_the_body_before_a_thing_and_when_it_is_silent(name):
    robot = ranging(things := [(2 + 0j, 1.0)], name)
    assert robot.view.ranges is None
    assert 1.55 < robot.walked(8) < 1.61
    things[:] = [(9 + 0j, 1.0)]
    robot.senses.ranges.forget()
    assert robot.walks()
    del robot.drivers[name]
    assert robot.stops() and f'/r1/{name} is silent' in robot.flaw == robot.view.fault
    assert robot.flaw in robot.alerts['sensor_failed'].text


def test_a_range_sensor_that_becomes_late_stops_the_robot():
    robot = ranging([], stamp=lambda now: now - 0.6 * (now > 101) - 0.6 * (now > 102))
    assert robot.walks() and robot.view.ranges.age_s == approx(0.6, abs=0.01)
    assert robot.stops(0) and 'scan is late' in robot.flaw


def test_a_frozen_range_sensor_counts_as_silent():
    robot = ranging([], stamp=lambda now: min(now, 102.0))
    assert robot.walks() and robot.stops() and 'repeats' in robot.flaw


@pytest.mark.parametrize('is_named', [False, True])
def test_a_range_sensor_that_has_never_worked_stops_the_robot(is_named):
    robot = ranging([])
    del robot.drivers['scan']
    robot.senses.ranges.require(['scan'] * is_named)
    robot.senses.ranges.sensor('scan').problem = 'no mount'
    assert robot.stops(0)
    assert [*robot.alerts] == ['sensor_failed' if is_named else 'sensor_ignored']
    robot.senses.forget()
    assert robot.stops(0) == is_named


def test_a_thing_that_has_left_the_view_stops_the_body_until_an_operator_says_otherwise():
    robot = ranging([(2 + 0j, 0.3)], sees=lambda points: points[:, 0] > 1.0)
    assert 1.5 < robot.walked(8) < 1.65
    assert robot.alerts['obstacle_hidden'].remedies[0].arguments == {'robot': 'r1'}
    robot.senses.ranges.forget()
    assert robot.walks() and not robot.alerts


@pytest.mark.parametrize(
    ('height', 'settings', 'counts'),
    [
        (1.0, {'heights_m': lambda: (0.1, 1.5)}, True),
        (0.05, {'heights_m': lambda: (0.1, 1.5)}, False),
        (1.6, {'heights_m': lambda: (0.1, 1.5)}, False),
        (1.0, {'own_parts': [(np.array((0, -1, 0.5)), np.array((0.4, 1, 1.2)))]}, False),
        (1.3, {'own_parts': [(np.array((0, -1, 0.5)), np.array((0.4, 1, 1.2)))]}, True),
        (1.0, {'radius_m': 0.36}, False),
        (1.0, {'load_reach_m': lambda: 0.5}, False),
    ],
)
def test_the_floor_the_body_and_its_load_are_no_obstacles(height, settings, counts):
    robot = ranging([(0.35 + 0j, height)], 'points', **settings)
    robot.senses.hear_holding(True)
    assert (robot.walked() == 0) == counts
