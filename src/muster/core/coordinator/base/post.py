# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts what a robot has to say to a peer into as few envelopes as possible.

On a wireless network an envelope costs about the same whether it carries 20 bytes or 200: the
radio has to get hold of the channel each time. So everything for one peer that comes up in one
step leaves together, and what is in no hurry waits a little for something that leaves anyway.
Messages to one peer keep their order. Nothing waits longer than it was allowed to.

- If several of a follower's replies to Raft heartbeats are waiting, only the newest is sent.
- Log entries are sent by unicast: Wi-Fi multicast is slow and is not retransmitted.
- Messages of 400 bytes or more are compressed with zlib; there is no delta encoding: Any message
  can be lost without affecting the next.
- Periodic messages slow down up to four times when round trips grow; votes, bids and awards do
  not: Latency rises before a congested network drops packets.
"""

from __future__ import annotations

import math
from collections.abc import Iterator

from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.talk import Talk
from muster.core.coordinator.base.wire import Letter, pack
from muster.core.types import GroupId, RobotId

MOST_BYTES = 1200
"""Of the messages in one envelope, unless a single one is longer: it fits one frame of a network,
so that a lost frame takes no more with it than it held."""


class Post:
    """Letters in, envelopes out."""

    def __init__(self, talk: Talk, group: GroupId = '') -> None:
        self._group = group
        self._talk = talk
        self._letters: dict[RobotId, list[Letter]] = {}
        self._leaves_at: dict[RobotId, float] = {}
        """Of piles that wait."""
        self._patience_s: dict[RobotId, float] = {}
        """Of the newest letters, whose wait has not begun."""
        self.due = math.inf
        """Steady time at which `collect` is next needed; -inf when a letter has been added."""

    def add(self, recipient: RobotId, letter: Letter, patience_s: float) -> None:
        """Take a letter that may wait so long, counted from the next `collect`."""
        self._letters.setdefault(recipient, []).append(letter)
        if patience_s < self._patience_s.get(recipient, math.inf):
            self._patience_s[recipient] = patience_s
        self.due = -math.inf

    def exchange(self, recipient: RobotId, old: Letter, new: Letter) -> bool:
        """Put a letter in the place of another; False if that does not wait any more."""
        letters = self._letters.get(recipient)
        if letters is None or old not in letters:
            return False
        letters[letters.index(old)] = new
        return True

    def collect(self, now: float) -> list[Send]:
        """Envelopes that must leave now."""
        sends: list[Send] = []
        self.due = math.inf
        for recipient in tuple(self._letters):
            leaves_at = self._leaves_at.pop(recipient, math.inf)
            latest = now + self._patience_s.pop(recipient, math.inf)
            if latest < leaves_at:
                leaves_at = latest
            if leaves_at > now:
                self._leaves_at[recipient] = leaves_at
                if leaves_at < self.due:
                    self.due = leaves_at
                continue
            letters = self._letters.pop(recipient)
            if self._talk.sent(letters) <= MOST_BYTES:
                sends.append(Send(recipient, *pack(letters), self._group))
            else:
                for together in _in_envelopes(letters):
                    sends.append(Send(recipient, *pack(together), self._group))
        return sends

    def discard(self) -> None:
        """Send nothing of what waits."""
        self._letters.clear()
        self._leaves_at.clear()
        self._patience_s.clear()
        self.due = math.inf


def _in_envelopes(letters: list[Letter]) -> Iterator[list[Letter]]:
    together: list[Letter] = []
    size = 0
    for letter in letters:
        if together and size + len(letter[1]) > MOST_BYTES:
            yield together
            together, size = [], 0
        together.append(letter)
        size += len(letter[1])
    yield together
