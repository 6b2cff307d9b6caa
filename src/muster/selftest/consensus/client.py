# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client of the group: it changes and reads a few keys, one request at a time, through whichever
member it sits at, and writes down what it asked, when, and what it was answered.

It knows three ends of a request, as every client should: done, definitely not done, and unknown.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from muster.selftest.consensus.key_values import (
    Append,
    Command,
    CompareAndSet,
    Read,
    RegisterAnswer,
    RegisterRequest,
    Write,
    encode_command,
    value_after,
)
from muster.selftest.consensus.member import GroupSurroundings

KEYS = ('x', 'y', 'z')
ANSWER_S = (0.2, 0.8)
"""How long a client waits for an answer before it asks again."""
PAUSE_S = 0.06
"""Mean time between an answer and the next request."""
RETRY_S = 0.05
ATTEMPTS = 4
"""Before it gives up."""
LONGEST = 200
"""A text that has become longer is written anew."""


class Answered(NamedTuple):
    """A command with its answer, and how far the log was committed at its start and its end."""

    command: Command
    answer: RegisterAnswer
    asked_at: int
    answered_at: int


class Client:
    """One client.

    Parameters
    ----------
    until_s : virtual time after which it only reads each key once more.
    """

    def __init__(
        self, name: str, rng: random.Random, shared: GroupSurroundings, until_s: float
    ) -> None:
        self.answered: list[Answered] = []
        self.refused: set[Command] = set()
        """The commands that no member has tried."""
        self.ends: Counter[str] = Counter()
        """How requests have ended."""
        self.is_finished = False
        self._name = name
        self._rng = rng
        self._shared = shared
        self._until_s = until_s
        self._names = list(shared.members)
        self._seat = rng.choice(self._names)
        self._asked = 0
        self._attempts = 0
        self._waits_for = 0
        """Counts what it waits for, so that a time-out of something else is ignored."""
        self._command: Command | None = None
        """The one that awaits its answer."""
        self._asked_at = 0
        self._was_sent = False
        self._seen = dict.fromkeys(KEYS, '')
        self._is_finishing = False
        self._last_reads = list(KEYS)

    def start(self) -> None:
        self._sit_at(self._seat)
        self._shared.agenda.after(self._rng.uniform(0.0, 1.0), self._go_on)

    # What it is told by the member at which it sits

    def on_answer(self, command: Command, answer: RegisterAnswer) -> None:
        if command != self._command:
            return
        committed = self._shared.referee.agreement.committed_index
        self.answered.append(Answered(command, answer, self._asked_at, committed))
        self._seen[command.key] = value_after(str(answer), command.request)
        if self._is_finishing:
            self._last_reads.pop()
        self._end('read' if isinstance(command.request, Read) else 'done')

    # What it does

    def _go_on(self) -> None:
        """Ask for something new."""
        self._is_finishing = self._shared.agenda.now >= self._until_s
        if self._is_finishing:
            self.is_finished = not self._last_reads
            if self._last_reads:
                self._begin(self._last_reads[-1], Read())
        else:
            key = self._rng.choice(KEYS)
            self._begin(key, self._draw(key))

    def _draw(self, key: str) -> RegisterRequest:
        rng = self._rng
        text = f'{self._name}{self._asked}.'
        if len(self._seen[key]) > LONGEST:
            return Write(text)
        expected = self._seen[rng.choice(KEYS) if rng.random() < 0.1 else key]
        return rng.choices(
            (Read(), Write(text), CompareAndSet(expected, text), Append(text)), (4, 1, 2, 3)
        )[0]

    def _begin(self, key: str, request: RegisterRequest) -> None:
        self._asked += 1
        self._command = Command(self._name, self._asked, key, request)
        self._attempts, self._was_sent = 0, False
        self._asked_at = self._shared.referee.agreement.committed_index
        self._attempt(self._command)

    def _attempt(self, command: Command) -> None:
        """Ask once, for the first time or again."""
        self._attempts += 1
        waits_for = self._wait(self._rng.uniform(*ANSWER_S), partial(self._on_silence, command))
        # A refusal may come at once, or much later; then the request may have gone out elsewhere.
        refused = partial(self._on_refusal, command, waits_for, self._was_sent)
        if self._was_sent:
            self._shared.bites['commands proposed again'] += 1
        self._was_sent = True
        if not self._shared.members[self._seat].propose(encode_command(command), refused):
            refused()

    def _on_refusal(self, command: Command, waits_for: int, was_sent: bool) -> None:
        """The member did not even try."""
        if waits_for == self._waits_for:
            self._was_sent = was_sent
            self._wait(RETRY_S, partial(self._on_silence, command))

    def _on_silence(self, command: Command) -> None:
        """Ask again, perhaps somebody else, or give up."""
        if self._rng.random() < 0.6:
            self._sit_at(self._rng.choice(self._seats()))
        if self._attempts < ATTEMPTS or self._is_finishing:
            self._attempt(command)
        elif not self._was_sent:
            self.refused.add(command)
            self._end('not sent')
        elif isinstance(command.request, Read):
            self._end('read given up')
        else:
            self._end('unknown')

    def _end(self, how: str) -> None:
        self.ends[how] += 1
        self._command = None
        self._wait(self._rng.expovariate(1 / PAUSE_S), self._go_on)

    # Where it sits, and when it acts

    def _sit_at(self, seat: str) -> None:
        guests = self._shared.members[self._seat].guests
        if self in guests:
            guests.remove(self)
        self._seat = seat
        self._shared.members[seat].guests.append(self)

    def _seats(self) -> list[str]:
        """Where it might ask. In the end it is told who leads: of a group that has become small,
        most others are no members any more, and have no answers."""
        members = self._shared.members
        leading = [name for name, one in members.items() if one.node and one.node.is_leader]
        return leading if leading and self._is_finishing else self._names

    def _wait(self, delay_s: float, action: Callable[[], None]) -> int:
        """Do something in a while, unless something else is waited for by then."""
        self._waits_for += 1
        waits_for = self._waits_for
        self._shared.agenda.after(
            delay_s, lambda: action() if waits_for == self._waits_for else None
        )
        return waits_for
