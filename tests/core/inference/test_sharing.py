# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Squads that answer each other's questions, in virtual time: who is asked, and who is kept
waiting."""

from __future__ import annotations

import math
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from muster.core.types import ConfigurationError
from muster.models.selection.sharing.balance import BALANCES
from muster.models.selection.sharing.caller import (
    EARLY_HEDGES,
    Caller,
    Put,
    Settled,
    Terms,
    Withdraw,
)
from muster.models.selection.sharing.colleague import Told
from muster.models.selection.sharing.counter import Counter
from muster.selftest.questions import Day, Squad, Takes, spend

QUICK = Told(waited_s=0.0, took_s=0.02, waiting=0)


def usual(random: Random, now: float) -> float:
    return random.uniform(0.015, 0.025)


def slow(random: Random, now: float) -> float:
    return 0.2


def hangs_at_times(random: Random, now: float) -> float:
    return 0.4 if random.random() < 0.01 else usual(random, now)


def lost_after_10s(random: Random, now: float) -> float:
    return math.inf if now > 10.0 else usual(random, now)


def day(last: Takes, balance: str = 'predicted', most_extra: float = 0.0, **more: object) -> Day:
    """Five robots, of which the last is special, ask 20 questions a second each."""
    takes = {**dict.fromkeys('abcd', usual), 'e': last}
    return spend(Squad(takes, 20.0, terms=Terms(balance, most_extra=most_extra), **more), 30.0)


def p99(one: Day) -> float:
    """Of the later answers: it takes some to know what is slow."""
    later = one.took_s[len(one.took_s) // 4 :]
    return sorted(later)[int(0.99 * len(later))]


def test_a_slow_robot_is_asked_less_and_those_who_foresee_it_wait_least() -> None:
    in_turn, foreseen = day(slow, 'round_robin'), day(slow, 'predicted')
    assert p99(foreseen) < 0.3 * p99(in_turn)
    assert foreseen.answered_by['e'] < 0.1 * foreseen.answered_by['a']


def test_a_second_robot_answers_where_nobody_could_foresee_that_the_first_hangs() -> None:
    takes = dict.fromkeys('abcde', hangs_at_times)
    alone, with_second = (
        spend(Squad(takes, 10.0, terms=Terms(most_extra=extra)), 120.0) for extra in (0.0, 0.05)
    )
    assert 0 < with_second.asked_twice <= 0.05 * with_second.asked
    assert p99(alone) > 0.39
    assert p99(with_second) < 0.5 * p99(alone)


@pytest.mark.parametrize('balance', BALANCES)
def test_a_robot_that_is_lost_costs_few_answers(balance: str) -> None:
    found = day(lost_after_10s, balance, most_extra=0.05, within_s=0.5)
    assert found.unanswered < 0.02 * found.asked


def test_a_squad_with_too_much_to_do_answers_as_much_as_it_can_in_time() -> None:
    """Three times as much as it can do: queues stay short, and what is turned away does no
    work."""
    squad = Squad(dict.fromkeys('abc', usual), per_second=150.0, within_s=0.2, room=20)
    found = spend(squad, 10.0)
    assert max(found.took_s) <= 0.2
    assert found.longest_queue <= 20
    assert len(found.took_s) > 0.8 * 3 * 10.0 / 0.02


def test_questions_that_are_answered_together_make_room_for_more() -> None:
    together = Squad(dict.fromkeys('abc', usual), per_second=150.0, within_s=0.2, at_once=8)
    found = spend(together, 10.0)
    assert found.unanswered < 0.01 * found.asked


@settings(max_examples=25, deadline=None)
@given(
    st.sampled_from(sorted(BALANCES)),
    st.lists(st.sampled_from([usual, slow, lost_after_10s]), min_size=1, max_size=5),
    st.floats(1.0, 100.0),
    st.integers(1, 4),
)
def test_every_question_is_settled_by_its_deadline(
    balance: str, takes: list[Takes], per_second: float, at_once: int
) -> None:
    robots = {f'r{number}': one for number, one in enumerate(takes)}
    terms = Terms(balance)
    found = spend(Squad(robots, per_second, 0.3, at_once=at_once, terms=terms), 3.0, seed=1)
    assert all(took_s <= 0.3 + 1e-9 for took_s in found.took_s)
    assert found.asked_twice <= max(terms.most_extra * found.asked, EARLY_HEDGES * len(robots))


def test_who_turns_a_question_away_is_passed_over_at_once() -> None:
    caller = Caller('ab')
    number, deeds = caller.put(1.0, now=0.0)
    assert deeds == [Put(number, 'a', 1.0)]
    assert caller.hear(number, 'a', None, now=0.1) == [Put(number, 'b', 0.9)]
    assert caller.hear(number, 'b', None, now=0.2) == [Settled(number)]
    assert caller.due_at == math.inf


def test_the_first_answer_counts_and_the_other_robot_is_told() -> None:
    caller = Caller('ab', Terms('round_robin', most_extra=1.0))
    for turn in range(200):
        number, ((_, robot, _),) = _asked(caller, float(turn))
        caller.hear(number, robot, QUICK, turn + 0.02)
    number, ((_, first, _),) = _asked(caller, 300.0)
    ((_, second, left_s),) = map(_fields, caller.tick(caller.due_at))
    assert {first, second} == {'a', 'b'}
    assert left_s == pytest.approx(0.98)
    assert caller.hear(number, second, QUICK, 300.04) == [
        Withdraw(number, first),
        Settled(number, second),
    ]
    assert caller.hear(number, first, QUICK, 300.05) == []


def test_the_very_first_request_is_hedged_in_time_for_a_second_robot() -> None:
    caller = Caller('ab')
    number, _ = caller.put(1.0, now=0.0)
    assert caller.due_at == 0.5
    assert caller.tick(0.5) == [Put(number, 'b', 0.5)]


def test_one_round_trip_tells_what_is_slow_and_early_hedges_are_few() -> None:
    caller = Caller('ab', Terms('round_robin'))
    number, ((_, robot, _),) = _asked(caller, 0.0)
    caller.hear(number, robot, QUICK, 0.02)
    for _ in range(10):
        _asked(caller, 1.0)
    assert caller.due_at == pytest.approx(1.06)
    assert len(caller.tick(1.07)) == EARLY_HEDGES


def test_a_large_input_counts_for_more_in_the_queue() -> None:
    counter: Counter[str] = Counter()
    counter.answered(0.1, weight=10.0)
    assert counter.offer('large', 9.0, 0.0, weight=50.0)
    assert not counter.offer('small', 0.4, 0.0)
    assert counter.offer('small', 0.6, 0.0)


def _asked(caller: Caller, now: float) -> tuple[int, list[tuple[int, str, float]]]:
    number, deeds = caller.put(1.0, now)
    return number, [_fields(deed) for deed in deeds]


def _fields(deed: object) -> tuple[int, str, float]:
    assert isinstance(deed, Put)
    return deed.question, deed.robot, deed.within_s


def test_the_most_urgent_is_next_and_nobody_is_served_in_vain() -> None:
    counter: Counter[str] = Counter(room=3)
    assert all(counter.offer(item, until, 0.0) for item, until in (('b', 2.0), ('a', 1.0)))
    assert counter.offer('c', 3.0, 0.0)
    assert not counter.offer('d', 9.0, 0.0), 'it is full'
    counter.withdraw('b')
    chosen, late = counter.next(1.5)
    assert ([one.item for one in chosen], [one.item for one in late]) == (['c'], ['a'])


def test_a_balance_that_does_not_exist_is_refused() -> None:
    with pytest.raises(
        ConfigurationError, match="balance is 'fair', but must be one of round_rob"
    ):
        Terms('fair')
