# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot is judged by what is measured on it, and by where that is heading."""

from __future__ import annotations

import math
from itertools import groupby

import numpy as np
import pytest

from muster.core.health.fault_tree import FaultTree, Mode, Provision
from muster.core.health.faults import Combination, Fault, Limit, Silence
from muster.core.health.handicaps import Handicap, Handicaps
from muster.core.health.monitor import STALE_S, Condition, Health
from muster.core.types import ConfigurationError

HOT = Limit('computer', 85.0, True, clears_at=75.0, for_s=2.0)
EMPTY = Limit('battery', 0.1, False, clears_at=0.2)


def health(fault: Fault, **others: Fault) -> Health:
    """In LIMP while `fault` is there."""
    tree = FaultTree({'fault': fault, **others}, (Provision(Mode.LIMP, ('fault',)),))
    return Health(tree)


def told(one: Health, fact: str, readings: dict[float, float]) -> Condition:
    """What it says after some readings, by time."""
    condition = one.judge(0.0)
    for now, value in readings.items():
        one.note(fact, value, now)
        condition = one.judge(now)
    return condition


def modes(one: Health, fact: str, readings: dict[float, float]) -> list[Mode]:
    """Through which it goes."""
    found = []
    for now, value in readings.items():
        one.note(fact, value, now)
        found.append(one.judge(now).mode)
    return [mode for mode, _ in groupby(found)]


def test_what_lasts_is_a_fault_until_it_is_well_below_the_limit() -> None:
    one = health(HOT)
    assert told(one, 'computer', {1.0: 90.0, 2.0: 90.0}).mode is Mode.NOMINAL
    condition = told(one, 'computer', {3.0: 90.0})
    assert condition.mode is Mode.LIMP
    assert condition.handicap.reason == 'computer is 90, above 85'
    assert (
        told(one, 'computer', {4.0: 80.0, 9.0: 80.0}).handicap.reason == 'computer is 80, above 75'
    )
    assert told(one, 'computer', {10.0: 70.0, 11.0: 70.0}).mode is Mode.LIMP
    assert told(one, 'computer', {12.0: 70.0}).mode is Mode.NOMINAL


def test_a_spike_is_no_fault() -> None:
    assert told(health(HOT), 'computer', {1.0: 90.0, 2.0: 60.0, 3.0: 90.0}).mode is Mode.NOMINAL


def test_too_little_is_one_too() -> None:
    assert told(health(EMPTY), 'battery', {1.0: 0.05}).mode is Mode.LIMP
    assert told(health(EMPTY), 'battery', {1.0: 0.15}).mode is Mode.NOMINAL


def test_what_is_foreseen_counts_before_it_is_there() -> None:
    heating = Limit('computer', 95.0, True, clears_at=70.0, within_s=60.0)
    rising = {float(second): 60.0 + 0.5 * second for second in range(30)}
    condition = told(health(heating), 'computer', rising)
    assert condition.mode is Mode.LIMP
    assert condition.handicap.reason == 'computer is 74.5, and will be above 95 in 41 s'
    slowly = {float(second): 60.0 + 0.1 * second for second in range(30)}
    assert told(health(heating), 'computer', slowly).mode is Mode.NOMINAL
    falling = {float(second): 94.0 - 0.5 * second for second in range(30)}
    assert told(health(heating), 'computer', falling).mode is Mode.NOMINAL


def test_what_is_well_is_not_foreseen_to_fail() -> None:
    """A computer that gets work is soon warmer, and settles there."""
    heating = Limit('computer', 100.0, True, clears_at=85.0, within_s=60.0)
    warming = {float(second): 80.0 - 35.0 * math.exp(-second / 15.0) for second in range(200)}
    assert len(modes(health(heating), 'computer', warming)) == 1
    without = Limit('computer', 100.0, True, clears_at=100.0, within_s=60.0)
    assert Mode.LIMP in modes(health(without), 'computer', warming)


def test_what_was_foreseen_and_does_not_come_is_over_once() -> None:
    heating = Limit('computer', 100.0, True, clears_at=85.0, for_s=2.0, within_s=60.0)
    random = np.random.default_rng(0)
    settling = {
        float(second): 95.0 - 40.0 * math.exp(-second / 60.0) + random.normal(0.0, 0.5)
        for second in range(400)
    }
    assert modes(health(heating), 'computer', settling) == [Mode.NOMINAL, Mode.LIMP, Mode.NOMINAL]


