# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots whose constants differ do no exclusive work side by side, and people are told which."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.membership.config import MembershipConfig
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, Stop

from .team import LANES, PLACES, Team, cut_off, team_at_work


def set_lease(team: Team, name: str, lease_s: float) -> None:
    """Change the robot's team file; it goes by it when it is started next."""
    robot = team[name]
    robot.config = replace(robot.config, membership=MembershipConfig(lease_s=lease_s))


def restart(team: Team, name: str) -> None:
    team.kill(name)
    team.boot(name)
    team.run(3.0)


def alert_of(team: Team, name: str) -> Warn | None:
    return next(
        (one for one in reversed(team[name].asked_for(Warn)) if one.code == 'other_constants'),
        None,
    )


def have_leases(team: Team) -> dict[str, bool]:
    return {name: robot.machine.has_lease(team.now) for name, robot in team.robots.items()}


@pytest.mark.parametrize('lease_s', [60.0, 1.0])
@pytest.mark.parametrize('stale', ['r1', 'r2', 'r3'])
def test_a_robot_with_an_old_team_file_has_no_authority_and_does_not_lead(
    stale: str, lease_s: float
) -> None:
    team = Team(3)
    set_lease(team, stale, lease_s)
    most: dict[str, float] = dict.fromkeys(team.robots, 0.0)
    for name in team.robots:
        team.boot(name)
    for _ in range(200):
        team.run(0.02)
        for name, robot in team.robots.items():
            lease = robot.machine.robot_view(team.instant).lease_remaining_s
            most[name] = max(most[name], lease)
    assert team.leader != stale
    assert most.pop(stale) == 0.0
    assert all(2.0 < round(one, 9) <= 3.0 for one in most.values())
    alert = alert_of(team, stale)
    assert alert is not None and alert.is_active
    assert f'lease_s is {lease_s:g} on this robot, but 3 in the team' in alert.text
    assert 'restarted with the team file that most have' in alert.text
    for name in most:  # the stale one may have been the first to tell
        alert = alert_of(team, name)
        assert alert is None or not alert.is_active

    team.submit('q1')
    team.run(0.5)
    assert team.task(team.reply('q1').task_id).robot != stale

    set_lease(team, stale, 3.0)
    restart(team, stale)
    assert all(have_leases(team).values())


def test_constants_are_changed_robot_by_robot() -> None:
    """Most decide: until most have the new ones, those are held back that have them."""
    team = team_at_work()
    shown: list[Any] = []
    for name in ('r1', 'r2', 'r3'):
        set_lease(team, name, 2.0)
        restart(team, name)
        shown.append({one for one, has in have_leases(team).items() if has})
    assert shown == [{'r2', 'r3'}, {'r1', 'r2'}, {'r1', 'r2', 'r3'}]
    alert = alert_of(team, 'r1')
    assert alert is not None and not alert.is_active, 'it was held back for a while'


def test_who_still_has_a_long_lease_is_waited_for_while_the_others_go_by_shorter_ones() -> None:
    team = Team(3)
    for name in team.robots:
        set_lease(team, name, 12.0)
        team.boot(name)
    team.run(3.0)
    team.submit('q1', kind='carry', stops=(Stop(place='dock'), Stop(place='shelf')))
    team.run(0.5)
    task = team.task(team.reply('q1').task_id)
    team.work(task.robot, task.id, task.attempt)
    for name in team.others(task.robot):
        set_lease(team, name, 3.0)
        restart(team, name)
        team.loses = cut_off(task.robot)
    team.run_until(lambda: team.task(task.id).attempt > task.attempt)
    assert team[task.robot].machine.robot_view(team.instant).lease_remaining_s == 0.0


def test_robots_that_are_away_do_not_outvote_those_at_work() -> None:
    team = team_at_work(5)
    for name in ('r5', 'r4', 'r3'):
        team.kill(name)
        team.run(40.0)
    roadmap = Roadmap({**PLACES, 'new': Pose2D(5.0, 5.0)}, LANES)
    for name in ('r1', 'r2'):
        team[name].config = replace(team[name].config, roadmap=roadmap)
        restart(team, name)
    team.run(5.0)
    assert all(team[name].machine.has_lease(team.now) for name in ('r1', 'r2'))
