# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A request id stands for one piece of work, also long after the task has left the ledger."""

from __future__ import annotations

import itertools
from dataclasses import replace

import pytest

from muster.core.coordinator.leader import oblivion
from muster.core.coordinator.leader.oblivion import Oblivion
from muster.core.ledger import receipts
from muster.core.ledger.commands import CancelTask, ForgetTasks, InterruptTask, SetLane, SubmitTask
from muster.core.ledger.history import Archive
from muster.core.ledger.ledger import Ledger
from muster.core.types import Cancel, Instant, Stop, TaskSpec, TaskState

from .team import WALL_S, Team, team_at_work, with_task

DAY_S = 86400.0
WEEK_S = 7 * DAY_S
BENCH = (Stop(place='bench'),)


@pytest.fixture
def forgetful(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in {'KEPT': 0, 'AGE_S': 1.0, 'WORTH': 1, 'LOOK_S': 0.5}.items():
        monkeypatch.setattr(oblivion, name, value)


def test_an_id_reused_for_other_work_is_refused_naming_the_first_task() -> None:
    team = team_at_work()
    with_task(team, deadline_s=WALL_S + 500)
    team.submit('q1', stops=BENCH, deadline_s=WALL_S + 500)
    team.ask(Cancel('q1', 'task_0001'))
    team.submit('q1', deadline_s=WALL_S + 510, requester='the same command, typed again')
    team.run(0.3)
    first, other, cancel, repeat = team.replies('q1')
    assert repeat == first
    assert other == cancel
    assert not other.accepted
    assert "'q1' was already used for a different request, of task_0001" in other.reason
    assert [task.is_held for task in team[team.leader].machine.tasks()] == [True]


def test_a_corrected_request_is_not_given_the_reason_of_the_first() -> None:
    team = team_at_work()
    for kind in ('swim', 'swim', 'go_to'):
        team.submit('q1', kind=kind)
        team.run(0.3)
    first, again, corrected = team.replies('q1')
    assert first == again
    assert 'a different request, which was refused' in corrected.reason


@pytest.mark.usefixtures('forgetful')
def test_ids_and_outcomes_outlast_their_tasks() -> None:
    team = Team()
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, archive_s=DAY_S)
        team.boot(name)
    team.run(2.5)
    done, worker = with_task(team, 'alice/1')
    team.end(worker, done, 1)
    team.submit('alice/2')
    team.run(0.3)
    team.ask(Cancel('bob/1', 'task_0002'))
    ledger = team[team.leader].machine.ledger
    team.run_until(lambda: not ledger.tasks and not ledger.requests)

    team.submit('alice/1')
    team.submit('alice/2', stops=BENCH)
    team.submit('after done', predecessors=(done,))
    team.submit('after cancelled', predecessors=('task_0002',))
    team.submit('after none', predecessors=('task_0009',))
    team.run(0.3)
    assert [one.task_id for one in team.replies('alice/1')] == [done, done]
    assert 'of task_0002' in team.replies('alice/2')[-1].reason
    assert team.task(team.reply('after done').task_id).is_held
    assert 'task_0002 is CANCELLED' in team.reply('after cancelled').reason
    assert 'there is no task' in team.reply('after none').reason
    for robot in team.robots.values():
        batches = robot.asked_for(Archive)
        ended = [(task.id, task.state) for one in batches for task in one.tasks]
        assert ended == [(done, TaskState.DONE), ('task_0002', TaskState.CANCELLED)]
        actions = [(one.by, one.operation) for batch in batches for one in batch.actions]
        assert actions[:3] == [('alice', 'submit'), ('alice', 'submit'), ('bob', 'cancel')]


@pytest.mark.usefixtures('forgetful')
def test_answers_are_dropped_although_no_task_ends() -> None:
    team = team_at_work()
    for number in range(30):
        team.ask(Cancel(f'q{number}', 'no such task'))
    team.run(1.5)
    assert not team[team.leader].machine.ledger.requests
    assert len(team[team.leader].machine.ledger.receipts.pack()) == 30 * 20


