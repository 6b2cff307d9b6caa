# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The conflicts, the order and the times of planned steps, with the kernels as plain Python."""

import itertools
import random

import pytest
from pytest import approx
from tests.plane import ERROR_M, gap, random_line
from tests.small_sites import STREET

from muster.core import kernel
from muster.core.floor.carrying.train import Train
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step, Way
from muster.core.floor.work import Work

from .desk import graph_of
from .test_margins import WALLED


@pytest.fixture
def table():
    with kernel.running(compiled=False):
        yield Timetable(graph_of(STREET), Work())


def plan(table, robot, starts, *line, **fields):
    """The robot holds its first point, and is to walk on at 1 m/s."""
    steps = [Step(robot, line[0], line[0], is_held=True)]
    for a, b in itertools.pairwise(line):
        steps.append(Step(robot, a, b, abs(b - a), starts, **fields))
        starts += abs(b - a)
    table.replace(robot, 0, steps)
    return steps


@pytest.mark.parametrize('seed', range(3))
def test_conflicts_are_exactly_the_steps_that_could_touch_after_any_changes(table, seed):
    rng, slack_m = random.Random(seed), 0.2 * seed
    for _ in range(70):
        robot, (tail, a, b) = str(rng.randrange(18)), random_line(rng, 4, (3,))
        train = Train((tail, a), abs(a - tail)) if rng.random() < 0.25 else None
        table.replace(
            robot, 0, [Step(robot, a, b, room_m=rng.choice((0.2, 0.2, 0.9)), train=train)]
        )
    if slack_m:
        table.set_slack(slack_m)
    for (one,), (other,) in itertools.combinations(table.plans.values(), 2):
        spare_m = (
            min(gap(x, y) for x in one.sweep for y in other.sweep)
            - 0.6
            - slack_m
            - one.room_m
            - other.room_m
        )
        found = (
            table.conflicts(one).count(other),
            table.conflicts(other).count(one),
            len(table.touched([one], [other])),
        )
        assert found == (spare_m < 0,) * 3 or 0 <= spare_m < 2 * ERROR_M


def test_a_long_step_keeps_all_its_conflicts_when_the_arrays_grow(table):
    long = plan(table, 'a', 0, -5, 400)[1]
    many = plan(table, 'b', 500, *range(300))
    assert set(table.conflicts(long)) == set(many)
    table.replace('b', 100)
    assert set(table.conflicts(long)) == set(many[:100])


@pytest.mark.parametrize(('x', 'count'), [(3, 0), (10, 1)])
def test_a_wall_separates_steps_except_at_its_end(x, count):
    table = Timetable(graph_of(WALLED), Work())
    for _ in range(2):
        plan(table, 'a', 0, x + 0.9j)
        assert len(table.conflicts(plan(table, 'b', 0, x - 2, x + 2)[1])) == count


@pytest.mark.parametrize(
    ('a', 'b', 'tail', 'conflicts'),
    [
        (3 + 0.7j, 1 + 2j, None, False),
        (3 + 0.7j, 4 + 0.6j, None, True),
        (3 + 0.3j, 2 + 0.4j, None, True),
        (3 + 0.3j, 4 + 0.4j, None, False),
        (3 + 2j, 3 + 3j, 3 + 0.7j, False),
        (3 + 0.9j, 3 + 0.7j, 3 + 2j, True),
    ],
)
def test_a_step_may_lead_away_from_held_floor_that_is_too_near(table, a, b, tail, conflicts):
    held = Step('a', 1, 5, is_held=True)
    table.replace('a', 0, [held])
    step = plan(table, 'b', 0, a, b, train=tail and Train((tail, a), 1.2))[1]
    assert bool(table.conflicts(step)) == conflicts
    assert [table.meetings(Way.of([step]), [held], escapable=n)[0][0] for n in (0, 1)] == [
        0,
        0 if conflicts else -1,
    ]


