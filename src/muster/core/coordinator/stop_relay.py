# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Passes emergency stops on between members, and has the team's leader commit them.

A member tells all its peers when its open stops change, and one peer after the other for as long
as any is open. A peer that knows of a release answers with it. Without a stop, nothing is sent.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.wire import decode_message
from muster.core.ledger.commands import SetStops
from muster.core.ledger.ledger import Ledger
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.table import NO_STOPS, Stops
from muster.core.types import RobotId

URGENT_S, ROUTINE_S = 0.2, 1.0
"""[s] between a member's repetitions before the ledger has its stops, and afterwards."""


def stoppable(config: CoordinatorConfig, *ledgers: Ledger) -> frozenset[RobotId]:
    """Return the robots and commanded vehicles that the team file and these ledgers name."""
    profiles = {**config.founders, config.me: config.profile}
    others: set[RobotId] = set()
    gone: set[RobotId] = set()
    for ledger in ledgers:
        others |= ledger.floor.keys() - ledger.vehicles.keys() - config.vehicles.keys()
        gone |= ledger.duty.left.keys() | ledger.former_members()
        if not ledger.is_of_units:
            is_whole_team = ledger.members and not config.levels
            profiles = {**({} if is_whole_team else profiles), **ledger.members}
    others |= {name for name, one in config.vehicles.items() if one.is_commanded}
    return frozenset({*others, *(k for k, one in profiles.items() if not one.is_witness)} - gone)


def _ever_known(config: CoordinatorConfig, *ledgers: Ledger) -> set[RobotId]:
    """Return the robots of the team file, and those that have left the team."""
    names = {name for name, profile in config.founders.items() if not profile.is_witness}
    return names.union(*(one.duty.left.keys() | one.former_members() for one in ledgers))


class StopRelay:
    """Connects one member's keeper to its peers and its ledgers."""

    def __init__(self, keeper: StopKeeper, peers: Callable[[], Collection[RobotId]]) -> None:
        self.outbox = Outbox(keeper.me)
        self._keeper, self._peers = keeper, peers
        self._told = NO_STOPS
        """The keeper's table at the last tick. Another one makes a tick due."""
        self._due = math.inf
        """Steady time of the next repetition."""
        self._rests_until = -math.inf
        """No stop is open, so only another table makes a tick necessary before then."""
        self._last_peer = keeper.me
        self._members_due = -math.inf
        self._answers: dict[RobotId, Stops] = {}

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        return self._due if self._keeper.known is self._told else -math.inf

    def is_resting(self, now: float) -> bool:
        """Whether a tick would do nothing."""
        return now < self._rests_until and self._keeper.known is self._told

    def heard(self, event: EnvelopeReceived, now: float) -> None:
        """Take a peer's table; ProtocolError if the envelope holds none."""
        table = decode_message(event.kind, event.payload)
        assert isinstance(table, Stops)
        self.outbox.talk.heard(((event.kind, event.payload),))
        self._keeper.learn(table, now)
        known = self._keeper.known
        if not table.open.keys().isdisjoint(known.ended.keys()):
            self._answers[event.sender] = table

    def tick(
        self, config: CoordinatorConfig, squad: Replica, top: Replica | None, now: float
    ) -> tuple[Effect, ...]:
        """Commit and pass on what is due. `top` may then have a proposal."""
        keeper, ledger = self._keeper, squad.ledger
        if top is not None and top.ledger.duty.number >= ledger.duty.number:
            ledger = top.ledger
        if now >= self._members_due:
            self._members_due = now + ROUTINE_S
            members = stoppable(config, squad.ledger, ledger)
            keeper.set_members(members, now, _ever_known(config, squad.ledger, ledger))
        committed = ledger.duty.stops or NO_STOPS
        if committed is not keeper.committed:
            keeper.learn(committed, now)
            keeper.committed, self._due = committed, -math.inf
        self._rests_until = -math.inf if keeper.known.open or committed.open else self._members_due
        if now < self.next_tick() and not self._answers:
            return ()
        known = keeper.known
        is_pending = known.open != committed.open
        if is_pending and top is not None and top.is_awake and top.is_settled:
            top.propose('stops', SetStops(known.summary(committed.open)))
        answers, self._answers = self._answers, {}
        if squad.is_awake:
            for peer in sorted({*answers, *self._recipients(known, squad, is_pending)}):
                asked = (*committed.open, *self._told.open, *answers.get(peer, NO_STOPS).open)
                self.outbox.send(peer, known.summary(asked))
        self._told = known
        self._due = now + (URGENT_S if is_pending else ROUTINE_S if known.open else math.inf)
        return self.outbox.drain(now)

    def _recipients(self, known: Stops, squad: Replica, is_pending: bool) -> list[RobotId]:
        peers = sorted(self._peers())
        if known.open != self._told.open:
            return peers
        if not (peers and (known.open or is_pending)):
            return []
        self._last_peer = next((one for one in peers if one > self._last_peer), peers[0])
        return [x for x in peers if x == self._last_peer or (is_pending and x == squad.leader)]
