# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every grant keeps both bodies, their rooms and their pose margins apart (I9)."""

import cmath
import random

import pytest
from tests.plane import ERROR_M, gap, random_line
from tests.small_sites import TOWER, site, street, wall

from muster.core.floor.messages import Doubt

from .desk import Desk, strip

WALLED = street(walls=[wall(-5 + 0.45j, 10 + 0.45j)])


@pytest.mark.parametrize('side', [1, 1j, -1, -1j])
@pytest.mark.parametrize(
    ('mine', 'theirs', 'more_m'),
    [
        ({}, {}, 0),
        ({'doubt': Doubt(30)}, {}, 0.3),
        ({}, {'doubt': Doubt(30)}, 0.3),
        ({'radius_cm': 65}, {}, 0.4),
        ({}, {'radius_cm': 104, 'is_fallen': True}, 0.79),
        ({'radius_cm': 15}, {'room_m': 0.8}, 0.5),
        ({'radius_cm': 35, 'doubt': Doubt(200)}, {'radius_cm': 45, 'doubt': Doubt(300)}, 5.3),
    ],
    ids=['usual', 'own margin', 'their margin', 'own radius', 'fallen', 'wide floor', 'all'],
)
def test_a_track_passes_another_robot_at_the_sum_of_all_bounds(side, mine, theirs, more_m):
    """Two usual robots need 1 m: each has 0.25 m of radius, 0.05 m of error and 0.2 m of room."""
    for spare_m in (0.01, -0.01):
        desk = Desk()
        desk.report('other', side * (3 + 1j * (1 + more_m + spare_m)), **theirs)
        grant = desk.ask(0, 4 * side, **mine)
        assert (grant.strip == strip(0, 4 * side)) == (spare_m > 0)
        assert grant.waits_for == 'other'


def test_no_grant_comes_near_any_place_where_another_robot_may_be():
    rng, rooms = random.Random(0), set()
    for _ in range(80):
        desk, path = Desk(), random_line(rng, points=(2, 3))
        lines, cm = [random_line(rng, 4) for _ in 'ab'], [rng.randrange(10, 50) for _ in range(4)]
        reach_m = 0.1 + 0.2 + sum(cm) / 100
        if min(gap(path[:1], line) for line in lines) < reach_m + 0.2 + ERROR_M:
            continue
        desk.report('other', *lines[0], radius_cm=cm[0], doubt=Doubt(cm[1], (strip(*lines[1]),)))
        if rng.random() < 0.5:
            desk.decide()
            desk.elect()
        granted = desk.ask(*path, radius_cm=cm[2], doubt=Doubt(cm[3])).strip
        if granted is not None:
            assert min(gap(granted.line, line) for line in lines) >= reach_m + granted.room_m
            rooms.add(granted.room_m)
        if min(gap(path, line) for line in lines) > reach_m + 0.8 + 2 * ERROR_M:
            assert granted.room_m == 0.8
    assert rooms == {0.2, 0.45, 0.8}


@pytest.mark.parametrize(
    ('other', 'metres', 'room_m'),
    [
        (9, 4, 0.8),
        (5.3, 4, 0.45),
        (4.9, 2.5, 0.8),
        (2.6, 1.5, 0.2),
        (1.9, 0.8, 0.2),
        (1.5, 0.4, 0.2),
    ],
)
def test_a_skill_gets_the_longest_and_then_the_widest_strip_that_is_free(other, metres, room_m):
    desk = Desk()
    desk.report('other', other)
    assert desk.ask(0, 9).strip == strip(0, metres, room_m=room_m)


@pytest.mark.parametrize(
    ('goal', 'is_granted'), [(-3, True), (3j, True), (0.3 + 3j, False), (3, False)]
)
def test_a_robot_that_is_too_near_gets_only_a_narrow_track_that_leads_away(goal, is_granted):
    desk = Desk()
    desk.report('other', 0.7)
    assert desk.ask(0, goal).strip == (strip(0, goal) if is_granted else None)


def test_an_escape_begins_on_the_held_line_and_not_where_the_body_has_strayed_to():
    desk = Desk()
    desk.report('other', 1.7)
    desk.report('me', 1, path=(1.15, -2))
    desk.decide()
    assert desk.answer().strip == strip(1, -2)


@pytest.mark.parametrize(
    ('x', 'mine', 'theirs', 'passes'),
    [
        (3, None, None, True),
        (3, Doubt(), None, False),
        (3, None, Doubt(), False),
        (10, None, None, False),
    ],
)
def test_a_wall_separates_only_robots_whose_poses_are_sure_and_not_at_its_end(
    x, mine, theirs, passes
):
    desk = Desk(WALLED)
    desk.report('other', x + 0.9j, doubt=theirs)
    assert (desk.ask(x - 2, x + 2, doubt=mine).strip.line[-1] == x + 2) == passes


