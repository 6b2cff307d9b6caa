# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work time follows the slower of the steady clock and a simulator's."""

import pytest

from muster.core.work_clock import RESERVE_S, WorkClock


@pytest.mark.parametrize('period_s', [0.003, 2.0])
@pytest.mark.parametrize('rate', [0.0, 0.2, 1.0, 5.0])
def test_it_keeps_pace_with_a_clock_that_advances_in_steps(rate, period_s):
    clock, readings = WorkClock(), (period_s * n for n in range(round(30 / period_s) + 1))
    lags = [clock.lag_s(700 + at, rate * at // 0.02 * 0.02) for at in readings]
    assert lags == sorted(lags)
    assert lags[-1] == pytest.approx(max(0.0, 30 * (1 - rate) - RESERVE_S), abs=0.05)


@pytest.mark.parametrize('jump_s', [-100.0, 1e6])
def test_a_jump_of_simulated_time_neither_moves_it_nor_hides_a_later_pause(jump_s):
    clock = WorkClock()
    clock.lag_s(0.0, 100.0)
    assert clock.lag_s(0.1, 100.0 + jump_s) == 0.0
    assert clock.lag_s(10.1, 100.0 + jump_s) >= 10.0 - RESERVE_S
