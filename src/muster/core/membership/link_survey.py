# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures loss and delay between the members of a squad, while an operator asks for it.

Each member sends numbered probes to all others. A gap in the numbers is a loss. A probe returns
the sending time of the newest probe of each peer, and how long it was held, so round trips are
measured on one clock and no probe needs an answer of its own.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass, field

import msgspec

from muster.core.types import RobotId

SHORTEST_PERIOD_S = 0.04
SQUAD_RATE_HZ = 500.0
"""Packets per second that the probes of a whole squad take at most."""


class Probe(msgspec.Struct, frozen=True, array_like=True):
    """From one member to all others. Times are [s] on steady clocks."""

    survey: str
    sender: RobotId
    number: int
    sent_at: float
    period_s: float
    heard: dict[RobotId, tuple[float, float]]
    """By peer: `sent_at` of its newest probe, and for how long that has been held."""


class LinkFigures(msgspec.Struct, frozen=True):
    """How one member has heard another."""

    sent: int = 0
    """Probes from the first to the last that arrived; 0 if none did."""
    lost: int = 0
    round_trip_s: float | None = None
    """The median; None if the peer has returned no probe."""
    slow_round_trip_s: float | None = None
    """The 95th percentile."""
    silence_s: float = 0.0
    """The longest wait for a probe beyond its period."""


class RosPlatform(msgspec.Struct, frozen=True):
    """The ROS 2 installation that a member runs on."""

    distribution: str
    middleware: str
    type_support: tuple[int, ...] = ()
    """The version of rosidl_typesupport_fastrtps_cpp; empty if it is unknown."""


class SurveyResult(msgspec.Struct, frozen=True):
    """What one member has measured so far."""

    survey: str
    member: RobotId
    links: dict[RobotId, LinkFigures]
    platform: RosPlatform | None = None
    """None from releases before 0.5."""


@dataclass
class _Heard:
    newest: Probe
    at: float
    numbers: set[int] = field(default_factory=set)
    round_trips: list[float] = field(default_factory=list)
    silence_s: float = 0.0
    is_returned: bool = False


class LinkSurvey:
    """One member's part in one survey."""

    def __init__(self, survey: str, me: RobotId, peers: Collection[RobotId]) -> None:
        self.name = survey
        self._me, self._peers = me, peers
        self._period_s = max(SHORTEST_PERIOD_S, len(peers) * (len(peers) + 1) / SQUAD_RATE_HZ)
        self._heard: dict[RobotId, _Heard] = {}
        self._number = 0
        self._due = -math.inf

    def probe(self, now: float) -> Probe | None:
        """The probe to send, if one is due."""
        if now < self._due:
            return None
        self._due = max(self._due + self._period_s, now + self._period_s / 2)
        self._number += 1
        fresh = {peer: one for peer, one in self._heard.items() if not one.is_returned}
        for one in fresh.values():
            one.is_returned = True
        heard = {peer: (one.newest.sent_at, now - one.at) for peer, one in fresh.items()}
        return Probe(self.name, self._me, self._number, now, self._period_s, heard)

    def heard(self, probe: Probe, now: float) -> None:
        """Count a probe. Those of strangers and of other surveys are ignored."""
        if probe.survey != self.name or probe.sender not in self._peers:
            return
        link = self._heard.setdefault(probe.sender, _Heard(probe, now))
        link.silence_s = max(link.silence_s, now - link.at - probe.period_s)
        link.newest, link.at, link.is_returned = probe, now, False
        link.numbers.add(probe.number)
        if self._me in probe.heard:
            sent_at, held_s = probe.heard[self._me]
            link.round_trips.append(max(now - sent_at - held_s, 0.0))

    def result(self, now: float, platform: RosPlatform | None = None) -> SurveyResult:
        """The figures so far. A silence that still lasts counts too."""
        links = dict.fromkeys(self._peers, LinkFigures())
        for peer, link in self._heard.items():
            sent, trips = max(link.numbers) - min(link.numbers) + 1, sorted(link.round_trips)
            usual, slow = (trips[int(len(trips) * at)] if trips else None for at in (0.5, 0.95))
            silence_s = max(link.silence_s, now - link.at - link.newest.period_s)
            links[peer] = LinkFigures(sent, sent - len(link.numbers), usual, slow, silence_s)
        return SurveyResult(self.name, self._me, links, platform)
