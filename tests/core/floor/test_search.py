# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Searches find the quickest plan that conflicts with no other, with plain kernels."""

import itertools
import math
import random
from dataclasses import replace

import networkx
import pytest
from pytest import approx
from tests.plane import gap
from tests.small_sites import CORRIDOR, STREET, site, wall

from muster.core import kernel
from muster.core.floor.carrying.train import Train
from muster.core.floor.planning.long_waits import with_waits_beside_lanes
from muster.core.floor.planning.planner import Planner
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step
from muster.core.floor.work import Work

from .desk import Desk
from .test_timetable import plan

TUBE = site({'a': 0, 'b': 4, 'c': 8}, walls=[wall(-9 + y, 19 + y) for y in (0.65j, -0.65j)])


@pytest.fixture(autouse=True)
def _plain(monkeypatch):
    """They get as much work as compiled ones."""
    monkeypatch.setattr('muster.core.floor.work.PLAIN_FACTOR', 1.0)
    monkeypatch.setattr('muster.core.floor.work.SLICE_S', math.inf)
    with kernel.running(compiled=False):
        yield


class Searches:
    """At time 10, for robots that walk at 0.5 m/s, and stay at their last goal for 7 s."""

    def __init__(self, world):
        self.desk = Desk(world)
        self.graph, self.table = self.desk.graph, Timetable(self.desk.graph, Work())
        self.planner = Planner(self.graph, self.table, {}, Work())
        self.planner.now = 10.0

    def run(self, start, *goals, name='me', **changes):
        self.desk.report(name, start, goals=goals, speed=0.5, stay_s=6)
        plan(self.table, name, 0, start)
        self.query = replace(self.planner.query(self.desk.controller.walkers[name]), **changes)
        return self.planner.search(self.query)


def arrival(steps):
    (step,) = (x for x in steps if x.stay_s is not None)
    return step.ends


def test_a_free_walk_is_straight_and_takes_its_length_by_its_speed():
    steps = Searches(STREET).run(1, 4)
    assert [(x.a, x.b, x.starts, x.ends, x.stay_s) for x in steps] == [
        (1, 2, 10, 12, None),
        (2, 3, 12, 14, None),
        (3, 4, 14, 16, 7),
    ]
    assert Searches(STREET).run(4, 4) == []


def test_goals_are_visited_in_turn_and_turning_takes_time():
    steps = Searches(TUBE).run(2, 4, 1, 3, heading=1j)
    assert [x.b for x in steps] == [3, 4, 3, 2, 1, 2, 3]
    assert arrival(steps) == approx(10 + 14 + 1.2 + 2 * 0.9 * (2 + 2**0.5 / 3))


@pytest.mark.parametrize('goals', [(5.5,), (3.5, 5.5), (3, 5.5), (2.5, 3.5, 5.5)])
def test_a_start_and_goals_off_the_graph_are_joined_to_it(goals):
    steps = Searches(TUBE).run(0.5, *goals)
    assert (steps[0].a, steps[-1].b, arrival(steps)) == (0.5, 5.5, approx(20))
    assert set(goals) <= {x.b for x in steps}


@pytest.mark.parametrize('goals', [(6,), (2, 4, 6)])
def test_a_search_gives_up_on_plans_that_come_too_late(goals):
    searches = Searches(TUBE)
    assert arrival(searches.run(0, *goals, by=22.1)) == 22
    assert searches.run(0, *goals, by=21.9) is None and not searches.planner.searches.was_cut
    assert searches.planner.search(replace(searches.query, by=99), 1e-5) is None
    assert searches.planner.searches.was_cut


def test_routes_round_a_standing_robot_are_as_short_as_those_of_networkx():
    searches, model = Searches(STREET), networkx.Graph()
    spots = [at for at in searches.graph.spots if 3 <= at.real <= 11]
    for a, b in itertools.combinations(spots, 2):
        if abs(a - b) <= 1.75 and gap([a, b], [7 + 0.3j]) > 1.005:
            model.add_edge(a, b, weight=abs(a - b))
    plan(searches.table, 'other', 0, 7 + 0.3j)
    for start, goal in ((4, 10), (10 + 2.3j, 4), (7 - 2.3j, 7 + 2.3j)):
        steps = searches.run(start, goal, greed=1.0)
        assert all(model.has_edge(x.a, x.b) for x in steps)
        assert sum(x.seconds for x in steps) == approx(
            2 * networkx.dijkstra_path_length(model, start, goal)
        )


@pytest.mark.parametrize(
    ('crossings', 'arrives'),
    [
        ((22.4,), 26),
        ((22.2,), 22.2 + 4.3 + 10),
        ((14,), 28.3),
        ((25, 14), 28.3),
        ((24, 14), 38.3),
        ((14, 24), 38.3),
    ],
)
def test_a_robot_takes_the_first_gap_that_is_long_enough(crossings, arrives):
    """Others block the three metres from x = 3 to 6, for 4 s each."""
    searches = Searches(TUBE)
    for starts in crossings:
        plan(searches.table, str(starts), starts, 4.5 - 2j, 4.5 + 2j)
    assert arrival(searches.run(0, 8)) == approx(arrives)


def test_a_robot_that_stays_bars_the_way_unless_it_can_be_asked_to_move():
    searches = Searches(TUBE)
    plan(searches.table, 'other', 12, 4.5 - 2j, 4.5)
    assert arrival(searches.run(0, 8, movable=['other'])) == approx(14 + 2.5 + 0.3 + 10)
    assert searches.run(0, 8) is None


