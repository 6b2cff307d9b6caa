# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who votes: planned so that the next losses are survived, and changed only for a reason."""

from __future__ import annotations

import dataclasses

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from muster.core.coordinator.peers.seats import MOST_VOTERS, plan_seats
from muster.core.membership.config import MembershipConfig
from muster.core.raft.membership import Membership

from .team import Team, cut_off, team_at_work

PATIENT = MembershipConfig(seat_patience_s=6.0)


def plan(voters: str, robots: str, ready: str = '', lost: str = '', leader: str = '') -> str:
    present = Membership(tuple(voters), tuple(one for one in robots if one not in voters))
    planned = plan_seats(present, robots, ready or robots, lost, leader or voters[0])
    assert set(planned.learners) == set(robots) - set(planned.voters)
    return ''.join(sorted(planned.voters))


@pytest.mark.parametrize(
    ('voters', 'robots', 'ready', 'lost', 'expected'),
    [
        ('a', 'a', 'a', '', 'a'),
        ('ab', 'ab', 'ab', '', 'ab'),  # one disk alone must not hold what the team has promised
        ('a', 'ab', 'ab', '', 'ab'),
        ('abcd', 'abcd', 'abcd', '', 'abc'),
        ('abc', 'abcde', 'abcd', '', 'abc'),  # e cannot vote yet, and four are no better
        ('abc', 'abcde', 'abcde', '', 'abcde'),
        ('abcdefghi', 'abcdefghi', 'abcdefghi', '', 'abcdefg'),
        ('abc', 'abcd', 'abd', 'c', 'abd'),
        ('abc', 'abc', 'ab', 'c', 'abc'),  # nobody to take its place
        ('abcde', 'abcde', 'abcd', 'e', 'abcde'),
        ('abcde', 'abcde', 'abc', 'de', 'abc'),
        ('abc', 'abd', 'abd', '', 'abd'),  # c belongs to the group no more
    ],
)
def test_seats(voters: str, robots: str, ready: str, lost: str, expected: str) -> None:
    assert plan(voters, robots, ready, lost) == expected


groups = st.integers(1, 12).flatmap(
    lambda size: st.tuples(
        st.just('abcdefghijkl'[:size]),
        *[st.sets(st.sampled_from('abcdefghijkl'[:size])) for _ in range(3)],
    )
)


@given(groups)
def test_a_plan_survives_no_fewer_losses_and_leaves_nothing_to_plan(
    drawn: tuple[str, set[str], set[str], set[str]],
) -> None:
    robots, voting, ready, lost = drawn
    leader = robots[0]
    voters = ''.join(sorted(voting | {leader}))
    ready, lost = ready - lost | {leader}, lost - {leader}
    alive = set(robots) - lost

    def spare(seats: str) -> int:
        """Losses among the live that the group survives."""
        return len(alive & set(seats)) - (len(seats) // 2 + 1)

    planned = plan(voters, robots, ''.join(sorted(ready)), ''.join(sorted(lost)))
    assert leader in planned
    assert len(planned) <= MOST_VOTERS
    if len(voters) <= MOST_VOTERS:
        assert spare(planned) >= spare(voters)
    assert plan(planned, robots, ''.join(sorted(ready)), ''.join(sorted(lost))) == planned


# In a team


def voters(team: Team, seen_by: str = '') -> set[str]:
    return set(team[seen_by or team.leader].machine.replica.raft.membership.voters)


def test_a_lost_voter_loses_its_seat_to_a_learner_and_follows_as_one_when_it_is_back() -> None:
    team = team_at_work(4, membership=PATIENT)
    assert len(voters(team)) == 3
    (learner,) = set(team.robots) - voters(team)
    lost = max(voters(team) - {team.leader})
    team.kill(lost)
    team.run(4.0)
    assert lost in voters(team), 'it may be back in a moment'
    team.run_until(lambda: learner in voters(team))
    assert voters(team) == set(team.robots) - {lost}
    # The next loss is survived, though only two of the first voters are left.
    team.kill(max(voters(team) - {learner, team.leader}))
    team.run(3.0)
    team.submit('q1')
    team.run(0.5)
    assert team.reply('q1').accepted
    team.boot(lost)
    team.run(3.0)
    assert team[team.leader].machine.ledger.is_present(lost)
    assert team[lost].machine.ledger.requests['q1'].accepted


def test_who_is_cut_off_with_the_minority_changes_nothing_there() -> None:
    team = team_at_work(5, membership=PATIENT)
    leader = team.leader
    other = team.others(leader)[0]
    team.loses = cut_off(leader, other)
    team.run(15.0)
    assert voters(team, other) == set(team.robots)
    assert voters(team) == set(team.others(leader, other))
    team.loses = lambda sender, recipient, kind: False
    team.run_until(lambda: voters(team) == set(team.robots))
    team.run(0.2)
    assert {frozenset(voters(team, one)) for one in team.robots} == {frozenset(team.robots)}


def test_a_learner_that_hears_no_leader_knows_that_it_has_none() -> None:
    team = team_at_work(4)
    (learner,) = set(team.robots) - voters(team)
    team.loses = cut_off(learner)
    team.run(3.0)
    assert team[learner].machine.replica.leader == ''
    assert len({one.machine.replica.raft.term for one in team.robots.values()}) == 1


def test_what_a_robot_says_of_itself_replaces_what_the_first_leader_wrote() -> None:
    team = team_at_work()
    other = team.others(team.leader)[0]
    config = team[other].config
    stronger = msgspec.structs.replace(config.profile, quantities={'payload_kg': 9.0})
    team[other].config = dataclasses.replace(config, founders={**config.founders, other: stronger})
    team.submit('q1', quantities={'payload_kg': 8.0})
    team.run(0.3)
    assert not team.reply('q1').accepted
    team.kill(other)
    team.boot(other)
    team.run(3.0)
    team.submit('q2', quantities={'payload_kg': 8.0})
    team.run(0.3)
    assert team.task(team.reply('q2').task_id).robot == other
