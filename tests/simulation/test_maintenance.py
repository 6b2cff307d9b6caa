# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wiped disks, restored backups and mixed releases in the deterministic simulation."""

from __future__ import annotations

import random

import pytest

from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.features import SUPPORTED
from muster.core.raft.timing import LAN
from muster.core.types import Stop, Submit, TaskSpec
from muster.selftest.operators.drawn_work import PLACES
from muster.selftest.teams.run import TeamRun
from muster.selftest.teams.schedule import draw_schedule
from muster.simulation.faults import LostLog, OldRelease
from muster.simulation.result import RunResult


def lose_the_only_other_copy(is_restored: bool) -> tuple[TeamRun, RunResult]:
    """One robot is down while five tasks are acknowledged. Then the leader freezes, and the third
    robot returns without them."""
    run = TeamRun(1, 3, 25.0, faults=(), timing=LAN, has_operators=False, has_zones=False)

    def begin() -> None:
        leader, down, third = sorted(
            run.robots.values(), key=lambda one: one.coordinator.watch is None
        )
        third.crash()
        backup = list(third.disks[''].records) if is_restored else []
        third.boot()

        def submit() -> None:
            down.crash()
            for number in range(5):
                spec = TaskSpec(kind='go_to', stops=(Stop(place=PLACES[number]),))
                leader.request(Submit(f'order_{number}', spec))

        def lose() -> None:
            assert len(run.referee.acknowledged()) == 5
            leader.stall()
            third.crash()
            third.disks[''].records = backup
            third.has_lost_log = True
            third.boot()
            down.boot()

        def resume() -> None:
            assert third.coordinator.replica.is_catching_up
            assert not (third.coordinator.replica.leader or down.coordinator.replica.leader)
            leader.resume()
            third.has_lost_log = False

        for after_s, step in ((2.0, submit), (3.0, lose), (9.0, resume)):
            run.agenda.after(after_s, step)

    run.agenda.at(3.0, begin)
    return run, run.run()


@pytest.mark.parametrize('is_restored', [False, True])
def test_a_lost_log_loses_no_acknowledged_task(is_restored: bool) -> None:
    run, result = lose_the_only_other_copy(is_restored)
    assert not result.violation
    assert sum(result.tasks.values()) == 5
    assert not any(one.coordinator.replica.raft.is_forgetful for one in run.robots.values())


@pytest.mark.parametrize('is_restored', [False, True])
def test_without_log_identities_the_tasks_are_lost(
    is_restored: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Replica, 'accepts', lambda *_: True)
    _, result = lose_the_only_other_copy(is_restored)
    assert 'I5 broken' in result.violation
    assert 'without entry' in result.violation


@pytest.mark.parametrize(
    ('robots', 'squads', 'is_restored'), [(2, 1, False), (3, 1, True), (6, 2, False)]
)
def test_a_robot_recovers_from_a_lost_log(robots: int, squads: int, is_restored: bool) -> None:
    faults = [LostLog(5.0, 1.0, 'robot_1', is_restored)]
    result = TeamRun(2, robots, 15.0, faults, squads, has_operators=False).run()
    assert not result.violation
    assert result.bites['disks restored' if is_restored else 'disks wiped'] == 1
    assert result.bites['lost logs recovered'] == 1


@pytest.mark.parametrize(('robots', 'squads'), [(3, 1), (6, 2)])
def test_features_wait_for_the_last_robot_of_any_squad(robots: int, squads: int) -> None:
    faults = [OldRelease(4.0, 1.0, 'robot_1'), OldRelease(8.0, 1.0, 'robot_2')]
    run = TeamRun(3, robots, 15.0, faults, squads, has_operators=False)
    result = run.run()
    assert not result.violation
    assert result.bites['upgrades'] == 2
    replicas = [one for robot in run.robots.values() for one in robot.host.replicas.values()]
    assert {one.ledger.enabled for one in replicas} == {SUPPORTED}


def test_the_nemesis_draws_lost_logs_and_old_releases() -> None:
    robots = ('a', 'b', 'c')
    drawn = [
        one for seed in range(60) for one in draw_schedule(random.Random(seed), robots, 36, 60)
    ]
    assert {one.is_restored for one in drawn if isinstance(one, LostLog)} == {False, True}
    assert any(isinstance(one, OldRelease) for one in drawn)
