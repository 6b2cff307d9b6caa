# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A leader's steps do not grow with the backlog, and it overlooks no task of a long one."""

from __future__ import annotations

import gc
import sys

import pytest

from muster.core.allocation.config import AuctionConfig
from muster.core.ledger import ledger as ledger_module
from muster.core.ledger.commands import SubmitTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.shortlist import SEARCHED, WHOLE
from muster.core.ledger.receipts import task_name
from muster.core.types import Cancel, Stop, TaskSpec, TaskState

from .team import Team, team_at_work
from .test_rescue import FALLEN

NEVER = {'earliest_start_s': 9e9}
BACKLOGS = {
    'robot': lambda n: {},
    'urgent': lambda n: {'priority': 220, 'deadline_s': 9e9},
    'chain': lambda n: {'predecessors': (task_name(n),)} if n else {},
    'fan': lambda n: {'predecessors': (task_name(1),)} if n else {},
}


def team_with(backlog: list[dict]) -> Team:
    """One robot without arms, whose ledger is given the tasks directly."""
    team = team_at_work(1, with_arms=(), auction=AuctionConfig(schedule_capacity=1, retry_s=0.1))
    for number, fields in enumerate(backlog):
        spec = TaskSpec(kind='go_to', stops=(Stop('shelf'),), **fields)
        team['r1'].machine.ledger.apply(SubmitTask(str(number), spec, team.instant.node - 5))
    team.submit('wakes the auctioneer', **NEVER)
    return team


def most_calls_of_a_step(team: Team, work) -> int:
    calls: list[int] = [0]

    def count(frame, event, _):
        if event == 'call':
            calls[-1] += 1
            if frame.f_code in (Team.step.__code__, Team.tick.__code__):
                calls.append(0)

    former = sys.getprofile()
    gc.disable()  # A collection would run the finalizers of earlier tests.
    sys.setprofile(count)
    try:
        work(team)
    finally:
        sys.setprofile(former)
        gc.enable()
    return max(calls)


@pytest.mark.parametrize('kind', BACKLOGS)
def test_twice_the_backlog_makes_no_step_longer(kind):
    def work(team):
        team.submit('next', predecessors=(task_name(WHOLE),))
        team.run(0.2)
        team.ask(Cancel('cancel', task_name(1)))
        team.run(0.2)
        assert team.reply('next').accepted and team.reply('cancel').accepted

    def longest(count):
        team = team_with([BACKLOGS[kind](n) for n in range(count)])
        team.run(0.1)
        return most_calls_of_a_step(team, work)

    short = longest(SEARCHED + WHOLE)
    assert longest(2 * (SEARCHED + WHOLE)) < 1.1 * short


def test_all_successors_of_a_cancelled_task_fail():
    team = team_with([NEVER, *[{'predecessors': (task_name(1),)}] * 200])
    team.ask(Cancel('cancel', task_name(1)))
    team.run_until(lambda: team['r1'].machine.ledger.count_tasks()[TaskState.FAILED] == 200, 2.0)


@pytest.mark.parametrize('others', [NEVER, {'capabilities': ('arms',)}], ids=['later', 'unable'])
def test_tasks_that_cannot_be_done_hide_no_other(others):
    team = team_with([*[others] * 270, {}, *[others] * 270])
    team.run_until(lambda: team.task(task_name(271)).is_held, 10.0)


def test_tasks_for_which_there_was_no_room_keep_their_turn():
    team = team_with([*[{}] * 400, *[{'priority': 150}] * 5, *[{}] * 200])
    robot = team['r1']
    for count in range(1, 6):
        team.run_until(lambda count=count: len(robot.started) == count, 3.0)
        team.end('r1', *robot.started[-1])
    assert {one for one, _ in robot.started[:5]} == set(map(task_name, range(401, 406)))


@pytest.mark.parametrize('is_inherited', [False, True])
def test_an_urgent_task_in_the_middle_goes_first(is_inherited):
    urgent = [{}, {'priority': 150, 'predecessors': (task_name(401),)}]
    team = team_with(
        [*[{}] * 400, *(urgent if is_inherited else [{'priority': 150}]), *[{}] * 200]
    )
    team.run_until(lambda: bool(team['r1'].started), 3.0)
    assert team['r1'].started[0][0] == task_name(401)


def test_a_snapshot_is_spread_over_steps_and_survives_a_restart(monkeypatch):
    monkeypatch.setattr(ledger_module, 'SLICE_ROWS', 20)

    def served_meanwhile(count):
        team = team_with([NEVER] * count)
        replica = team['r1'].machine.replica
        replica._compact_every = 1
        for number in range(count):
            team.ask(Cancel(f'cancel {number}', task_name(number + 1)))
            team.run(0.01)
            if replica.raft.log.snapshot.index:
                break
        snapshot, expected = Ledger(), dict(replica.ledger.tasks)
        snapshot.restore(replica.raft.log.snapshot.data)
        team.run(0.1)
        team.kill('r1')
        team.boot('r1')
        team.run_until(lambda: team['r1'].machine.replica.is_settled)
        assert team['r1'].machine.ledger.tasks == expected
        return snapshot.count_open - replica.ledger.count_open

    assert served_meanwhile(2000) > 1.5 * served_meanwhile(1000) > 0


def troubled_team(backlog: list[dict], trouble: str) -> Team:
    team = team_at_work(3, auction=AuctionConfig(schedule_capacity=1))
    for name in team.robots:
        for number, fields in enumerate(backlog):
            spec = TaskSpec(kind='go_to', stops=(Stop('shelf'),), **fields)
            team[name].machine.ledger.apply(SubmitTask(str(number), spec, team.instant.node - 5))
    follower = team.others(team.leader)[0]
    if trouble == 'no leader':
        team.loses = lambda *_: True
    elif trouble == 'fall':
        team[follower].report = FALLEN
    else:
        team[team.leader].machine.ledger.files[follower] = {"skill 'dance'": 1}
    return team


@pytest.mark.parametrize('trouble', ['no leader', 'fall', 'other files'])
def test_in_trouble_too_twice_the_backlog_makes_no_step_longer(trouble):
    def longest(count):
        backlog = [{'exclusive': False, **BACKLOGS['fan'](n)} for n in range(1, count)]
        team = troubled_team([NEVER, *backlog], trouble)
        team.run(6.0 if trouble == 'no leader' else 2.0)
        assert bool(team['r1'].reports('alone')) == (trouble == 'no leader')
        return most_calls_of_a_step(team, lambda team: team.run(0.3))

    assert longest(8 * SEARCHED) < 1.2 * longest(4 * SEARCHED)


def test_without_a_leader_a_shared_task_is_found_among_many_exclusive_ones():
    backlog = [{}] * SEARCHED + [{'exclusive': False}] + [{}] * SEARCHED
    team = troubled_team(backlog, 'no leader')
    team.run_until(lambda: team['r1'].reports('task_begun_alone'))
    assert team['r1'].reports('task_begun_alone')[0].task_id == task_name(SEARCHED + 1)
