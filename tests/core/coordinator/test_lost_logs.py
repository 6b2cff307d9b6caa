# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A member whose data folder was emptied or restored has no vote until it has caught up."""

from __future__ import annotations

import pytest

from muster.core.coordinator.base.effects import Warn

from .team import Team, team_at_work, with_task


def alerts(team: Team, name: str) -> list[bool]:
    return [one.is_active for one in team[name].asked_for(Warn) if one.code == 'log_replaced']


def restart(team: Team, name: str, disk: list[bytes] | None = None) -> None:
    team.kill(name)
    if disk is not None:
        assert len(disk) < len(team[name].disk)
        team[name].disk = list(disk)
    team.boot(name)


@pytest.mark.parametrize('is_leader', [False, True])
@pytest.mark.parametrize('backup', ['none', 'of the life before', 'of three lives before'])
def test_it_catches_up_and_votes_again(backup: str, is_leader: bool) -> None:
    team = team_at_work()
    name = team.leader if is_leader else team.others(team.leader)[0]
    disk = [] if backup == 'none' else list(team[name].disk)
    for _ in range({'none': 0, 'of the life before': 1, 'of three lives before': 3}[backup]):
        restart(team, name)
        team.run(4.0)
    task_id, _ = with_task(team)
    restart(team, name, disk)
    team.run_until(lambda: team[name].machine.has_lease(team.now))
    assert alerts(team, name) == [True, False]
    assert task_id in team[name].machine.ledger.tasks
    leader = team.leader
    team.kill(leader)
    team.run_until(lambda: team[name].machine.replica.leader not in ('', leader))


def test_a_leader_detects_a_backup_of_the_present_life() -> None:
    team = team_at_work()
    name = team.others(team.leader)[0]
    disk = list(team[name].disk)
    task_id, _ = with_task(team)
    restart(team, name, disk)
    team.run_until(lambda: alerts(team, name) == [True, False])
    assert task_id in team[name].machine.ledger.tasks


def test_ordinary_restarts_raise_no_alert() -> None:
    team = team_at_work()
    for name in 2 * tuple(team.robots):
        restart(team, name)
        team.run(2.0)
    assert not any(alerts(team, name) for name in team.robots)


@pytest.mark.parametrize('kept', [0, 1, 2])
def test_a_torn_write_of_the_detection_gives_no_vote_back(kept: int) -> None:
    team = team_at_work()
    leader = team.leader
    name, other = team.others(leader)
    restart(team, name, [])
    team.settle()
    team[name].is_disk_slow = True
    team.run_until(lambda: bool(alerts(team, name)))
    team[name].disk += team[name].writes[0].records[:kept]
    team[name].is_disk_slow = False
    team.kill(leader)
    restart(team, name)
    team.run(8.0)
    assert not team[other].machine.replica.leader
    team.boot(leader)
    team.run_until(lambda: team[name].machine.has_lease(team.now))
