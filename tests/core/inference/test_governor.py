# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ladders of models under load, in virtual time: who answers, and whether anybody does."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import replace
from itertools import pairwise

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from muster.core.types import ConfigurationError
from muster.models.selection.governor import SAFE, Change, Governor
from muster.models.selection.ladder import Ladder, Rung

PERIOD_S = 0.02
LADDER = Ladder(
    'walk',
    (Rung('full', 0.002, energy_j=0.04), Rung('int8', 0.001, 0.02), Rung('small', 0.0004, 0.01)),
    period_s=PERIOD_S,
    deadline_s=0.01,
    last_good_s=0.1,
)


class Robot:
    """A control loop on a computer that is so many times slower than usual at each moment.

    What it is given to do is the business of `answer`: the seconds a call takes, and what is wrong
    with its answer.
    """

    def __init__(self, slowness: Callable[[float], float] = lambda now: 1.0) -> None:
        self.now = 0.0
        self.governor = Governor(LADDER, self.now)
        self.slowness = slowness
        self.flaws: dict[str, str] = {}
        self.changes: list[tuple[float, Change]] = []
        self.calls: list[str] = []
        """Rungs called, those on trial too."""
        self.bad = 0
        """Questions without a good answer in time from a model."""
        self.longest_s = 0.0
        """Without a good answer, while no safe one was given."""
        self._good_at = 0.0

    def run(self, seconds: float) -> None:
        for _ in range(round(seconds / PERIOD_S)):
            self.now += PERIOD_S
            self._ask()

    def _ask(self) -> None:
        governor = self.governor
        if not governor.is_safe and self._call(governor.rung):
            self._good_at = self.now
        else:
            self.bad += 1
            self._note(governor.lapse(self.now))
        if governor.may_repeat(self.now):
            self.longest_s = max(self.longest_s, self.now - self._good_at)
        trial = governor.trial(self.now)
        if trial is not None:
            self._call(trial)

    def _call(self, rung: int) -> bool:
        name = LADDER.rungs[rung].name
        self.calls.append(name)
        took_s = min(LADDER.rungs[rung].typical_s * self.slowness(self.now), 2 * PERIOD_S)
        flaw = self.flaws.get(name, '')
        self._note(self.governor.record(rung, took_s, self.now, flaw))
        return not flaw and took_s <= LADDER.deadline_s

    def _note(self, change: Change | None) -> None:
        if change is not None:
            self.changes.append((self.now, change))

    @property
    def way(self) -> list[str]:
        return [change.after for _, change in self.changes]


def test_on_a_quiet_computer_the_best_answers_always() -> None:
    robot = Robot()
    robot.run(60.0)
    assert (robot.governor.name, robot.way, robot.bad) == ('full', [], 0)


def test_a_computer_that_becomes_slower_is_met_before_answers_are_late() -> None:
    """From 1 to 20 times slower within ten seconds, and back."""
    robot = Robot(lambda now: 1.0 + 19.0 * min(now, 40.0 - now, 10.0) / 10.0)
    robot.run(20.0)
    assert robot.governor.name == 'small'
    assert robot.way == ['int8', 'small']
    assert robot.bad == 0
    robot.run(40.0)
    assert robot.way == ['int8', 'small', 'int8', 'full']
    assert robot.bad == 0


def test_an_answer_that_is_late_costs_the_charge_at_once() -> None:
    robot = Robot(lambda now: 10.0 if 5.0 <= now < 5.0 + PERIOD_S else 1.0)
    robot.run(5.1)
    assert robot.way == ['int8']
    assert robot.bad == 1
    assert robot.changes[0][1].why == 'an answer took 20 ms of 10'
    robot.run(5.0)
    assert robot.way == ['int8', 'full'], 'and quiet gives it back'


def test_a_computer_that_hangs_for_an_instant_is_bridged_with_the_last_good_answer() -> None:
    robot = Robot(lambda now: 1000.0 if 5.0 <= now < 5.08 else 1.0)
    robot.run(5.5)
    assert robot.bad == 4
    assert SAFE not in robot.way
    assert robot.governor.name == 'small'
    robot.run(60.0)
    assert robot.governor.name == 'full'


def test_a_computer_that_hangs_for_long_leaves_the_safe_answer_and_comes_back() -> None:
    robot = Robot(lambda now: 1000.0 if 5.0 <= now < 8.0 else 1.0)
    robot.run(8.0)
    assert robot.governor.is_safe
    assert robot.longest_s <= LADDER.last_good_s
    assert robot.changes[-1][1].why.startswith('no good answer for 1')
    robot.run(60.0)
    assert robot.governor.name == 'full'