def crossing(table):
    return plan(table, 'a', 0, -4, -2, 2, 4, turn_s=0.5), plan(
        table, 'b', 9, -4j, -2j, 2j, 4j, turn_s=0.25
    )


@pytest.mark.parametrize('late_s', [0, 50])
def test_the_earlier_of_two_conflicting_steps_goes_first_however_late_it_is(table, late_s):
    a, b = crossing(table)
    table.retime(100, {'a': late_s} if late_s else {})
    assert [table.ends(x) - late_s for x in a[1:]] == [102.5, 107, 109.5]
    assert [table.ends(x) for x in b[1:]] == approx([102.25, 111.3 + late_s, 113.55 + late_s])
    assert table.ahead_of(b[2]) == table.ahead_of(b[1], or_later=True) == [a[2]]
    assert table.ahead_of(a[2]) == table.ahead_of(b[1]) == table.stranded() == []
    assert table.delays(b[3]) == approx({'a': 5.05 + late_s})
    assert table.delays(b[1]) == table.delays(a[3]) == {}


def test_times_follow_progress_stays_and_appointments(table):
    a, b = crossing(table)
    table.advance('a', 2, 1, 1)
    table.set_stay(a[2], 7)
    table.set_stay(b[2], 3)
    c = plan(table, 'c', 0, 20, 22, not_before=150)
    table.retime(100, {})
    assert (table.plans['a'], table.held('a'), table.ahead_of(b[2])) == (a[2:], 1, [])
    assert [table.ends(x) for x in (*a[2:], b[3], c[1])] == approx([101.125, 110.625, 111.75, 152])
    table.advance('a', 0, 2, 1)
    assert table.conflicts(b[2]) == []


def test_both_parts_of_a_split_step_keep_their_turn(table):
    a, b = crossing(table)
    table.split(b[2], -1.5j)
    table.retime(100, {})
    part = table.plans['b'][2]
    assert (part.a, part.b, b[2].a) == (-2j, -1.5j, -1.5j)
    assert (table.ahead_of(part), table.ahead_of(b[2])) == ([], [a[2]])
    assert (table.ends(part), table.ends(b[2])) == approx((103, 110.8))


def test_a_returned_step_keeps_its_turn(table):
    a, b = crossing(table)
    table.advance('a', 2, -2, 1)
    table.stand('a')
    table.advance('a', 0, -2, 1)
    assert [x.is_held for x in table.plans['a']] == [True, False, False]
    assert table.ahead_of(b[2]) == [a[2]]


@pytest.mark.parametrize(
    ('starts', 'end', 'stranded'), [(0, 0.9, ['b']), (20, 0.9, []), (0, 1.1, [])]
)
def test_a_plan_is_stranded_if_another_ends_on_it_first(table, starts, end, stranded):
    plan(table, 'a', starts, -4, end)
    plan(table, 'b', 9, -4j, 4j)
    assert table.stranded() == stranded


def test_blocked_floor_strands_plans_and_a_towed_robot_does_not(table):
    plan(table, 'b', 9, -4j, 4j)
    table.block('lost', [Step('lost', 0, 0, is_held=True)])
    assert table.stranded() == ['b']
    table.block('lost', [])
    table.towed.add('follower')
    plan(table, 'follower', 0, 0)
    assert table.stranded() == []


def test_a_way_meets_robots_in_its_own_order(table):
    ends = [plan(table, name, 0, at)[0] for name, at in (('a', 4), ('b', 2), ('c', 1.1j))]
    way = Way.of([Step('', x, x + 2) for x in (0, 2, 4, 6)])
    assert [table.first_met('me', way, ignored) for ignored in ('ab', 'b', '')] == ['', 'a', 'b']
    assert list(map(list, table.meetings(way, ends))) == [[2, 1, -1], [1, 0, 0, -1]]
    assert list(table.meetings(way, ends, more_m=0.2)[0]) == [2, 1, 0]
