# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Planned traffic gets every robot to its goals, in the order of the queue and in good time."""

import random

import pytest
from tests.plane import gap, pose
from tests.small_sites import CORRIDOR, RING, STREET, ZONED, area, site, street

from muster.core import kernel
from muster.core.floor.messages import Carrying, Doubt, Load
from muster.core.queues import Urgency
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker
from muster.runtime.files.world_file import World

from .crowd import SPEED, Crowd
from .desk import Desk, strip
from .test_search import TUBE


def test_a_skill_steers_until_it_meets_another_robot_and_again_afterwards():
    crowd = Crowd(STREET)
    crowd.add('me', 0, 20)
    crowd.run(2)
    assert not crowd.answer().is_led
    crowd.add('other', 8, is_working=True)
    crowd.run(2)
    assert crowd.answer().is_led and crowd.controller.route_of('me')[-1] == 20
    crowd.run(18)
    assert not crowd.answer().is_led
    crowd.finish(22 / SPEED)


@pytest.mark.parametrize('fields', [{}, {'doubt': Doubt(20)}, {'radius_cm': 50}])
def test_two_robots_pass_each_other_in_the_open_with_little_delay(fields):
    crowd = Crowd(STREET)
    crowd.add('east', 2, 14, **fields)
    crowd.add('west', 16, 4, **fields)
    assert len(crowd.finish(16 / SPEED)) == 2


def test_oncoming_robots_take_turns_in_a_corridor_and_the_urgent_one_goes_first():
    for urgent, other in (('east', 'west'), ('west', 'east')):
        crowd = Crowd(CORRIDOR)
        for name, trip in (('east', (3, 19)), ('west', (17, 1))):
            crowd.add(name, *trip, urgency=Urgency(150 if name == urgent else 100))
        assert crowd.finish(31 / SPEED) == [urgent, other]


def test_a_robot_follows_another_closely_through_a_corridor():
    crowd = Crowd(CORRIDOR)
    crowd.add('first', 4, 20)
    crowd.add('second', 2, 18)
    crowd.run(10)
    assert crowd.answer('first').is_followed and not crowd.answer('second').is_followed
    crowd.finish(18 / SPEED)


def test_a_robot_near_a_corridor_goes_before_one_that_asked_earlier_from_far_away():
    """That delays the far one by a few seconds, and saves the near one half a minute."""
    crowd = Crowd(site({'a': -4, 'b': 20}, walls=CORRIDOR.walls))
    crowd.add('far', -4, 20)
    crowd.add('near', 16 + 1.15j, 4 + 2.3j)
    assert crowd.finish(29 / SPEED) == ['near', 'far']


def test_a_new_plan_is_improved_before_its_first_grant():
    """The robot that is planned last would otherwise set out for a waiting spot."""
    crowd = Crowd(site({'a': -4, 'b': 20}, walls=CORRIDOR.walls))
    crowd.add('far', -4, 20)
    crowd.add('near', 16 + 1.15j, 4 + 2.3j)
    crowd.run(0.5)
    controller = crowd.controller
    last = controller.dispatcher.last_step(controller.walkers['near'])
    assert crowd.answer('near').number == 1
    assert last.ends - crowd.now < 18 / SPEED


@pytest.mark.parametrize('idle', [(10,), (8, 10, 12), (18,)])
def test_idle_robots_make_room_and_bystanders_stay(idle):
    crowd = Crowd(CORRIDOR)
    bystander = crowd.add('bystander', 2.3j)
    others = [crowd.add(str(at), at) for at in idle]
    crowd.add('me', 2, 18)
    crowd.finish(20 / SPEED)
    crowd.run(6)
    assert all(gap([x.at], [0, 20]) > 0.9 and not x.errand for x in others) and set(
        bystander.track
    ) == {2.3j}


def test_a_robot_that_makes_room_prefers_a_parking_place():
    fields = CORRIDOR.model_dump()
    fields['places']['park'] = {'x': 16, 'y': 8, 'kind': 'parking'}
    crowd = Crowd(World.model_validate(fields | {'lanes': [*CORRIDOR.lanes, ('e', 'park')]}))
    idle = crowd.add('idle', 12)
    crowd.add('me', 4, 20)
    crowd.run(30)
    assert abs(idle.at - (16 + 8j)) < 0.2


