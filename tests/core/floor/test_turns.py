# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whose turn it is at a dead end, at a station, and at the places of an evacuation."""

import pytest
from pytest import approx
from tests.small_sites import CORRIDOR, site, wall

from muster.core.floor.admission import Admission
from muster.core.floor.dead_ends import DeadEnds
from muster.core.floor.evacuation import Refuges, RollCall
from muster.core.floor.messages import Evacuee, Intent
from muster.core.floor.work import Work
from muster.core.queues import STARVING, Urgency

from .desk import Desk, graph_of, strip

PLACES = {name: 4 * n for n, name in enumerate('abcdef')}
SIDES = [wall(8.5 + y, 21 + y) for y in (0.65j, -0.65j)]
SPUR = site(PLACES, walls=[*SIDES, wall(20.7 - 1j, 20.7 + 1j)])
DEPTH_M = 12 + 1.15
"""From the end at x = 20 to the waiting spot beside x = 8."""


def test_a_deep_dead_end_has_one_way_out_and_no_waiting_spot_within_six_metres():
    ends = DeadEnds(graph_of(SPUR))
    assert ends.at(20).depth_m == approx(DEPTH_M)
    assert ends.at(13) and ends.at(12) is ends.at(19.5) is None
    assert DeadEnds(graph_of(site(PLACES | {'g': 24}, walls=SIDES))).at(15) is None


class Queue(Desk):
    def __init__(self):
        super().__init__(SPUR)
        self.admission = Admission(self.graph, Work())

    def intend(self, task, priority=100, at=0, stops=(20,), name=''):
        self.report(
            name or str(task), at, speed=0.5, intent=Intent(task, priority, strip(*stops), 30)
        )

    def turns(self, seconds=0):
        self.now += seconds
        self.admission.update(self.controller.walkers.values(), self.now)
        return {x.task: x.in_s for x in self.admission.turns.values()}


def test_robots_set_out_45_seconds_before_their_turn_by_priority_and_age():
    """Each visit takes 2 * 13.15 m / 0.5 m/s + 30 s = 82.6 s."""
    queue = Queue()
    for task, priority in ((2, 100), (1, 100), (3, 150)):
        queue.intend(task, priority)
    assert queue.turns() == {3: 0, 1: 38, 2: 121}
    queue.intend(4, 200)
    assert queue.turns(1) == {3: 0, 4: 38, 1: 121, 2: 203}
    queue.report('3', 0, speed=0.5)
    assert [queue.turns(2.75)[4], queue.turns(0.25)[4]] == [38, 0]


@pytest.mark.parametrize(
    ('at', 'fields', 'free_s'),
    [
        (20, {'stay_s': 200}, 100 + DEPTH_M / 0.1),
        (18, {'goals': [0]}, (DEPTH_M - 2) / 0.1),
        (18, {'goals': [20], 'stay_s': 10}, 10 + (DEPTH_M + 2) / 0.1),
        (18, {'goals': [20, 0], 'stay_s': 10}, (DEPTH_M + 2) / 0.1),
        (18, {}, 0),
        (0, {'goals': [4, 0, 20]}, 0),
    ],
)
def test_a_turn_comes_when_the_robots_under_way_have_left_or_before_they_come(at, fields, free_s):
    queue = Queue()
    queue.report('other', at, goals=[19])
    queue.report('other', at, speed=0.1, **fields)
    queue.intend(1)
    wait_s = max(0, free_s - (20 - DEPTH_M) / 0.5 - 45)
    assert wait_s <= queue.turns(100)[1] < wait_s + 1


def test_a_robot_that_is_already_deep_inside_does_not_wait():
    queue = Queue()
    queue.report('other', 20, stay_s=1000)
    queue.intend(1, at=14)
    queue.intend(2, at=13)
    assert queue.turns()[1] == 0 < queue.turns()[2]


