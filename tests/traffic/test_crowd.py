# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whole teams among shelves, in virtual time. The referees check I9 and I10 throughout."""

import pytest

from muster.core.floor.controller import TrafficController
from muster.core.types import ClearFloor, Leave, Pose2D, separation
from muster.selftest.teams.campaign import is_crowded, run_of
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.referee import InvariantViolationError

from .floors import Site, hall, in_aisles, shelves, two_rooms

WEST, EAST = [(1, 1.8), (2.2, 1.8)], [(17, 1.8)]


def head_on(tmp_path, **more):
    site = Site(tmp_path, shelves(rows=1), WEST + EAST, **more)
    for stops in (('dock_w0', 'dock_e0'), ('w0', 'e0'), ('dock_e0', 'dock_w0')):
        site.submit(*stops)
    return site


def test_robots_follow_each_other_and_the_direction_changes_for_who_waits(tmp_path):
    site = head_on(tmp_path, has_neighbours=False)
    site.until(lambda: len(site.in_aisles()) == 2, 60)
    site.until_all_done(60)
    assert 3 < site.run.traffic.crowd.longest_standstill_s < 30


def test_the_referee_finds_a_jam(tmp_path, monkeypatch):
    monkeypatch.setattr(TrafficController, '_extend', lambda self, walker, claim: None)
    monkeypatch.setattr('muster.simulation.referees.crowd.STANDSTILL_S', 10.0)
    with pytest.raises(InvariantViolationError, match='I10'):
        head_on(tmp_path).until_all_done(120)


def test_an_idle_robot_leaves_an_aisle_that_another_needs_for_a_parking_place(tmp_path):
    world = shelves(rows=1)
    world['places']['lot'] = {'x': 15.5, 'y': 3.0, 'kind': 'parking'}
    world['lanes'].append(['e0', 'lot'])
    site = Site(tmp_path, world, [(9, 1.8), (10.5, 1.8), (1, 1.8)])
    lot = site.world.pose_of('lot')
    site.submit('dock_w0', 'dock_e0')
    site.until_all_done(90)
    assert not site.in_aisles()
    site.until(lambda: any(separation(site.pose(one), lot) < 0.1 for one in ('r0', 'r1')), 30)
    site.run.agenda.run(site.run.agenda.now + 10)
    assert separation(site.pose('r0'), site.pose('r1')) > 0.8


def test_a_robot_that_leaves_the_team_holds_its_floor_until_that_is_cleared(tmp_path):
    site = Site(tmp_path, shelves(rows=1), [(1, 1.8), (17, 1.8), (16, 1), (6, 1.8)])
    assert 'r3' in site.run.ledger.floor
    site.run.operators.ask(Leave('bye', 'r3'))
    site.until(lambda: 'r3' not in site.run.ledger.members, 20)
    assert 'r3' in site.run.ledger.floor
    site.run.operators.ask(ClearFloor('gone', 'r3'))
    site.until(lambda: 'r3' not in site.run.ledger.floor, 20)


def test_an_idle_robot_leaves_a_dock_that_another_needs(tmp_path):
    world = shelves(rows=1)
    world['places']['dock_w0']['kind'] = 'dock'
    site = Site(tmp_path, world, [(1, 1.8), (3.5, 1.8), (17, 1.8)], batteries={'r1': 0.15})
    site.until(lambda: separation(site.pose('r0'), Pose2D(1, 1.8)) > 1.0, 20)
    site.until(lambda: site.run.robots['r1'].body.battery.level > 0.152, 60)


def swapping(tmp_path, world, west, east):
    at = [(world['places'][name]['x'], world['places'][name]['y']) for name in (west, east)]
    site = Site(tmp_path, world, at)
    site.submit(west, east)
    site.submit(east, west)
    return site


@pytest.mark.parametrize('ends', [(hall(4, 1), 'p0_0', 'p3_0'), (two_rooms(), 'west', 'east')])
def test_bodies_get_past_each_other_outside_aisles(tmp_path, ends):
    site = swapping(tmp_path, *ends)
    site.until(lambda: site.pose('r0').x > site.pose('r1').x, 40)
    assert separation(site.pose('r0'), site.pose('r1')) > 0.5
    site.until_all_done(40)


