# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams whose robots have only odometry, in virtual time. The referees check I9 and I10."""

import itertools

import pytest

from muster.core.floor.config import FloorConfig
from muster.core.floor.controller import TrafficController
from muster.core.types import Pose2D, SetLane, TaskState, separation
from muster.execution.skills import SkillStep, Twist2D
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Partition

from .floors import Site, closet, hall, shelves, two_rooms


def blind(tmp_path, world, starts, **more):
    return Site(tmp_path, world, starts, has_neighbours=False, **more)


def run_for(site, seconds):
    site.run.agenda.run(site.run.agenda.now + seconds)


def attempts_failed(site):
    return sum(len(task.failed_on) for task in site.run.ledger.tasks.values())


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('radius_m', [0.25, 0.45])
def test_robots_that_swap_ends_keep_their_distance(tmp_path, radius_m, squads):
    site = blind(
        tmp_path, hall(4, 1), [(0, 0), (6, 0)], squads=squads, body={'radius_m': radius_m}
    )
    site.submit('p0_0', 'p3_0')
    site.submit('p3_0', 'p0_0')
    site.until(lambda: site.pose('r0').x > site.pose('r1').x, 30)
    site.until_all_done(30)
    assert site.run.traffic.crowd.least_gap_m > FloorConfig(radius_m).apart_m


def test_a_skill_without_a_path_cannot_walk_into_a_robot_at_work(tmp_path, monkeypatch):
    class Charger:
        def __init__(self, spec, world):
            pass

        def step(self, body):
            return SkillStep(Twist2D(0.6))

    monkeypatch.setitem(REAL_SKILLS, 'go_to', Charger)
    site = blind(tmp_path, hall(4, 1), [(0, 0), (6, 0)])
    site.submit('p3_0', kind='inspect', duration_s=60.0)
    run_for(site, 2)
    site.submit('p0_0')
    run_for(site, 40)
    assert 0.6 < separation(site.pose('r0'), site.pose('r1')) < 1.5


def test_a_skill_that_pauses_on_its_path_returns_the_floor_ahead(tmp_path, monkeypatch):
    speed = [0.6]

    class Pauser:
        def __init__(self, spec, world):
            pass

        def step(self, body):
            return SkillStep(Twist2D(speed[0]), path=(Pose2D(10.0, 0.0),))

    monkeypatch.setitem(REAL_SKILLS, 'go_to', Pauser)
    site = blind(tmp_path, hall(6, 1), [(0, 0)])

    def held_up_to():
        reported = site.run.robots['r0'].body.executor.guard.request.held
        return max(at.real for at in reported.line)

    site.submit('p5_0')
    site.until(lambda: site.pose('r0').x > 1 and held_up_to() > site.pose('r0').x + 3, 20)
    speed[0] = 0.0
    site.until(lambda: held_up_to() < site.pose('r0').x + 0.3, 5)
    speed[0] = 0.6
    site.until(lambda: site.pose('r0').x > 8, 20)


def test_robots_that_start_too_near_each_other_walk_apart(tmp_path):
    site = blind(tmp_path, hall(3, 2), [(2, 0), (2.6, 0)])
    site.submit('p0_1')
    site.submit('p2_1')
    site.until_all_done(40)
    assert site.run.traffic.crowd.least_gap_m > 0.55


def test_jobs_at_one_station_take_turns_and_use_no_retry(tmp_path):
    site = blind(tmp_path, hall(3, 3), [(0, 0), (4, 0), (0, 4)])
    for _ in range(3):
        site.submit('p1_1', kind='inspect', duration_s=80.0)
    site.until_all_done(320)
    assert attempts_failed(site) == 0


def test_a_robot_leaves_a_station_to_which_its_next_task_returns(tmp_path):
    site = blind(tmp_path, hall(5, 3), [(2, 2), (8, 4), (0, 4)])
    site.submit('p4_2', robot='r1', kind='inspect', duration_s=90.0)
    site.submit('p2_1', robot='r0', kind='inspect', duration_s=3.0)
    run_for(site, 2)
    site.submit('p4_2', 'p2_1', robot='r0')
    site.submit('p2_1', robot='r2', kind='inspect', duration_s=20.0)
    site.until(lambda: site.ended() == 2, 65)
    site.until_all_done(120)


def test_a_robot_works_at_a_station_before_a_distant_robot_passes_it(tmp_path):
    site = blind(tmp_path, hall(26, 2), [(50, 0), (0, 2)])
    site.submit('p1_0', 'p5_0', robot='r0')
    run_for(site, 5)
    site.submit('p1_0', robot='r1', kind='inspect', duration_s=20.0)
    site.until(lambda: site.ended() == 1, 40)
    assert site.pose('r0').x > 10
    site.until_all_done(120)


def test_a_queue_closes_up_on_the_robot_ahead(tmp_path, monkeypatch):
    def seconds(folder):
        folder.mkdir()
        site = blind(folder, shelves(rows=1), [(1, 1.8), (2.3, 1.8), (1, 3.0), (2.3, 3.0)])
        for name in site.run.robots:
            site.submit('e0', robot=name)
        site.until_all_done(150)
        return site.run.agenda.now

    in_parts = seconds(tmp_path / 'parts')
    monkeypatch.setattr('muster.core.floor.controller.CLOSES_UP_M', 0.0)
    assert in_parts < seconds(tmp_path / 'whole')


def test_robots_of_one_task_stop_beside_each_other(tmp_path):
    site = blind(tmp_path, hall(4, 2), [(0, 0), (0, 2)])
    site.submit('p3_0', robots=2, kind='inspect', duration_s=20.0)
    bodies = [robot.body for robot in site.run.robots.values()]
    site.until(lambda: all(body.last.activity.startswith('looking') for body in bodies), 40)
    assert all(separation(body.pose, Pose2D(6, 0)) < 2.5 for body in bodies)
    site.until_all_done(30)


