# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A closed lane is a piece of floor, in an open hall too."""

import cmath
import itertools
import math

import pytest
from msgspec.structs import replace
from tests.execution.body import BODY
from tests.simulation.small_shifts import in_the_rooms, order, request

from muster.core.site.local_rules import InForce, Rulebook
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import SkillStep, Twist2D
from muster.runtime.files.world_file import World
from muster.selftest.shifts.run import run_shift
from muster.simulation.referees.rules import to_inner_lane

PLACES = {
    'door': (-4, 0),
    'west': (-2, 0),
    'middle': (0, 0),
    'slot': (-1, 3),
    'south_west': (-2, -3),
    'south': (0, -3),
}
LANES = ('door west', 'west middle', 'middle slot', 'west south_west', 'south_west south')
CLOSED = ('middle', 'west')


def hall(*lanes, places=(), **more):
    return {
        'name': 'hall',
        'bounds': [-12, -6, 6, 5],
        'places': {k: {'x': x, 'y': y} for k, (x, y) in (PLACES | dict(places)).items()},
        'lanes': [one.split() for one in (*LANES, 'south middle', *lanes)],
        **more,
    }


def with_closure(world, closed=CLOSED, body_m=0.3):
    conditions = RouteConditions(frozenset([closed]), rules=InForce(body_m=body_m))
    return World.model_validate(world).roadmap().under(conditions)


def nearest_m(roadmap, way, closed=CLOSED):
    ends = [roadmap.places[name] for name in closed]
    return min(
        to_inner_lane(Pose2D(a.x + (b.x - a.x) * n / 50, a.y + (b.y - a.y) * n / 50), *ends)
        for a, b in itertools.pairwise(way)
        for n in range(51)
    )


def trip_past_the_closure():
    events = request(1.0, 'close_lane', a='west', b='middle'), order(5.0, 'slot', 'r1')
    shift = in_the_rooms(*events, world=hall(), seconds=6.0)
    shift.team['robots'][0]['start'], shift.team['robots'][1]['start'] = [-4, 0, 0], [2, -3, 0]
    return run_shift(replace(shift, sensors={}))  # A robot that senses others cuts corners.


def test_a_robot_takes_the_way_round_and_no_short_cut_over_the_closed_lane():
    result = trip_past_the_closure()
    assert (result.violation, result.tasks) == ('', {'DONE': 1})


def test_a_body_that_crosses_a_closed_lane_is_caught(monkeypatch):
    monkeypatch.setattr(Rulebook, 'closures', lambda *_: [])
    assert 'r1 walks onto the closed lane middle to west' in trip_past_the_closure().violation


def test_a_lane_that_crosses_a_closed_one_is_cut_and_a_stop_on_it_is_barred():
    roadmap = with_closure(hall('slot below', places={'below': (-1, -2)}))
    slot, below = roadmap.places['slot'], roadmap.places['below']
    assert math.isinf(roadmap.distance(slot, below))
    assert roadmap.closures_against(slot, below) == [CLOSED]
    assert math.isinf(roadmap.distance(slot, Pose2D(-0.8, 0.0)))


@pytest.mark.parametrize(('far', 'body_m'), [((0.5, 2.5), 0.3), ((-2, 3), 0.55), ((-1, 2), 0.55)])
def test_the_ends_of_a_closed_lane_and_its_branches_stay_in_use(far, body_m):
    roadmap = with_closure(hall('west far', places={'far': far, 'slot': (3, 0)}), body_m=body_m)
    west, there, middle = (roadmap.places[name] for name in ('west', 'far', 'middle'))
    assert roadmap.distance(west, there) == pytest.approx(math.dist(PLACES['west'], far))
    assert roadmap.distance(west, middle) == pytest.approx(8.0)


@pytest.mark.parametrize('degrees', [41, 60, 90])
def test_a_driven_robot_stops_at_the_end_of_a_closed_lane_beside_any_branch(degrees):
    far = cmath.rect(3, math.radians(degrees)) - 2
    world = World.model_validate(hall('west far', places={'far': (far.real, far.imag)}))
    keeper, closed = RuleKeeper(world, BODY), RouteConditions(frozenset([CLOSED]))
    at = Pose2D(-4.0, 0.0)
    for step in range(200):
        keeper.heed(closed, at, step / 10, is_driven=True)
        at = Pose2D(at.x + keeper.limit(SkillStep(Twist2D(0.4)), at).command.vx / 10, 0.0)
    assert -2.0 < at.x + BODY.radius_m <= -1.5


@pytest.mark.parametrize('y', [0.0, 0.2, 0.35, 0.45, 0.9])
def test_a_robot_in_a_closed_aisle_leaves_by_the_nearer_end(y):
    walls = [{'start': [-10, side], 'end': [-4.5, side]} for side in (-1.3, 1.3)]
    closed = ('door', 'end')
    roadmap = with_closure(hall('door end', places={'end': (-11, 0)}, walls=walls), closed)
    way = (start := Pose2D(-7.0, y), *roadmap.route(start, roadmap.places['slot']))
    assert way[-1] == roadmap.places['slot']
    assert min(at.x for at in way) == start.x
    assert y < 0.3 or nearest_m(roadmap, way, closed) > 0.3


def test_the_traffic_controller_learns_the_closures_that_a_robot_obeys():
    area = {'kind': 'keep_out', 'polygon': [[3, 3], [4, 3], [4, 4]]}
    book = World.model_validate(hall(areas={'spill': area})).roadmap().rules.local
    for names in ([], ['spill']):
        obeyed = [*book.named(names), *book.closures([CLOSED], 0.3)]
        assert book.unpacked(book.packed(names, [CLOSED, ('no', 'lane')])) == obeyed
        assert len(obeyed) == len(names) + 1


def test_work_that_a_closure_bars_on_its_way_waits_and_uses_no_retry():
    orders = (order(1.0, one, 'r1', retries=0) for one in ('slot', 'south', 'middle'))
    lane = {'a': 'door', 'b': 'end'}
    events = *orders, request(2.0, 'close_lane', **lane), request(8.0, 'open_lane', **lane)
    shift = in_the_rooms(*events, world=hall('door end', places={'end': (-9, 0)}), seconds=9.0)
    shift.team['robots'][0]['start'], shift.team['robots'][1]['start'] = [-9, 0, 0], [2, -3, 0]
    result = run_shift(shift)
    assert (result.violation, result.tasks) == ('', {'DONE': 3})
    assert 0 < sum('task_released' in line for line in result.trace) < 6
