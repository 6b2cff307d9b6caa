# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is searched for a robot, and when."""

import math

import numpy as np
import pytest
from pytest import approx
from tests.plane import gap, pose
from tests.small_sites import CORRIDOR, STREET, site

from muster.core import kernel
from muster.core.floor.config import FloorConfig
from muster.core.floor.kernels import warm
from muster.core.floor.messages import FloorRequest
from muster.core.floor.people import PeopleConfig
from muster.core.floor.people_speed import seconds_lost
from muster.core.floor.planning import improvement
from muster.core.floor.planning.arc_costs import ArcCosts
from muster.core.floor.planning.long_waits import waiting_query
from muster.core.floor.planning.planner import Planner
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step
from muster.core.floor.work import SliceSpentError, Work
from muster.core.queues import Urgency
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker
from muster.runtime.site_traffic import floor_graph_of

from . import test_graph
from .desk import Desk, graph_of, strip
from .test_shared_loads import carrier
from .test_timetable import plan


@pytest.fixture(autouse=True)
def _compiled():
    with kernel.running(compiled=True):
        yield


class Plans(Desk):
    """At time 100, for robots that walk at 1 m/s along plans that the test gives them."""

    def __init__(self, world=STREET):
        super().__init__(world)
        self.table = Timetable(self.graph, Work())
        self.planner = Planner(self.graph, self.table, self.controller.walkers, Work())
        self.planner.now = self.now

    def add(self, name, *line, goals=(), starts=100, **fields):
        self.report(name, line[0], goals=goals, speed=1, **fields)
        for step in plan(self.table, name, starts, *line):
            if [step.b] == goals[-1:]:
                self.table.set_stay(step, 1)
        walker = self.controller.walkers[name]
        walker.state.lead(self.now)
        return walker

    def route(self, name='me'):
        return [step.b for step in self.table.plans[name]]


@pytest.mark.parametrize(
    ('goals', 'index'), [([3], 3), ([1, 3], 3), ([1, 2, 3], 3), ([2, 1, 3], None), ([9, 3], None)]
)
def test_a_plan_serves_goals_only_if_it_passes_them_in_turn(goals, index):
    plans = Plans()
    me = plans.add('me', 0, 1, 2, 3, 4, goals=goals)
    assert plans.planner.goal_index(me) == index
    plans.table.replace('me', 3)
    assert plans.planner.goal_index(me) is None


@pytest.mark.parametrize(('stay_s', 'is_claimed'), [(5, False), (5.1, True)])
def test_a_stay_of_more_than_five_seconds_claims_its_spot(stay_s, is_claimed):
    plans = Plans()
    other, me = plans.add('other', 6, 5, goals=[5], stay_s=stay_s), plans.add('me', 0, goals=[5])
    assert plans.planner.is_movable(other) != is_claimed
    assert [bool(plans.planner.claimants([at])) for at in (5.9, 6.1)] == [is_claimed, False]
    assert (plans.planner.query(me) is None, me.waits_for) == (is_claimed, 'other' * is_claimed)


@pytest.mark.parametrize(
    ('goals', 'planned', 'waits_for'),
    [
        ([2, 4], [2, 4], ''),
        ([0, 4], [4], ''),
        ([1, 2, 3, 4], [1, 2, 3], ''),
        ([2, 18, 4], [2], 'first'),
        ([2, 12], [2], 'second'),
    ],
)
def test_a_search_covers_up_to_three_goals_before_the_first_barred_one(goals, planned, waits_for):
    plans = Plans(CORRIDOR)
    for name, at in (('second', 12), ('first', 9), ('bystander', 2.3j)):
        plans.add(name, at)
    query = plans.planner.query(me := plans.add('me', 0, goals=goals, stay_s=9))
    assert (query.goals, me.waits_for) == (planned, waits_for)
    is_whole = planned[-1] == goals[-1]
    assert (query.stay_s, query.ends_at_goal) == (10 * is_whole, is_whole)
    routes = (), [Step('me', 0, 18)]
    assert [plans.planner.likely_blocker(me, query, x) for x in routes] == ['bystander', 'first']


