# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No sensor hides the failure of another, and a cover is found once the readings can tell."""

import math

import numpy as np
import pytest
from bench.parts.sight.ranges import END, ROOM, Lidar, box, d435, livox, mounted, scanner
from tests.inputs.lone_robot import lone_robot
from tests.inputs.test_free_floor import GUTTER, in_world

from muster.core.floor.people import CREEP_SPEED
from muster.execution.skills import Twist2D
from muster.ros.skills.range_sensors import KNOWN

BACK = ROOM[2]


def in_base_frame(sensor, sender):
    sensor.frame, sensor.sender, sensor.offset = 'base_link', sender, True
    return sensor


def two_in_one_frame(robot, things):
    lidar, camera = in_base_frame(livox(rays=6000), 'a'), in_base_frame(d435(), 'b')
    return lidar.fit(robot, things), camera.fit(robot, things)


def test_two_drivers_in_one_frame_do_not_erase_each_other():
    with lone_robot() as robot:
        two_in_one_frame(robot, [GUTTER])
        assert 2.0 < robot.walked(8) < 2.2


def test_a_driver_that_dies_is_not_hidden_by_another_in_its_frame():
    with lone_robot() as robot:
        lidar, camera = two_in_one_frame(robot, [])
        assert robot.walks()
        del robot.drivers['base_linka']
        camera.sender = 'restarted'
        assert robot.stops() and robot.alerts['sensor_failed']
        lidar.sender = 'restarted too'
        lidar.fit(robot, [])
        assert robot.walks() and not robot.flaw


@pytest.mark.parametrize('gap_s', [0.0, 3.0])
def test_a_driver_that_restarts_is_the_same_sensor_and_remembers(gap_s):
    with lone_robot() as robot:
        lidar = livox(sender='first').fit(robot, things := [box(1.5, 0.2, 0.1)])
        robot.walked(5)
        del robot.drivers['livoxfirst']
        robot.walked(gap_s)
        lidar.sender = 'second'
        lidar.fit(robot, things)
        robot.walked(3)
        assert 1.0 < robot.at.real < 1.15 and not robot.flaw


def test_two_slow_drivers_are_not_taken_for_one_that_restarts():
    with lone_robot() as robot:
        sensors = two_in_one_frame(robot, [])
        robot.drivers = {'odom': robot.odometry}
        for one in sensors * 3:
            one.send(robot.body.ranges)
            robot.walked(0.7)
        sensors[1].fit(robot, [])
        assert robot.stops() and robot.flaw


