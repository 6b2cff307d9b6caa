# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who is dead, and who only out of one robot's reach."""

from __future__ import annotations

from collections import Counter

from muster.core.coordinator.base.effects import Send, Warn
from muster.core.coordinator.base.views import RobotSummary
from muster.core.coordinator.base.wire import envelope_bytes
from muster.core.trust.keyring import MARK_BYTES
from muster.core.trust.keys import MOST_KEYS

from .team import Team, cut_off, team_at_work, with_task

REIGN_S = 30.0
"""A leader hands over because it does not hear a robot after that time at the earliest."""


def seen(team: Team, robot: str) -> RobotSummary:
    """A robot as its leader sees it."""
    view = team[team.leader].machine.team_view(team.instant)
    assert view is not None
    return next(one for one in view.robots if one.robot == robot)


def part(team: Team, one: str, other: str) -> Counter[str]:
    """Lose everything between two robots from now on; counts what was lost."""
    lost: Counter[str] = Counter()

    def loses(sender: str, recipient: str, kind: str) -> bool:
        is_lost = {sender, recipient} == {one, other}
        lost[sender] += is_lost
        return is_lost

    team.loses = loses
    return lost


def test_a_robot_that_only_its_leader_does_not_hear_gets_another_and_works_on() -> None:
    team = team_at_work(5)
    team.run(REIGN_S)
    former = team.leader
    task_id, robot = with_task(team)
    while robot == former:
        task_id, robot = with_task(team, f'again {task_id}')
    team.work(robot, task_id, team.task(task_id).attempt)
    lost = part(team, former, robot)
    team.run(10.0)
    assert lost[former] > 10
    assert lost[robot] > 0
    assert team.leader != former
    (told,) = team[former].reports('leader_hands_over')
    assert told.detail == f'{former} does not hear {robot}, which {told.subject} does'
    assert not team[robot].reports('lease_lapsed')
    assert not team[robot].stopped
    assert seen(team, robot).is_alive


def test_the_leader_tells_the_dead_from_those_that_others_hear() -> None:
    team = team_at_work(5)
    leader = team.leader
    silent, dead, *_ = team.others(leader)
    part(team, leader, silent)
    team.kill(dead)
    team.run(5.0)
    assert team.leader == leader, 'it has not led for long'
    assert not seen(team, dead).is_alive
    summary = seen(team, silent)
    assert summary.is_alive
    assert not summary.is_fit
    assert summary.unfit_reason.startswith('heard by r')


def test_robots_without_a_leader_tell_whom_they_miss() -> None:
    team = team_at_work(5)
    gone = [*team.others(team.leader)[:2], team.leader]
    (one, other) = team.others(*gone)
    for name in gone:
        team.kill(name)
    team.run(15.0)
    warning = [warn for warn in team[one].asked_for(Warn) if warn.code == 'no_leader'][-1]
    assert warning.text.endswith(f'nothing is heard of {", ".join(sorted(gone))}')
    assert other not in warning.text.split(';')[1]


def test_in_quiet_times_nothing_is_sent_only_to_find_out_who_lives() -> None:
    team = team_at_work(5)
    team.run(5.0)
    for robot in team.robots.values():
        robot.effects.clear()
    team.run(10.0)
    sent = [one.kind for robot in team.robots.values() for one in robot.asked_for(Send)]
    assert sum('swim.' in kind for kind in sent) > 50
    assert not [kind for kind in sent if all('swim.' in one for one in kind.split('+'))]


def test_whoever_comes_back_is_known_in_its_next_life() -> None:
    team = team_at_work(5)
    robot = team.others(team.leader)[0]
    team.kill(robot)
    team.run(6.0)
    assert not seen(team, robot).is_alive
    team.boot(robot)
    team.run(3.0)
    assert seen(team, robot).is_alive


def test_two_halves_agree_again_on_who_lives() -> None:
    team = team_at_work(5)
    team.loses = cut_off(*team.others(team.leader)[:2])
    team.run(10.0)
    assert sum(seen(team, robot).is_alive for robot in team.robots) == 3
    team.loses = lambda sender, recipient, kind: False
    team.run(3.0)
    assert all(seen(team, robot).is_alive for robot in team.robots)


def test_news_of_who_lives_fits_small_envelopes_also_with_long_names_and_many_keys() -> None:
    squad, tag_bytes = f'{"s" * 31}_S2', MOST_KEYS * MARK_BYTES
    team = team_at_work(12, prefix='r' * 29)
    for name in list(team.robots)[:7]:
        team.kill(name)
    for robot in team.robots.values():
        robot.effects.clear()
    team.run(6.0)
    sizes = [
        envelope_bytes('tests', name, sent.recipient, kind, len(sent.payload), tag_bytes)
        for name, robot in team.robots.items()
        for sent in robot.asked_for(Send)
        if 'swim.' in sent.kind and '+' not in sent.kind
        for kind in [f'{squad}/{sent.kind}']
    ]
    assert 0.8 * 512 < max(sizes) <= 512
