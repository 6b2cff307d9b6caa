# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots whose squad has lost its majority for good are taken in by other squads."""

from __future__ import annotations

from functools import partial

import pytest

from muster.core.hierarchy.parent.adoption import Adoption
from muster.core.squads.sizes import SizeLimits
from muster.core.types import RobotId, Stop, Submit, TaskSpec
from muster.selftest.teams import run as simulated
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import BodyFault, Crash, DiskFailure, Fault, Partition
from muster.simulation.robot import replicas_of

SQUAD_2 = ('robot_4', 'robot_5', 'robot_6')
OTHERS = ('robot_1', 'robot_2', 'robot_3', 'robot_7', 'robot_8', 'robot_9')
LOST = ('robot_5', 'robot_6')
FOR_GOOD = 1000.0


@pytest.fixture(autouse=True)
def _impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(simulated, 'SQUAD_PATIENCE_S', (3.0,))
    monkeypatch.setattr(simulated, 'SQUAD_SIZES', (SizeLimits(),))


def team_with(*faults: Fault, seconds: float = 40.0) -> TeamRun:
    return TeamRun(1, 9, seconds, faults, squads=3, has_operators=False)


def squads(run: TeamRun, robots: tuple[RobotId, ...]) -> set[str]:
    return {run.robots[robot].squad for robot in robots}


def members(run: TeamRun) -> set[RobotId]:
    """Of all squads but the one that was lost, as their ledgers have them."""
    ledgers = [
        replicas_of(squad, run.robots.values())[0].ledger for squad in ('squad_1', 'squad_3')
    ]
    return {robot for ledger in ledgers for robot in ledger.members}


def test_who_is_left_of_a_squad_works_in_another() -> None:
    """Everybody else there has fallen, so nobody but the newcomer can do the task."""
    falls = [BodyFault(28.0, FOR_GOOD, robot) for robot in OTHERS]
    run = team_with(Crash(5.0, FOR_GOOD, LOST), *falls)
    task = Submit('late', TaskSpec(kind='go_to', stops=(Stop(place='place_11'),)))
    run.agenda.at(30.0, lambda: [robot.request(task) for robot in run.robots.values()])
    result = run.run()
    assert result.violation == ''
    assert result.bites['robots adopted'] == 1
    assert squads(run, ('robot_4',)) < {'squad_1', 'squad_3'}
    assert result.tasks == {'DONE': 1}


def test_a_squad_that_has_grown_is_given_what_takes_more_robots() -> None:
    """No squad of the team file could do it."""
    run = team_with(Crash(5.0, FOR_GOOD, LOST))
    spec = TaskSpec(kind='go_to', robots_needed=4, stops=(Stop(place='place_11'),))
    for at in (4.0, 32.0):
        ask = partial(_ask_all, run, Submit(f'at {at}', spec))
        run.agenda.at(at, ask)
    result = run.run()
    assert result.violation == ''
    assert any('answers at 4.0: refused: robots_needed' in line for line in result.trace)
    assert result.tasks == {'DONE': 1}


def _ask_all(run: TeamRun, request: Submit) -> None:
    for robot in run.robots.values():
        robot.request(request)


def test_robots_that_come_back_late_are_taken_in_too_and_stay_after_a_restart() -> None:
    run = team_with(Crash(5.0, 25.0, LOST), Crash(42.0, 2.0, SQUAD_2), seconds=50.0)
    result = run.run()
    assert result.violation == ''
    assert result.bites['robots adopted'] == 3
    assert result.bites['crashes'] == 5
    assert squads(run, SQUAD_2) <= {'squad_1', 'squad_3'}


def test_a_robot_whose_disk_fails_as_it_is_taken_in_begins_again_when_it_is_mended() -> None:
    """The write that would have moved it was refused. An earlier failure would stop it sooner."""
    run = team_with(Crash(5.0, FOR_GOOD, LOST), DiskFailure(16.9, 18.1, 'robot_4'), seconds=65.0)
    run.agenda.at(34.0, lambda: admitted.extend(members(run)))
    run.agenda.at(34.0, lambda: homes.append(run.robots['robot_4'].squad))
    homes: list[str] = []
    admitted: list[RobotId] = []
    result = run.run()
    assert result.violation == ''
    assert 'robot_4' in admitted, 'another squad had admitted it by then'
    assert homes == ['squad_2']
    assert result.bites['writes refused']
    assert squads(run, ('robot_4',)) < {'squad_1', 'squad_3'}


@pytest.mark.parametrize(
    'absence', [Crash(5.0, 6.0, LOST), Crash(5.0, 25.0, SQUAD_2), Partition(5.0, 25.0, SQUAD_2)]
)
def test_a_squad_that_may_come_back_is_kept(absence: Fault) -> None:
    """Most of it is away for short, or nobody is left who could say that it is of no use."""
    run = team_with(absence)
    result = run.run()
    assert result.violation == ''
    assert result.bites['crashes' if isinstance(absence, Crash) else 'messages cut by a partition']
    assert squads(run, SQUAD_2) == {'squad_2'}
    assert not any('squad_dissolved' in line for line in result.trace)


def test_a_team_that_leaves_robots_alone_is_caught(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Adoption, 'asked', lambda *_: None)
    violation = team_with(Crash(5.0, FOR_GOOD, LOST), seconds=60.0).run().violation
    assert violation.startswith('I4')
    assert 'robot_4 is left alone in squad_2' in violation
