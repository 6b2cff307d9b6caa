# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots with a beam are one body. The referee checks the beam against robots and walls."""

import itertools
import json
import math

import pytest

from muster.core.floor.carrying import pairing
from muster.core.floor.carrying.positions import Positions
from muster.core.types import PauseRobot, TaskState, separation
from muster.execution.safeguards import pair_role
from muster.execution.skills import Twist2D
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.referees.referee import InvariantViolationError
from muster.skills.carry_together import CarryTogether

from .floors import Site, hall

SKILLS = {'go_to': {}, 'inspect': {}, 'carry_together': {'stops': [2, 2], 'duration_s': 15.0}}


def beam(name, place, metres=2.2, width=0.12):
    return {'name': name, 'place': place, 'size': [metres, width, 0.12], 'carriers': 2}


def with_beams(tmp_path, world, starts, *beams, **more):
    programs = {**REAL_SKILLS, 'carry_together': CarryTogether}
    more = {'has_neighbours': False, 'skills': SKILLS, 'programs': programs} | more
    return Site(tmp_path, world | {'parcels': list(beams)}, starts, **more)


def carry(site, name, start, goal):
    parameters = json.dumps({'parcel': name})
    site.submit(start, goal, kind='carry_together', robots=2, parameters=parameters)


def carriers(site):
    return [name for name in site.run.robots if site.run.terrain.parcels.held_by(name)]


def until_delivered(site, seconds):
    site.until_all_done(seconds)
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


def corner(width, side=1):
    """A hall, from which a corridor of some width leads east and then round a corner."""
    half = width / 2 + 0.05
    outlines = (
        [(3, 3), (3, half), (8 - half, half), (8 - half, 8)],
        [(3, -3), (3, -half), (8 + half, -half), (8 + half, 8)],
    )
    walls = [
        {'start': [a[0], side * a[1]], 'end': [b[0], side * b[1]]}
        for line in outlines
        for a, b in itertools.pairwise(line)
    ]
    places = {'store': (0, 0), 'bend': (8, 0), 'end': (8, 6 * side), 'aside': (0, 2.4 * side)}
    return {
        'name': 'w',
        'bounds': [-4, min(-3 * side, 8 * side), 12, max(-3 * side, 8 * side)],
        'walls': walls,
        'places': {name: {'x': x, 'y': y} for name, (x, y) in places.items()},
        'lanes': [['store', 'bend'], ['bend', 'end'], ['store', 'aside']],
    }


BY_THE_STORE = [(-2, 1.5), (1.5, -1.5)]


@pytest.mark.parametrize(('width', 'side', 'error_m'), [(2.0, 1, 0.0), (1.9, -1, 0.05)])
@pytest.mark.sweep
def test_a_beam_goes_round_the_corner_of_a_corridor(tmp_path, width, side, error_m):
    world = corner(width, side)
    site = with_beams(tmp_path, world, BY_THE_STORE, beam('b', 'store'), pose_error_m=error_m)
    carry(site, 'b', 'store', 'end')
    until_delivered(site, 90)


def test_a_beam_that_fits_round_no_corner_is_set_down_with_the_reason(tmp_path):
    site = with_beams(tmp_path, corner(1.2), BY_THE_STORE, beam('b', 'store', 3.5))
    carry(site, 'b', 'store', 'end')
    site.until(lambda: site.ended(TaskState.FAILED), 120)
    (task,) = site.run.ledger.tasks.values()
    assert 'too tight' in task.detail
    assert not carriers(site)


def test_a_pair_whose_route_is_too_tight_sets_its_beam_down_before_the_wall(tmp_path, monkeypatch):
    monkeypatch.setattr(Positions, '_spare_m', lambda *given: 0.3)
    site = with_beams(tmp_path, corner(1.2), BY_THE_STORE, beam('b', 'store', 3.5))
    carry(site, 'b', 'store', 'end')
    site.until(lambda: len(carriers(site)) == 2, 40)
    site.until(lambda: any('too tight' in x.detail for x in site.run.ledger.tasks.values()), 60)
    site.until(lambda: not carriers(site), 10)
    assert site.run.terrain.parcels.poses['b'].x > 5.0


