# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Links that lose frames, and so most of the long messages; and links whose answers are late."""

from __future__ import annotations

import random

import pytest

from muster.core.raft import Append, AppendReply, SnapshotChunk

from .group import Group, Parcel, led

FRAME_BYTES = 1400


def size_of(parcel: Parcel) -> int:
    match parcel.message:
        case Append(entries=entries):
            return sum(len(entry.data) for entry in entries)
        case SnapshotChunk(data=data):
            return len(data)
    return 0


def lagging(is_compacted: bool) -> Group:
    """c lacks 400 kB."""
    group = led('abc')
    group.cut('ab', 'c')
    group.propose('a', *(b'%01000d' % number for number in range(400)))
    group.run(0.2)
    if is_compacted:
        group.compact('a')
    group.heal()
    return group


@pytest.mark.parametrize('is_compacted', [False, True], ids=['entries', 'snapshot'])
def test_a_follower_catches_up_while_a_tenth_of_the_frames_is_lost(breadth, is_compacted) -> None:
    for seed in range(breadth(3, soak=100)):
        group, rng, lost = lagging(is_compacted), random.Random(seed), []

        def loses(parcel: Parcel, rng=rng, lost=lost) -> bool:
            frames = 1 + size_of(parcel) // FRAME_BYTES
            is_lost = 'c' in (parcel.sender, parcel.recipient) and rng.random() > 0.9**frames
            lost += [parcel] * is_lost
            return is_lost

        group.loses = loses
        group.run(5.0)
        assert any(map(size_of, lost)), seed
        assert group.data('c') == group.data('a'), seed


def test_messages_grow_again_when_the_losses_end() -> None:
    group = lagging(is_compacted=True)
    group.loses = lambda parcel: size_of(parcel) > FRAME_BYTES
    group.run(2.0)
    assert size_of(next(one for one in reversed(group.sent) if size_of(one))) < 2 * FRAME_BYTES
    group.loses = lambda parcel: False
    group.run(0.5)
    group.sent.clear()
    group.propose('a', *[b'x' * 1000] * 600)
    group.settle()
    assert max(size_of(one) for one in group.sent if one.recipient == 'c') > 40_000


def test_a_leader_whose_answers_are_all_late_leads_on_without_a_lease() -> None:
    group = led('abc')
    term, patience_s = group['a'].term, group['a'].config.election_max_s
    group.holds = lambda parcel: isinstance(parcel.message, AppendReply)
    group.run(0.8 * patience_s)
    for _ in range(5):
        for follower in 'bc':
            oldest = next(one for one in group.mail if one.sender == follower)
            group.mail.remove(oldest)
            group.deliver(oldest)
        group.run(0.8 * patience_s)
    assert (group.leaders, group['a'].term) == (['a'], term)
    assert not group['a'].has_lease(group.time('a'))
    group.run(patience_s)
    assert group['a'].stepped_down_because == 'no quorum answers'


@pytest.mark.parametrize('is_compacted', [False, True], ids=['entries', 'snapshot'])
def test_keep_alives_hold_off_an_election_but_give_no_lease(is_compacted) -> None:
    group = lagging(is_compacted)
    term, before = group['a'].term, len(group.sent)
    for _ in range(20):
        group.now += 0.1
        group.tick('b', 'c')
        for peer, beat in group['a'].keep_alives():
            group.deliver(Parcel('a', peer, beat))
        group.settle()
    assert {one.sender for one in group.sent[before:]} == {'b', 'c'}
    assert all(isinstance(one.message, AppendReply) for one in group.sent[before:])
    assert not group['a'].has_lease(group.time('a'))
    group['a'].was_busy(2.0, group.time('a'))
    group.run(2.0)
    assert (group.leaders, group['a'].term) == (['a'], term)
    assert group.data('c') == group.data('a')
