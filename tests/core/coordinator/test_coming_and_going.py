# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots join and leave while the others are at work, with nothing configured anywhere else."""

from __future__ import annotations

from dataclasses import replace

import pytest

from muster.core.allocation.messages import Bid, Bids, Call
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.replica import belongs
from muster.core.coordinator.base.wire import decode_message, encode_message, unpack
from muster.core.coordinator.execution.performer import LEAVES
from muster.core.ledger.commands import DismissRobot, ForgetRobot
from muster.core.membership.config import MembershipConfig
from muster.core.types import Leave, RobotProfile, TaskState

from .team import Team, cut_off, team_at_work, with_task


def leave(team: Team, robot: str, request_id: str = 'leave') -> None:
    team.ask(Leave(request_id, robot))
    team.run(0.3)
    assert team.reply(request_id).accepted


def has_joined(team: Team, robot: str) -> bool:
    return team[team.leader].machine.ledger.is_present(robot)


def has_gone(team: Team, robot: str) -> bool:
    """Nobody counts on it any more, and it knows."""
    leader = team[team.leader].machine
    is_known = robot in leader.ledger.members or robot in leader.replica.raft.membership.everyone
    return not is_known and (
        team[robot].coordinator is None or team[robot].machine.replica.has_left
    )


def await_joined(team: Team, robot: str) -> None:
    team.run_until(lambda: has_joined(team, robot))


def await_gone(team: Team, robot: str) -> None:
    team.run_until(lambda: has_gone(team, robot))


def last_bids(team: Team, robot: str) -> tuple[Bid, ...]:
    """What it has said to the newest call, if anything."""
    said = [
        decode_message(kind, payload)
        for sender, _, mail in team.mail
        if sender == robot
        for kind, payload in unpack(mail.kind, mail.payload)
    ]
    return next((one.bids for one in reversed(said) if isinstance(one, Bids)), ())


def complaint(team: Team, robot: str) -> str:
    warnings = [one for one in team[robot].asked_for(Warn) if one.code == 'not_admitted']
    return warnings[-1].text if warnings else ''


def test_a_robot_that_nobody_knows_joins_through_any_other_and_works() -> None:
    team = team_at_work()
    contact = team.others(team.leader)[0]
    team.submit('q1', quantities={'payload_kg': 1.0})
    team.run(0.3)
    assert not team.reply('q1').accepted
    for name in team.robots:
        team[name].report = None  # so that the newcomer gets the work
    team.arrive('newcomer', contact)
    await_joined(team, 'newcomer')
    for name in ('r1', 'r2', 'r3'):
        team.kill(name)
        team.boot(name)
    team.run(4.0)
    task_id, robot = with_task(team, 'q2')
    assert robot == 'newcomer'
    team.work(robot, task_id, 1)
    team.end(robot, task_id, 1)
    team.run(0.2)
    assert team.task(task_id).state is TaskState.DONE
    team.run_until(lambda: len(team[team.leader].machine.replica.raft.membership.everyone) == 4)


def test_newcomers_come_to_vote_and_the_first_ones_can_all_leave() -> None:
    """In the end nobody is left of those in the team file."""
    team = team_at_work()
    for number in range(4, 7):
        team.arrive(f'r{number}', 'r1')
        await_joined(team, f'r{number}')
    task_id, _ = with_task(team)
    for name in ('r1', 'r2', 'r3'):
        leave(team, name, f'leave {name}')
        for robot, (one, attempt) in [(name, one) for one in team[name].started]:
            team.end(robot, one, attempt)
        await_gone(team, name)
        team.kill(name)
    team.run(3.0)
    leader = team[team.leader].machine
    assert set(leader.ledger.members) == {'r4', 'r5', 'r6'}
    assert set(leader.replica.raft.membership.voters) == {'r4', 'r5', 'r6'}
    assert leader.ledger.tasks[task_id]
    with_task(team, 'q2')


