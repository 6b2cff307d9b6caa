# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Serves files to one robot at a time."""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.transfer.messages import Busy, Data, Fetch, Offer, Outgoing, Query
from muster.core.transfer.pacing import TokenBucket

SLOT_S = 1.0
"""[s] of silence after which the robot that is served gives way to another."""


class Uploader:
    """Parameters
    ----------
    available : the verified bytes that this robot has of a file, by its hash.
    read : those at an offset, up to a length.
    rate : [B/s] the budget.
    """

    def __init__(
        self, available: Callable[[str], int], read: Callable[[str, int, int], bytes], rate: float
    ) -> None:
        self.budget = TokenBucket(rate, burst_s=0.5)
        self.sent_bytes = 0
        self._available = available
        self._read = read
        self._client = ''
        self._heard_at = -math.inf

    def heard(self, sender: str, message: Query | Fetch, now: float) -> list[Outgoing]:
        sha256 = message.sha256
        is_free = sender == self._client or now - self._heard_at > SLOT_S
        if isinstance(message, Query):
            has_more = is_free and self._available(sha256) > message.have
            return [(sender, Offer(sha256))] if has_more else []
        if not is_free:
            return [(sender, Busy(sha256))]
        self._client, self._heard_at = sender, now
        available = self._available(sha256)
        length = min(message.length, available - message.offset)
        if length > 0 and not self.budget.take(length, now):
            return []
        data = self._read(sha256, message.offset, length) if length > 0 else b''
        self.sent_bytes += len(data)
        return [(sender, Data(sha256, message.offset, available, now, data))]
