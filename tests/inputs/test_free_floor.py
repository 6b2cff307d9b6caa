# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot walks only over floor that its range sensors have shown free."""

import math

import numpy as np
import pytest
from bench.parts.sight.ranges import END, ROOM, Lidar, box, d435, livox, mounted, scanner
from tests.inputs import lone_robot as lone
from tests.inputs.lone_robot import lone_robot

from muster.core.floor.people import CREEP_SPEED, PeopleConfig
from muster.execution import locating
from muster.execution.skills import Twist2D
from muster.runtime.files.world_file import World

SENSORS = {
    'livox': lambda: livox(sway_rad=0.03),
    'livox with an offset': lambda: livox(offset=True),
    'upright lidar': lambda: Lidar(mounted(z=0.6), 'lidar'),
    'depth camera': d435,
    'level depth camera': lambda: d435(pitch=0.1),
    'scanner': scanner,
    'scanner from 0 to 360': lambda: scanner(first_rad=0.0),
    'scanner with NaN': lambda: scanner(no_return=math.nan, beams=(448, 453)),
    'scanner with zeros': lambda: scanner(no_return=0.0, mount=mounted(0.2, 0, 0.2, math.pi)),
}
every_sensor = pytest.mark.parametrize('make', SENSORS.values(), ids=SENSORS)
GUTTER = box(2.5, 1.45, width=2, above=1.22)


def in_world(monkeypatch, **fields):
    monkeypatch.setattr(lone, 'WORLD', World.model_validate(lone.WORLD.model_dump() | fields))


@every_sensor
def test_a_sound_sensor_lets_its_robot_walk_and_stops_it_before_a_box(make):
    with lone_robot() as robot:
        make().fit(robot, [*ROOM, END, box(4.5)])
        robot.walked(5)
        assert robot.walked(1) == pytest.approx(0.5)
        robot.walked(8)
        assert 4.0 < robot.at.real < 4.2 and not robot.flaw


@pytest.mark.parametrize('rig', [(livox,), (livox, d435)])
def test_a_g1_crosses_an_open_hall_nearly_as_fast_as_an_all_seeing_robot(rig):
    with lone_robot() as robot:
        robot.wish = Twist2D(0.6)
        for make in rig:
            make(sway_rad=0.03).fit(robot, [])
        assert robot.walked(10) > 6.0 / 1.15


@every_sensor
@pytest.mark.parametrize('degrees', [100, 360])
def test_a_cover_stops_the_robot_until_it_is_taken_off(make, degrees):
    with lone_robot() as robot:
        sensor = make().fit(robot, [*ROOM, END, box(6)])
        robot.walked(4)
        sensor.cover(degrees)
        assert robot.stops() and robot.alerts['sensor_failed']
        sensor.is_covered = None
        assert robot.walked(2) > 0.25 and not robot.alerts['sensor_failed']


@pytest.mark.parametrize('name', ['livox', 'livox with an offset', 'scanner with NaN'])
def test_a_robot_that_starts_covered_stands_and_gives_up_its_work(name):
    with lone_robot() as robot:
        SENSORS[name]().fit(robot, [*ROOM, END]).cover()
        assert robot.walked(28) == 0 and not robot.flaw
        assert robot.walked(4) == 0 and robot.flaw in robot.alerts['sensor_failed']
        assert robot.flaw


def test_the_map_gives_away_a_cover_that_reads_as_no_return(monkeypatch):
    walls = [{'start': (-2, y), 'end': (9, y)} for y in (-2.05, 2.05)]
    in_world(monkeypatch, bounds=(-9, -9, 30, 9), walls=walls)
    with lone_robot() as robot:
        (sensor := scanner().fit(robot, ROOM)).cover()
        assert robot.stops(0.1)
        sensor.is_covered = None
        assert robot.walks()


@pytest.mark.parametrize(('metres', 'walks'), [(3, False), (30, True)])
def test_a_scanner_without_any_return_needs_an_open_site(monkeypatch, metres, walks):
    in_world(monkeypatch, bounds=(-metres, -metres, 30, 30))
    with lone_robot(required=['scan']) as robot:
        scanner().fit(robot, [])
        robot.walked(0.1)
        assert robot.walks() if walks else robot.stops(0) and 'open space' in robot.flaw


@pytest.mark.parametrize('thing', [box(4.5), box(9, 3, width=12)], ids=['near', 'far'])
def test_a_cover_that_hides_a_single_thing_stops_the_robot_in_an_open_hall(thing):
    with lone_robot() as robot:
        sensor = scanner().fit(robot, [ROOM[2], thing])
        robot.walked(1)
        sensor.cover()
        assert robot.walked(22) < 3.5 and robot.alerts['sensor_failed']


def test_floor_that_a_swaying_scanner_meets_for_a_moment_is_no_cover():
    with lone_robot() as robot:
        scanner(sway_rad=0.03).fit(robot, [ROOM[2]])
        assert robot.walked(6) > 2.7


def test_a_cover_stays_known_while_the_robot_turns():
    with lone_robot() as robot:
        sensor = scanner().fit(robot, [*ROOM, box(3)])
        robot.walked(1)
        sensor.cover()
        robot.wish = Twist2D(wz=math.tau / 10)
        robot.walked(10)
        robot.wish = Twist2D(0.5)
        assert robot.stops(0)