def test_a_leaving_robot_ends_what_it_is_at_and_gives_back_the_rest() -> None:
    team = team_at_work(2, with_arms=('r1',))
    first, robot = with_task(team, capabilities=('arms',))
    assert robot == 'r1'
    team.work('r1', first, 1)
    team.submit('q2', capabilities=('arms',))
    team.run(0.5)
    second = team.reply('q2').task_id
    assert team.task(second).robot == 'r1'
    leave(team, 'r1')
    team.run(2.0)
    assert team.leader == 'r2'
    assert team.task(second).state is TaskState.PENDING
    assert team.task(first).state is TaskState.EXECUTING
    assert not has_gone(team, 'r1')
    team.end('r1', first, 1)
    await_gone(team, 'r1')
    assert team.task(first).state is TaskState.DONE


def test_a_robot_that_belongs_to_the_team_no_more_offers_nothing() -> None:
    """The call was under way when the ledger forgot it."""
    team = team_at_work()
    task_id, holder = with_task(team)
    robot = next(one for one in team.others(team.leader) if one != holder)
    machine = team[robot].machine
    for command in (DismissRobot('leave', robot, 0.0), ForgetRobot(robot, 1, 0.0)):
        machine.ledger.apply(command)
    assert robot not in machine.ledger.members
    term, applied = machine.replica.raft.term, machine.replica.applied_index
    call = Call(auction=99, term=term, at=team.now, commit_index=applied, lots=(task_id,))
    team.step(robot, EnvelopeReceived(team.leader, 1, 1, *encode_message(call)))
    (bid,) = last_bids(team, robot)
    assert bid.refusal == LEAVES


def test_who_has_left_stays_away_after_a_restart() -> None:
    team = team_at_work()
    gone = team.leader
    leave(team, gone)
    await_gone(team, gone)
    team.kill(gone)
    team.boot(gone)
    team.run(3.0)
    assert team[gone].machine.replica.has_left
    assert '--join' in team[gone].machine.replica.left_because


def test_a_robot_that_was_away_when_it_was_dismissed_is_told_so() -> None:
    team = team_at_work(membership=MembershipConfig(seat_patience_s=2.0))
    away = team.others(team.leader)[0]
    team.loses = cut_off(away)
    team.run(6.0)
    leave(team, away)
    team.run_until(lambda: away not in team[team.leader].machine.ledger.members)
    team.loses = lambda sender, recipient, kind: False
    await_gone(team, away)
    assert not team[away].machine.is_outdated


def test_a_robot_that_was_off_when_it_was_dismissed_knows_that_it_may_ask_anew() -> None:
    team = team_at_work()
    away = team.others(team.leader)[0]
    team.kill(away)
    team.run(6.0)
    leave(team, away)
    team.run_until(lambda: away not in team[team.leader].machine.ledger.members)
    team.boot(away)
    await_gone(team, away)
    assert team[away].machine.is_outdated


@pytest.mark.parametrize('off_s', [0.0, 0.5, 1.0, 2.0, 4.0])
def test_a_robot_that_starts_while_its_dismissal_is_completed_may_ask_anew(off_s: float) -> None:
    """The leader may still send it log entries for a moment."""
    team = team_at_work()
    away = team.others(team.leader)[0]
    team.kill(away)
    leave(team, away)
    team.run_until(lambda: away not in team[team.leader].machine.ledger.members)
    team.run(off_s)
    team.boot(away)
    await_gone(team, away)
    assert team[away].machine.is_outdated


def test_a_name_goes_on_to_another_machine_once_the_first_one_is_dismissed() -> None:
    """The new one knows nothing of what the old one promised, and the old one may come back."""
    team = team_at_work()
    broken = team.others(team.leader)[0]
    old_disk = list(team[broken].disk)
    team.kill(broken)
    team.arrive(broken, team.leader)
    team.run(2.0)
    assert 'at work' in complaint(team, broken)
    team.run(6.0)
    assert f'muster leave {broken}' in complaint(team, broken)
    leave(team, broken)
    await_joined(team, broken)
    assert complaint(team, broken) == 'admitted'
    assert team[broken].machine.incarnation > 1000
    team.run_until(lambda: not team[broken].machine.replica.raft.is_forgetful)
    # The old machine is started in its place: its life is over.
    team.kill(broken)
    team[broken].disk = old_disk
    team.boot(broken)
    team.run(12.0)
    assert team[broken].machine.replica.has_left
    assert 'lost its memory' in team[broken].machine.replica.left_because