@pytest.mark.parametrize('asks', [False, True])
def test_a_task_that_eight_urgent_ones_have_passed_is_let_go(asks):
    queue, waits = Queue(), []
    queue.intend(1)
    for task in range(2, 11):
        if asks:
            queue.intend(task, 150, name='urgent')
        else:
            queue.report('urgent', 0)
            queue.report('urgent', 0, goals=[20], stay_s=99, urgency=Urgency(100, 1e9))
        waits.append(queue.turns()[1] > 0)
        queue.now += 1
    assert waits == [True] * 7 + [not asks, False]


@pytest.mark.parametrize(
    ('at', 'goal', 'contends'), [(2.1, 10.9, True), (1.9, 10, False), (8, 11.1, False)]
)
def test_a_robot_at_a_station_learns_who_waits_and_when_that_one_starves(at, goal, contends):
    desk = Desk()
    desk.report('other', at, goals=[goal], urgency=Urgency(50))
    for begun in range(9):
        desk.now += 1
        desk.report('me', 10, begun=begun)
        assert desk.answer().contender == (
            (Urgency(50) if begun < 8 else STARVING) if contends else None
        )


def refuges(desk, closed=()):
    given = Refuges(desk.graph, Work())
    given.update(desk.controller.walkers.values(), closed, desk.now)
    return {name: (x.place.line[0], x.is_own, x.is_shared) for name, x in given.answers.items()}


def test_evacuating_robots_keep_their_order_and_share_only_if_places_are_short():
    desk, places = Desk(), Evacuee((strip(16, 20),))
    for name, at in (('front', 12), ('middle', 8), ('rear', 0)):
        desk.report(name, at, evacuee=places)
    assert refuges(desk) == {
        'front': (20, True, False),
        'middle': (16, True, True),
        'rear': (16, False, True),
    }
    desk.report('front', 16, evacuee=Evacuee(places.places, strip(16), True, True))
    assert refuges(desk)['middle'] == (20, True, False)


@pytest.mark.parametrize(('at', 'place'), [(11, 0), (12, 20)])
def test_a_robot_changes_its_place_only_for_a_much_nearer_one(at, place):
    desk = Desk()
    desk.report('me', at, evacuee=Evacuee((strip(0, 20),), strip(0), True))
    assert refuges(desk)['me'][0] == place


@pytest.mark.parametrize(
    ('can_make_room', 'closed', 'place'), [(True, (), 20), (False, (), 0), (True, [('c', 'd')], 0)]
)
def test_the_next_group_of_places_is_used_if_the_first_is_barred(can_make_room, closed, place):
    desk = Desk(CORRIDOR)
    desk.report('other', 10, can_make_room=can_make_room)
    desk.report('me', 4, evacuee=Evacuee((strip(20), strip(0))))
    assert refuges(desk, closed) == {'me': (place, True, False)}


def test_the_roll_call_names_those_that_an_evacuation_leaves_behind():
    desk, call = Desk(vehicles=['cart']), RollCall()

    def missing(is_evacuating=True):
        found = call.missing(desk.controller.walkers, is_evacuating, ['r3', 'r4'], desk.now)
        remedies = (x for _, some in found.values() for x in some)
        return set(found), [(x.operation, x.arguments['robot']) for x in remedies]

    desk.report('r1', 0)
    desk.report('r2', 4, evacuee=Evacuee(has_arrived=True))
    desk.reports.clear()
    desk.report('r3', 8, evacuee=Evacuee(hindrance='stands'))
    desk.report('r4', 12, evacuee=Evacuee())
    desk.ask(4j, 0, name='cart')
    for seconds in (0, 9.75):
        desk.wait(seconds)
        assert missing() == ({'r3'}, [('resume_robot', 'r3')])
    desk.wait(0.5)
    assert missing() == ({'r1', 'r3', 'cart'}, [('clear_floor', 'r1'), ('resume_robot', 'r3')])
    assert missing(False) == (set(), [])


@pytest.mark.parametrize(('at', 'is_inside'), [(9, True), (8, False)])
def test_a_robot_near_the_mouth_of_a_dead_end_has_left_it(at, is_inside):
    queue = Queue()
    queue.report('other', at, goals=[0], speed=0.1)
    queue.intend(1, at=7)
    queue.intend(2, at=7)
    assert (queue.turns()[2] > 38) == is_inside