@pytest.mark.parametrize(('other', 'room_m'), [(3.3, 0.2), (3, 2.5)])
def test_a_robot_that_is_too_near_to_another_can_only_walk_away(other, room_m):
    searches = Searches(TUBE)
    searches.table.replace('other', 0, [Step('other', other, other, room_m=room_m, is_held=True)])
    searches.table.retime(10, {})
    assert arrival(searches.run(4, 8)) == 18 and searches.run(4, 0) is None


@pytest.mark.parametrize(('starts', 'goes_first'), [(40, True), (24, False)])
def test_a_stay_must_fit_before_the_next_robot_and_ends_out_of_its_way(starts, goes_first):
    searches = Searches(STREET)
    plan(searches.table, 'other', starts, 4 - 4j, 4 + 4j)
    steps = searches.run(0, 4)
    assert (
        (arrival(steps) == 18 and abs(steps[-1].b.real - 4) > 1)
        if goes_first
        else arrival(steps) > 32
    )


@pytest.mark.parametrize('seed', range(4))
def test_robots_that_keep_to_their_plans_never_come_near_each_other(seed):
    searches, rng, uses = Searches(STREET), random.Random(seed), []
    ends = [
        rng.sample([x + y for x in xs for y in (0, 2.3j, -2.3j)], 3) for xs in ((0, 2), (6, 8))
    ]
    trips = [*zip(*ends, strict=True)]
    trips[1] = trips[1][::-1]
    for name, (start, _) in zip('abc', trips, strict=True):
        plan(searches.table, name, 0, start)
    for name, (start, goal) in zip('abc', trips, strict=True):
        steps = searches.run(start, goal, name=name)
        searches.table.replace(name, 1, steps)
        assert [x.b for x in steps if x.stay_s] == [goal]
        for step, leaves in zip(steps, [*(x.starts for x in steps[1:]), math.inf], strict=True):
            assert (
                step.ends - step.starts >= 2 * abs(step.b - step.a) - 1e-9 and leaves >= step.ends
            )
            uses += (
                (name, [step.a, step.b], step.starts, step.ends),
                (name, [step.b], step.ends, leaves),
            )
    for one, other in itertools.combinations(uses, 2):
        if one[0] != other[0] and max(one[2], other[2]) < min(one[3], other[3]):
            assert gap(one[1], other[1]) >= 1


@pytest.mark.parametrize('goals', [(12,), (2, 12)])
@pytest.mark.parametrize(('wait_s', 'steps_aside'), [(14.5, False), (15.5, True), (60, True)])
def test_a_long_wait_is_spent_beside_the_lanes_without_losing_the_turn(goals, wait_s, steps_aside):
    searches = Searches(CORRIDOR)
    searches.table.replace('other', 0, [Step('other', 9.5, 9.5 + 9j, 26 + wait_s - 0.3, 0)])
    direct = searches.run(0, *goals)
    steps = with_waits_beside_lanes(searches.planner, searches.query, direct)
    assert arrival(steps) == approx(arrival(direct), abs=1) == 34 + wait_s
    assert all(x.b == y.a for x, y in itertools.pairwise(steps)) and {*goals} <= {
        x.b for x in steps
    }
    assert [abs(x.a.imag) > 1 and x.a.real > 3 for x in steps if x.not_before > 0] == [
        True
    ] * steps_aside


@pytest.mark.parametrize(
    ('half_m', 'span_m', 'fits'),
    [(0.2, 1.0, True), (0.4, 1.0, True), (0.2, 3.5, False), (0.8, 1.0, False)],
)
def test_a_pair_takes_a_corner_only_if_its_load_clears_the_walls(half_m, span_m, fits):
    inner, outer = [-9 + 0.95j, 3.05 + 0.95j, 3.05 + 19j], [-9 - 0.95j, 4.95 - 0.95j, 4.95 + 19j]
    walls = [wall(*x) for line in (inner, outer) for x in itertools.pairwise(line)]
    searches = Searches(site({'a': 0, 'b': 4, 'c': 4 + 4j}, walls=walls))
    steps = searches.run(1, 4 + 4j, train=Train((1 - span_m, 1), span_m), load_half_m=half_m)
    assert (steps is not None) == fits
    for step in steps or ():
        assert all(gap(x.load, inner) > half_m + 0.1 for x in step.train.along(step.b, 0.3))


def test_a_pair_walks_only_forwards_and_needs_a_gap_for_its_whole_length():
    searches, train = Searches(TUBE), Train((0, 2), 2)
    assert searches.run(2, 0, train=train) is None
    plan(searches.table, 'other', 20, 4.2 - 2j, 4.2 + 2j)
    assert arrival(searches.run(2, 8)) == 22
    assert arrival(searches.run(2, 8, train=train)) == approx(24.3 + 10)


def test_a_pair_that_makes_room_leaves_the_route_with_its_whole_length():
    way = [Step('other', 2.5 - 3j, 2.5 + 3j)]
    steps = Searches(TUBE).run(2, 3, train=Train((0, 2), 2), clears=way, ends_at_goal=False)
    assert steps[-1].b.real - 2 > 2.5 + 1


@pytest.mark.parametrize(('cosine', 'may_turn'), [(-0.25, True), (-0.35, False)])
def test_the_leader_of_a_pair_turns_little_more_than_a_right_angle(cosine, may_turn):
    train = Train((4 - 2 * complex(cosine, math.sqrt(1 - cosine**2)), 4), 2)
    assert (Searches(STREET).run(4, 5, train=train)[0].b == 5) == may_turn