def test_a_search_goes_on_from_the_time_and_heading_of_the_kept_steps():
    plans = Plans()
    me = plans.add('me', 1, 4 + 4j, 4 + 2j, goals=[4 + 4j])
    for late, late_s in (('', 0), ('me', 10), ('', 0)):
        plans.planner.retime(late)
        queries = [plans.planner.rest_query(me, kept) for kept in (0, 2, 3)]
        assert [(x.start, x.heading) for x in queries] == [
            (1, 0),
            (4 + 4j, 0.6 + 0.8j),
            (4 + 2j, -1j),
        ]
        assert [x.at for x in queries] == [100, 106 + late_s, 108 + late_s]


def test_a_waiting_spot_costs_its_harm_and_one_and_a_half_times_the_walk_to_the_goal():
    plans = Plans()
    plans.add('me', 0)
    plans.report('me', 0, speed=0.5)
    query, metres = plans.planner.rest_query(plans.controller.walkers['me']), np.array([1, 4])
    assert waiting_query(query, metres, np.array([60, 0])).rest_s.tolist() == [63, 12]
    assert waiting_query(query, metres, None).rest_s.tolist() == [9, 36]


@pytest.mark.parametrize(
    ('loss_s', 'has_new_routes', 'is_improved', 'pause_s'),
    [
        (2.4, False, False, 1.92),
        (2.6, False, True, 4.8 / 2.6),
        (20, False, True, 0.3),
        (0.4, True, False, 1.92),
        (0.6, True, True, 1.92),
    ],
)
def test_a_detour_is_reviewed_in_proportion_to_its_loss(
    loss_s, has_new_routes, is_improved, pause_s
):
    plans, corner = Plans(), complex(2, math.sqrt((2 + loss_s / 2) ** 2 - 4))
    me = plans.add('me', 0, corner, 4, goals=[4], stay_s=9)
    me.state.has_new_routes = has_new_routes
    assert improvement.review(plans.planner, me)
    assert plans.route() == ([0, 1, 2, 3, 4] if is_improved else [0, corner, 4])
    assert me.state.plans_at - 100 == approx(pause_s, abs=1e-4)


@pytest.mark.parametrize(
    ('priority', 'yielded_s', 'stood_s', 'gives_way'),
    [(100, 0, 0, True), (150, 0, 0, False), (100, 39, 0, False), (100, 0, 39, False)],
)
def test_a_robot_gives_way_for_the_team_unless_it_is_urgent_or_has_waited_long(
    priority, yielded_s, stood_s, gives_way
):
    plans = Plans(CORRIDOR)
    far = plans.add('far', *range(21), goals=[20], stay_s=9, urgency=Urgency(priority))
    line = 15 + 1.15j, *range(15, 3, -1), 4 + 1.15j
    near = plans.add('near', *line, goals=[line[-1]], stay_s=9, starts=200)
    far.trip.yielded_s, far.trip.since = yielded_s, 100 - stood_s
    improvement.review(plans.planner, near)
    far_s, near_s = (plans.table.ends(plans.table.plans[x][-1]) for x in ('far', 'near'))
    assert (near_s < far_s) == gives_way
    assert far.trip.yielded_s - yielded_s == approx(far_s - 120)


@pytest.mark.parametrize(('priority', 'crosses_first'), [(100, True), (150, False)])
def test_a_robot_crosses_before_a_convoy_unless_that_delays_an_urgent_one(priority, crosses_first):
    plans = Plans()
    for name, x, urgency in (('first', 6, Urgency()), ('second', 4, Urgency(priority))):
        plans.add(name, *range(x, x + 13), goals=[x + 12], stay_s=9, urgency=urgency)
    line = 8 + 1.15j, 8, 8 - 1.15j
    me = plans.add('me', *line, goals=[line[-1]], stay_s=9, starts=200)
    routes, me.state.reviews = [plans.route('first'), plans.route('second')], 1
    improvement.review(plans.planner, me)
    assert (plans.table.ends(plans.table.plans['me'][-1]) < 104) == crosses_first
    assert [plans.route('first'), plans.route('second')] == routes


@pytest.mark.parametrize(('start', 'person'), [(4.9 + 0.3j, 6.1 + 0.7j), (4.3 - 0.8j, 5.7 - 0.2j)])
def test_a_route_from_off_the_graph_avoids_the_field_of_somebody_who_stands(start, person):
    plans, rule = Plans(), PeopleConfig(field_m=1.0)
    graph = floor_graph_of(STREET, FloorConfig(), rule)
    me = plans.add('me', start, goals=[12], people=strip(person, room_m=0))
    planner = Planner(graph, plans.table, plans.controller.walkers, Work())
    planner.now = plans.now
    line = [start, *(step.b for step in planner.search(planner.query(me)))]
    assert 12 in line
    assert seconds_lost(line, [person], me.request.speed, graph.config, rule) < 0.5


