# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Slow models recover, limits follow what was delivered, and only better rungs are lent."""

import math

import pytest

from muster.models.selection.delivery import Delivered, Limit, RequestDelivery, camera_limit
from muster.models.selection.governor import Governor
from muster.models.selection.ladder import Ladder, Rung
from muster.models.selection.sharing.balance import BALANCES
from muster.models.selection.sharing.caller import Caller, Put, Settled, Terms
from muster.models.selection.sharing.colleague import Told

STANDBY = Limit(0.9)


def served(rungs, slowness, seconds, period_s=1.0):
    """The time and the rung of each output of a ladder whose deadline is its period."""
    governor = Governor(Ladder('people', rungs, period_s, period_s, 6 * period_s), 0.0)
    now, outputs = 0.0, []
    while now < seconds:
        for rung in (None if governor.is_safe else governor.rung, governor.trial(now)):
            if rung is not None:
                took_s, is_used = rungs[rung].typical_s * slowness(now), rung == governor.rung
                governor.record(rung, took_s, now)
                if is_used and took_s <= governor.deadline_s(rung):
                    outputs.append((now, rungs[rung].name))
        now += governor.deadline_s(governor.rung)
    return outputs


@pytest.mark.parametrize('share', [0.3, 0.56, 0.67, 0.79])
@pytest.mark.parametrize('period_s', [0.02, 0.5, 1.2])
@pytest.mark.parametrize('slow_s', [1.3, 40.0])
def test_a_rung_that_fits_its_deadline_is_back_within_half_a_minute(share, period_s, slow_s):
    rungs = Rung('full', share * period_s), Rung('small', 0.2 * share * period_s)
    outputs = served(rungs, lambda now: 4.0 if 10 <= now < 10 + slow_s else 1.0, 100, period_s)
    assert 'small' in {name for _, name in outputs}
    assert {name for now, name in outputs if now > 40 + slow_s} == {'full'}


def test_a_lower_frame_rate_keeps_a_slow_computer_seeing():
    rungs = Rung('full', 0.6), Rung('slow', 0.6, every=3)
    times = [now for now, _ in served(rungs, lambda now: 3.0 if now > 5 else 1.0, 60) if now > 9]
    assert len(times) >= 16


def test_a_limit_follows_the_rung_that_has_answered():
    delivery = RequestDelivery(0.0, 1.0)
    assert delivery.limit(0.0, STANDBY) == STANDBY
    for now, factor in ((1.0, 0.3), (1.5, 1.0)):
        delivery.note(Delivered('rung', 'r2', factor, now), now - 0.2, now)
        assert delivery.limit(now, STANDBY).speed_factor == factor
    limits = []
    for now in (2.0, 2.5, 3.0, 3.5):
        delivery.note(None, now - 0.5, now)
        limits.append(delivery.limit(now, STANDBY).speed_factor)
    assert limits == [0.9, 0.9, 0.0, 0.0]
    assert delivery.limit(9.0, STANDBY) == STANDBY
    delivery.note(None, 9.0, 9.5)
    assert delivery.limit(9.5, STANDBY) == STANDBY


@pytest.mark.parametrize(
    ('factor', 'age_s', 'limit', 'holds_s'),
    [
        (1.0, 0.3, 1.0, 0.7),
        (1.0, 1.2, 0.5, 0.8),
        (0.3, 1.2, 0.3, 0.8),
        (1.0, 2.0, 0.1, math.inf),
        (0.0, 9.0, 0.0, math.inf),
    ],
)
def test_a_cameras_limit_falls_with_the_age_of_its_picture(factor, age_s, limit, holds_s):
    found, seconds = camera_limit(Delivered('rung', '', factor, 100.0), 100.0 + age_s, 2.0, 0.1)
    assert (found.speed_factor, seconds) == pytest.approx((limit, holds_s))


def asked(caller, rungs, times_s, count=40, better_than=None):
    robots = []
    for now in range(count):
        for robot, rung in rungs.items():
            caller.note_rung(robot, rung, now)
        number, (deed,) = caller.put(0.9, now, better_than)
        robots.append(deed.robot)
        if isinstance(deed, Put):
            later = now + times_s[deed.robot]
            robots += [one.robot for one in caller.tick(later) if isinstance(one, Put)]
            caller.hear(number, deed.robot, Told(0.0, times_s[deed.robot], 0), later)
    return robots


@pytest.mark.parametrize('balance', BALANCES)
def test_a_quick_answer_of_a_worse_rung_is_not_asked_for(balance):
    caller = Caller('abc', Terms(balance))
    robots = asked(caller, {'a': 0, 'b': 1, 'c': 0}, {'a': 0.6, 'b': 0.01, 'c': 0.6})
    assert set(robots) == {'a', 'c'}


def test_a_camera_borrows_only_a_rung_that_is_known_to_be_better():
    times_s = dict.fromkeys('bcd', 0.1)
    assert set(asked(Caller('bcd'), {'b': 1, 'c': 0}, times_s, better_than=1)) == {'c'}
    assert set(asked(Caller('bcd'), {'b': 1, 'c': 1}, times_s, better_than=1)) == {''}
    caller = Caller('b')
    caller.note_rung('b', 0, 0.0)
    assert caller.can_borrow(1.0, 1.0, 1) and not caller.can_borrow(1.0, 9.0, 1)
    assert caller.put(1.0, 9.0, 1)[1] == [Settled(1)]
