# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team pauses and goes on, and robots go home and come back, in whatever weather."""

from __future__ import annotations

import re

import pytest

from muster.simulation.faults import Crash, HomeStay, TeamPause
from muster.simulation.run import RunResult, TeamRun

SECONDS = 40.0
PAUSED = r'robot_\d+ team_paused'


def moment(result: RunResult, pattern: str) -> float:
    """[s] when the trace first says so, to a tenth of a millisecond."""
    return next(float(line[:9]) for line in result.trace if re.search(pattern, line))


@pytest.mark.parametrize('squads', [1, 3])
@pytest.mark.parametrize('is_hold', [False, True])
def test_nobody_begins_anything_while_the_team_pauses(squads: int, is_hold: bool) -> None:
    """Also where it takes two levels of leaders to say so, and the first of them dies."""
    faults = (TeamPause(8.0, 12.0, is_hold), Crash(14.0, 8.0, ('robot_1',)))
    run = TeamRun(5, 3 * squads, SECONDS, faults, squads)
    began: list[float] = []
    note = run.referee.execution_began

    def execution_began(*what: object) -> None:
        began.append(round(run.agenda.now, 4))
        note(*what)  # type: ignore[arg-type]

    run.referee.execution_began = execution_began  # type: ignore[method-assign]
    result = run.run()
    assert result.violation == ''
    assert result.bites['pauses'] == 1
    paused, resumed = moment(result, PAUSED), moment(result, r'team_resumed')
    assert resumed - paused >= 12.0
    assert [at for at in began if at < paused]
    assert not [at for at in began if paused + 0.5 < at < resumed]
    assert [at for at in began if at >= resumed]


def test_a_robot_at_home_is_given_nothing() -> None:
    result = TeamRun(4, 3, SECONDS, (HomeStay(8.0, 15.0, 'robot_1'),)).run()
    assert result.violation == ''
    sent, back = moment(result, 'robot_sent_home'), moment(result, 'robot_called_back')
    awarded = [
        float(line[:9])
        for line in result.trace
        if re.search(r'task_awarded task_\d+ (attempt \d+ )?robot_1', line)
    ]
    assert [at for at in awarded if at < sent]
    assert not [at for at in awarded if sent + 0.1 < at < back]
    assert [at for at in awarded if at > back]
