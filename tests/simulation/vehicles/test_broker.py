# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The modelled broker behaves as MQTT does."""

from __future__ import annotations

import random
from collections import Counter

import pytest

from muster.extensions.vehicles.simulation.broker import Broker, Client
from muster.extensions.vehicles.vda5050.codec import Publication
from muster.simulation.agenda import Agenda

STATE, WILL = Publication('state', b'well'), Publication('connection', b'broken', True)


class Bench:
    """A vehicle, and a member that notes what it hears."""

    def __init__(self) -> None:
        self.agenda, self.heard = Agenda(), []
        self.broker = Broker(self.agenda, random.Random(1), Counter())
        self.broker.attach(Client('cart', lambda _: None, lambda _: None, (), WILL))
        self.join()
        self.heard.clear()

    def join(self) -> None:
        topics = ('state', 'connection', 'factsheet')
        note = self.heard.append
        self.broker.attach(Client('ann', note, lambda x: note(x.payload), topics))
        self.wait(1.0)

    def wait(self, seconds: float) -> None:
        self.agenda.run(self.agenda.now + seconds)


def test_a_connection_loses_and_delays_messages_but_keeps_their_order() -> None:
    bench = Bench()
    bench.broker.weather.append((0.2, 1.0))
    for update in range(100):
        bench.broker.publish('cart', Publication('state', bytes([update])))
    bench.wait(60.0)
    updates = [payload[0] for payload in bench.heard]
    assert updates == sorted(updates)
    assert 40 < len(updates) < 90


@pytest.mark.parametrize(('cut_s', 'heard'), [(3.0, STATE.payload), (20.0, WILL.payload)])
def test_a_short_cut_delays_and_a_long_one_ends_in_the_last_will(cut_s: float, heard) -> None:
    bench = Bench()
    bench.broker.cut('cart')
    bench.broker.publish('cart', STATE)
    bench.wait(cut_s)
    assert STATE.payload not in bench.heard
    bench.broker.mend('cart')
    bench.wait(5.0)
    assert bench.heard == [heard]


def test_retained_messages_last_until_the_broker_dies() -> None:
    bench = Bench()
    bench.broker.detach('ann')
    retained = Publication('connection', b'online', True), Publication('factsheet', b'size', True)
    for message in (*retained, STATE):
        bench.broker.publish('cart', message)
    bench.wait(1.0)
    bench.join()
    bench.broker.stop()
    bench.wait(5.0)
    bench.broker.start()
    bench.wait(5.0)
    assert bench.heard == [True, b'online', b'size', False, True]