def test_a_rung_that_took_charge_too_late_for_a_question_has_the_next() -> None:
    """Though the last good answer is too old to stand in: questions are rare."""
    ladder = replace(LADDER, last_good_s=0.0)
    governor = Governor(ladder, 0.0)
    assert governor.record(0, 0.02, 1.0) is not None
    assert not governor.may_repeat(1.0)
    assert governor.lapse(1.0) is None
    assert governor.record(1, 0.001, 1.02) is None
    assert (governor.name, governor.may_repeat(1.02)) == ('int8', True)
    assert governor.record(1, 0.02, 1.04) is not None
    assert governor.lapse(1.04) is None
    change = governor.record(2, 0.02, 1.06)
    assert change == Change('small', SAFE, 'no good answer for 40 ms')


def test_an_answer_on_trial_does_not_renew_the_last_good_answer() -> None:
    """The caller discards it, so all that the caller could repeat is from before the outage."""
    robot = Robot(lambda now: 1000.0 if 1.0 <= now < 2.0 else 1.0)
    robot.run(2.0)
    assert robot.governor.is_safe
    while robot.governor.is_safe and robot.now < 60.0:
        robot.run(PERIOD_S)
    assert not robot.governor.is_safe
    assert not robot.governor.may_repeat(robot.now)
    robot.run(PERIOD_S)
    assert robot.governor.may_repeat(robot.now)


def test_when_questions_make_sense_again_their_model_answers_at_once() -> None:
    governor = Governor(LADDER, 0.0)
    governor.record(0, 0.02, 1.0)
    governor.record(1, 0.001, 1.02)
    assert governor.suspend(1.1) is None
    change = governor.suspend(1.14)
    assert change == Change('int8', SAFE, 'no question that makes sense for 120 ms')
    assert governor.suspend(1.16) is None
    assert governor.resume(1.18) == Change(SAFE, 'int8', 'questions make sense again', False)
    assert governor.resume(1.2) is None


def test_a_model_that_answers_nonsense_is_asked_ever_more_rarely() -> None:
    robot = Robot()
    robot.flaws['full'] = 'it is not finite'
    robot.run(600.0)
    assert robot.bad == 1
    assert robot.way == ['int8']
    assert robot.calls.count('full') < 15
    robot.flaws.clear()
    robot.run(200.0)
    assert robot.governor.name == 'full'


def test_a_rung_that_passes_its_trials_and_fails_in_charge_waits_longer_each_time() -> None:
    """Sound on trial, and slow as soon as it matters: the worst that a model can do."""
    robot = Robot()
    robot.slowness = lambda now: 10.0 if robot.governor.name == 'full' else 1.0
    robot.run(300.0)
    falls = [now for now, change in robot.changes if change.before == 'full']
    gaps = [later - sooner for sooner, later in pairwise(falls)]
    assert gaps == sorted(gaps)
    assert len(falls) < 9
    assert robot.bad == len(falls)


def test_what_there_is_no_power_for_is_left_alone() -> None:
    robot = Robot()
    robot.run(1.0)
    change = robot.governor.limit_power(0.9, robot.now)
    assert change == Change('full', 'small', 'only 0.9 W are left for it')
    robot.run(20.0)
    assert robot.governor.name == 'small'
    assert set(robot.calls[-500:]) == {'small'}
    robot.governor.limit_power(math.inf, robot.now)
    robot.run(20.0)
    assert robot.governor.name == 'full'


@settings(max_examples=25, deadline=None)
@given(
    st.lists(st.tuples(st.floats(0.02, 3.0), st.floats(0.5, 2000.0)), min_size=1, max_size=12),
    st.sets(st.sampled_from(['full', 'int8', 'small'])),
)
@example(
    spells=[
        (1.0, 6.0),
        (2.09375, 26.0),
        (1.625, 1.0),
        (1.15625, 1.0),
        (1.71875, 1.0),
        (1.0, 26.0),
    ],
    broken=set(),
)
def test_whatever_happens_no_old_answer_is_acted_on_and_quiet_mends_all(
    spells: list[tuple[float, float]], broken: set[str]
) -> None:
    robot = Robot()
    robot.flaws = dict.fromkeys(broken, 'it is not finite')
    for seconds, slowness in spells:
        robot.slowness = lambda now, slowness=slowness: slowness
        robot.run(seconds)
    assert robot.longest_s <= LADDER.last_good_s + 1e-9
    robot.flaws.clear()
    robot.slowness = lambda now: 1.0
    robot.run(400.0)
    assert robot.governor.name == 'full'


@pytest.mark.parametrize(
    ('changes', 'words'),
    [
        ({'rungs': ()}, "ladder 'walk' has no rungs"),
        ({'rungs': (Rung('a', 0.1), Rung('a', 0.1))}, "several rungs 'a'"),
        ({'rungs': (Rung('a', 0.0),)}, 'typical_s is 0.0'),
        ({'deadline_s': 0.03}, 'deadline_s is 0.03'),
    ],
)
def test_a_ladder_that_makes_no_sense_is_refused(changes: dict[str, object], words: str) -> None:
    fields = {'rungs': LADDER.rungs, 'period_s': 0.02, 'deadline_s': 0.01, **changes}
    with pytest.raises(ConfigurationError, match=words):
        Ladder('walk', **fields)
