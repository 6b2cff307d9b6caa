# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams of one squad or several keep the right time when a robot boots with a wrong wall clock."""

import pytest

from muster.core.time_steps import DAY_S, YEAR_S
from muster.core.types import SetTime
from muster.simulation.faults import CLOCK_ERRORS_S, WrongClock
from muster.simulation.run import TeamRun


@pytest.mark.parametrize(('robots', 'squads'), [(3, 1), (6, 2), (4, 4)])
def test_team_time_does_not_follow_one_wrong_clock(sweep, robots, squads):
    for seed in (
        *sweep(range(5), soak=range(100)),
        48,
    ):  # in 48, right clocks are behind the ledger
        fault = WrongClock(5.0, 8.0, f'robot_{seed % robots + 1}', CLOCK_ERRORS_S[seed % 5])
        run = TeamRun(seed, robots, 16.0, (fault,), squads, has_zones=False)
        result = run.run()
        assert (result.violation, result.bites['boots with a wrong clock']) == ('', 1), seed
        assert not any('time_stepped' in line for line in result.trace), seed


@pytest.mark.parametrize('by_s', [-DAY_S, 10 * YEAR_S])
def test_a_correction_reaches_every_squad_and_its_ledger(by_s):
    run = TeamRun(0, 6, 60.0, (WrongClock(1e6, 1.0, 'robot_1', 0.0),), 2, has_operators=False)
    run.begin()
    run.agenda.run(8.0)
    to = run.operators.team_now + by_s
    run.operators.ask(SetTime('set', to))
    run.agenda.run(18.0)
    for robot in run.robots.values():
        assert robot.host.time.of(robot.now()).node == pytest.approx(to + 10.0, abs=2.0)
        assert [one.after for one in robot.host.coordinator.ledger.time_steps] == [to]