def test_a_robot_backs_out_of_a_dead_end_to_let_an_idle_one_leave():
    closed = {'walls': [*CORRIDOR.model_dump()['walls'], {'start': (13, -1), 'end': (13, 1)}]}
    crowd = Crowd(street(lanes=['ab', 'bc', 'cd'], **closed))
    crowd.add('idle', 12)
    crowd.add('me', 9, 12)
    assert crowd.finish(45) == ['me']


@pytest.mark.parametrize('blocker', [{'at': 10}, {'at': 20 + 9j, 'doubt': Doubt(0, (strip(10),))}])
def test_a_robot_whose_way_is_barred_waits_beside_the_lane_and_names_the_blocker(blocker):
    crowd = Crowd(CORRIDOR)
    crowd.add('nearer', -2.3j, is_working=True)
    crowd.add('blocker', **blocker, is_working=True)
    me = crowd.add('me', 0, 18)
    crowd.run(15)
    assert crowd.answer().waits_for == 'blocker' and abs(me.at.imag) > 1 and 3 < me.at.real < 6
    del crowd.rovers['blocker'], crowd.ledger['blocker']
    crowd.controller.forget('blocker')
    crowd.finish(17 + 15 / SPEED)


@pytest.mark.parametrize('has_new_leader', [False, True])
@pytest.mark.parametrize(
    ('urgency', 'order'),
    [
        (Urgency(), ['early', 'late']),
        (Urgency(150), ['late', 'early']),
        (Urgency(100, 1e9), ['late', 'early']),
    ],
)
def test_a_station_serves_by_urgency_and_then_by_arrival(urgency, order, has_new_leader):
    crowd = Crowd(STREET)
    crowd.add('worker', 10).works_until = 15
    late = crowd.add('late', 13, stay_s=8, urgency=urgency, waited_s=7)
    crowd.add('early', 4, 10, stay_s=8, waited_s=10)
    crowd.run(3)
    late.goals = [10]
    crowd.run(7)
    if has_new_leader:
        crowd.elect()
    assert crowd.finish(45) == order


@pytest.mark.parametrize('stay_s', [3, 8])
@pytest.mark.parametrize(('at', 'first'), [(18, 'urgent'), (-2.3, 'usual')])
def test_an_urgent_robot_takes_a_turn_only_if_it_gets_there_sooner(stay_s, at, first):
    crowd = Crowd(STREET)
    crowd.add('post', 11 + 1.15j, is_working=True)
    crowd.add('usual', 4, 12, stay_s=stay_s)
    crowd.run(2)
    crowd.add('urgent', at, 12, stay_s=stay_s, urgency=Urgency(150))
    assert crowd.finish(40)[0] == first


def test_a_plan_is_mended_when_another_robot_stops_on_it():
    crowd = Crowd(STREET)
    first = crowd.add('first', 4, 20)
    crowd.add('me', 0, 16)
    crowd.run(4)
    first.goals, first.fields = [], {'is_working': True}
    assert crowd.finish(21 / SPEED) == ['me']


@pytest.mark.parametrize('news', ['seen', 'reported', 'area'])
def test_a_route_changes_when_something_appears_on_it(news):
    crowd = Crowd(street(areas={'wet': area(9.8 - 0.2j, 10.2 + 0.2j)}))
    crowd.add('post', 15 + 1.15j, is_working=True)
    me = crowd.add('me', 2, 16)
    crowd.run(2)
    assert gap(crowd.controller.route_of('me'), [10]) < 0.1
    if news == 'reported':
        crowd.conditions = RouteConditions(blockers=(Blocker('post', OBSTACLE, pose(10), ()),))
    else:
        me.fields = (
            {'obstacles': strip(10)}
            if news == 'seen'
            else {'rules': crowd.graph.rulebook.packed(frozenset({'wet'}))}
        )
    crowd.finish(16 / SPEED)
    assert gap(me.track, [10]) > 0.69


