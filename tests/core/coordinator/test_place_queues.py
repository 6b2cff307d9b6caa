# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bids and plans count the wait at a place where other robots work."""

from __future__ import annotations

from typing import Any

import pytest

from muster.core.allocation.account import decode_account
from muster.core.allocation.config import AuctionConfig
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, RobotReport, Stop, TaskState

from .team import ASKING, WALL_S, Team

STARTS = {'r1': 9.0, 'r2': 12.0, 'r3': 5.0}
"""[m] along the lane; the shelf is at 10."""
FORESEEING = AuctionConfig()
PER_SECOND = 1.3
"""Of a wait: the task's delay, and 150 W at 0.002 s/J."""


def near_the_shelf(auction: AuctionConfig = FORESEEING) -> Team:
    team = Team(3, auction=auction)
    for name, x in STARTS.items():
        team[name].report = RobotReport(pose=Pose2D(x, 0.0))
        team.boot(name)
    team.run(2.5)
    return team


def award(team: Team, request_id: str, **spec: Any) -> Task:
    """A task of 90 s at the shelf, unless `spec` says otherwise."""
    team.submit(request_id, **({'duration_s': 90.0} | spec))
    team.settle()
    return team.task(team.reply(request_id).task_id)


def waits(task: Task) -> dict[str, float]:
    offers = decode_account(task.account).offers
    return {one.robot: one.named_terms().get('wait', 0.0) for one in offers}


@pytest.mark.parametrize('auction', [ASKING, FORESEEING], ids=['asked', 'foreseen'])
def test_a_bid_counts_the_work_that_another_robot_has_left_there(auction: AuctionConfig) -> None:
    team = near_the_shelf(auction)
    first = award(team, 'q1')
    team.run(0.3)
    team.work('r1', first.id, 1)
    team.run(10.0)
    left_s = team.task(first.id).started_at + 90.0 - team.instant.node
    second = award(team, 'q2', robot='r2')
    assert left_s == pytest.approx(80.0, abs=0.5)
    assert waits(second) == {'r2': pytest.approx(PER_SECOND * (left_s - 4.0), abs=0.1)}
    has_called = any(mail.kind == 'auction.call' for _, _, mail in team.carried)
    assert has_called == (auction is ASKING)


@pytest.mark.parametrize(
    'spec',
    [
        {'stops': (Stop(place='bench'),)},
        {'stops': (Stop(place='shelf'), Stop(place='bench'))},
        {'duration_s': 0.0},
    ],
    ids=['elsewhere', 'two stops', 'no work'],
)
def test_other_tasks_pay_no_wait(spec: dict[str, Any]) -> None:
    team = near_the_shelf()
    award(team, 'q1')
    team.run(0.3)
    assert waits(award(team, 'q2', **spec)) == dict.fromkeys(STARTS, 0.0)


def test_a_task_that_may_begin_only_later_is_not_waited_for() -> None:
    team = near_the_shelf()
    award(team, 'q1', earliest_start_s=WALL_S + 50.0)
    assert waits(award(team, 'q2', duration_s=10.0, robot='r2')) == {'r2': 0.0}


@pytest.mark.parametrize(
    'auction',
    [
        FORESEEING,
        ASKING,
        AuctionConfig(weight_latency=0.0, weight_sum=1.0),
    ],
    ids=['foreseen', 'asked', 'sum'],
)
def test_one_robot_gets_all_jobs_at_a_place_and_keeps_them(auction: AuctionConfig) -> None:
    team = near_the_shelf(auction)
    for number in range(5):
        team.submit(f'q{number}', duration_s=90.0)
    team.run(5.0)
    tasks = [team.task(team.reply(f'q{number}').task_id) for number in range(5)]
    assert [(task.robot, task.attempt) for task in tasks] == [('r1', 1)] * 5


def test_a_robot_that_could_be_there_first_does_not_cut_in() -> None:
    team = near_the_shelf()
    award(team, 'q1', robot='r3')
    team.run(0.5)
    assert award(team, 'q2').robot == 'r3'


def test_a_job_that_ends_before_the_other_robot_arrives_does_not_wait() -> None:
    team = near_the_shelf()
    award(team, 'q1', robot='r3')
    team.run(0.5)
    assert award(team, 'q2', duration_s=3.0).robot == 'r1'


def test_a_queue_longer_than_the_time_to_a_hard_deadline_rules_nobody_out() -> None:
    team = near_the_shelf()
    first = award(team, 'q1')
    team.run(0.3)
    team.work('r1', first.id, 1)
    team.run(0.3)
    urgent = award(team, 'q2', duration_s=10.0, deadline_s=team.instant.node + 30.0)
    assert waits(urgent).keys() == {'r2', 'r3'} and all(waits(urgent).values())
    team.run(3.0)
    assert (team.task(urgent.id).state, team.task(urgent.id).attempt) == (TaskState.AWARDED, 1)
