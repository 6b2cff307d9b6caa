# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A coordinator does only what is due, and misses nothing by that."""

from __future__ import annotations

from muster.core.allocation.messages import Call
from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.events import BodySensed, EnvelopeReceived
from muster.core.coordinator.base.wire import encode_message, pack
from muster.core.raft import Append

from .team import team_at_work


def test_a_follower_asks_for_ticks_though_reports_of_its_body_always_come_first() -> None:
    team = team_at_work()
    name = team.others(team.leader)[0]
    robot, ticked_at = team[name], [team.now]
    for _ in range(60):
        for other in team.others(name):
            team.tick(other)
        team.now += 0.05
        team.step(name, BodySensed(robot.report, robot.whereabouts))
        team.settle()
        if team.now >= robot.machine.next_tick():
            ticked_at.append(team.now)
            team.tick(name)
    gaps = [b - a for a, b in zip(ticked_at, [*ticked_at[1:], team.now], strict=True)]
    assert max(gaps) <= 0.31


def test_a_call_for_bids_is_answered_at_once_whatever_shares_its_envelope() -> None:
    team = team_at_work()
    name = team.others(team.leader)[0]
    raft = team[name].machine.replica.raft
    sign_of_life = Append(
        term=raft.term,
        prev_index=raft.log.last_index,
        prev_term=raft.log.last_term,
        commit_index=raft.commit_index,
        round=10_000,
    )
    call = Call(auction=7, term=raft.term, at=team.now, commit_index=0, lots=('T1',))
    before = len(team[name].asked_for(Send))
    letters = [encode_message(sign_of_life), encode_message(call)]
    team.step(name, EnvelopeReceived(team.leader, 1, 1, *pack(letters)))
    assert any('auction.bids' in one.kind for one in team[name].asked_for(Send)[before:])