@pytest.mark.parametrize('name', ['scanner', 'livox', 'depth camera'])
def test_somebody_who_crosses_an_open_hall_leaves_no_obstacle_behind(name):
    with lone_robot() as robot:
        SENSORS[name]().fit(robot, things := [ROOM[2], None])
        for y in np.arange(-1.5, 3, 0.1):
            things[1] = box(2.5, 1.8, width=0.4, y=y)
            robot.walked(0.1)
        assert robot.walked(4) > 1.8


def test_a_thing_that_vanishes_from_a_scan_stays_until_an_operator_has_looked():
    with lone_robot() as robot:
        scanner().fit(robot, things := [ROOM[2], box(2.5, width=0.3)])
        robot.walked(0.5)
        things.pop()
        robot.walked(20)
        assert robot.at.real < 2.2
        locating.trust_pose(robot.body, robot.executor)
        assert robot.walked(3) > 1.2


def test_a_cover_over_the_lower_rays_does_not_free_the_floor():
    with lone_robot() as robot:
        sensor = livox().fit(robot, [*ROOM, box(5, 0.3)])
        robot.walked(1)
        sensor.is_covered = lambda bearing, elevation: elevation < -10
        robot.walked(2)
        assert robot.walked(10) == 0


@pytest.mark.parametrize(
    ('make', 'wish'),
    [
        (d435, Twist2D(-0.4)),
        (d435, Twist2D(0, 0.4)),
        (lambda: scanner(first_rad=2.0, span_rad=2.0), Twist2D(0.5)),
    ],
)
def test_a_robot_creeps_where_its_sensor_cannot_look(make, wish):
    with lone_robot() as robot:
        make().fit(robot, ROOM)
        robot.wish = wish
        assert robot.walked(4) == pytest.approx(4 * CREEP_SPEED) and not robot.alerts


@pytest.mark.parametrize('enters', [False, True])
def test_floor_that_is_too_near_stays_free_unless_something_enters(enters):
    with lone_robot() as robot:
        d435(pitch=0.1).fit(robot, things := [box(9)])
        assert robot.walked(1) == pytest.approx(CREEP_SPEED)
        robot.walked(6)
        robot.wish = Twist2D()
        for ahead_m in np.arange(3, 0.5, -0.04):
            things[0] = box(robot.at.real + ahead_m, 0.6, y=0 if enters else 3)
            robot.walked(0.1)
        robot.wish = Twist2D(0.5)
        metres = robot.walked(0.5)
        assert metres <= CREEP_SPEED / 2 + 1e-6 if enters else metres == pytest.approx(0.25)


def test_a_lidar_looks_over_a_tote_in_the_hands():
    with lone_robot() as robot:
        robot.drivers['is_holding'] = lambda: True
        livox(rays=4000).fit(robot, things := [box(0.28, 0.95, 0.25, 0.4, above=0.7), box(5, 0.3)])
        for _ in range(170):
            robot.walked(0.1)
            things[0] = box(robot.at.real + 0.28, 0.95, 0.25, 0.4, above=0.7)
        assert 4.4 < robot.at.real < 4.65


def test_a_camera_does_not_erase_what_only_the_lidar_sees():
    with lone_robot() as robot:
        livox(rays=6000).fit(robot, [GUTTER])
        d435().fit(robot, [GUTTER])
        assert 2.0 < robot.walked(8) < 2.2


def test_a_sensor_that_falls_silent_is_not_hidden_by_another():
    with lone_robot() as robot:
        lidar, _ = livox().fit(robot, []), d435().fit(robot, [])
        assert robot.walks()
        del robot.drivers['livox']
        assert robot.stops() and 'livox' in robot.flaw and 'camera' not in robot.flaw
        lidar.fit(robot, [])
        assert robot.walks()


def test_a_covered_lidar_is_not_hidden_by_a_camera_but_a_turned_camera_stops_nothing():
    with lone_robot() as robot:
        lidar, camera = livox().fit(robot, []), d435().fit(robot, [])
        assert robot.walks()
        lidar.cover()
        assert robot.stops() and 'livox' in robot.alerts['sensor_failed']
        lidar.is_covered, camera.mount = None, mounted(yaw=2.0) @ camera.mount
        assert robot.walked(4) > 1.5


def test_a_cloud_shows_where_somebody_stands():
    with lone_robot() as robot:
        robot.wish = Twist2D()
        livox(rays=6000).fit(robot, [box(2, 1.7)])
        robot.walked(0.2)
        floor = robot.body.ranges.scanned
        assert floor.watches_way and floor.is_clear(1 + 0j) and floor.is_clear(2j)
        assert not (floor.is_clear(1.9 + 0j) or floor.is_clear(3 + 0j))


@pytest.mark.parametrize('people', [None, PeopleConfig()], ids=['no section', 'no source'])
@pytest.mark.parametrize('make', [scanner, lambda: livox(rays=4000)], ids=['scan', 'cloud'])
def test_a_lidar_alone_lets_somebody_who_crosses_go_first(make, people):
    with lone_robot(people=people) as robot:
        make().fit(robot, things := [box(9), (7, -9, 0, 7.2, 9, 3)])
        robot.walked(4)
        x = robot.at.real + 1.5
        for y in np.arange(-3.5, 2, 0.1):
            things[0] = box(x - 0.17, 1.8, 0.34, 0.34, y)
            has_walked = robot.walked(0.1) > 0
            assert not has_walked or abs(complex(x, y) - robot.at) > 0.55
        assert robot.walks()
