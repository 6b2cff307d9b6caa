# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts what a robot has to say to a peer into as few envelopes as possible.

On a wireless network an envelope costs about the same whether it carries 20 bytes or 200: the
radio has to get hold of the channel each time. So everything for one peer that comes up in one
step leaves together, and what is in no hurry waits a little for something that leaves anyway.
Messages to one peer keep their order. Nothing waits longer than it was allowed to.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass, field

from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.talk import Talk
from muster.core.coordinator.base.wire import pack
from muster.core.types import GroupId, RobotId

MOST_BYTES = 1200
"""Of the messages in one envelope, unless a single one is longer: it fits one frame of a network,
so that a lost frame takes no more with it than it held."""


@dataclass
class _Pile:
    """What waits for one recipient."""

    letters: list[tuple[str, bytes]] = field(default_factory=list)
    leaves_at: float = math.inf


class Post:
    """Letters in, envelopes out."""

    def __init__(self, talk: Talk, group: GroupId = '') -> None:
        self._group = group
        self._talk = talk
        self._piles: dict[RobotId, _Pile] = {}
        self._patience_s: dict[RobotId, float] = {}
        """Of the newest letters, whose wait has not begun."""
        self._due = math.inf

    def add(self, recipient: RobotId, kind: str, payload: bytes, patience_s: float) -> None:
        """Take a letter that may wait so long, counted from the next `collect`."""
        pile = self._piles.get(recipient)
        if pile is None:
            pile = self._piles[recipient] = _Pile()
        pile.letters.append((kind, payload))
        if patience_s < self._patience_s.get(recipient, math.inf):
            self._patience_s[recipient] = patience_s
        self._talk.sent(kind, len(payload))

    def collect(self, now: float) -> list[Send]:
        """Envelopes that must leave now."""
        if not self._patience_s and now < self._due:
            return []
        sends: list[Send] = []
        self._due = math.inf
        for recipient, pile in list(self._piles.items()):
            if recipient in self._patience_s:
                pile.leaves_at = min(pile.leaves_at, now + self._patience_s.pop(recipient))
            if pile.leaves_at <= now:
                for letters in _in_envelopes(self._piles.pop(recipient).letters):
                    sends.append(Send(recipient, *pack(letters), self._group))
            elif pile.leaves_at < self._due:
                self._due = pile.leaves_at
        return sends

    def discard(self) -> None:
        """Send nothing of what waits."""
        self._piles.clear()
        self._patience_s.clear()
        self._due = math.inf

    def next_due(self) -> float:
        """Steady time at which `collect` is next needed."""
        return self._due


def _in_envelopes(letters: list[tuple[str, bytes]]) -> Iterator[list[tuple[str, bytes]]]:
    together: list[tuple[str, bytes]] = []
    size = 0
    for letter in letters:
        if together and size + len(letter[1]) > MOST_BYTES:
            yield together
            together, size = [], 0
        together.append(letter)
        size += len(letter[1])
    yield together
