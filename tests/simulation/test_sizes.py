# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Squads are kept in size: small ones join others, large ones are split, while the team works."""

from __future__ import annotations

import pytest

from muster.core.squads.sizes import SizeLimits
from muster.core.types import GroupId, RobotId
from muster.selftest.teams import run as simulated
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, Fault, Pinning

FOR_GOOD = 1000.0
SQUAD_1 = ('robot_1', 'robot_2', 'robot_3')


@pytest.fixture
def limits(monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> SizeLimits:
    monkeypatch.setattr(simulated, 'SQUAD_SIZES', (request.param,))
    return request.param  # type: ignore[no-any-return]


def seeds(usual: int, *, soak: int) -> list[object]:
    """One seed is quick, the rest of the usual ones are slow, and the others run in the soak."""
    later = (pytest.mark.slow if seed < usual else pytest.mark.soak for seed in range(1, soak))
    return [0, *(pytest.param(seed, marks=mark) for seed, mark in enumerate(later, start=1))]


def team(seed: int, robots: int, squads: int, *faults: Fault, seconds: float = 40.0) -> TeamRun:
    return TeamRun(seed, robots, seconds, faults, squads=squads, has_zones=True)


def squads(run: TeamRun) -> dict[GroupId, set[RobotId]]:
    """Of the robots that run."""
    found: dict[GroupId, set[RobotId]] = {}
    for name, robot in run.robots.items():
        if robot.is_up:
            found.setdefault(robot.squad, set()).add(name)
    return found


@pytest.mark.sweep
@pytest.mark.parametrize('limits', [SizeLimits(3, 14, 4.0)], indirect=True)
@pytest.mark.parametrize('seed', seeds(4, soak=10))
def test_who_is_left_of_a_squad_joins_another_while_all_work(
    limits: SizeLimits, seed: int
) -> None:
    run = team(seed, 9, 3, Crash(5.0, FOR_GOOD, ('robot_1',)))
    result = run.run()
    assert result.violation == ''
    assert result.bites['squads merged'] == 1
    assert result.bites['robots that changed squads'] == 2
    assert sorted(map(len, squads(run).values())) == [3, 5]
    assert any('squad_dissolved squad_1' in line for line in result.trace)


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('limits', [SizeLimits(2, 5, 4.0)], indirect=True)
@pytest.mark.parametrize('seed', seeds(3, soak=6))
def test_a_squad_that_is_too_large_is_split_while_all_work(limits: SizeLimits, seed: int) -> None:
    run = team(seed, 12, 2)
    result = run.run()
    assert result.violation == ''
    # A split waits for work that needs the whole squad, which may be the run's last task.
    run.agenda.run(run.agenda.now + limits.resize_after_s)
    assert run.bites['squads split'] == 2
    assert {squad: len(robots) for squad, robots in squads(run).items()} == {
        'squad_1': 3,
        'squad_1_S2': 3,
        'squad_2': 3,
        'squad_2_S2': 3,
    }


@pytest.mark.sweep
@pytest.mark.parametrize('limits', [SizeLimits(3, 14, 4.0)], indirect=True)
@pytest.mark.parametrize('seed', seeds(2, soak=4))
def test_a_pinned_squad_stays_small(limits: SizeLimits, seed: int) -> None:
    faults = (Pinning(2.0, FOR_GOOD, 'squad_1'), Crash(5.0, FOR_GOOD, ('robot_1',)))
    run = team(seed, 9, 3, *faults)
    result = run.run()
    assert result.violation == ''
    assert result.bites['pins'] == result.bites['crashes'] == 1
    assert squads(run)['squad_1'] == {'robot_2', 'robot_3'}


@pytest.mark.sweep
@pytest.mark.parametrize('limits', [SizeLimits()], indirect=True)
@pytest.mark.parametrize('seed', seeds(2, soak=4))
def test_a_robot_goes_to_the_squad_to_which_it_is_pinned(limits: SizeLimits, seed: int) -> None:
    run = team(seed, 9, 3, Pinning(5.0, FOR_GOOD, 'robot_1', 'squad_2'))
    result = run.run()
    assert result.violation == ''
    assert result.bites['robots that changed squads'] == 1
    assert squads(run)['squad_2'] == {'robot_1', 'robot_4', 'robot_5', 'robot_6'}