def test_the_referee_finds_a_beam_that_passes_through_a_wall(tmp_path, monkeypatch):
    monkeypatch.setattr(pair_role, 'share_with_load', lambda *given: 1.0)
    monkeypatch.setattr(Positions, '_spare_m', lambda *given: 0.3)
    site = with_beams(tmp_path, corner(1.2), BY_THE_STORE, beam('b', 'store', 3.5))
    carry(site, 'b', 'store', 'end')
    with pytest.raises(InvariantViolationError, match='carried b hits a wall'):
        site.until_all_done(90)


@pytest.mark.parametrize('senses', [False, True])
@pytest.mark.sweep
def test_two_pairs_swap_ends_of_one_lane(tmp_path, senses):
    starts = [(-1, 2), (1, -2), (11, 2), (13, -2)]
    beams = beam('b', 'p0_0'), beam('c', 'p6_0', 3.0)
    site = with_beams(
        tmp_path, hall(7, 1) | {'bounds': [-5, -5, 17, 5]}, starts, *beams, has_neighbours=senses
    )
    carry(site, 'b', 'p0_0', 'p6_0')
    carry(site, 'c', 'p6_0', 'p0_0')
    site.until(lambda: len(carriers(site)) == 4, 40)
    until_delivered(site, 120)


def crossing(tmp_path, **more):
    """A robot walks to and fro across a beam that two others lift and carry off."""
    starts = [(2, 4), (6, 4), (4, 6)]
    site = with_beams(tmp_path, hall(8, 4), starts, beam('b', 'p2_1', 3.5), **more)
    carry(site, 'b', 'p2_1', 'p7_1')
    for place in ('p2_0', 'p2_3', 'p4_0'):
        site.submit(place, robot='r2')
    return site


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.sweep
def test_nobody_walks_between_the_carriers(tmp_path, squads):
    until_delivered(crossing(tmp_path, squads=squads), 120)


def test_the_referee_finds_a_robot_that_walks_through_a_beam(tmp_path, monkeypatch):
    monkeypatch.setattr(pairing, 'claims', lambda *given: ())
    monkeypatch.setattr(pairing, 'carrying_of', lambda *given: pairing.Carrying.UNMANAGED)
    with pytest.raises(InvariantViolationError, match='carried b'):
        crossing(tmp_path).until_all_done(120)


def test_a_beam_is_lifted_only_when_a_robot_at_work_has_left_its_floor(tmp_path):
    site = with_beams(tmp_path, hall(6, 2), [(0, 2), (4, 2), (2, 0)], beam('b', 'p1_0', 3.5))
    site.submit('p1_0', kind='inspect', robot='r2', duration_s=80.0)
    carry(site, 'b', 'p1_0', 'p5_0')
    site.until(lambda: carriers(site), 120)
    assert site.ended() == 1
    until_delivered(site, 60)


def test_a_pair_goes_round_a_robot_at_work_with_a_wide_load(tmp_path):
    panel = beam('b', 'p0_0', width=1.0)
    site = with_beams(tmp_path, hall(7, 1), [(-1, 2), (1, 2), (6, 0)], panel)
    site.submit('p3_0', kind='inspect', robot='r2', duration_s=300.0)
    carry(site, 'b', 'p0_0', 'p6_0')
    site.until(lambda: site.ended(), 90)
    assert max(site.pose('r0').x, site.pose('r1').x) > 11


def test_a_pair_keeps_its_floor_and_its_track_under_a_new_leader(tmp_path):
    starts = [*BY_THE_STORE, (-3, -2), (-1, -2.5), (-3, 2.5)]
    for seed in range(5):
        site = with_beams(tmp_path, corner(2.0), starts, beam('b', 'store'), seed=seed)
        carry(site, 'b', 'store', 'end')
        site.until(lambda site=site: carriers(site), 40)
        if site.run.leader not in carriers(site):
            break
    both, leader = carriers(site), site.run.leader
    assert leader not in both
    site.until(lambda: max(site.pose(name).y for name in both) > 0.7, 60)
    site.run.robots[leader].crash()
    site.until(lambda: site.run.leader not in ('', leader), 10)
    assert {site.run.ledger.floor[name].footprint.mate for name in both} == set(both)
    until_delivered(site, 60)


