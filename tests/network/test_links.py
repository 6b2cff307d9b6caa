# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team does while its network parts, flaps, loses and crawls."""

from __future__ import annotations

from contextlib import ExitStack

import pytest

from .team import HostedTeam

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(600),
]


def test_a_split_team_goes_on_where_the_majority_is(team: HostedTeam) -> None:
    """The leader and a robot at work are cut off from the others; the operator hears all."""
    request = team.submit('b', 'd')
    worker = team.performer(request)
    leader = team.leader(team.names)
    minority = {worker, leader} if worker != leader else {worker, team.others(worker)[0]}
    majority = team.others(*minority)
    begun = len(team.record.history)
    with team.parted(minority, majority):
        team.until(lambda: team.leader(majority) in majority, 'a leader of the majority')
        team.until(lambda: team.heard('lease_lapsed', worker, begun), 'the end of its authority')
        team.until(lambda: team.heard('execution_suspended', worker, begun), 'a robot that stands')
        asked_meanwhile = team.submit('c')
        assert team.performer(asked_meanwhile) in majority
        team.until(lambda: team.attempt(request) > 1, 'a robot that takes its work over')
        assert team.performer(request) in majority
    team.until(lambda: team.heard('execution_ended', worker, begun), 'a robot that has let go')
    assert not team.heard('execution_resumed', worker, begun)
    team.finish(request, asked_meanwhile)
    team.judge()


def test_a_leader_that_is_deaf_is_replaced(team: HostedTeam) -> None:
    """The others hear it, but it does not hear them."""
    deaf = team.leader(team.names)
    others = team.others(deaf)
    with team.hosts[deaf].drops(of=[team.hosts[name] for name in others]):
        team.until(lambda: team.leader(others) in others, 'a leader that hears')
        team.finish(team.submit(team.farthest_from(team.robots[deaf].pose)))  # it keeps its floor
    team.judge()


@pytest.mark.soak
def test_a_robot_that_only_its_leader_does_not_hear_works_on(team: HostedTeam) -> None:
    """The others hear both, so one of them leads."""
    request = team.submit('b', 'd')
    worker, former = team.performer(request), team.leader(team.names)
    unheard = worker if worker != former else team.others(former)[0]
    with team.parted({unheard}, {former}):
        team.until(lambda: team.leader(team.names) not in ('', former), 'a leader that all hear')
        team.finish(request, team.submit('c'))
    team.judge()


@pytest.mark.soak
def test_a_link_that_flaps_costs_no_work(team: HostedTeam) -> None:
    leader = team.leader(team.names)
    requests = [team.submit(place) for place in 'adb']
    for _ in range(6):
        with team.hosts[leader].drops():
            team.last(0.7)
        team.last(0.7)
    team.finish(*requests)
    team.judge()


def test_work_is_done_while_a_third_of_everything_is_lost(team: HostedTeam) -> None:
    with ExitStack() as losses:
        for name in team.names:
            losses.enter_context(team.hosts[name].drops(30))
        team.finish(*[team.submit(place) for place in 'bd'])
    team.judge()


def test_a_leader_on_a_thin_link_leads(team: HostedTeam) -> None:
    with team.hosts[team.leader(team.names)].is_throttled(256):
        team.finish(*[team.submit(place) for place in 'ce'])
    team.judge()


def test_a_long_task_list_gets_through_a_thin_link(team: HostedTeam) -> None:
    """The list is longer than the link's queue, so it could never pass as one datagram."""
    team.lengthen_task_list(80)
    with team.hosts[team.leader(team.names)].is_throttled(256):
        team.finish(team.submit('b', 'd'))
    team.judge()
