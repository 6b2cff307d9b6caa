# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What awards and idle time cost a team of five, in counts that need no clock.

Each budget lies about a tenth above the count, which leaves room for other versions of zlib.
Before you raise one, run bench/awards.py to see what the change costs. bench/python_calls.py
counts the calls of the same work.
"""

from __future__ import annotations

from collections import Counter

import pytest

from core.coordinator import metered_team
from core.coordinator.metered_team import ROBOTS, MeteredTeam
from core.coordinator.team import team_at_work
from muster.core import kernel
from muster.core.allocation.search import warm
from muster.core.coordinator.base.replica import HOLD_S
from muster.core.coordinator.base.wire import decode_message


@pytest.fixture
def team() -> MeteredTeam:
    """With compiled kernels, as on robots."""
    pytest.importorskip('numba')
    assert warm()
    return MeteredTeam()


def _excess(counts: Counter[str], per: int, **budget: float) -> dict[str, str]:
    """The counts that are over their budget."""
    assert all(counts[name] for name in budget), 'something is not counted'
    return {
        name: f'{counts[name] / per:.5g}, but the budget is {most:g}'
        for name, most in budget.items()
        if counts[name] / per > most
    }


def test_an_idle_second(team):
    counts = team.meter(metered_team.four_idle_seconds)
    assert not counts['writes']
    assert not _excess(counts, 4, envelopes=115, bytes=15_000)


def test_a_single_award(team):
    counts = team.meter(metered_team.single_requests)
    assert counts['task_awarded'] == 40
    assert not _excess(counts, 40, envelopes=22, bytes=4_300, writes=11, searches=0.06)


def test_an_award_in_a_burst(team):
    counts = team.meter(metered_team.bursts)
    assert counts['task_awarded'] == 300
    assert not _excess(counts, 300, envelopes=1.13, bytes=525, writes=0.62, auction_closed=0.085)


def test_an_award_in_a_burst_that_arrives_request_by_request(team):
    counts = team.meter(metered_team.bursts_request_by_request)
    assert counts['task_awarded'] == 300
    assert not _excess(counts, 300, envelopes=3.0, bytes=930, auction_closed=0.085)


def test_an_endless_stream_of_requests_delays_no_award_for_long(team):
    for _ in range(35):
        team.submit(1)
        team.run(0.002)
    assert team.counts['task_awarded'] >= 20


def test_requests_still_travel_together_when_a_commit_is_late():
    team = team_at_work(3)
    leader = team.leader
    follower = team.others(leader)[0]
    team.loses = lambda sender, recipient, kind: kind == 'raft.append_reply'
    team.carried.clear()
    for turn in range(3):
        for number in range(10):
            team.submit(f'q{turn} {number}', leader)
        team.now += 1.1 * HOLD_S
    team.settle()
    appends = [
        decode_message(mail.kind, mail.payload)
        for _, recipient, mail in team.carried
        if (recipient, mail.kind) == (follower, 'raft.append')
    ]
    assert [len(one.entries) for one in appends] == [1, 10, 10, 9]


def test_the_leader_alone_asks_for_kernels_before_the_first_task():
    """Otherwise it auctions a first burst in plain Python, eight tasks at a time."""
    with kernel.running(compiled=False):
        hosts = MeteredTeam().hosts
    leaders = [name for name in ROBOTS if hosts[name].leads_team]
    assert len(leaders) == 1
    assert [name for name in ROBOTS if hosts[name].is_about_to_plan] == leaders