def test_an_idle_robot_leaves_an_area_that_begins_around_it():
    crowd = Crowd(street(areas={'wet': area(8 - 5j, 11 + 5j)}))
    rules = crowd.graph.rulebook.packed(frozenset({'wet'}))
    inside, outside = (crowd.add(str(at), at, rules=rules) for at in (10, 7.5))
    crowd.run(10)
    assert inside.at.real > 11.5 and outside.at == 7.5


def test_a_robot_that_queues_for_a_zone_waits_off_the_lane_until_it_has_that():
    crowd = Crowd(ZONED)
    crowd.add('post', 6 + 1.15j, is_working=True)
    me = crowd.add('me', 0, 6, waits=True)
    crowd.run(15)
    assert me.goals and me.at.imag < -1 and abs(me.at - 6) < 3
    me.goals, me.fields = [10], {'zone': 'narrows'}
    crowd.finish(26)


@pytest.mark.parametrize(('crew', 'is_beside'), [('task', True), ('', False)])
def test_a_robot_whose_crew_has_its_goal_comes_as_near_as_it_can(crew, is_beside):
    crowd = Crowd(STREET)
    crowd.add('mate', 8, is_working=True, crew='task')
    me = crowd.add('me', 2, 8, crew=crew)
    crowd.run(3)
    assert not crowd.answer().is_beside
    crowd.run(12)
    assert (crowd.answer().is_beside, crowd.answer().waits_for) == (is_beside, 'mate')
    assert (abs(me.at - 8) < 2) == is_beside


@pytest.mark.parametrize('vehicles', [(), ['me']])
def test_an_idle_robot_makes_room_for_a_vehicle_or_a_skill_that_must_steer(vehicles):
    crowd = Crowd(STREET, vehicles=vehicles)
    idle = crowd.add('idle', 5)
    crowd.add('me', 2, 10, is_working=True)
    crowd.finish(12 / SPEED)
    assert abs(idle.at.imag) > 1


@pytest.mark.parametrize('seed', range(3))
def test_a_crowd_gets_through_all_its_goals(seed):
    crowd, rng = Crowd(RING), random.Random(seed)
    places = [complex(x, y) for x in (0, 4, 8) for y in (0, 4, 8) if (x, y) != (4, 4)]
    for number, at in enumerate(rng.sample(places, 5)):
        crowd.add(str(number), at, *rng.sample([x for x in places if x != at], 2), stay_s=2)
    assert len(crowd.finish(70)) == 5


def test_a_led_robot_is_granted_a_few_metres_at_a_time_and_none_beyond_its_goal():
    desk = Desk()
    desk.report('post', 7 + 1.15j)
    with kernel.running(compiled=True):
        grant = desk.ask(0, 6, goals=[6])
        assert (grant.strip, grant.onward_deg) == (strip(0, 1, 2, 3, 4), 0)
        for at, granted in ((2.7, None), (2.75, strip(2.75, 3, 4, 5, 6))):
            desk.report('me', at, 3, 4, goals=[6], path=(at, 6), number=1)
            desk.decide()
            assert desk.answer().strip == granted


@pytest.mark.parametrize(
    ('goal', 'told'), [(8, Carrying.LEADS), (0, Carrying.FOLLOWS), (4, Carrying.NO_ROUTE)]
)
def test_a_pair_that_cannot_turn_round_swaps_roles(goal, told):
    desk = Desk(TUBE)
    with kernel.running(compiled=True):
        for name, at in (('me', 5), ('mate', 3)):
            desk.report(
                name, at, goals=[goal], crew='task', radius_cm=25, load=Load(200, 30, name == 'me')
            )
        for _ in range(4):
            desk.wait(1)
    assert desk.answer().carrying is told


def test_a_failed_search_blames_who_stands_at_its_goal_before_who_is_near_its_start():
    crowd = Crowd(STREET)
    crowd.add('behind', 0, is_working=True)
    crowd.add('at_goal', 16 + 1.15j, is_working=True)
    crowd.add('me', 6, 16)
    crowd.run(0.5)
    planner, me = crowd.controller.dispatcher._planner, crowd.controller.walkers['me']
    assert planner.likely_blocker(me, planner.query(me), ()) == 'at_goal'
