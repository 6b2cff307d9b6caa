# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Urgent tasks displace queued ones, and interrupt those whose skill allows it."""

from __future__ import annotations

from dataclasses import replace

import pytest

from muster.core.allocation.config import AuctionConfig
from muster.core.coordinator.execution.backlog import STANDBY_S
from muster.core.types import Outcome, RobotReport, Stop, TaskState

from .team import SKILLS, Team, team_at_work, with_task

BENCH = (Stop(place='bench'),)


def submitted(team: Team, name: str, **spec: object) -> str:
    team.submit(name, **spec)
    team.run(1.5)
    return team.reply(name).task_id


def unplaceable(team: Team) -> str:
    """An urgent task for which the battery of the only robot does not last."""
    team['r1'].report = RobotReport(battery=0.3)
    team.run(0.5)
    return submitted(team, 'urgent', priority=255, duration_s=6000.0)


def finish_everything(team: Team, count: int) -> list[str]:
    """The only robot ends each task that it is at; the tasks in the order of their ends."""
    order = []
    for _ in range(count):
        task_id, attempt = team['r1'].started[-1]
        team.end('r1', task_id, attempt)
        team.run(0.3)
        order.append(task_id)
    return order


@pytest.mark.parametrize(
    ('auction', 'low', 'high'),
    [
        (AuctionConfig(), 10, 255),
        (AuctionConfig(), 100, 101),
        (AuctionConfig(schedule_capacity=1, foreseen_bids=0), 0, 1),
        (AuctionConfig(schedule_capacity=3, weight_latency=0, weight_sum=1), 100, 200),
    ],
)
def test_an_urgent_task_is_next_in_a_full_schedule_and_nothing_is_lost(
    auction: AuctionConfig, low: int, high: int
) -> None:
    team = team_at_work(1, auction=auction)
    count = auction.schedule_capacity + 3
    for number in range(count):
        team.submit(f'q{number}', priority=low, retries=0)
    team.run(1.5)
    ledger = team['r1'].machine.ledger
    assert ledger.waiting_tasks()
    urgent = submitted(team, 'urgent', priority=high, stops=BENCH)
    assert ledger.count_held('r1') == auction.schedule_capacity + 1
    assert not team['r1'].stopped
    assert finish_everything(team, count + 1)[1] == urgent
    assert {task.state for task in ledger.tasks.values()} == {TaskState.DONE}


def test_a_task_that_no_robot_can_take_displaces_nothing() -> None:
    team = team_at_work(1, auction=AuctionConfig(schedule_capacity=1))
    chores = [submitted(team, f'q{number}', priority=10) for number in range(2)]
    urgent = unplaceable(team)
    assert team.task(urgent).state is TaskState.PENDING
    assert [(team.task(one).robot, team.task(one).attempt) for one in chores] == [('r1', 1)] * 2


@pytest.mark.parametrize(
    ('is_marked', 'priority', 'stops'),
    [(True, 101, True), (True, 100, False), (False, 255, False)],
)
def test_only_a_marked_task_of_lower_priority_is_interrupted(
    monkeypatch: pytest.MonkeyPatch, is_marked: bool, priority: int, stops: bool
) -> None:
    monkeypatch.setitem(SKILLS, 'go_to', replace(SKILLS['go_to'], interruptible=is_marked))
    team = team_at_work(1)
    chore, _ = with_task(team, duration_s=600.0, retries=0)
    team.work('r1', chore, 1)
    urgent = submitted(team, 'urgent', priority=priority, stops=BENCH)
    assert team['r1'].stopped == [(chore, 1)] * stops
    assert team['r1'].started == [(chore, 1)]
    if stops:
        team.end('r1', chore, 1, Outcome.STOPPED)
        team.run(0.5)
        assert finish_everything(team, 2) == [urgent, chore]
        assert (team.task(chore).state, team.task(chore).failures) == (TaskState.DONE, 0)


def test_a_deadline_can_be_met_by_interrupting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(SKILLS, 'go_to', replace(SKILLS['go_to'], interruptible=True))
    team = team_at_work(1)
    chore, _ = with_task(team, duration_s=600.0)
    submitted(team, 'urgent', priority=200, deadline_s=team.instant.node + 60)
    assert team['r1'].stopped == [(chore, 1)]


def test_a_free_robot_waits_for_an_urgent_task_only_for_a_bounded_time() -> None:
    team = team_at_work(1)
    first, _ = with_task(team, duration_s=600.0)
    second = submitted(team, 'second')
    urgent = unplaceable(team)
    team.end('r1', first, 1)
    team.run(STANDBY_S - 1)
    assert team.task(urgent).state is TaskState.PENDING
    assert team['r1'].started == [(first, 1)]
    team.run(2.0)
    assert team['r1'].started[-1][0] == second


def test_a_batch_is_begun_with_the_best_task_even_if_that_arrives_last() -> None:
    team = team_at_work(1, auction=AuctionConfig(schedule_capacity=20))
    for number in range(16):
        team.submit(f'far{number}', stops=BENCH)
    team.run(0.3)
    team.submit('near', stops=(Stop(place='dock'),))
    team.run(0.6)
    assert team['r1'].started == [(team.reply('near').task_id, 1)]