@pytest.mark.parametrize(
    ('config', 'expected'),
    [
        (
            {'membership': MembershipConfig(lease_s=9.0)},
            'lease_s is 9 on this robot, but 3 in the team',
        ),
        ({'founders': {'odd': RobotProfile(squad='beta')}}, "but the robots here are 'alpha'"),
    ],
)
def test_who_keeps_other_promises_is_not_admitted(
    config: dict[str, object], expected: str
) -> None:
    team = team_at_work()
    team.arrive('odd', 'r1', **config)
    team.run(2.0)
    assert expected in complaint(team, 'odd')
    assert 'odd' not in team[team.leader].machine.ledger.members


def test_who_asks_another_squad_is_told_whom_to_ask_instead() -> None:
    team = Team()
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, elsewhere={'beta': ('b1', 'b2')})
        team.boot(name)
    team.run(2.5)
    team.robots |= Team(2, prefix='b').robots
    for name in ('b1', 'b2'):
        founders = {one: RobotProfile(squad='beta') for one in ('b1', 'b2')}
        team[name].config = replace(team[name].config, founders=founders)
        team.boot(name)
    team.run(2.5)
    team.arrive('odd', 'r1', founders={'odd': RobotProfile(squad='beta')})
    team.run(0.4)
    assert 'ask one of its own squad (b1, b2)' in complaint(team, 'odd')
    team.run_until(lambda: 'odd' in team['b1'].machine.ledger.members)
    assert complaint(team, 'odd') == 'admitted'


def test_a_robot_that_knows_no_other_squads_is_told_which_file_to_take() -> None:
    team = Team()
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, levels=1)
        team.boot(name)
    team.run(2.5)
    team.arrive('odd', 'r1', levels=0)
    team.run(1.0)
    assert 'give it the file of the others' in complaint(team, 'odd')


def test_the_last_robot_and_strangers_cannot_be_dismissed() -> None:
    team = team_at_work(1)
    for number, robot in enumerate(('r1', 'nobody')):
        team.ask(Leave(f'q{number}', robot))
        team.run(0.3)
        assert not team.reply(f'q{number}').accepted


def test_an_applicant_that_forgets_its_admission_is_admitted_again() -> None:
    team = team_at_work()
    team.loses = lambda sender, recipient, kind: recipient == 'newcomer'
    team.arrive('newcomer', team.leader)
    team.run(2.0)
    assert 'newcomer' in team[team.leader].machine.ledger.tickets
    team.loses = lambda sender, recipient, kind: False
    team.arrive('newcomer', team.leader)
    await_joined(team, 'newcomer')


def test_a_robot_that_was_only_added_to_the_team_file_is_told_how_to_join() -> None:
    """Its log is of use all the same, should it belong to a team one day."""
    grown = Team(4)
    former = team_at_work(3)
    for name in former.robots:
        grown[name].disk = former[name].disk
    # Of what a stranger says, the others take in nothing else.
    grown.loses = lambda sender, recipient, kind: sender == 'r4' and kind != 'team.roll_call'
    for name in grown.robots:
        grown.boot(name)
    grown.run(12.0)
    (told,) = (one for one in grown['r4'].asked_for(Warn) if one.code == 'left_team')
    assert 'the team does not know r4' in told.text
    no_leader = [one for one in grown['r4'].asked_for(Warn) if one.code == 'no_leader']
    assert not no_leader[-1].is_active, 'it waits for none any more'
    assert 'start it with --join' in told.text
    assert not belongs(grown['r4'].disk)
    membership = grown[grown.leader].machine.replica.raft.membership
    assert membership.everyone == ('r1', 'r2', 'r3')

    grown.loses = lambda sender, recipient, kind: False
    for name in grown.robots:
        grown.kill(name)
        if name != 'r4':
            grown[name].disk.clear()
        grown.boot(name)
    grown.run(3.0)
    assert has_joined(grown, 'r4')
    assert belongs(grown['r4'].disk)