@pytest.mark.parametrize('yaw', [0, 0.8, 2.5, 4.5])
def test_a_wall_counts_only_if_neither_body_can_reach_round_or_through_it(yaw):
    turn = cmath.rect(1, yaw)
    walls = Desk(site({'a': 9, 'b': 10}, walls=[wall(-3 * turn, 3 * turn)])).graph.walls

    def separate(a, b, room_m=0.2, other=-0.45j):
        one, two = ((a * turn, b * turn), room_m), (((a.real + other) * turn,) * 2, 0.2)
        assert walls.separate(*one, *two) == walls.separate(*two, *one)
        return walls.separate(*one, *two)

    assert separate(0.4j, 2.6 + 0.4j) and separate(0.4j, -2.6 + 0.4j)
    assert not separate(0.4j, 2.85 + 0.4j) and not separate(0.4j, -2.85 + 0.4j)
    assert separate(0.64j, 1 + 0.64j, 0.8) and not separate(0.56j, 1 + 0.56j, 0.8)
    assert not separate(0.3j, 1 + 0.3j, other=1.1j) and not separate(0.4j, 1 - 0.4j)
    assert walls.room_along((1 + 2j) * turn, (2 + 0.5j) * turn, 9) == pytest.approx(0.45, abs=0.08)
    assert walls.room_along(2j * turn, -2j * turn, 0.3) <= 0
    assert walls.room_along(2j * turn, 2j * turn, 0.3) == 0.3


@pytest.mark.parametrize(
    ('mine', 'theirs', 'vehicles', 'seconds', 'passes'),
    [
        ({}, {}, (), 4.75, True),
        ({}, {}, (), 4.5, False),
        ({'senses_others': False}, {}, (), 1000, False),
        ({'radius_cm': 26}, {}, (), 1000, False),
        ({}, {'radius_cm': 26}, (), 1000, False),
        ({}, {}, ['other'], 1000, False),
    ],
)
def test_only_usual_robots_pass_a_silent_one_by_their_senses(
    mine, theirs, vehicles, seconds, passes
):
    desk = Desk(vehicles=vehicles)
    desk.report('other', 3, **theirs)
    desk.now += seconds
    assert (desk.ask(0, 4, **{'senses_others': True} | mine).strip.line == [0, 4]) == passes


@pytest.mark.parametrize(('x', 'waits_for'), [(8.9, ''), (9.1, 'other')])
def test_levels_share_no_floor_except_the_cabin_of_a_lift(x, waits_for):
    desk = Desk(TOWER)
    desk.report('other', x + 3j, level='high')
    assert desk.ask(6 + 3j, 10 + 3j, level='low').waits_for == waits_for


@pytest.mark.parametrize('is_silent', [False, True])
@pytest.mark.parametrize(
    ('start', 'goal', 'waits_for'), [(6, 10, 'other'), (6, 2, ''), (10, 6, '')]
)
def test_nobody_enters_a_lift_whose_landing_is_taken_on_another_level(
    is_silent, start, goal, waits_for
):
    desk = Desk(TOWER)
    desk.report('other', 8.9 + 3j, level='high', shut_in='' if is_silent else 'lift')
    desk.now += 5 * is_silent
    assert desk.ask(start + 3j, goal + 3j, level='low', zone='lift').waits_for == waits_for


@pytest.mark.parametrize(
    ('line', 'zone', 'seconds', 'is_used'),
    [
        ((8.75,), '', 0, True),
        ((8.65, 10), '', 2.5, False),
        ((6, 8.55), '', 2.75, True),
        ((6, 8.45), '', 2.75, False),
        ((6,), 'lift', 0, True),
        ((6,), 'lift', 5, False),
    ],
)
def test_robots_learn_of_the_lifts_that_a_teammate_has_or_may_be_in(line, zone, seconds, is_used):
    desk, line = Desk(TOWER), [x + 3j for x in line]
    desk.report('other', *line, level='high', zone=zone)
    desk.now += seconds
    desk.ask(3j)
    assert bool(desk.ask(3j).lifts_in_use) == is_used
    assert desk.answer().unheard == ((strip(*line, level='high'),) if seconds > 2.5 else ())
    assert (desk.answer('other').lifts_in_use, desk.answer('other').unheard) == ((), None)


@pytest.mark.parametrize(('y', 'granted'), [(1.41j, (0, 4, 8, 12)), (1.39j, (0, 4))])
def test_a_vehicle_gets_whole_edges_up_to_the_first_that_is_taken(y, granted):
    desk = Desk(vehicles=['me'])
    desk.report('other', 6 + y)
    assert desk.ask(0, 4, 8, 12, room_m=0.6, needs_floor=False).strip is None
    assert desk.ask(0, 4, 8, 12, room_m=0.6).strip == strip(*granted, room_m=0.6)
