# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that belongs to no group and asks to be admitted to one, of which it knows a member.

It says nothing but that it wants to join, and promises nothing. Once it is admitted, `beginning`
holds the first records of its log: the driver writes them, and starts a `Coordinator` on them,
which is a member like any other from then on.
"""

from __future__ import annotations

import itertools
import math
import random
from collections.abc import Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Warn
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import begin_as_admitted
from muster.core.coordinator.base.wire import decode_message, unpack
from muster.core.coordinator.peers.terms import terms_of
from muster.core.membership.admission import JoinAnswered, JoinAsked
from muster.core.types import Instant, RobotId

ASK_S = 0.5
"""Between applications."""
PATIENCE_S = 3.0
"""Without an answer for this long, operators are told, and the next contact is asked."""


class Applicant:
    """Lives from the start of a process until it is admitted.

    Parameters
    ----------
    config : of the robot; nobody else need be in it.
    contacts : robots of the group, one at least; they are asked in turn until one answers.
    lives, turns : that the robot has had, and knows of, in another squad.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        contacts: Sequence[RobotId],
        rng: random.Random,
        now: Instant,
        lives: int = 0,
        turns: int = 0,
    ) -> None:
        self.beginning: tuple[bytes, ...] = ()
        """The first records of the log; empty until the robot is admitted."""
        self._contacts = itertools.cycle(contacts)
        self._asked = next(self._contacts)
        self._application = JoinAsked(
            ticket=f'{rng.getrandbits(64):016x}',
            profile=config.profile,
            terms=terms_of(config),
            lives=lives,
            turns=turns,
            features=config.features,
        )
        self._outbox = Outbox(config.me)
        self._answered_at = now.steady
        self._due = -math.inf
        self._trouble = ''

    def step(self, event: EnvelopeReceived, now: Instant) -> tuple[Effect, ...]:
        """Take an envelope; only answers to this application mean anything.

        Raises
        ------
        ProtocolError
            nobody sends such a thing.
        """
        for letter in unpack(event.kind, event.payload):
            message = decode_message(*letter)
            if isinstance(message, JoinAnswered) and message.ticket == self._application.ticket:
                self._heed(message, now)
        return self.tick(now)

    def _heed(self, answer: JoinAnswered, now: Instant) -> None:
        self._answered_at = now.steady
        if answer.admission is not None:
            self.beginning = begin_as_admitted(answer.admission)
            self._complain('')
        elif answer.leader not in ('', self._asked) and not answer.reason:
            self._asked = answer.leader
            self._due = -math.inf
        else:
            self._complain(answer.reason)
            self._asked = answer.leader or next(self._contacts)

    def tick(self, now: Instant) -> tuple[Effect, ...]:
        """Let time pass."""
        if not self.beginning and now.steady >= self._due:
            self._due = now.steady + ASK_S
            if now.steady - self._answered_at > PATIENCE_S:
                self._answered_at = now.steady
                self._complain(
                    f'{self._asked} does not answer: is it running, and has it the same team name '
                    'and keys?'
                )
                self._asked = next(self._contacts)
            self._outbox.send(self._asked, self._application)
        return self._outbox.drain(now.steady)

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        return math.inf if self.beginning else self._due

    def _complain(self, trouble: str) -> None:
        if trouble != self._trouble:
            self._trouble = trouble
            text = f'the robot waits to join: {trouble}' if trouble else 'admitted'
            self._outbox.warn(Warn('not_admitted', bool(trouble), text))
