# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Raises an alert while the writes to a robot's log are slow."""

from __future__ import annotations

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.raft.durability import Durability

SLOW_S = 0.25
"""[s] beyond which a write is slow."""
RAISE_S = 3.0
"""[s] of waiting for slow writes, with no quick one between, after which the alert is raised."""
CLEAR_S = 30.0
"""[s] without a slow write after which it ends."""


class DiskAlert:
    """Watches only the log of the robot's squad, because all its logs are on one disk."""

    def __init__(self, durability: Durability, outbox: Outbox, now: float) -> None:
        self._durability = durability
        self._outbox = outbox
        self._is_active = False
        self._waited_s = 0.0
        self._slow_at = self._ticked_at = now

    def tick(self, now: float) -> None:
        """Raise or clear the alert."""
        # A long step means that the process was frozen, which is not the disk's fault.
        step_s, self._ticked_at = min(now - self._ticked_at, SLOW_S), now
        if (delay_s := self._durability.delay_s(now)) <= SLOW_S:
            self._waited_s = 0.0
            if self._is_active and now - self._slow_at > CLEAR_S:
                self._is_active = False
                self._outbox.warn(Warn('slow_disk', False, 'its disk is fast again'))
        elif self._durability.pending_s(now):
            self._waited_s += step_s
            self._slow_at = now
            if self._waited_s >= RAISE_S and not self._is_active:
                self._is_active = True
                text = (
                    f'the disk of {self._outbox.robot} is slow: a write to its log has waited '
                    f'{delay_s:.1f} s; stop other programs that write to it, or replace it'
                )
                self._outbox.warn(Warn('slow_disk', True, text))
