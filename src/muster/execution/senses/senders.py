# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps apart the drivers that publish on one topic, so that none erases what another senses.

Each is watched by the rules of `muster.execution.senses.detector_watch`. A driver that restarts
has a new identity, so a newcomer takes the place of one that has fallen silent.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field

from muster.core.types import Pose2D
from muster.execution.senses.detector_watch import PERIOD_S, REPEATS_S, DetectorWatch


@dataclass
class Sender:
    """One driver."""

    began_at: float
    watch: DetectorWatch = field(default_factory=DetectorWatch)
    bodies: tuple[Pose2D, ...] = ()
    heard_at: float = -math.inf
    steady_since: float = math.inf
    is_successor: bool = False
    replaced: str = ''
    """The name of the driver whose place it has taken."""


class Senders:
    """Follows one topic. Times are those of the site."""

    def __init__(self) -> None:
        self._by_name: dict[str, Sender] = {}

    def __contains__(self, name: str) -> bool:
        return name in self._by_name

    @property
    def bodies(self) -> list[tuple[Pose2D, ...]]:
        """What each driver has last reported."""
        return [one.bodies for one in self._by_name.values()]

    @property
    def watches(self) -> list[DetectorWatch]:
        """Those of the drivers, if there are several. The topic's own watch does for one."""
        senders = self._by_name.values()
        return [one.watch for one in senders] if len(senders) > 1 else []

    def heard(self, name: str, now: float, is_named: bool) -> Sender:
        """Return the driver that has just sent a message. On a topic that `is_named` in the team
        file, one that has published steadily must go on."""
        senders = dict(self._by_name)  # Other threads read it.
        if name not in senders:  # One that was replaced, and goes on, is only slow.
            is_back = any(one.replaced == name for one in senders.values())
            senders[name] = Sender(now, is_successor=is_back)
        sender = senders[name]
        if now - sender.heard_at > PERIOD_S:
            sender.steady_since = now
        sender.heard_at = now
        sender.watch.is_expected |= is_named and now - sender.steady_since >= REPEATS_S
        for other, one in self._by_name.items():
            is_later = sender.began_at > max(one.began_at, one.heard_at - REPEATS_S / 2)
            if is_later and not sender.is_successor and now - one.heard_at > PERIOD_S:
                sender.is_successor, sender.replaced = True, other
                del senders[other]
        self._by_name = senders
        return sender

    def forget(self, now: float) -> None:
        """Drop the drivers that are silent while another publishes."""
        live = {k: x for k, x in self._by_name.items() if now - x.heard_at <= PERIOD_S}
        self._by_name = live or self._by_name
