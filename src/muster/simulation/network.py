# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A network that delays, loses, doubles and reorders messages, and can be cut.

Every fault counts what it did to messages, so that a run can tell whether its faults have bitten.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable

from muster.core.types import RobotId
from muster.runtime.faults.links import TRANSPORT_BYTES
from muster.simulation.agenda import Agenda
from muster.simulation.faults import BadWeather, DeafLink, Partition, ThinNetwork

LATENCY_S = (0.0005, 0.004)
"""In good weather."""


class Network:
    """Carries actions ("deliver this there") from robot to robot."""

    def __init__(self, agenda: Agenda, rng: random.Random, bites: Counter[str]) -> None:
        self._agenda = agenda
        self._rng = rng
        self._bites = bites
        self.partitions: list[Partition] = []
        self.deaf_links: list[DeafLink] = []
        self.weather: list[BadWeather] = []
        self.thin: list[ThinNetwork] = []
        self.out_of_reach: list[Callable[[RobotId, RobotId], bool]] = []
        """Each says whether two robots cannot hear each other where they are now."""
        self.offline: dict[RobotId, float] = {}
        """The robots that have no radio at all, and since when."""
        self._late_until = 0.0
        self._free_at: dict[ThinNetwork, float] = {}

    @property
    def is_calm(self) -> bool:
        """No bad weather and no thin network, and nothing under way any more that they have
        delayed: an old heartbeat makes a dead robot look alive."""
        is_disturbed = self.weather or self.thin or self.out_of_reach
        return not is_disturbed and self._agenda.now >= self._late_until

    def carry(
        self,
        sender: RobotId,
        recipient: RobotId,
        deliver: Callable[[], None],
        size_bytes: int = 0,
    ) -> None:
        """Deliver once, twice or never, after some time."""
        can_be_cut = self.partitions or self.deaf_links or self.out_of_reach or self.offline
        if can_be_cut and self.is_cut(sender, recipient):
            return
        rng = self._rng
        delay = rng.uniform(*LATENCY_S)
        for channel in self.thin:
            if channel.robots and not {sender, recipient} & {*channel.robots}:
                continue
            waits_s = max(0.0, self._free_at.get(channel, 0.0) - self._agenda.now)
            if waits_s > channel.queue_s:
                self._bites['messages lost in a full queue'] += 1
                return
            airtime_s = (size_bytes + TRANSPORT_BYTES) / channel.bytes_per_s
            self._free_at[channel] = self._agenda.now + waits_s + airtime_s
            delay += waits_s + airtime_s
            self._bites['messages queued'] += 1
        for storm in self.weather:
            if storm.robots and not {sender, recipient} & {*storm.robots}:
                continue
            if rng.random() < storm.loss:
                self._bites['messages lost'] += 1
                return
            if storm.delay_s:
                delay += rng.expovariate(1.0 / storm.delay_s)
                self._bites['messages delayed'] += 1
            if rng.random() < storm.duplication:
                self._bites['messages doubled'] += 1
                self._deliver(delay + rng.uniform(0.0, 2.0), deliver)
        self._deliver(delay, deliver)

    def _deliver(self, delay: float, deliver: Callable[[], None]) -> None:
        if delay > LATENCY_S[1]:
            self._late_until = max(self._late_until, self._agenda.now + delay)
        self._agenda.at(self._agenda.now + delay, deliver)

    def is_cut(self, sender: RobotId, recipient: RobotId) -> bool:
        """Whether messages that way are lost now."""
        if how := self.cut_by(sender, recipient):
            self._bites[f'messages {how}'] += 1
        return bool(how)

    def cut_by(self, sender: RobotId, recipient: RobotId) -> str:
        """How a message that way would be lost now; empty if it would not."""
        if sender in self.offline or recipient in self.offline:
            return 'lost without radio'
        for partition in self.partitions:
            if _is_parted(partition, sender, recipient):
                kind = 'one way' if partition.is_one_way else 'by a partition'
                return f'cut {"around a bridge" if partition.bridges else kind}'
        for link in self.deaf_links:
            if (link.sender, link.listener) == (sender, recipient):
                return 'cut on a deaf link'
        for is_apart in self.out_of_reach:
            if is_apart(sender, recipient):
                return 'out of radio reach'
        return ''


def _is_parted(partition: Partition, sender: RobotId, recipient: RobotId) -> bool:
    is_inside = recipient in partition.side
    return (
        (sender in partition.side) != is_inside
        and (is_inside or not partition.is_one_way)
        and sender not in partition.bridges
        and recipient not in partition.bridges
    )
