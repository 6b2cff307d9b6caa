# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hundreds of requests at once: none is lost, and no leader is given them all in one step."""

from __future__ import annotations

from collections import Counter

import pytest

from muster.core.allocation.config import AuctionConfig
from muster.core.coordinator.requests import mailroom, reception

from .team import Team, cut_off, team_at_work

BURST = [f'q{number}' for number in range(200)]


@pytest.fixture
def team() -> Team:
    auction = AuctionConfig(trade_budget_s=0.0, schedule_capacity=1, tasks_per_call=3)
    return team_at_work(3, auction=auction)


def accepted(team: Team, robot: str) -> list[str]:
    return [task.request_id for task in team[robot].machine.tasks()]


def most_at_once(team: Team, robot: str) -> int:
    return max(Counter(task.submitted_at for task in team[robot].machine.tasks()).values())


def burst_while_nobody_leads(team: Team) -> str:
    """Returns the next leader, when it has begun with them."""
    former = team.leader
    others = team.others(former)
    team.kill(former)
    for request_id in BURST:
        team.submit(request_id)
    team.run_until(lambda: any(accepted(team, robot) for robot in others))
    return team.leader


def test_what_the_leader_has_not_heard_is_forwarded_in_parts(team: Team) -> None:
    leader = team.leader
    for request_id in BURST:
        team.submit(request_id, team.others(leader)[0])
    team.run_until(lambda: accepted(team, leader) == BURST, within_s=2.0)
    assert most_at_once(team, leader) <= mailroom.AT_ONCE


def test_parts_do_not_overtake_one_that_was_lost(team: Team) -> None:
    leader = team.leader
    team.loses = lambda sender, recipient, kind: kind == 'request.forward'
    for request_id in BURST:
        team.submit(request_id, team.others(leader)[0])
    team.run(mailroom.FIRST_FORWARD_S + mailroom.PAUSE_S)
    assert not accepted(team, leader)
    team.loses = cut_off()
    team.run_until(lambda: accepted(team, leader) == BURST, within_s=3.0)


def test_a_new_leader_takes_turns_at_what_has_waited_and_keeps_its_order(team: Team) -> None:
    leader = burst_while_nobody_leads(team)
    team.submit('later')
    team.run_until(lambda: accepted(team, leader) == [*BURST, 'later'], within_s=1.0)
    assert most_at_once(team, leader) <= reception.AT_ONCE


def test_a_leader_that_is_deposed_halfway_hands_on_the_rest(team: Team) -> None:
    leader = burst_while_nobody_leads(team)
    assert len(accepted(team, leader)) < len(BURST)
    team.submit('later', leader)
    others = team.others(leader)
    team.loses = cut_off(leader)
    for robot in others:  # they forget what they have heard
        team.kill(robot)
        team.boot(robot)
    team.run_until(lambda: any(team[robot].machine.replica.is_settled for robot in others))
    team.loses = cut_off()
    team.run_until(lambda: accepted(team, others[0]) == [*BURST, 'later'], within_s=5.0)
