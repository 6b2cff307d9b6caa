# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams of several squads keep every promise that a squad keeps, also when whole squads are
lost."""

from __future__ import annotations

import os
from functools import partial
from typing import Any

import pytest

from muster.core.coordinator.base.events import SkillEnded
from muster.core.coordinator.leader.leadership import Leadership
from muster.core.membership.config import MembershipConfig
from muster.core.types import Outcome, Stop, Submit, TaskSpec
from muster.selftest.teams.body import Body
from muster.selftest.teams.campaign import run_campaign
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, Fault, Partition
from muster.simulation.result import RunResult

SQUAD_2 = ('robot_4', 'robot_5', 'robot_6')
SECONDS = 40.0


def run(seed: int, *faults: Fault, squads: int = 3) -> RunResult:
    return TeamRun(seed, 3 * squads, SECONDS, faults, squads).run()


def test_what_a_dead_squad_had_is_done_by_others() -> None:
    result = run(1, Crash(4.0, 100.0, SQUAD_2))
    assert result.violation == ''
    assert result.bites['crashes'] == 3
    assert any('squad_lost squad_2' in line for line in result.trace)
    assert set(result.tasks) <= {'DONE', 'FAILED', 'CANCELLED'}


def test_a_robot_on_its_way_to_another_squad_is_counted_there_when_the_order_is_lifted() -> None:
    """Its former squad once went on counting on it, and had work that it could not do."""
    result = TeamRun(2, 9, SECONDS, squads=3).run()
    assert result.violation == ''
    assert result.bites['robots that changed squads'] == 2


def test_groups_of_groups_do_the_same() -> None:
    """Seeds draw how many squads a group holds at most; this one draws two."""
    result = TeamRun(2, 12, 35.0, (), squads=4).run()
    assert result.violation == ''
    assert any('leads simulated_1_2' in line for line in result.trace)
    assert result.tasks['DONE'] > 10


def test_what_no_robot_can_do_is_not_tried_in_the_next_squad(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def fail(self: Body, work: Any) -> None:
        attempt, self._work = work.start, None
        self._referee.execution_ended(self.robot, attempt)
        why = 'no such parcel'
        self.tell(SkillEnded(attempt.task_id, attempt.attempt, Outcome.TASK_FAILED, why, True))

    monkeypatch.setattr(Body, '_finish', fail)
    team = TeamRun(1, 6, 15.0, (), squads=2, has_operators=False, has_zones=False)
    spec = TaskSpec(kind='inspect', stops=(Stop(place='place_22'),))
    team.agenda.at(5.0, partial(team.operators.ask, Submit('q', spec)))
    result = team.run()
    assert result.violation == ''
    assert (result.executions, result.tasks) == (1, {'FAILED': 1})
    assert any('no robot can do it: no such parcel' in line for line in result.trace)


def with_a_squad_away(seed, faults):
    return TeamRun(seed, 9, SECONDS, faults or (AWAY,), 3)


AWAY = Partition(5.0, 30.0, SQUAD_2)


def test_a_squad_that_works_on_without_its_team_is_caught(
    monkeypatch: pytest.MonkeyPatch, expose
) -> None:
    may_grant = Leadership._may_grant

    def wrong(self: Leadership, *args: object) -> bool:
        self._has_authority = lambda steady: True
        return may_grant(self, *args)  # type: ignore[arg-type]

    monkeypatch.setattr(Leadership, '_may_grant', wrong)
    assert expose(with_a_squad_away, 20).violation.startswith(('I1', 'I6'))


def test_a_team_that_forgets_the_leases_beneath_is_caught(
    monkeypatch: pytest.MonkeyPatch, expose
) -> None:
    def wrong(self: MembershipConfig) -> float:
        return self.lease_s + self.grace_s

    monkeypatch.setattr(MembershipConfig, 'release_wait_s', property(wrong))
    assert expose(with_a_squad_away, 20).violation.startswith(('I1', 'I6'))


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.timeout(1200)
@pytest.mark.parametrize(('squads', 'seeds'), [(2, 30), (3, 30), (5, 10)])
def test_many_runs_of_several_squads_keep_the_promises(squads: int, seeds: int, breadth) -> None:
    seeds, jobs = breadth((seeds // 7, 1), soak=(seeds, os.cpu_count() or 1))
    total = run_campaign(range(seeds), 3 * squads, 35.0, jobs=jobs, squads=squads)
    assert total.failure is None, total.failure
    assert total.bites['robots that changed squads'] > 0
