# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A load is set down only where it is in nobody's way, and the team learns where."""

import math

import pytest
from pytest import approx
from tests.plane import first, point, pose, ticks
from tests.small_sites import CORRIDOR, TOWER, ZONED, area, street, wall

from muster.core.coordinator.base.events import Load
from muster.core.coordinator.execution.unloading import LET_GO, SET_DOWN
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Stop
from muster.execution.safeguards.load_keeper import LoadKeeper
from muster.execution.safeguards.load_spots import LoadSpots
from muster.execution.skills import SkillStep

from . import test_doors
from .body import attempt, view, walk

WET = street(areas={'wet': area(9 - 5j, 11 + 5j), 'slow': area(-5j, 9 + 5j, 0.2)})
RULES = RouteConditions(rules=InForce(frozenset({'wet', 'slow'}), 0.3))
GIVES_UP = SkillStep(outcome=Outcome.STOPPED, grip=False)


def spots(world):
    return LoadSpots(world, world.one_at_a_time())


@pytest.mark.parametrize(
    ('world', 'clear', 'in_the_way', 'is_last_resort'),
    [
        (TOWER, 7.05 + 3j, 7.15 + 3j, False),
        *(
            (test_doors.world(), test_doors.at(x * 1.04), test_doors.at(x * 0.96), False)
            for x in (1.9, 2.5j, -2.5j)
        ),
        (WET, 7.45, 7.55, False),
        (ZONED, 5, 10, True),
        (CORRIDOR, 3.9, 4.3, True),
        (CORRIDOR, 10 + 1.5j, 10, True),
    ],
)
def test_a_load_keeps_clear_of_lifts_doors_areas_zones_and_narrows(
    world, clear, in_the_way, is_last_resort
):
    site = spots(world)
    assert site.is_clear(pose(clear), RULES) and not site.is_clear(pose(in_the_way), RULES)
    assert site.is_clear(pose(in_the_way), RULES, is_strict=False) == is_last_resort


@pytest.mark.parametrize(
    ('sides', 'is_clear'), [((0.6j,), True), ((0.6j, -1.6j), True), ((0.6j, -1.2j), False)]
)
def test_a_passage_is_narrow_below_two_metres(sides, is_clear):
    world = street(walls=[wall(6 + y, 14 + y) for y in sides])
    assert spots(world).is_clear(pose(10), RULES) == is_clear


@pytest.mark.parametrize(
    ('avoided', 'source', 'side'),
    [((), None, 1), ((pose(13), pose(18)), None, -1), ((), Stop('a'), -1)],
)
def test_the_nearest_spot_is_chosen_that_can_be_reached_from_the_source(avoided, source, side):
    spot = spots(WET).nearest(pose(10.2), RULES, True, avoided, source)
    assert 2.85 <= side * (spot.x - 10) < 3.35 and math.cos(spot.yaw) == approx(side)


class Carrier:
    def __init__(self, world=CORRIDOR, **spec):
        self.keeper, self.task = (
            LoadKeeper(world, world.one_at_a_time()),
            attempt(SkillStep(carries='box'), **spec),
        )
        self.grip(0, self.task.step(view(), 0.0), self.task)

    def grip(self, at, step=SkillStep(), task=None, is_in_lift=False, is_paused=False, **senses):
        body = view(at, **{'is_holding': True} | senses)
        return self.keeper.let(step, body, task, is_in_lift, is_paused).grip

    @property
    def left_at(self):
        at = self.keeper.cargo[1].at
        return at and point(at)


@pytest.mark.parametrize('is_holding', [False, True])
def test_a_load_that_is_given_up_in_the_open_is_recorded_where_it_is_seen(is_holding):
    one = Carrier()
    assert (
        one.grip(
            1, GIVES_UP, one.task, is_holding=is_holding, objects={'box': pose(1.514 + 0.234j)}
        )
        is False
    )
    assert (one.left_at, one.keeper.load) == (1.51 + 0.23j, Load())
    assert one.keeper.cargo[1].left_at.startswith('1.5,0.2 ')


def test_a_delivered_load_is_not_recorded_as_left():
    one = Carrier()
    assert one.grip(7, walk(9), one.task) is None and one.keeper.load == Load(is_misplaced=True)
    assert one.grip(7, SkillStep(grip=False), one.task) is False
    one.grip(7, task=attempt(task=LET_GO), is_holding=False)
    assert one.left_at is None


def test_a_load_is_carried_out_of_a_corridor_and_set_down_once_the_body_stands():
    one, errand = Carrier(), attempt(task=SET_DOWN)
    assert one.grip(7, GIVES_UP, one.task) is None
    spot = one.keeper.load.set_down_at
    assert 3.2 < spot.x < 3.8 and one.keeper.load == Load(True, True, spot)
    assert one.grip(3.75, walk(3), errand) is None and one.keeper.load == Load(False, True, spot)
    assert one.grip(3.5, task=errand) is False and one.left_at == 3.5


@pytest.mark.parametrize(
    ('spec', 'senses'),
    [({'robots_needed': 2}, {}), ({}, {'is_fallen': True}), ({}, {'fault': 'x'})],
)
def test_a_body_that_cannot_carry_the_load_away_lets_go_at_once(spec, senses):
    one = Carrier(**spec)
    assert one.grip(7, GIVES_UP, one.task, **senses) is False


@pytest.mark.parametrize(
    ('state', 'time'), [({}, 25.25), ({'is_paused': True}, None), ({'is_in_lift': True}, None)]
)
def test_a_body_that_is_sent_nowhere_lets_go_at_last_but_never_in_a_lift(state, time):
    one = Carrier()
    one.grip(7, GIVES_UP, one.task, now_s=10)
    assert first(lambda now: one.grip(7, now_s=now, **state) is False, ticks(40, 10)) == time


@pytest.mark.parametrize(('at', 'is_same'), [(8.1, False), (7.9, True)])
def test_a_body_that_gets_no_nearer_to_its_spot_tries_another(at, is_same):
    one = Carrier()
    one.grip(9, GIVES_UP, one.task)
    spot = one.keeper.load.set_down_at
    one.grip(at, task=attempt(task=SET_DOWN), now_s=16)
    assert (abs(one.keeper.load.set_down_at.x - spot.x) < 3) == is_same


@pytest.mark.parametrize(('at', 'grip'), [(9.6 + 3j, False), (9.4 + 3j, None)])
def test_a_load_is_set_down_in_a_lift_only_at_the_last_stop_of_its_task(at, grip):
    one = Carrier(TOWER, stops=(Stop('far_low'), Stop('lobby_low'), Stop('cabin_low')))
    assert one.grip(at, SkillStep(grip=False), one.task, is_in_lift=True, level='low') is grip


@pytest.mark.parametrize(('is_holding', 'left_at'), [(True, None), (False, 1)])
def test_a_failed_attempt_keeps_its_load_or_records_where_it_was_lost(is_holding, left_at):
    one = Carrier()
    assert (
        one.grip(1, SkillStep(outcome=Outcome.TASK_FAILED), one.task, is_holding=is_holding)
        is None
    )
    assert one.left_at == left_at


def test_a_last_stop_in_a_lift_may_be_a_pose():
    one = Carrier(TOWER, stops=(Stop('far_low'), Stop(pose=pose(10 + 3j))))
    assert (
        one.grip(10 + 3j, SkillStep(grip=False), one.task, is_in_lift=True, level='low') is False
    )
