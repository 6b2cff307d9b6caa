# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor of a robot that may move without radio is respected, also by a new leader."""

import pytest
from tests.plane import pose
from tests.small_sites import RING, ZONED, area, street, tower

from muster.core.floor.messages import Stall

from .desk import Desk, strip

MARKED = street(areas={'store': area(2 - 5j, 9 + 5j) | {'kind': 'no_radio'}})
LIFT = tower(lifts={'lift': {'places': ('cabin_low', 'cabin_high'), 'no_radio': True}})


def lose(desk, is_new_leader):
    desk.decide()
    if is_new_leader:
        desk.elect()
    desk.reports.clear()
    desk.wait(5)


def reach(grant):
    return grant.strip.line[-1].real if grant.strip else 0.0


@pytest.mark.parametrize('is_new_leader', [False, True])
@pytest.mark.parametrize('senses_others', [False, True])
def test_nobody_enters_a_trail(senses_others, is_new_leader):
    desk = Desk()
    desk.report('other', 7, kept=(strip(7, 3),), retreat_m=4.0)
    lose(desk, is_new_leader)
    assert 0 < reach(desk.ask(0, 4, senses_others=senses_others)) <= 2
    desk.wait(30)
    later = desk.ask(0, 4, senses_others=senses_others, number=1)
    desk.wait(1)
    assert (max(reach(later), reach(desk.answer())) == 4) == senses_others


@pytest.mark.parametrize('is_new_leader', [False, True])
def test_nobody_enters_a_zone_in_which_a_robot_may_retreat(is_new_leader):
    desk = Desk(ZONED)
    desk.report('other', 14, kept=(strip(14, 10.8),), retreat_m=4.0, zone='narrows')
    lose(desk, is_new_leader)
    assert 5 < reach(desk.ask(5, 9, zone='narrows')) < 8


@pytest.mark.parametrize(('is_ready', 'other'), [(True, 20), (False, 20), (True, 9.5)])
def test_a_marked_area_is_granted_whole_and_only_with_its_lease(is_ready, other):
    desk = Desk(MARKED)
    desk.controller.coverage.ready = {'me': 'store'} if is_ready else {}
    desk.report('other', other, goals=[20], path=[other, 20])
    desk.report('me', 0, path=[0, 16], goals=[16])
    metres = max((desk.wait(0.7) and reach(desk.answer())) or 0 for _ in range(3))
    assert metres > 9.4 if is_ready and other == 20 else metres < 1.6


def test_a_skill_that_must_steer_gets_the_whole_crossing_too():
    desk = Desk(MARKED)
    desk.controller.coverage.ready = {'me': 'store'}
    assert 9.4 < reach(desk.ask(0, 16)) < 11


@pytest.mark.parametrize('is_free', [False, True])
def test_a_lift_is_granted_with_its_exit(is_free):
    desk, way_out = Desk(LIFT), strip(10 + 3j, 8 + 3j, level='high')
    desk.controller.coverage.ready = {'me': 'lift lift'}
    desk.report('other', (5 if is_free else 7.5) + 3j, level='high')
    grant = desk.ask(7 + 3j, 10 + 3j, level='low', zone='lift', lift_exit=way_out)
    assert (reach(grant) == 10, grant.lift_exit == way_out) == (is_free, is_free)
    if is_free:
        desk.elect()
        assert reach(desk.ask(5 + 3j, 7.5 + 3j, name='other', level='high')) < 7


@pytest.mark.parametrize('here', [2.1, 2.35, 2.6, 2.85 + 0.1j])
def test_a_robot_near_a_closed_dead_spot_is_led_away_and_round_it(here):
    desk = Desk(RING)
    coverage = desk.controller.coverage
    coverage.radius_m, coverage.found = 3.0, {'spot': (pose(4), True)}
    desk.report('me', here, path=[here, 8], goals=[8])
    desk.wait(0.7)
    desk.wait(0.7)
    assert abs(desk.answer().strip.line[-1] - 4) > 3


@pytest.mark.parametrize('is_new_leader', [False, True])
@pytest.mark.parametrize('has_stood', [False, True])
def test_silence_is_taken_for_a_dead_spot_only_during_a_walk(has_stood, is_new_leader):
    desk = Desk()
    number = desk.ask(0, 4).number
    desk.report('me', 0, 4, number=number, path=[0, 4])
    if has_stood:
        desk.controller.is_loading = True  # It gets no more floor.
        desk.report('other', 5)
        desk.report('me', 4, number=number, path=[4, 5], goals=[5], stall=Stall(5))
    lose(desk, is_new_leader)
    desk.controller.coverage.radius_m = 3.0
    desk.wait(1)
    assert ('me' in desk.controller.coverage.suspected) != has_stood