def test_a_paused_follower_stops_the_pair(tmp_path):
    site = with_beams(tmp_path, hall(7, 1), [(-1, 2), (1, 2)], beam('b', 'p0_0'))
    carry(site, 'b', 'p0_0', 'p6_0')
    site.until(lambda: site.pose('r1').x > 4, 60)
    site.run.operators.ask(PauseRobot('pause', 'r0', True))
    site.run.agenda.run(site.run.agenda.now + 20)
    assert site.pose('r1').x < 6
    assert len(carriers(site)) == 2
    assert separation(site.pose('r0'), site.pose('r1')) < 2.5
    site.run.operators.ask(PauseRobot('resume', 'r0', False))
    until_delivered(site, 60)


def test_the_floor_of_a_load_is_free_again_when_a_carrier_falls(tmp_path):
    site = with_beams(tmp_path, hall(7, 3), [(-1, 2), (1, 2), (0, 4)], beam('b', 'p0_0', 3.5))
    carry(site, 'b', 'p0_0', 'p6_0')
    site.until(lambda: site.pose('r1').x > 6, 60)
    site.run.robots['r0'].body.fall()
    holds = lambda: site.run.ledger.floor.values()  # noqa: E731
    site.until(lambda: not any(hold.footprint.mate for hold in holds()), 5)
    assert not carriers(site)


def test_the_follower_leads_if_the_pair_cannot_go_forwards(tmp_path, monkeypatch):
    is_ahead = CarryTogether._is_ahead
    monkeypatch.setattr(CarryTogether, '_is_ahead', lambda self, body: not is_ahead(self, body))
    world = corner(2.0)
    world['places']['inside'] = {'x': 6, 'y': 0}
    world['lanes'] = [['store', 'inside'], ['inside', 'bend'], *world['lanes'][1:]]
    site = with_beams(tmp_path, world, [(1, 0), (-1, 0)], beam('b', 'inside'))
    carry(site, 'b', 'inside', 'store')
    until_delivered(site, 120)


def test_a_pair_keeps_a_zone_until_its_follower_has_left_it(tmp_path):
    world = hall(7, 1) | {'zones': {'z': {'lanes': [['p2_0', 'p3_0'], ['p3_0', 'p4_0']]}}}
    site = with_beams(tmp_path, world, [(-1, 2), (1, 2), (12, 2)], beam('b', 'p0_0'))
    carry(site, 'b', 'p0_0', 'p6_0')
    zones = site.world.one_at_a_time()
    site.until(lambda: zones.at(site.pose('r0')), 60)
    site.submit('p0_0', robot='r2')
    while zones.at(site.pose('r0')):
        granted = [x.robot for x in site.run.ledger.reservations.values() if x.is_granted]
        assert granted == ['r1']
        site.until(lambda now=site.run.agenda.now: site.run.agenda.now > now, 1)
        assert site.run.agenda.now < 90
    until_delivered(site, 60)


def test_a_robot_waits_for_a_partner_that_has_far_to_walk(tmp_path):
    places = {'store': (0, 0), 'goal': (-4, 0), 'far': (48, 0)}
    world = {
        'name': 'w',
        'bounds': [-8, -4, 52, 4],
        'places': {name: {'x': x, 'y': y} for name, (x, y) in places.items()},
        'lanes': [['goal', 'store'], ['store', 'far']],
    }
    site = with_beams(tmp_path, world, [(-2, 1.5), (48, 0)], beam('beam', 'store'))
    carry(site, 'beam', 'store', 'goal')
    site.until(lambda: carriers(site), 130)
    assert site.run.agenda.now > 70
    until_delivered(site, 40)


class BacksIntoItsPartner(CarryTogether):
    """The leader walks straight at its follower, as a skill may after the two have swapped."""

    def _lead(self, body):
        middle = body.objects['b']
        angle = math.atan2(middle.y - body.pose.y, middle.x - body.pose.x) - body.pose.yaw
        return self._doing('backing', Twist2D(0.35 * math.cos(angle), 0.35 * math.sin(angle), 0.0))


def test_a_leader_stops_before_its_own_follower(tmp_path):
    programs = {**REAL_SKILLS, 'carry_together': BacksIntoItsPartner}
    site = with_beams(tmp_path, corner(2.0), BY_THE_STORE, beam('b', 'store'), programs=programs)
    carry(site, 'b', 'store', 'end')
    site.until(lambda: len(carriers(site)) == 2, 40)
    bodies, ends_at = [site.run.robots[x].body for x in carriers(site)], site.run.agenda.now + 20
    site.until(lambda: site.run.agenda.now > ends_at, 30)
    assert 0.5 < separation(*(one.pose for one in bodies)) < 1.0
