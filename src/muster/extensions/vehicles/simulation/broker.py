# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An MQTT broker in virtual time.

A connection keeps its messages in order, but two connections do not. A link that is cut holds its
messages, as TCP does: they arrive late if it is mended before the keep-alive ends the connection,
and never otherwise. Every fault counts what it did.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from functools import partial

from muster.core.types import RobotId
from muster.extensions.vehicles.vda5050.codec import Publication
from muster.simulation.agenda import Agenda
from muster.simulation.network import LATENCY_S

KEEP_ALIVE_S = 7.5
"""[s] after which both ends give up a connection that is cut."""
RECONNECT_S = 1.0


@dataclass(eq=False)
class _Session:
    """One connection of a client."""

    is_open: bool = True
    busy_until: dict[bool, float] = field(default_factory=lambda: {True: 0.0, False: 0.0})
    """When the last message arrives, by whether it goes to the broker."""
    held: list[Callable[[], None]] = field(default_factory=list)


@dataclass(eq=False)
class Client:
    """A vehicle or a member."""

    name: RobotId
    on_link: Callable[[bool], None]
    on_message: Callable[[Publication], None]
    topics: Collection[str]
    will: Publication | None = None
    session: _Session | None = None


class Broker:
    """Carries the messages between the vehicles of a run and those who command or watch them."""

    def __init__(self, agenda: Agenda, rng: random.Random, bites: Counter[str]) -> None:
        self.weather: list[tuple[float, float]] = []
        """The share of messages of QoS 0 that is lost, and the mean of their extra delay [s]."""
        self._agenda = agenda
        self._rng = rng
        self._bites = bites
        self._clients: dict[RobotId, Client] = {}
        self._retained: dict[str, Publication] = {}
        self._outages = 0
        self._cuts: Counter[RobotId] = Counter()

    @property
    def is_up(self) -> bool:
        return not self._outages

    @property
    def is_calm(self) -> bool:
        """It runs, and no link is cut or disturbed."""
        return not (self._outages or self.weather or +self._cuts)

    def is_linked(self, name: RobotId) -> bool:
        """Whether messages get through between a client and the broker."""
        client = self._clients.get(name)
        return client is not None and client.session is not None and not self._cuts[name]

    def attach(self, client: Client) -> None:
        """Have a client connect, and reconnect whenever it loses the broker."""
        self._clients[client.name] = client
        self._agenda.after(self._rng.uniform(*LATENCY_S), partial(self._connect, client))

    def detach(self, name: RobotId) -> None:
        """A client's process has died. What it has sent may still arrive."""
        client = self._clients.pop(name, None)
        if client is not None and (session := client.session) is not None:
            if self._cuts[name]:
                self._close(client, session)
            else:
                self._carry(client, True, partial(self._close, client, session))
            client.session = None

    def publish(
        self,
        sender: RobotId,
        message: Publication,
        is_reliable: bool = False,
        on_arrival: Callable[[], None] = lambda: None,
    ) -> None:
        """Publish a message, with QoS 1 if it is reliable, and otherwise with QoS 0.

        Parameters
        ----------
        on_arrival : called if it reaches the broker.
        """

        def arrive() -> None:
            on_arrival()
            self._spread(message, is_reliable)

        if (client := self._clients.get(sender)) is not None:
            self._carry(client, True, arrive, may_be_lost=not is_reliable)

    # Faults

    def stop(self) -> None:
        """Kill the broker. It forgets its retained messages, and publishes no last will."""
        self._outages += 1
        self._retained.clear()
        for client in list(self._clients.values()):
            if client.session is not None:
                self._bites['connections lost with the broker'] += 1
                client.session.is_open = False
                self._lose(client)

    def start(self) -> None:
        self._outages -= 1

    def cut(self, name: RobotId) -> None:
        """Cut the link of one client."""
        self._cuts[name] += 1
        client = self._clients.get(name)
        if client is not None and (session := client.session) is not None:
            self._bites['links to the broker cut'] += 1
            self._agenda.after(KEEP_ALIVE_S, partial(self._time_out, client, session))

    def mend(self, name: RobotId) -> None:
        self._cuts[name] -= 1
        client = self._clients.get(name)
        if not self._cuts[name] and client is not None and client.session is not None:
            held, client.session.held = client.session.held, []
            self._bites['broker messages held up by a cut'] += len(held)
            for arrive in held:
                arrive()

    # Connections

    def _connect(self, client: Client) -> None:
        if self._clients.get(client.name) is not client:
            return
        if self._outages or self._cuts[client.name]:
            self._agenda.after(RECONNECT_S, partial(self._connect, client))
            return
        client.session = _Session()
        client.on_link(True)
        for message in (x for x in self._retained.values() if x.topic in client.topics):
            self._carry(client, False, partial(client.on_message, message))

    def _time_out(self, client: Client, session: _Session) -> None:
        if client.session is session and self._cuts[client.name]:
            self._bites['connections to the broker timed out'] += 1
            self._close(client, session)
            self._lose(client)

    def _close(self, client: Client, session: _Session) -> None:
        session.is_open = False
        if client.will is not None and self.is_up:
            self._bites['last wills'] += 1
            self._spread(client.will, is_reliable=True)

    def _lose(self, client: Client) -> None:
        client.session = None
        client.on_link(False)
        self._agenda.after(RECONNECT_S, partial(self._connect, client))

    def _spread(self, message: Publication, is_reliable: bool) -> None:
        if message.is_retained:
            self._retained[message.topic] = message
        fresh = message._replace(is_retained=False)
        for client in self._clients.values():
            if message.topic in client.topics:
                self._carry(client, False, partial(client.on_message, fresh), not is_reliable)

    def _carry(
        self, client: Client, is_inbound: bool, act: Callable[[], None], may_be_lost: bool = False
    ) -> None:
        """Take one message over a client's connection, if it has one."""
        session = client.session
        if session is None:
            return
        delay = self._rng.uniform(*LATENCY_S)
        for loss, delay_s in self.weather:
            if may_be_lost and self._rng.random() < loss:
                self._bites['broker messages lost'] += 1
                return
            if delay_s:
                delay += self._rng.expovariate(1.0 / delay_s)
                self._bites['broker messages delayed'] += 1

        def arrive() -> None:
            if not (session.is_open and self.is_up and (is_inbound or client.session is session)):
                return
            if self._cuts[client.name]:
                session.held.append(arrive)
            else:
                act()

        at = max(session.busy_until[is_inbound], self._agenda.now + delay)
        session.busy_until[is_inbound] = at
        self._agenda.at(at, arrive)
