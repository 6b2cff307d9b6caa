# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots hold the floor under their load, and everybody else keeps off it."""

import pytest

from muster.core.floor.messages import Carrying, Doubt, Footprint, Load

from .desk import Desk, strip


def carrier(leads, **fields):
    """With a load that is 4 m long and 1 m wide."""
    return {'crew': 'task', 'radius_cm': 25, 'load': Load(400, 100, leads)} | fields


def lift(desk, **fields):
    desk.report('front', 4, **carrier(True, **fields))
    desk.report('rear', 0, **carrier(False, **fields))
    desk.decide()
    return desk


def roles(desk):
    return desk.answer('front').carrying, desk.answer('rear').carrying


@pytest.mark.parametrize(('doubt', 'reach_m'), [(None, 1.32), (Doubt(20), 1.52)])
def test_a_load_is_lifted_only_once_nobody_is_beside_it(doubt, reach_m):
    desk = Desk()
    desk.report('other', 2 + 1j * (reach_m - 0.01))
    assert (
        roles(lift(desk, doubt=doubt)) == (Carrying.WAITS,) * 2
        and desk.answer('rear').waits_for == 'other'
    )
    desk.report('other', 2 + 1j * (reach_m + 0.01))
    assert roles(lift(desk, doubt=doubt)) == (Carrying.LEADS, Carrying.FOLLOWS)
    assert desk.ledger['front'].footprint == Footprint(57, False, 'rear', Load(400, 100, True))


@pytest.mark.parametrize(
    ('line', 'fields'),
    [((0, 1), {}), ((0,), {'room_m': 0.8}), ((0,), {'level': 'up'}), ((0,), {'crew': 'x'})],
)
def test_both_robots_must_stand_ready_for_the_same_task(line, fields):
    desk = Desk()
    desk.report('front', 4, **carrier(True))
    desk.report('rear', *line, **carrier(False, **fields))
    desk.decide()
    assert roles(desk) == (Carrying.WAITS,) * 2


@pytest.mark.parametrize('has_new_leader', [False, True])
@pytest.mark.parametrize(('y', 'is_granted'), [(1.33j, True), (1.31j, False)])
def test_nobody_gets_the_floor_between_the_two_even_while_they_are_silent(
    has_new_leader, y, is_granted
):
    desk = lift(Desk())
    if has_new_leader:
        desk.elect()
    desk.now += 10
    assert (desk.ask(2 + 5j, 2 + y, senses_others=True).strip.line[-1] == 2 + y) == is_granted


@pytest.mark.parametrize('fields', [{'load': None}, {'is_fallen': True}])
def test_the_floor_of_a_load_ends_when_one_robot_no_longer_carries_it(fields):
    desk = lift(Desk())
    desk.report('front', 4, radius_cm=25, **{'load': Load(400, 100, True)} | fields)
    assert desk.ask(2 + 2j, 2 - 2j).strip.line[-1] == 2 - 2j
    assert desk.ledger['rear'].footprint == Footprint(25, load=Load(400, 100, False))
    desk.report('rear', 0, radius_cm=25)
    desk.decide()
    assert desk.ledger['rear'].footprint == Footprint(25)


@pytest.mark.parametrize('has_new_leader', [False, True])
def test_the_track_of_a_silent_follower_is_not_taken_for_a_dead_spot(has_new_leader):
    desk = lift(Desk())
    desk.report('front', 4, **carrier(True, is_coupled=True))
    desk.report('rear', 0, 2.5, **carrier(False, is_coupled=True))
    desk.decide()
    desk.report('front', 4, radius_cm=25)
    desk.decide()
    if has_new_leader:
        desk.elect()
    desk.reports.clear()
    desk.wait(5)
    desk.controller.coverage.radius_m = 3.0
    desk.wait(1)
    assert desk.controller.walkers['rear'].is_silent
    assert not desk.controller.coverage.suspected


def test_a_load_that_is_already_carried_recalls_the_floor_under_it():
    desk = Desk()
    desk.report('me', 2 + 2j, 2 - 2j)
    assert roles(lift(desk, is_coupled=True))[0] is Carrying.LEADS and desk.answer().is_recalled


@pytest.mark.parametrize(('other', 'waits_for'), [(2 + 1.8j, 'other'), (2 - 1.8j, '')])
def test_a_grant_to_a_carrier_allows_for_the_swing_of_the_load(other, waits_for):
    desk = lift(Desk(), is_coupled=True)
    desk.report('other', other)
    grant = desk.ask(4, 4 + 2j, name='front', **carrier(True, is_coupled=True))
    assert grant.waits_for == waits_for and (grant.strip == strip(4, 4 + 2j)) == (not waits_for)


def test_the_follower_gets_the_track_of_its_leader_once_it_carries_the_load():
    desk = lift(Desk())
    assert desk.answer('rear').strip is None
    for line in ((4, 5, 5 + 2j), (4.5, 5, 5 + 2j), (5 + 1j, 5 + 2j)):
        desk.report('front', *line, **carrier(True, is_coupled=True))
    for line, granted in (((1, 2.3), None), ((1.2, 2.3), strip(1.2, 2.3, 5, 5 + 1j))):
        desk.report('rear', *line, **carrier(False, is_coupled=True))
        desk.decide()
        assert desk.answer('rear').strip == granted and desk.answer('rear').is_led


@pytest.mark.parametrize(
    ('mine', 'theirs', 'seconds', 'passes'),
    [
        ({}, {}, 0, False),
        ({'is_coupled': True}, {}, 0, True),
        ({}, {'is_coupled': True}, 0, True),
        ({}, {'is_coupled': True}, 5, False),
        ({'is_coupled': True}, {'crew': 'x'}, 0, False),
        ({'is_coupled': True}, carrier(True), 0, True),
        ({'is_coupled': True, 'radius_cm': 25}, carrier(True), 0, False),
    ],
)
def test_only_partners_whose_load_is_not_reported_are_left_to_their_skill(
    mine, theirs, seconds, passes
):
    desk = Desk()
    desk.report('other', 3, **{'crew': 'task'} | theirs)
    desk.now += seconds
    assert (not desk.ask(0, 4, crew='task', **mine).waits_for) == passes


@pytest.mark.parametrize(
    ('goal', 'radius_cm', 'told'),
    [
        (8, 25, (Carrying.TAKES_FAR_END, Carrying.TAKES_NEAR_END)),
        (4.5, 25, (Carrying.AWAITS_PARTNER, Carrying.TAKES_FAR_END)),
        (0, 25, (Carrying.AWAITS_PARTNER, Carrying.WAITS)),
    ],
)
def test_partners_that_block_each_other_change_ends(goal, radius_cm, told):
    desk = Desk()
    desk.report('front', 4, **carrier(True))
    desk.ask(2, goal, name='rear', goals=[goal], is_working=True, crew='task', radius_cm=radius_cm)
    assert roles(desk) == told