def test_an_id_is_remembered_for_the_stated_time_through_snapshots() -> None:
    ledger, first = Ledger(), SubmitTask('first', TaskSpec(kind='go_to'), 0.0)
    ledger.apply(first)
    ledger.apply(CancelTask('not first', 'task_0001', 1.0))
    for at, task_id in ((2.0, 'task_0001'), (WEEK_S, 'task_0001'), (8 * DAY_S, 'task_0002')):
        ledger.apply(ForgetTasks(0, at, at, WEEK_S))
        snapshot, ledger = ledger.encode(), Ledger()
        ledger.restore(snapshot)
        assert ledger.apply(first).response.task_id == task_id


def test_request_ids_count_while_their_task_is_open_and_for_a_week_afterwards() -> None:
    ledger, numbers = Ledger(), itertools.count()
    ledger.apply(SubmitTask('first', TaskSpec(kind='go_to'), 0.0))
    ledger.apply(InterruptTask('wait', 'task_0001', at=1.0, is_interrupted=True))

    def work_on(day: float) -> None:
        at = day * DAY_S
        for _ in range(3000):
            name = f'order {next(numbers)}'
            task_id = ledger.apply(SubmitTask(name, TaskSpec(kind='go_to'), at)).response.task_id
            ledger.apply(CancelTask(f'{name} off', task_id, at))
        ledger.apply(Oblivion(ledger, WEEK_S).due(Instant(steady=at, node=at + 3600)))

    for day in (0.1, 10):
        work_on(day)
    assert ledger.answer_to('first').task_id == ledger.answer_to('wait').task_id == 'task_0001'
    ledger.apply(CancelTask('off', 'task_0001', 11 * DAY_S))
    for day in (11, 17.9):
        work_on(day)
    assert 'task_0001' not in ledger.tasks
    assert ledger.answer_to('first').task_id == ledger.answer_to('wait').task_id == 'task_0001'
    work_on(30)
    assert ledger.answer_to('first') is ledger.answer_to('wait') is None


def test_the_leader_says_when_the_limit_makes_it_forget_an_id_early(monkeypatch) -> None:
    monkeypatch.setattr(receipts, 'MOST_OF_TASKS', 20)
    monkeypatch.setattr(oblivion, 'KEPT', 1)
    monkeypatch.setattr(oblivion, 'WORTH', 1)
    ledger, alerts = Ledger(), []
    leader = Oblivion(ledger, WEEK_S, alerts.append)

    def work_on(day: float) -> None:
        at = day * DAY_S
        for name in (f'{day} {number}' for number in range(5)):
            task_id = ledger.apply(SubmitTask(name, TaskSpec(kind='go_to'), at)).response.task_id
            ledger.apply(CancelTask(f'{name} off', task_id, at))
        ledger.apply(leader.due(Instant(steady=at, node=at + 3600)))

    for day in (1, 2, 3):
        work_on(day)
    assert ledger.answer_to('1 0') and not alerts
    work_on(4)
    assert not ledger.answer_to('1 0') and [one.is_active for one in alerts] == [True]
    work_on(30)
    assert [one.is_active for one in alerts] == [True, False]


def test_a_flood_of_lane_requests_is_bounded_and_displaces_no_task() -> None:
    ledger = Ledger()
    ledger.apply(SubmitTask('first', TaskSpec(kind='go_to'), 0.0))
    ledger.apply(CancelTask('not first', 'task_0001', 1.0))
    ledger.apply(ForgetTasks(0, 2.0, 2.0, WEEK_S))
    for number in range(50_000):
        ledger.apply(SetLane(f'alice/{number:032x}', 'a', 'b', True, 3.0))
    ledger.apply(ForgetTasks(500, 4.0, 4.0, WEEK_S))
    assert len(ledger.receipts.pack()) == 20 * (receipts.MOST_OTHERS + 2)
    assert len(ledger.encode()) < 1_000_000
    assert ledger.answer_to('first').task_id == 'task_0001'
