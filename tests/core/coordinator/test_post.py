# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What leaves together, when, and how it is counted."""

from __future__ import annotations

import math

import pytest

from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.post import MOST_BYTES, Post
from muster.core.coordinator.base.talk import Talk
from muster.core.coordinator.base.wire import decode_message, encode_message, pack, unpack
from muster.core.membership.messages import Grant
from muster.core.raft import Append
from muster.core.raft.messages import AppendReply
from muster.core.types import ProtocolError

from .team import team_at_work

GRANT = Grant(term=3, heard_at=1.5, lease_s=3.0, commit_index=7)
REPLY = AppendReply(term=3, round=8, is_accepted=True, match_index=7)


def kinds(sends: tuple[Send, ...]) -> list[tuple[str, str]]:
    return [(one.recipient, one.kind) for one in sends]


def test_what_can_wait_leaves_with_what_cannot() -> None:
    outbox = Outbox('r1')
    outbox.send('r2', GRANT, patience_s=0.1)
    assert outbox.drain(5.0) == ()
    assert outbox.next_due() == pytest.approx(5.1)
    outbox.send('r3', REPLY)
    outbox.send('r2', REPLY)
    sends = outbox.drain(5.05)
    assert kinds(sends) == [('r2', 'team.grant+raft.append_reply'), ('r3', 'raft.append_reply')]
    assert unpack(sends[0].kind, sends[0].payload) == (
        encode_message(GRANT),
        encode_message(REPLY),
    )
    assert outbox.next_due() == math.inf


def test_nothing_waits_longer_than_it_may() -> None:
    outbox = Outbox('r1')
    outbox.send('r2', GRANT, patience_s=0.1)
    outbox.drain(5.0)
    outbox.send('r2', GRANT, patience_s=0.1)
    assert outbox.drain(5.09) == ()
    assert kinds(outbox.drain(5.1)) == [('r2', 'team.grant+team.grant')]


def test_envelopes_do_not_grow_beyond_what_the_transport_likes() -> None:
    post = Post(Talk())
    sizes = (MOST_BYTES // 2, MOST_BYTES // 2, 1, 2 * MOST_BYTES, 5)
    for size in sizes:
        post.add('r2', ('raft.append', bytes(size)), 0.0)
    envelopes = [unpack(one.kind, one.payload) for one in post.collect(0.0)]
    assert [len(letters) for letters in envelopes] == [2, 1, 1, 1]
    assert [len(payload) for letters in envelopes for _, payload in letters] == list(sizes)


@pytest.mark.parametrize('payload', [b'', b'\xff', pack([encode_message(GRANT)] * 3)[1]])
def test_an_envelope_whose_kinds_and_payloads_do_not_fit_is_refused(payload: bytes) -> None:
    with pytest.raises(ProtocolError, match=r'team\.grant'):
        unpack('team.grant+team.grant', payload)


def test_both_ends_count_the_same() -> None:
    team = team_at_work(3)
    leader, *followers = team.leader, *team.others(team.leader)
    team.run(2.0)
    views = {
        name: {one.kind: one for one in robot.machine.talk_views()}
        for name, robot in team.robots.items()
    }
    for kind in ('team.heartbeat', 'raft.append_reply'):
        told = [views[name][kind] for name in followers]
        heard = views[leader][kind]
        assert heard.received == sum(one.sent for one in told) > 0
        assert heard.received_bytes == sum(one.sent_bytes for one in told) > 0


def test_a_heartbeat_takes_the_newest_answer_to_the_leader_with_it() -> None:
    team = team_at_work(3)
    leader, name = team[team.leader], team.others(team.leader)[0]
    before = len(leader.asked_for(Send)), len(team[name].asked_for(Send))
    team.run(2.0)
    heard = [one for one in leader.asked_for(Send)[before[0] :] if one.recipient == name]
    envelopes = [one for one in team[name].asked_for(Send)[before[1] :] if one.recipient != name]
    assert sum(one.kind.count('raft.append') for one in heard) >= 15
    assert 9 <= len(envelopes) <= 11
    for envelope in envelopes:
        kinds = envelope.kind.split('+')
        assert kinds.count('raft.append_reply') == kinds.count('team.heartbeat') == 1
    assert team.now - leader.machine.replica.raft.answered_at(name) <= 0.35


def test_an_answer_to_an_older_sign_of_life_does_not_replace_a_newer_one() -> None:
    team = team_at_work(3)
    name = team.others(team.leader)[0]
    raft = team[name].machine.replica.raft
    before = len(team[name].asked_for(Send))
    for round in (10_001, 10_002, 10_000):
        append = Append(
            term=raft.term,
            prev_index=raft.log.last_index,
            prev_term=raft.log.last_term,
            commit_index=raft.commit_index,
            round=round,
        )
        team.step(name, EnvelopeReceived(team.leader, 1, 1, *encode_message(append)))
    team.now += 0.25
    team.tick(name)
    sent = team[name].asked_for(Send)[before:]
    letters = [letter for one in sent for letter in unpack(one.kind, one.payload)]
    answers = [decode_message(*one) for one in letters if one[0] == 'raft.append_reply']
    assert [one.round for one in answers] == [10_002, 10_000]


def test_what_a_commit_waits_for_does_not_wait() -> None:
    team = team_at_work(3)
    team.submit('q1')
    team.settle()
    assert team.reply('q1').accepted
