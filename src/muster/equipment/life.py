# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices a controller whose program has stopped, while its server gives the last values."""

from __future__ import annotations

import math
from dataclasses import replace

from muster.core.stations import ALIVE
from muster.equipment.device import Reading


class LifeWatch:
    """Follows the life counter in the readings of one link."""

    def __init__(self) -> None:
        self._value: object = None
        self._read_at = self._since = -math.inf
        self._has_changed = False

    def judge(self, reading: Reading, now: float) -> Reading | None:
        """Return what is to be reported, or None while it is too early to tell."""
        if (life := reading.life) is None:
            return reading
        if now - self._read_at > 2 * life.within_s:  # A change may be from long ago.
            self._since, self._has_changed = now, False
        elif life.value != self._value:
            self._since, self._has_changed = now, True
        self._value, self._read_at = life.value, now
        if now - self._since > life.within_s:
            reason = f"{life.node} stands still; start the controller's program"
            return Reading('unknown', reason, values=reading.values)
        alive = replace(reading, values=reading.values | {ALIVE: True})
        return alive if self._has_changed else None
