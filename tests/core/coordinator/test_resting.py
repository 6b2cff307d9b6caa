# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A task that only waits lets the coordinators rest, and is awarded no later for that."""

from functools import partial

import pytest

from core.coordinator.metered_team import ROBOTS, SENSE_S, TICK_S, MeteredTeam
from muster.core.allocation.config import AuctionConfig
from muster.core.coordinator.base.events import RequestReceived
from muster.core.types import Stop, Submit, TaskSpec

LOOKAHEAD_S = AuctionConfig().lookahead_s


class RestingTeam(MeteredTeam):
    """As on ROS, a robot at rest senses half as often."""

    def __init__(self):
        self.skipped = set()
        super().__init__()

    def is_resting(self, name):
        return self.hosts[name].rests_until() > self.now + TICK_S

    def _sense(self, name, body):
        if self.is_resting(name) and name not in self.skipped:
            self.skipped.add(name)
            self._after(SENSE_S, partial(self._sense, name, body))
        else:
            self.skipped.discard(name)
            super()._sense(name, body)

    def shares_at_rest(self, seconds):
        looks = []
        for _ in range(round(seconds / 0.01)):
            self.run(0.01)
            looks.append([self.is_resting(name) for name in ROBOTS])
        return [sum(column) / len(looks) for column in zip(*looks, strict=True)]


def ask(team, request_id, start_in_s):
    start_s = team._instant().node + start_in_s
    spec = TaskSpec(kind='go_to', stops=(Stop('p2_2'),), earliest_start_s=start_s)
    for name in ROBOTS:
        team._step(name, RequestReceived(Submit(request_id, spec)))


def seconds_to_award(team):
    began, before = team.now, team.counts['task_awarded']
    while team.counts['task_awarded'] == before:
        assert team.now < began + 5
        team.run(0.001)
    return team.now - began


@pytest.mark.parametrize(('start_in_s', 'awards'), [(3600, 0), (LOOKAHEAD_S / 2, 1)])
def test_robots_rest_while_a_task_waits_for_its_start(start_in_s, awards):
    team = RestingTeam()
    idle = team.shares_at_rest(2.0)
    ask(team, 'later', start_in_s)
    team.run(0.5)
    assert team.counts['task_awarded'] == awards
    assert all(host.coordinator.ledger.count_open == 1 for host in team.hosts.values())
    assert min(idle) > 0.3
    assert team.shares_at_rest(2.0) == pytest.approx(idle, abs=0.1)


@pytest.mark.parametrize('start_in_s', [10, LOOKAHEAD_S + 0.3, LOOKAHEAD_S + 1.7])
def test_an_award_comes_no_later_than_in_a_team_that_never_rests(start_in_s):
    waits = []
    for team in (RestingTeam(), MeteredTeam()):
        ask(team, 'much later', 3600)
        team.run(0.5)
        ask(team, 'next', start_in_s)
        waits.append(seconds_to_award(team))
    assert waits[0] <= waits[1] + 0.001


def test_the_leader_is_awake_when_its_next_auction_is_due():
    team = RestingTeam()
    ask(team, 'later', LOOKAHEAD_S + 0.5)
    leader = next(host for host in team.hosts.values() if host.leads_team)
    team.run(0.2)
    due = leader.coordinator.rests_until()
    assert team.now < due < team.now + AuctionConfig().retry_s
    assert due <= team.now + seconds_to_award(team) < due + SENSE_S


def test_a_robot_at_work_does_not_rest():
    team = RestingTeam()
    ask(team, 'now', 0)
    team.run(1.0)
    working = [name for name in ROBOTS if team.hosts[name].coordinator.is_at_work]
    assert len(working) == 1
    shares = dict(zip(ROBOTS, team.shares_at_rest(0.5), strict=True))
    assert [name for name in ROBOTS if not shares[name]] == working