@pytest.mark.parametrize('victim', ['leader', 'follower'])
def test_a_dead_robot_keeps_its_floor_through_elections(tmp_path, victim):
    starts = [(1, 1.8), (2.3, 1.8), (1, 3.0)]
    site = blind(tmp_path, shelves(rows=1), starts)
    leader = site.run.leader
    name = leader if victim == 'leader' else next(x for x in site.run.robots if x != leader)
    site.submit('dock_e0', robot=name)
    site.until(lambda: site.pose(name).x > 8, 40)
    site.run.robots[name].crash()
    site.submit('e0')
    run_for(site, 60)
    assert site.run.leader not in ('', name)
    assert all(site.pose(one).x < 6 for one in site.run.robots if one != name)
    assert site.ended() == site.ended(TaskState.FAILED) == 0
    site.run.robots[name].boot()
    site.until_all_done(120)


def test_work_behind_a_task_that_a_dead_robot_bars_goes_to_others(tmp_path):
    site = blind(tmp_path, hall(6, 2), [(0, 0), (2, 2), (10, 2)])
    site.run.robots['r0'].crash()
    site.submit('p0_0', priority=150)
    run_for(site, 6)
    site.submit('p1_1')
    site.until(lambda: site.ended() == 1, 60)
    assert [task.state for task in site.run.ledger.tasks.values()] == [
        TaskState.PENDING,
        TaskState.DONE,
    ]
    assert attempts_failed(site) == 0


def test_a_robot_that_is_cut_off_stops_and_the_others_go_round_it(tmp_path):
    """The next aisle is 2.4 m away, so the default radius of a dead spot would close it too."""
    starts = [(1, 1.8), (2.3, 1.8), (1, 4.2)]
    site = blind(tmp_path, shelves(rows=2), starts, coordination={'dead_spot_m': 2})
    site.submit('dock_e0', robot='r1', exclusive=False)
    site.until(lambda: site.pose('r1').x > 7, 40)
    site.run.inflict(Partition(at=0.0, lasts_s=70.0, side=('r1',)))
    run_for(site, 5)
    stopped_at = site.pose('r1')
    site.submit('dock_w0', 'e0', robot='r0')
    site.until(lambda: site.ended() == 1, 60)
    assert site.run.bites['messages cut by a partition']
    assert site.pose('r1') == stopped_at
    site.until_all_done(90)


@pytest.mark.parametrize('is_zone', [False, True])
def test_an_idle_robot_comes_out_of_a_closet_that_another_needs(tmp_path, is_zone):
    world = closet()
    world['places']['east']['x'] = 5.0
    if is_zone:
        world['walls'][2:] = [
            {'start': a, 'end': b}
            for a, b in itertools.pairwise(([4, 2.3], [7, 2.3], [7, 3.7], [4, 3.7]))
        ]
        world['places'] |= {'end': {'x': 6.3, 'y': 3}}
        world['lanes'].append(['east', 'end'])
        world['zones'] = {'door': {'lanes': [['before', 'east']], 'width': 1.2}}
    goal = 'end' if is_zone else 'east'
    site = blind(tmp_path, world, [(1, 1.5), (1, 4.5)])
    for robot in ('r0', 'r1'):
        site.submit(goal, robot=robot)
        site.until_all_done(120)
    assert attempts_failed(site) == 0


@pytest.mark.parametrize('rule', ['one_way', 'closed'])
def test_planned_routes_obey_the_rules_of_lanes(tmp_path, monkeypatch, rule):
    monkeypatch.setattr(TrafficController, '_met_on_path', lambda self, walker: walker)
    world = hall(2, 3)
    world['places'] = {n: {'x': 2 * at['x'], 'y': at['y']} for n, at in world['places'].items()}
    world['bounds'][2] = 8
    world['lanes'].remove(['p0_1', 'p1_1'])
    world['one_way'] = [['p1_0', 'p0_0']] * (rule == 'one_way')
    site = blind(tmp_path, world, [(0, 0), (0, 2)])
    if rule == 'closed':
        site.run.operators.ask(SetLane('shut', 'p0_0', 'p1_0', True))
        run_for(site, 2)
    site.submit('p1_0', robot='r0')
    site.until(lambda: site.pose('r0').x > 2, 40)
    assert site.run.robots['r0'].body.executor.guard.is_led
    assert site.pose('r0').y > 2
    site.until_all_done(40)


@pytest.mark.parametrize('has_neighbours', [True, False])
def test_robots_that_are_led_into_an_obstacle_take_another_route(
    tmp_path, monkeypatch, has_neighbours
):
    monkeypatch.setattr(TrafficController, '_met_on_path', lambda self, walker: walker)
    site = Site(tmp_path, shelves(), [(1, 1.8), (1, 4.2)], has_neighbours=has_neighbours)
    site.run.terrain.put(Pose2D(9, 1.8))
    site.submit('dock_e0', robot='r0')
    site.until(lambda: site.pose('r0').x > 7.5, 30)
    site.until_all_done(90)
    assert attempts_failed(site) == 0


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('seed', range(2))
@pytest.mark.parametrize('world', [two_rooms(), closet()], ids=['rooms', 'closet'])
def test_a_crowd_shares_a_doorway(tmp_path, world, seed):
    site = blind(tmp_path, world, [(1, 1.5), (1, 4.5), (2.5, 1.5), (2.5, 4.5)], seed=seed)
    for _ in range(6):
        site.submit(*site.rng.sample(['east', 'west'], 2))
    site.until_all_done(240)
    assert attempts_failed(site) == 0
