# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files cross thin, lossy links in virtual time."""

import hashlib
import heapq
import itertools
import random

import pytest

from muster.core.transfer.downloader import Download, Downloader
from muster.core.transfer.messages import PIECE_BYTES, Fetch, Query
from muster.core.transfer.uploader import Uploader

CONTENT = random.Random(0).randbytes(24 * PIECE_BYTES + 1234)
SHA256 = hashlib.sha256(CONTENT).hexdigest()
INDEX = b''.join(
    hashlib.sha256(CONTENT[at : at + PIECE_BYTES]).digest()
    for at in range(0, len(CONTENT), PIECE_BYTES)
)


class Peer:
    def __init__(self, budget, content=b''):
        self.content, self.link_free_at = bytearray(content), 0.0
        self.uploader = Uploader(
            lambda _: len(self.content), lambda _, at, n: bytes(self.content[at : at + n]), budget
        )
        self.downloader = Downloader(budget)
        if not content:
            self.downloader.fetch(Download(SHA256, len(CONTENT), INDEX), 0.0)


def spread(peers, link, loss=0.0, dies=('', 0.0)):
    """[s] until all have the file, and the longest wait for a link."""
    rng, order, flying, now, worst_s = random.Random(1), itertools.count(), [], 0.0, 0.0

    def send(sender, messages):
        nonlocal worst_s
        for recipient, message in messages:
            peer = peers[sender]
            worst_s = max(worst_s, peer.link_free_at - now)
            size = 100 + len(getattr(message, 'data', b''))
            peer.link_free_at = max(peer.link_free_at, now) + size / link
            for name in [recipient] if recipient else peers:
                if name != sender and rng.random() >= loss:
                    due = peer.link_free_at + 0.002
                    heapq.heappush(flying, (due, next(order), sender, name, message))

    while any(len(one.content) < len(CONTENT) for one in peers.values()):
        now += 0.005
        assert now < 600.0
        if now > dies[1]:
            peers.pop(dies[0], None)
        while flying and flying[0][0] <= now:
            _, _, sender, name, message = heapq.heappop(flying)
            if name not in peers:
                continue
            if isinstance(message, Query | Fetch):
                send(name, peers[name].uploader.heard(sender, message, now))
            else:
                peers[name].content += b''.join(peers[name].downloader.heard(sender, message, now))
        for name, peer in peers.items():
            send(name, peer.downloader.tick(now))
    assert all(one.content == CONTENT for one in peers.values())
    return now, worst_s


def team(budget):
    return {'seed': Peer(budget, CONTENT), **{name: Peer(budget) for name in 'abcde'}}


def test_five_robots_get_a_file_over_all_links_at_once_without_filling_their_queues():
    peers, link = team(budget=1e7), 250_000
    took_s, worst_s = spread(peers, link)
    assert took_s < 1.5 * len(CONTENT) / link
    assert worst_s < 0.15
    assert peers['seed'].uploader.sent_bytes < 1.1 * len(CONTENT)


def test_the_budget_holds_on_a_fast_link():
    assert spread(team(budget=500_000), link=1e8)[0] > 0.95 * len(CONTENT) / 500_000


@pytest.mark.parametrize('victim', 'ab')
def test_it_arrives_through_loss_and_the_death_of_a_relay(victim):
    peers = team(budget=1e6)
    spread(peers, link=1e6, loss=0.05, dies=(victim, 4.0))
    assert victim not in peers