def test_the_referee_finds_bodies_that_overlap_on_open_floor(tmp_path, monkeypatch):
    monkeypatch.setattr(Terrain, 'others', lambda self, robot: ())
    for module in ('controller', 'reservations'):
        monkeypatch.setattr(f'muster.core.floor.{module}.kept_apart', lambda *given: iter(()))
    with pytest.raises(InvariantViolationError, match='I9'):
        swapping(tmp_path, hall(4, 1), 'p0_0', 'p3_0').until_all_done(40)


def test_a_robot_that_waits_for_its_partner_leaves_a_dock_that_the_partner_needs(tmp_path):
    world = hall(3, 1)
    world['places']['p0_0']['kind'] = 'dock'
    site = Site(tmp_path, world, [(0, 0), (4, 0)], batteries={'r1': 0.1})
    site.submit('p2_0', robots=2)
    site.until(lambda: site.run.robots['r1'].body.battery.level > 0.102, 40)
    assert separation(site.pose('r0'), Pose2D(0, 0)) > 1.0


CROWDED_SEEDS = list(filter(is_crowded, range(200)))


@pytest.mark.parametrize(
    ('seed', 'robots', 'squads'),
    [
        pytest.param(CROWDED_SEEDS[0], 3, 1, marks=pytest.mark.slow),
        *(pytest.param(n, 5, 1, marks=pytest.mark.soak) for n in CROWDED_SEEDS[1:9]),
    ],
)
def test_campaigns_have_runs_among_shelves_that_keep_the_promises(seed, robots, squads):
    run = run_of(seed, robots, 40.0, squads=squads)
    seen = []
    for second in range(40):
        run.agenda.at(second, lambda: seen.extend(in_aisles(run)))
    result = run.run()
    assert result.violation == ''
    assert result.bites and seen


def crowded(tmp_path, seed, robots, squads, tasks, **more):
    starts = [((1, 17, 2.3, 15.7)[n % 4], 1.8 + 2.4 * (n // 4)) for n in range(robots)]
    site = Site(tmp_path, shelves(rows=3), starts, seed, squads, **more)
    picks = [f'{name}{row}' for name in 'abcd' for row in range(3)]
    docks = [f'dock_{side}{row}' for side in 'we' for row in range(3)]
    for _ in range(tasks):
        site.submit(site.rng.choice(picks), site.rng.choice(docks))
    return site


@pytest.mark.sweep
@pytest.mark.parametrize('fault', ['crash', 'stall', 'fall'])
@pytest.mark.parametrize(
    ('seed', 'squads'),
    [
        pytest.param(0, 1, marks=pytest.mark.slow),
        pytest.param(4, 1, marks=pytest.mark.slow),  # two robots' passages change while they wait
        *(pytest.param(n, 1 + n % 2 * 2, marks=pytest.mark.soak) for n in range(1, 9) if n != 4),
    ],
)
def test_a_robot_that_stops_in_an_aisle_causes_no_lasting_jam(tmp_path, fault, seed, squads):
    site = crowded(tmp_path, seed, 9 if squads > 1 else 5, squads, tasks=8)
    site.until(lambda: any(7 < site.pose(one).x < 11 for one in site.in_aisles()), 60)
    name = next(one for one in site.in_aisles() if 7 < site.pose(one).x < 11)
    robot = site.run.robots[name]
    stop, restore = {
        'crash': (robot.crash, robot.boot),
        'stall': (robot.stall, robot.resume),
        'fall': (robot.body.fall, robot.body.stand_up),
    }[fault]
    stop()
    site.until(lambda: any(one.robot == name for one in site.run.ledger.blockers), 15)
    before = site.ended()
    site.until(lambda: site.ended() >= before + 3, 120)
    assert name in site.in_aisles()
    restore()
    site.until_all_done(300)


@pytest.mark.sweep('long runs')
@pytest.mark.slow
def test_squads_share_aisles(tmp_path):
    site = crowded(tmp_path, 1, robots=9, squads=3, tasks=27, has_neighbours=False)
    site.until_all_done(400)


def test_timed_and_kinematic_bodies_finish_nearly_as_many_tasks(tmp_path):
    def done(is_kinematic):
        site = Site(tmp_path, hall(8, 4), [(0, 0), (14, 6)], is_kinematic=is_kinematic)
        for number in range(16):
            site.submit(f'p0_{number % 4}', f'p7_{number % 4}')
        site.run.agenda.run(305.0)
        return site.ended()

    timed = done(is_kinematic=False)
    assert 8 <= timed < 16
    assert done(is_kinematic=True) == pytest.approx(timed, rel=0.15)
