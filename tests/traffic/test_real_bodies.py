# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bodies with the flaws of real ones, in virtual time: gaits that drift, poses that jump, and
people whom only a laser scanner shows."""

import cmath
import math
import random

import pytest
from msgspec.structs import replace

from muster.core.types import Cancel, TaskState, separation
from muster.execution.skills import Twist2D
from muster.simulation.bodies.legs import KinematicLegs

from .floors import Site, hall, shelves, two_rooms


def site_of(folder, world, starts, seed=0, **more):
    return Site(folder, world, starts, seed, has_neighbours=False, pose_error_m=0.02, **more)


def body_of(site, name='r0'):
    return site.run.robots[name].body


def drift(site, seed):
    """Give every body a drift of 2.5 to 5 cm/s in some direction."""
    rng = random.Random(seed)
    for robot in site.run.robots.values():
        velocity = cmath.rect(rng.uniform(0.025, 0.05), rng.uniform(0, math.tau))
        robot.body.legs.drift = Twist2D(velocity.real, velocity.imag, rng.uniform(-0.02, 0.02))


def watch(site, seconds, measure):
    """The values of a measure, every 0.25 s."""
    values, end = [], site.run.agenda.now + seconds
    site.until(lambda: values.append(measure()) or site.run.agenda.now >= end, seconds + 1)
    return values


@pytest.mark.parametrize('seed', range(4))
def test_a_drifting_body_works_and_then_idles_at_its_place(tmp_path, seed):
    site = site_of(tmp_path, hall(2, 2), [(0, 0)], seed)
    drift(site, seed)
    place = site.world.pose_of('p1_1')
    site.submit('p1_1', kind='inspect', duration_s=40)
    site.until(lambda: separation(site.pose('r0'), place) < 0.15, 30)
    gaps = watch(site, 100, lambda: separation(site.pose('r0'), place))
    assert site.ended() == 1
    assert 0.05 < max(gaps) < 0.25
    assert abs(site.pose('r0').yaw) < 0.4


def test_a_robot_keeps_its_place_without_a_leader_but_not_without_its_process(tmp_path):
    site = site_of(tmp_path, hall(3, 3), [(0, 0), (2, 4), (4, 0)])
    starts = {name: site.pose(name) for name in site.run.robots}
    drift(site, 0)
    for name in ('r1', 'r2'):
        site.run.robots[name].crash()
    assert max(watch(site, 25, lambda: separation(site.pose('r0'), starts['r0']))) < 0.2
    assert not site.run.leader
    assert separation(site.pose('r1'), starts['r1']) > 0.5


@pytest.mark.parametrize('speed', [0.2, 0.3, 0.4, 0.6])
def test_a_process_that_wakes_does_not_walk_back_to_where_it_froze(tmp_path, speed):
    site = site_of(tmp_path, hall(4, 3), [(0, 0), (0, 4), (6, 4)])
    robot, body = site.run.robots['r0'], body_of(site)
    site.submit('p3_0', robot='r0')
    site.until(lambda: body.pose.x > 1, 20)
    body.top_speed = speed
    site.until(lambda: body.pose.x > 2, 20)
    robot.stall()
    froze_at = body.pose
    site.run.operators.ask(Cancel('cancel', 'task_0001'))
    site.until(lambda: site.ended(TaskState.CANCELLED), 30)
    rests_at = watch(site, 2, lambda: body.pose)[-1]
    assert separation(froze_at, rests_at) > 0.1
    robot.resume()
    assert max(watch(site, 5, lambda: separation(body.pose, rests_at))) < 0.01


@pytest.mark.sweep
@pytest.mark.parametrize('seed', range(3))
def test_drifting_robots_queue_for_one_station_without_contact(tmp_path, seed):
    site = site_of(tmp_path, two_rooms(), [(1, 1), (1, 3), (1, 5)], seed)
    drift(site, seed)
    for name in site.run.robots:
        site.submit('east', kind='inspect', duration_s=15, robot=name)
    site.until_all_done(200)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


@pytest.mark.parametrize('metres', [0.3, 0.5, 1.5])
def test_time_away_from_the_place_does_not_count(tmp_path, metres):
    site = site_of(tmp_path, hall(2, 2), [(0, 0)])
    body, place = body_of(site), site.world.pose_of('p0_0')
    site.submit('p0_0', kind='inspect', duration_s=10)
    site.until(lambda: body.last.progress > 0.97, 15)
    body.pose = replace(body.pose, x=metres)
    body.locate()
    site.until(lambda: body.odometry.read(body.pose, site.run.agenda.now).x > 0.25, 1)
    body.locate()
    site.until_all_done(30)
    assert separation(body.pose, place) < 0.25


def test_a_walk_that_does_not_end_at_its_goal_is_no_success(tmp_path):
    site = site_of(tmp_path, hall(2, 2), [(0, 0)])
    body, ends = body_of(site), []
    site.run.on_ended = lambda start, last: ends.append(last)
    site.submit('p1_0')
    site.until(lambda: body.pose.x > 1.7, 20)
    body.legs.drift = Twist2D(0.0, 0.33)
    site.until(lambda: ends, 20)
    assert separation(body.pose, site.world.pose_of('p1_0')) > 0.25
    assert ends[0].trouble.name == 'OFF_PLACE'


@pytest.mark.parametrize('jump', [0.6, -1j, 3 + 3j])
def test_a_jump_stops_the_robot_on_its_old_floor_until_it_is_located(tmp_path, jump):
    site = site_of(tmp_path, hall(4, 2), [(0, 0), (6, 2)])
    body = body_of(site)
    site.submit('p3_0', robot='r0')
    site.until(lambda: body.pose.x > 2.5, 20)
    body.odometry.offset, jumped_at = jump, body.pose
    site.submit('p2_0', 'p0_0', robot='r1')  # through the true place of r0
    assert max(watch(site, 40, lambda: separation(body.pose, jumped_at))) < 0.35
    assert 'jumped' in body.unfit_reason
    assert site.ended(TaskState.FAILED) == 0
    body.locate()
    site.until_all_done(90)


def test_a_pose_that_jumps_back_needs_no_operator(tmp_path):
    site = site_of(tmp_path, hall(4, 1), [(0, 0)])
    body = body_of(site)
    site.submit('p3_0')
    site.until(lambda: body.pose.x > 2, 20)
    body.odometry.offset = 2j
    site.until(lambda: body.unfit_reason, 1)
    watch(site, 3, bool)
    body.odometry.offset = 0j
    site.until_all_done(60)


def test_drifting_odometry_stops_the_robot_at_the_bound(tmp_path):
    site = site_of(tmp_path, hall(4, 1), [(0, 0)], body={'pose_limit_m': 0.05})
    body = body_of(site)
    body.odometry.drift = 0.0125
    site.submit('p3_0')
    site.until(lambda: 'pose_limit_m' in body.unfit_reason, 20)
    assert 3.9 < max(watch(site, 10, lambda: body.pose.x)) < 4.4
    body.locate()
    site.until_all_done(60)


def among_people(folder, monkeypatch, seed, has_scanner):
    """Walk to and fro across the paths of people. Returns the robot's highest speed towards a
    person who was less than 5 cm from touching it."""
    rng = random.Random(seed)
    people = [
        {'places': [f'p{x}_0', f'p{x}_1', f'p{x}_2', f'p{x}_1'], 'speed': rng.uniform(0.4, 1.0)}
        for x in (1, 2)
    ]
    site = site_of(folder, hall(4, 3) | {'people': people}, [(0, 2)], seed)
    body, speeds, advance = body_of(site), [0.0], KinematicLegs.advance
    body.has_scanner = has_scanner

    def record(legs, pose, seconds):
        velocity = complex(legs.velocity.vx, legs.velocity.vy) * cmath.rect(1.0, pose.yaw)
        for x, y, _ in site.run.terrain._people.poses:
            offset = complex(x - pose.x, y - pose.y)
            if 0 < abs(offset) < 0.55:
                speeds.append((velocity / offset).real * abs(offset))
        return advance(legs, pose, seconds)

    monkeypatch.setattr(KinematicLegs, 'advance', record)
    site.submit(*['p3_1', 'p0_1'] * 3)
    site.until_all_done(300)
    return max(speeds)


@pytest.mark.parametrize('has_scanner', [False, True])
def test_only_a_scanner_keeps_a_robot_from_walking_into_people(tmp_path, monkeypatch, has_scanner):
    speeds = []
    for seed in range(3):
        with monkeypatch.context() as patch:
            speeds.append(among_people(tmp_path, patch, seed, has_scanner))
    assert max(speeds) < 0.15 if has_scanner else max(speeds) > 0.4


def test_robots_with_scanners_pass_walls_and_each_other(tmp_path):
    site = site_of(tmp_path, shelves(rows=1), [(1, 1.8), (17, 1.8)])
    for robot in site.run.robots.values():
        robot.body.has_scanner = True
    site.submit('dock_e0', robot='r0')
    site.submit('dock_w0', robot='r1')
    site.until_all_done(150)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())
