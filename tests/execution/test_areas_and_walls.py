# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body keeps to areas and off walls, whatever commands it."""

import cmath
import math

import pytest
from pytest import approx
from tests.plane import pose, ticks
from tests.small_sites import area, site, street, wall

from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.floor.config import FloorConfig
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Stop
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.safeguards.wall_keeper import off_walls
from muster.execution.skills import SkillStep, Trouble, Twist2D
from muster.runtime.files.floor import floor_of

from .body import BODY, attempt, stopping_m, velocity, walk

WORLD = street(areas={'wet': area(7 - 5j, 9 + 5j), 'slow': area(15 - 1j, 17 + 1j, 0.2)})
RULES = RouteConditions(rules=InForce(frozenset({'wet', 'slow'}), 0.3))


def keeper_at(at, seconds=2):
    """The rules came into force some seconds ago, when the body was far away."""
    keeper = RuleKeeper(WORLD, BODY)
    keeper.heed(RULES, pose(0), 10.0)
    keeper.heed(RULES, pose(at), 10.0 + seconds)
    return keeper


def speed(keeper, at, wish=0.5):
    """Eastwards, of a body that walks sideways."""
    return keeper.limit(SkillStep(Twist2D(0, wish)), pose(at, -math.pi / 2)).command.vy


def test_the_whole_body_can_stop_before_a_keep_out_area():
    for x in ticks(6.69, 6.09, 0.03):
        allowed = speed(keeper_at(x), x)
        assert x + stopping_m(allowed) <= 6.7
        assert allowed == 0.5 or x + stopping_m(allowed + 0.125) > 6.7


@pytest.mark.parametrize(
    ('x', 'allowed'), [(14.2, 0.5), (14.3, 0.2), (16, 0.2), (17.29, 0.2), (17.31, 0.5)]
)
def test_a_slow_area_applies_from_braking_distance_until_the_body_has_left(x, allowed):
    assert speed(keeper_at(x), x) == approx(allowed)


def test_a_body_that_is_too_near_may_leave_but_not_come_nearer():
    assert [speed(keeper_at(6.8), 6.8, wish) for wish in (0.5, -0.5)] == [0, -0.5]


@pytest.mark.parametrize(
    ('x', 'seconds', 'is_free'),
    [(8, 50, True), (6.62, 1.75, True), (6.58, 1.75, False), (6.62, 2, False)],
)
def test_a_body_that_a_rule_has_caught_walks_freely_until_it_has_left(x, seconds, is_free):
    keeper = keeper_at(x, seconds)
    keeper.heed(RULES, pose(6.56), 100.0)
    assert (speed(keeper, 6.56) == 0.5) == is_free
    keeper.heed(RULES, pose(6.54), 100.0)
    assert speed(keeper, 6.54) < 0.5


def test_rules_bar_routes_until_they_end():
    keeper = keeper_at(0)
    assert keeper.bars([0j, 6.8]) and not keeper.bars([0j, 6.7]) and not keeper.bars([12, 20])
    assert keeper.for_skill('task') == RULES and not keeper.for_skill(way_out_of('x')).rules.names
    keeper.heed(RouteConditions(), pose(0), 20.0)
    assert not keeper.bars([0j, 8])


@pytest.mark.parametrize(
    ('goal', 'trouble', 'outcome'),
    [
        ('d', Trouble.NO_WAY, Outcome.STOPPED),
        ('b', Trouble.NO_WAY, Outcome.TASK_FAILED),
        ('d', Trouble.OTHER, Outcome.TASK_FAILED),
    ],
)
def test_a_failure_that_a_rule_has_caused_uses_no_retry(goal, trouble, outcome):
    step = SkillStep(outcome=Outcome.TASK_FAILED, trouble=trouble)
    assert keeper_at(0).judge(step, attempt(stops=(Stop(goal),)), pose(0)).outcome is outcome


@pytest.mark.parametrize(
    ('x', 'step', 'stops'),
    [
        (0, walk(4, 12), True),
        (0, walk(4), False),
        (7.1, SkillStep(), True),
        (6.9, SkillStep(), False),
    ],
)
def test_a_new_rule_stops_the_attempts_that_it_bars(x, step, stops):
    keeper, execution = RuleKeeper(WORLD, BODY), attempt(stops=(Stop('c'),))
    keeper.heed(RULES, pose(x), 0.0)
    keeper.judge(step, execution, pose(x))
    assert bool(execution.stop_reason) == stops


@pytest.mark.parametrize('yaw', [0, 0.7, 2, 4])
def test_a_large_body_slides_along_a_wall_at_its_distance(yaw):
    turn = cmath.rect(1, yaw)
    floor = floor_of(site({'a': 0}, walls=[wall((-9 + 2.05j) * turn, (9 + 2.05j) * turn)]), '')

    def allowed(y, vx, vy):
        return velocity(
            off_walls(
                SkillStep(Twist2D(vx, vy)), pose(1j * y * turn, yaw), floor, FloorConfig(0.6)
            ).command
        )

    assert allowed(1.0, 0.4, 0.3) == 0.4 + 0.3j
    assert allowed(1.23, 0.4, 0.3) == approx(0.4 + 0.1j)
    assert allowed(1.23, 0, 0.3) == approx(0.1j)
    assert allowed(1.42, 0.3, 0) == approx(0.18 - 0.24j)


def test_a_large_body_does_not_enter_a_gap_that_is_too_narrow():
    floor = floor_of(street(walls=[wall(2 + y, 6 + y) for y in (0.55j, -0.55j)]), '')
    at = 0.02j
    for _ in range(150):
        at += 0.1 * velocity(off_walls(walk(), pose(at), floor, FloorConfig(0.6)).command)
        assert floor.room_at(pose(at)) > 0.6
    assert at.real > 1


def test_a_restriction_holds_on_a_site_without_areas():
    keeper = RuleKeeper(
        street(restrictions={'heavy': {'lanes': [('c', 'd')], 'requires': ['strong']}}), BODY
    )
    keeper.heed(RouteConditions(rules=InForce(frozenset({'heavy'}), 0.3)), pose(0), 0.0)
    assert keeper.bars([0j, 10]) and not keeper.bars([0j, 7])
