# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""In a team of several squads, too, somebody comes to a robot that has fallen."""

from __future__ import annotations

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.requests.rescue import STAND_BY
from muster.core.types import TaskState
from muster.selftest.teams import run as simulated
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import BodyFault, Crash
from muster.simulation.robot import replicas_of


def test_a_robot_of_another_squad_comes_where_a_whole_squad_has_fallen(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setitem(simulated.SKILLS, STAND_BY, SkillProfile(requires=('walk',)))
    squad = ('robot_1', 'robot_2', 'robot_3')
    falls = [BodyFault(6.0, 60.0, robot) for robot in squad]
    run = TeamRun(1, 6, 30.0, falls, squads=2, has_operators=False, has_zones=False)
    result = run.run()
    assert result.violation == ''
    tasks = replicas_of('simulated', run.robots.values())[0].ledger.tasks.values()
    assert {task.spec.kind for task in tasks} == {STAND_BY}
    assert {task.spec.parameters for task in tasks} == {f'{{"robot":"{one}"}}' for one in squad}
    assert {task.robot for task in tasks if task.state is TaskState.DONE} == {'squad_2'}


@pytest.mark.parametrize(('squads', 'group'), [(1, 'alpha'), (2, 'simulated')])
def test_company_still_comes_to_a_fallen_robot_that_has_fallen_silent(
    squads: int, group: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(simulated.SKILLS, STAND_BY, SkillProfile(requires=('walk',)))
    others = [BodyFault(6.0, 14.0, f'robot_{number}') for number in range(2, 7)]
    faults = (BodyFault(6.0, 90.0, 'robot_1'), *others, Crash(10.0, 90.0, ('robot_1',)))
    run = TeamRun(1, 6, 40.0, faults, squads=squads, has_operators=False, has_zones=False)
    result = run.run()
    assert result.violation == ''
    assert result.bites['falls'] == 6
    tasks = replicas_of(group, run.robots.values())[0].ledger.tasks.values()
    about = [task for task in tasks if task.spec.parameters == '{"robot":"robot_1"}']
    assert [task.state for task in about] == [TaskState.DONE]
