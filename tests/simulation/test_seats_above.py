# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that keep the ledger above the squads are replaced when they are lost."""

from __future__ import annotations

import pytest

from muster.core.squads.sizes import SizeLimits
from muster.core.types import RobotId, Stop, Submit, TaskSpec
from muster.selftest.teams import run as simulated
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash
from muster.simulation.robot import replicas_of

LOST = ('robot_1', 'robot_4', 'robot_7')
FOR_GOOD = 1000.0


def voters(run: TeamRun) -> set[RobotId]:
    """By the newest log."""
    newest = max(replicas_of('simulated', run.robots.values()), key=lambda one: one.applied_index)
    return set(newest.raft.membership.voters)


def test_a_team_outlives_most_of_those_that_first_kept_its_ledger(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """One after the other, so that there is a majority to replace each."""
    monkeypatch.setattr(simulated, 'SQUAD_SIZES', (SizeLimits(),))
    crashes = [Crash(5.0 + 12.0 * place, FOR_GOOD, (lost,)) for place, lost in enumerate(LOST)]
    run = TeamRun(1, 9, 50.0, crashes, squads=3, has_operators=False)
    assert set(LOST) < set(run.groups[0].seats)
    assert len(run.groups[0].seats) == 5
    task = Submit('late', TaskSpec(kind='go_to', stops=(Stop(place='place_11'),)))
    run.agenda.at(42.0, lambda: [robot.request(task) for robot in run.robots.values()])
    result = run.run()
    assert result.violation == ''
    assert result.bites['crashes'] == len(LOST)
    assert len(voters(run)) == 5
    assert not voters(run) & set(LOST)
    assert result.tasks == {'DONE': 1}
