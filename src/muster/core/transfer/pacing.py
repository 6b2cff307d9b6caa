# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a transfer within its budget, and out of the way of heartbeats."""

from __future__ import annotations

import math
from collections import deque

from muster.core.transfer.messages import MAX_SEGMENT_BYTES

TARGET_S = 0.04
"""[s] of queueing that a transfer may add to a link: well below any election timeout."""
MIN_SEGMENT_BYTES = 1024
MAX_WINDOW_BYTES = 5 * MAX_SEGMENT_BYTES
"""Below the default receive buffer of a Linux socket."""
BURST_S = 0.05
DRIFT = 1e-4
"""By which two clocks may run apart."""


class TokenBucket:
    """Admits `rate` [B/s] on average, and what accrues in `burst_s` at once."""

    def __init__(self, rate: float, burst_s: float = BURST_S) -> None:
        self.rate = rate
        self.free_at = -math.inf
        """[s] from when the next bytes are admitted."""
        self._burst_s = burst_s

    def take(self, size: int, now: float) -> bool:
        if now < self.free_at:
            return False
        self.spend(size, now)
        return True

    def spend(self, size: int, now: float) -> None:
        """Count what has passed without asking."""
        self.free_at = max(self.free_at, now - self._burst_s) + size / self.rate


class Window:
    """The bytes that may be in flight to one source.

    It shrinks when data take longer on their way, before the link drops anything (as LEDBAT does,
    RFC 6817). A round trip would also count the queue of what this robot sends on.
    """

    def __init__(self) -> None:
        self.size = 4.0 * MIN_SEGMENT_BYTES
        self._shortest_s = math.inf
        self._recent: deque[float] = deque(maxlen=4)
        self._round_trip_s = 0.2
        self._is_starting = True

    @property
    def segment_bytes(self) -> int:
        return int(min(max(self.size / 4, MIN_SEGMENT_BYTES), MAX_SEGMENT_BYTES))

    @property
    def timeout_s(self) -> float:
        """[s] after which a request counts as lost."""
        return 0.1 + 3 * self._round_trip_s

    def received(self, size: int, round_trip_s: float, delay_s: float) -> None:
        """`delay_s` includes the offset between two clocks, which the shortest delay cancels."""
        self._shortest_s = min(self._shortest_s + DRIFT * round_trip_s / 4, delay_s)
        self._round_trip_s += (round_trip_s - self._round_trip_s) / 4
        self._recent.append(delay_s)
        if min(self._recent) - self._shortest_s > TARGET_S:
            self._is_starting = False
            self._resize(self.size - size / 4)
        else:
            self._resize(self.size + size / (2 if self._is_starting else 8))

    def lost(self) -> None:
        self._is_starting = False
        self._resize(0.8 * self.size)

    def _resize(self, size: float) -> None:
        self.size = min(max(size, MIN_SEGMENT_BYTES), MAX_WINDOW_BYTES)