def test_noise_is_no_trend() -> None:
    heating = Limit('computer', 95.0, True, clears_at=70.0, within_s=60.0)
    one = health(heating)
    for second in range(120):
        value = 80.0 + (-3.0, 1.0, 4.0, -2.0)[second % 4]
        assert told(one, 'computer', {float(second): value}).mode is Mode.NOMINAL


def test_what_nobody_tells_is_no_fault_unless_the_tree_says_so() -> None:
    assert health(HOT).judge(100.0).findings['fault'].words == 'computer is not told'
    assert told(health(EMPTY), 'battery', {1.0: 0.0}).mode is Mode.LIMP
    one = health(EMPTY)
    one.note('battery', 0.0, 1.0)
    assert one.judge(1.0).mode is Mode.LIMP
    assert one.judge(1.1 + STALE_S).mode is Mode.LIMP, 'silence clears no fault'
    assert told(one, 'battery', {20.0: 1.0}).mode is Mode.NOMINAL
    silent = health(Silence('lidar', 3.0))
    assert silent.judge(1.0).mode is Mode.NOMINAL
    assert silent.judge(4.1).handicap.reason == 'lidar was last told 3 s ago'


def test_a_number_that_is_none_is_not_believed() -> None:
    one = health(EMPTY)
    one.note('battery', float('nan'), 1.0)
    one.note('rumour', 0.0, 1.0)
    assert one.judge(1.0).mode is Mode.NOMINAL


@pytest.mark.parametrize(('least', 'mode'), [(1, Mode.LIMP), (2, Mode.NOMINAL)])
def test_gates_count_what_is_beneath_them(least: int, mode: Mode) -> None:
    one = health(Combination(('hot', 'empty'), least), hot=HOT, empty=EMPTY)
    condition = told(one, 'battery', {1.0: 0.05})
    assert condition.mode is mode
    assert condition.findings['fault'].words == f'1 of 2 are there, and {least} are enough'
    if mode is Mode.LIMP:
        assert condition.handicap.reason == 'battery is 0.05, below 0.1'


def test_of_several_modes_the_worst_counts_and_all_that_they_take() -> None:
    provisions = (
        Provision(Mode.REDUCED, ('hot',), 0.5, frozenset({'arms'})),
        Provision(Mode.LIMP, ('empty',), 0.8, frozenset({'camera'})),
    )
    one = Health(FaultTree({'hot': HOT, 'empty': EMPTY}, provisions))
    told(one, 'computer', {1.0: 90.0, 3.0: 90.0})
    condition = told(one, 'battery', {4.0: 0.05})
    assert condition.mode is Mode.LIMP
    assert condition.handicap == Handicap(
        0.5,
        frozenset({'arms', 'camera'}),
        'battery is 0.05, below 0.1; computer is 90, above 85',
        is_limping=True,
    )


@pytest.mark.parametrize(
    ('faults', 'when', 'words'),
    [
        ({'hot': HOT}, 'hit', "modes[0].when: there is no fault 'hit'; known: hot"),
        ({'a': Combination(('b',), 1)}, 'a', "faults.a: there is no fault 'b'"),
        (
            {'a': Combination(('hot',), 2), 'hot': HOT},
            'a',
            'faults.a: at_least is 2, but it is about 1',
        ),
        (
            {'a': Combination(('b',), 1), 'b': Combination(('a',), 1)},
            'a',
            'faults: they depend on themselves: ',
        ),
    ],
)
def test_a_tree_that_makes_no_sense_is_refused(
    faults: dict[str, Fault], when: str, words: str
) -> None:
    with pytest.raises(ConfigurationError) as refusal:
        FaultTree(faults, (Provision(Mode.LIMP, (when,)),))
    assert str(refusal.value).startswith(words)


@pytest.mark.parametrize(
    ('provision', 'speed_factor', 'is_limping'),
    [
        (Provision(Mode.SAFE_HOLD, ('empty',)), 0.0, False),
        (Provision(Mode.SAFE_HOLD, ('empty',), 0.5), 0.0, False),
        (Provision(Mode.LIMP, ('empty',)), 1.0, True),
        (Provision(Mode.REDUCED, ('empty',), 0.5), 0.5, False),
    ],
)
def test_a_mode_has_its_effect_whatever_the_file_leaves_out(
    provision: Provision, speed_factor: float, is_limping: bool
) -> None:
    condition = told(Health(FaultTree({'empty': EMPTY}, (provision,))), 'battery', {1.0: 0.05})
    assert condition.mode is provision.mode
    handicaps = Handicaps()
    handicaps.note('health', condition.handicap, 1.0)
    handicap = handicaps.together(1.0)
    assert (handicap.speed_factor, handicap.is_limping) == (speed_factor, is_limping)
