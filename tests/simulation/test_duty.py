# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team pauses and goes on, and robots go home and come back, in whatever weather."""

from __future__ import annotations

import re
from functools import partial

import pytest

from muster.core.types import RobotId, Stop, Submit, TaskSpec
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, HomeStay, TeamPause
from muster.simulation.result import RunResult

SECONDS = 40.0
PAUSED = r'robot_\d+ team_paused'


def moment(result: RunResult, pattern: str) -> float:
    """[s] when the trace first says so, to a tenth of a millisecond."""
    return next(float(line[:9]) for line in result.trace if re.search(pattern, line))


def ask_for_walks(run: TeamRun, robot: RobotId, *moments: float) -> None:
    """Add work that only this robot may do, because a seed's own work may come at any time."""
    spec = TaskSpec(kind='go_to', stops=(Stop(place='place_11'),), robot=robot, priority=250)
    for at in moments:
        run.agenda.at(at, partial(run.operators.ask, Submit(f'walk_{robot}_{at}', spec)))


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('squads', [1, 3])
@pytest.mark.parametrize('is_hold', [False, True])
def test_nobody_begins_anything_while_the_team_pauses(squads: int, is_hold: bool, sweep) -> None:
    """Also where it takes two levels of leaders to say so, and the first of them dies."""
    for seed in sweep(range(6), soak=range(8)):
        check_pause(seed, squads, is_hold)


def check_pause(seed: int, squads: int, is_hold: bool) -> None:
    faults = (TeamPause(8.0, 12.0, is_hold), Crash(14.0, 8.0, ('robot_1',)))
    run = TeamRun(seed, 3 * squads, SECONDS, faults, squads)
    for robot in ('robot_2', 'robot_3'):
        ask_for_walks(run, robot, 1.0, 12.0)
    began: list[float] = []
    run.referee.on_began = lambda robot, start: began.append(round(run.agenda.now, 4))
    result = run.run()
    assert result.violation == '', seed
    assert result.bites['pauses'] == 1, seed
    paused, resumed = moment(result, PAUSED), moment(result, r'team_resumed')
    assert resumed - paused >= 12.0, seed
    assert [at for at in began if at < paused], seed
    assert not [at for at in began if paused + 0.5 < at < resumed], seed
    assert [at for at in began if at >= resumed], seed


def test_a_robot_at_home_is_given_nothing(breadth) -> None:
    for seed in range(breadth(6, soak=24)):
        run = TeamRun(seed, 3, SECONDS, (HomeStay(8.0, 15.0, 'robot_1'),))
        ask_for_walks(run, 'robot_1', 1.0, 12.0, 28.0)
        result = run.run()
        assert result.violation == '', seed
        sent, back = moment(result, 'robot_sent_home'), moment(result, 'robot_called_back')
        awarded = [
            float(line[:9])
            for line in result.trace
            if re.search(r'task_awarded task_\d+ (attempt \d+ )?robot_1', line)
        ]
        assert [at for at in awarded if at < sent], seed
        assert not [at for at in awarded if sent + 0.1 < at < back], seed
        assert [at for at in awarded if at > back], seed
