# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One member's link to the broker, with a record of all that it sends."""

from types import SimpleNamespace

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.extensions.vehicles.rules.link import Link

from .values import record

VEHICLES = {'cart': VehicleConfig('cart'), 'watched': VehicleConfig('watched', is_commanded=False)}


class Member:
    """Of the team `a`, `b` and `c`, in term 5. It serves as its link's outbox and replica."""

    def __init__(self, name='a', leader='a', is_up=True):
        self.leader, self.raft, self.now = leader, SimpleNamespace(term=5), 0.0
        self.ledger = SimpleNamespace(vehicles={'cart': record()}, is_of_units=False)
        self.sent, self.published = [], []
        self.link = Link(name, 'abc', VEHICLES, self, 1)
        if is_up:
            self.link.linked(True)

    def send(self, to, message):
        self.sent.append((to, message))

    def tell_vehicle(self, effect):
        self.published.append((self.now, effect.command))

    def times_of(self, kind):
        return [now for now, x in self.published if getattr(x, 'type', 'order') == kind]

    def tick(self, times):
        for self.now in times:
            self.link.tick(self, self.now)
