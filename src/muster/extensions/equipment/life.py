# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices a controller whose program has stopped, while its server gives the last values."""

from __future__ import annotations

import math
from dataclasses import replace

from muster.core.stations import ALIVE
from muster.extensions.equipment.device import Reading

REWRITES, CYCLE_S = 5, 3.0
"""A controller writes its count in every cycle if the count gets so many new stamps in a row, each
within so long [s] of the last."""


class LifeWatch:
    """Follows the life counter in the readings of one link, or else the stamps of the count."""

    def __init__(self) -> None:
        self._value: object = None
        self._read_at = self._since = -math.inf
        self._has_changed = False
        self._written_at: object = None
        self._rewrites, self._rewritten_at = 0, -math.inf

    def judge(self, reading: Reading, now: float) -> Reading | None:
        """Return what is to be reported, or None while it is too early to tell."""
        if (life := reading.life) is None:
            is_in_doubt = self._has_stalled(reading, now) or reading.senses_every_drop
            return (
                replace(reading, values=reading.values | {ALIVE: False})
                if is_in_doubt
                else reading
            )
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

    def _has_stalled(self, reading: Reading, now: float) -> bool:
        """A controller that used to write its count in every cycle has not written it again."""
        if reading.written_at in (None, self._written_at):
            return self._rewrites >= REWRITES
        self._rewrites = self._rewrites + 1 if now - self._rewritten_at <= CYCLE_S else 0
        self._written_at, self._rewritten_at = reading.written_at, now
        return False