def test_no_route_is_planned_and_nobody_makes_room_while_the_kernels_load():
    desk = Desk()
    desk.controller.is_loading = True
    desk.report('idle', 3, can_make_room=True)
    desk.ask(6, 3, name='steers')
    assert desk.ask(0, 2, goals=[2]).strip is None and not desk.answer('idle').make_room_at
    desk.controller.is_loading = False
    desk.wait(0.1)
    assert desk.answer().strip


def test_a_skill_steers_for_three_seconds_if_the_graph_has_no_route():
    desk = Desk(site({'a': 0, 'b': 4, 'c': 20, 'd': 24}, ['ab', 'cd']))
    desk.report('post', 3 + 1.15j)
    desk.report('me', 0, goals=[20], path=[0, 20], needs_floor=False)
    for seconds, is_led in ((0, True), (0.125, False), (2.75, False), (0.125, True)):
        desk.wait(seconds)
        assert desk.answer().is_led == is_led


def test_distances_are_measured_once_even_if_that_ends_the_round():
    work, request = Work(), FloorRequest(strip(0))
    costs = ArcCosts(graph_of(STREET), work)
    work.add(20_000)
    for target in range(3):
        with pytest.raises(SliceSpentError):
            costs.to(costs.of(request, ''), ((target, 2.0),))
    seconds = work.seconds
    assert [costs.to(costs.of(request, ''), ((n, 2.0),))[n] for n in range(3)] == approx([2] * 3)
    assert work.seconds == seconds


def test_new_conditions_tell_which_arcs_cost_more_and_whether_any_costs_less():
    costs, request = ArcCosts(graph_of(STREET), Work()), FloorRequest(strip(0))
    one, two = (Blocker('r', OBSTACLE, pose(x), ()) for x in (2, 18))
    closed, none = frozenset({('c', 'd')}), frozenset()
    for fields in ((closed, ()), (closed, (one,)), (closed, (one, two)), (none, (one, two)), ()):
        before = costs.of(request, '').metres
        dearer, is_any_cheaper = costs.heed(RouteConditions(*fields))
        after = costs.of(request, '').metres
        assert set(dearer) == set(np.flatnonzero(after > before))
        assert is_any_cheaper == (after < before).any()
        assert costs.heed(RouteConditions(*fields)) is None


def test_a_route_keeps_the_distance_that_a_large_robot_needs():
    desk = Desk()
    desk.report('large', 6 + 0.1j, radius_cm=80)
    desk.ask(0, 12, goals=[12])
    assert gap(desk.controller.route_of('me'), [6 + 0.1j]) > 0.8 + 0.25 + 2 * (0.2 + 0.05)


def test_all_idle_robots_on_a_path_are_sent_aside_in_one_round():
    desk = Desk()
    for at in (2, 4):
        desk.report(str(at), at, can_make_room=True)
    desk.ask(0, 4)
    assert desk.answer('2').make_room_at and desk.answer('4').make_room_at


def test_a_robot_visits_its_earlier_goals_although_its_crew_has_the_last():
    desk = Desk()
    desk.report('mate', 12, crew='task')
    desk.ask(0, 4, 12, goals=[4, 12], crew='task')
    assert desk.controller.dispatcher.serves_goals(desk.controller.walkers['me'])


def test_floor_that_no_search_has_found_is_not_granted_again_after_its_return():
    desk = Desk()
    desk.report('me', 0, 1.5 + 0.5j, 3)
    desk.report('me', 0)
    assert desk.answer().onward_deg is None


@pytest.mark.parametrize('is_start', [False, True])
def test_a_pair_joins_the_graph_only_where_its_follower_may_walk(is_start):
    plans = Plans(test_graph.WET)
    plans.report(
        'rear', 0, rules=test_graph.request(test_graph.WET, 'wet').rules, **carrier(False)
    )
    front = plans.add('front', 4, **carrier(True))
    plans.decide()
    spots = plans.planner.rest_query(front).links(8.3, is_start)
    assert {plans.graph.spots[n].real for n in spots} == ({7, 8} if is_start else {7, 8, 9, 10})


def test_warming_reads_no_array_beyond_its_end(monkeypatch):
    """Only plain kernels check their indices."""
    monkeypatch.setattr(warm, 'can_compile', lambda: False)
    warm.warm()