def without_names(robot, *rates_hz):
    """Cameras in one frame, each of which sends while its rate is in the list that is returned."""
    rates_hz, ranges = list(rates_hz), robot.body.ranges
    ranges.topics['points'].unnamed_publishers = len(rates_hz)
    sensor = Lidar(d435().mount, 'one', rays=200, view_deg=(43, -29, 29)).fit(robot, [])

    def send(ranges):
        step = round(robot.now * 10)
        for _ in range(sum(step * x // 10 - (step - 1) * x // 10 for x in rates_hz)):
            sensor.send(ranges)

    robot.drivers['one'], robot.wish = lambda: send, Twist2D()
    robot.walked(3)
    return rates_hz


@pytest.mark.parametrize('rates', [(10, 10), (30, 10), (15, 5)])
def test_the_rate_tells_that_one_of_two_drivers_without_names_is_silent(rates):
    with lone_robot() as robot:
        sending = without_names(robot, *rates)
        assert not robot.flaw
        sending.pop()
        robot.walked(2)
        assert 'points' in robot.flaw
        sending.append(rates[1])
        robot.walked(1.2)
        assert not robot.flaw


def test_a_short_delay_of_all_drivers_is_not_the_silence_of_one():
    with lone_robot() as robot:
        sending = without_names(robot, 10, 10)
        for rates, steps in (((), 5), ((10, 10), 15)):
            sending[:] = rates
            for _ in range(steps):
                robot.walked(0.1)
                assert not robot.flaw


def test_a_single_driver_may_slow_down_also_after_a_restart():
    with lone_robot() as robot:
        sending = without_names(robot, 20)
        for publishers, sending[0] in ((2, 20), (1, 10)):
            robot.body.ranges.topics['points'].unnamed_publishers = publishers
            robot.walked(2.5)
        assert not robot.flaw


def restart(robot):
    """Begin a new process, with what the last one has stored."""
    stored = KNOWN.dump_json(robot.body.ranges.topics['points'].known)
    robot.start()
    robot.body.ranges.expect_again('points', 'delete the file', KNOWN.validate_json(stored))


@pytest.mark.parametrize('is_silent', [False, True])
def test_a_driver_without_a_name_is_missed_after_a_restart_of_the_robot(is_silent):
    with lone_robot() as robot:
        sending = without_names(robot, 10, 10)
        restart(robot)
        sending[1:] = [] if is_silent else [10]
        robot.walked(2.5)
        assert ('points' in robot.flaw) == is_silent
        robot.body.ranges.forget()
        robot.walked(0.3)
        assert not robot.flaw


@pytest.mark.parametrize('is_covered', [False, True])
def test_a_lidar_that_has_seen_ahead_does_not_pass_for_a_camera_after_a_restart(is_covered):
    with lone_robot() as robot:
        d435().fit(robot, ROOM)
        lidar = Lidar(mounted(z=1.3, roll=math.pi, yaw=math.pi), 'turned').fit(robot, [*ROOM, END])
        assert robot.walks()
        restart(robot)
        if is_covered:
            lidar.cover(250)
        assert robot.stops(0) if is_covered else robot.walks()
        assert bool(robot.alerts.get('sensor_failed')) == is_covered
        lidar.is_covered = None
        assert robot.walked(3) > 1.0


@pytest.mark.parametrize('degrees', [60, 180, 250, 330])
@pytest.mark.parametrize(
    'make',
    [livox, lambda: in_base_frame(livox(), 'a'), lambda: Lidar(mounted(z=1.3), 'upright')],
    ids=['G1', 'in the base frame', 'upright'],
)
def test_a_camera_does_not_hide_that_a_lidar_starts_covered(make, degrees):
    with lone_robot() as robot:
        d435().fit(robot, ROOM)
        (lidar := make().fit(robot, [*ROOM, END])).cover(degrees)
        assert robot.stops(0) and robot.alerts['sensor_failed']
        lidar.is_covered = None
        assert robot.walked(3) > 1.0


@pytest.mark.parametrize('no_return', [math.inf, math.nan])
@pytest.mark.parametrize('after_s', [0, 1])
def test_a_camera_does_not_hide_that_a_scanner_is_covered(monkeypatch, no_return, after_s):
    walls = [{'start': (-2, y), 'end': (9, y)} for y in (-2.05, 2.05)]
    in_world(monkeypatch, bounds=(-9, -9, 30, 9), walls=walls)
    with lone_robot() as robot:
        d435().fit(robot, ROOM)
        sensor = scanner(no_return=no_return).fit(robot, [*ROOM, END])
        robot.walked(after_s)
        sensor.cover()
        assert robot.stops(1.2 * after_s) and robot.alerts['sensor_failed']
        sensor.is_covered = None
        assert robot.walks()


class Optical(Lidar):
    """Its frame has z ahead, and y down."""

    def cast(self, bearings, elevations):
        mount, rays, metres = super().cast(bearings, elevations)
        turn = mounted(roll=-math.pi / 2, yaw=-math.pi / 2)
        return mount @ turn, rays @ turn[:3, :3], metres


def masked(sensor):
    sensor.cover(100)
    return sensor


@pytest.mark.parametrize(
    'make',
    [
        lambda: Lidar(mounted(z=1, yaw=math.pi), 'back', view_deg=(55, -29, 29)),
        lambda: Optical(mounted(z=1, yaw=math.pi), 'back', view_deg=(55, -29, 29)),
        lambda: masked(Lidar(mounted(-0.2, z=1, roll=math.pi), 'back')),
        lambda: masked(scanner(mount=mounted(-0.2, z=0.3), no_return=math.nan)),
        lambda: scanner(no_return=math.nan),
    ],
    ids=[
        'camera that looks back',
        'optical frame',
        'lidar on the back',
        'scanner on the back',
        'NaN is open',
    ],
)
def test_a_sound_sensor_that_shows_nothing_ahead_stops_no_robot_with_a_camera(monkeypatch, make):
    in_world(monkeypatch, bounds=(-9, -9, 30, 9))
    with lone_robot() as robot:
        for one in (d435(), make()):
            one.fit(robot, [(-2.2, -9, 0, -2, 9, 3)])
        assert robot.walked(6) > 2.5 and not robot.alerts


@pytest.mark.parametrize('things', [[*ROOM, box(4)], [BACK, box(4)]], ids=['corridor', 'hall'])
def test_a_cover_that_comes_slowly_stops_the_robot(things):
    with lone_robot() as robot:
        sensor, robot.wish = scanner().fit(robot, things), Twist2D()
        robot.walked(1.5)
        for degrees in range(0, 100, 2):
            sensor.cover(degrees)
            robot.walked(0.1)
        robot.wish = Twist2D(0.5)
        assert robot.walked(20) < 3.0 and robot.alerts['sensor_failed']


@pytest.mark.parametrize('degrees', [90, 180])
def test_walls_that_emerge_from_a_cover_give_it_away(degrees):
    with lone_robot() as robot:
        (sensor := scanner().fit(robot, [*ROOM, box(4)])).cover(degrees)
        assert robot.walked(16) < 2.3 and robot.stops(0) and robot.alerts['sensor_failed']
        sensor.is_covered = None
        assert robot.walked(2) > 0.5


def test_a_turn_gives_away_a_cover_that_was_there_from_the_start():
    with lone_robot() as robot:
        scanner().fit(robot, [BACK, box(0, y=2.5, depth=1.5)]).cover(100)
        for wz in (0.5, -0.5):
            robot.wish = Twist2D(wz=wz)
            robot.walked(3.5)
        robot.wish = Twist2D(0.5)
        assert robot.stops(0)


@pytest.mark.parametrize('is_covered', [False, True])
def test_beams_that_have_never_had_a_return_free_no_floor(monkeypatch, is_covered):
    in_world(monkeypatch, bounds=(-30, -30, 30, 30))
    with lone_robot() as robot:
        sensor = scanner().fit(robot, [BACK])
        if is_covered:
            sensor.cover(100)
        robot.walked(0.1)
        assert robot.walked(2) == pytest.approx(2 * CREEP_SPEED) and not robot.alerts
        robot.wish = Twist2D(wz=math.tau / 7)
        robot.walked(7)
        robot.wish = Twist2D(0.5)
        assert robot.stops(0) if is_covered else robot.walks()


@pytest.mark.parametrize('speed', [0.2, 1.2])
@pytest.mark.parametrize(
    ('width', 'others'),
    [(0.4, []), (2.0, []), (0.4, [box(2.0, 2, 0.2, 3, y=2.0)]), (0.4, [box(1.0, 2, 0.2, 3, y=2)])],
    ids=['person', 'cart', 'behind a shelf', 'far behind a shelf'],
)
def test_a_thing_that_has_stood_and_moves_away_is_no_cover(speed, width, others):
    with lone_robot() as robot:
        scanner().fit(robot, things := [box(2.5, 1.8, width=width), BACK, *others])
        robot.wish = Twist2D()
        robot.walked(2)
        for y in np.arange(0, 2.5, speed / 10):
            things[0] = box(2.5, 1.8, width=width, y=y)
            robot.walked(0.1)
        robot.wish = Twist2D(0.5)
        assert robot.walked(7) > 3.2 and not robot.alerts


@pytest.mark.parametrize(
    'make',
    [
        lambda: scanner(sway_rad=0.02),
        lambda: scanner(first_rad=-2.36, span_rad=4.71, far_m=4.0),
    ],
    ids=['all round', 'short and narrow'],
)
def test_a_sound_scanner_passes_walls_and_shelves_that_the_map_lacks(monkeypatch, make):
    in_world(monkeypatch, bounds=(-9, -9, 30, 9))
    shelves = [box(x, 2, 2.0, 0.6, y) for x, y in ((1, 1.2), (4, -1.0), (4.5, 2.0))]
    with lone_robot() as robot:
        make().fit(robot, [(-3, -3.2, 0, 6, -3, 3), *shelves])
        assert robot.walked(16) > 7.5 and not robot.alerts


def test_floor_that_a_swaying_scanner_meets_is_no_cover_also_below_a_pelvis():
    class Low:
        """Its `base_link` is 0.75 m above the floor, and nothing says so."""

        def hear_scan(self, scan, mount, *more):
            robot.body.ranges.hear_scan(scan, lambda: mounted(z=-0.75) @ mount(), *more)

    with lone_robot() as robot:
        sensor = scanner(sway_rad=0.03).fit(robot, [BACK])
        robot.drivers['laser'] = lambda: lambda ranges: sensor.send(Low())
        assert robot.walked(6) > 2.7
