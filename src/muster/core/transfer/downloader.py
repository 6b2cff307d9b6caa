# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fetches one file at a time from whoever has more of it."""

from __future__ import annotations

import hashlib
import math
from collections import deque
from dataclasses import dataclass, field

from muster.core.transfer.messages import (
    HASH_BYTES,
    PIECE_BYTES,
    Busy,
    Data,
    Fetch,
    Offer,
    Outgoing,
    Query,
)
from muster.core.transfer.pacing import TokenBucket, Window

QUERY_S = 0.25
MAX_QUERY_S = 2.0
"""[s] between queries: the first, and the longest that they back off to."""
POLL_S = 0.05
"""[s] between requests to a source that has no more yet."""
STALL_S = 4.0
"""[s] without data after which a source is given up."""
DISTRUST_S = 5.0
"""[s] for which a source is passed over that has sent a wrong piece."""
KEPT_OFFERS = 32


@dataclass
class Download:
    """One file, and how much of it is verified."""

    sha256: str
    size: int
    index: bytes
    """The SHA-256 of each piece."""
    have: int = 0
    wrong_pieces: int = 0
    """In a row."""
    segments: dict[int, bytes] = field(default_factory=dict)
    """Received and not verified, by offset."""

    def take_piece(self) -> bytes | None:
        """The next piece if it is complete, without judging it."""
        end, offset, offsets = min(self.have + PIECE_BYTES, self.size), self.have, []
        while offset < end and offset in self.segments:
            offsets.append(offset)
            offset += len(self.segments[offset])
        return b''.join(map(self.segments.pop, offsets)) if offsets and offset == end else None

    def is_right(self, piece: bytes) -> bool:
        start = self.have // PIECE_BYTES * HASH_BYTES
        return hashlib.sha256(piece).digest() == self.index[start : start + HASH_BYTES]


class Downloader:
    """Keeps its source from file to file. `rate` [B/s] is the budget; times are steady [s]."""

    def __init__(self, rate: float) -> None:
        self.budget = TokenBucket(rate)
        self.download: Download | None = None
        self._source = ''
        self._window = Window()
        self._distrusted: dict[str, float] = {}
        self._offers: deque[str] = deque(maxlen=KEPT_OFFERS)
        """Untried sources that have answered the last query."""
        self._available = 0
        """At the source."""
        self._next_offset = 0
        self._in_flight: dict[int, tuple[int, float]] = {}
        """By offset: the length, and when it was requested."""
        self._lost: dict[int, int] = {}
        self._progress_at = -math.inf
        self._ask_at = -math.inf
        self._query_s = QUERY_S

    def fetch(self, download: Download | None, now: float) -> None:
        """Go on with another file, or none."""
        self.download = download
        self._offers.clear()
        self._restart(self._source if now - self._progress_at < STALL_S else '', now)

    def heard(self, sender: str, message: Offer | Busy | Data, now: float) -> list[bytes]:
        """Returns the pieces that are verified now, in order."""
        download = self.download
        if download is None or message.sha256 != download.sha256:
            return []
        if isinstance(message, Offer):
            if now >= self._distrusted.get(sender, -math.inf) and sender != self._source:
                self._offers.append(sender)
                if not self._source:
                    self._take_offer(now)
        elif sender == self._source:
            if isinstance(message, Data):
                return self._received(download, message, now)
            self._take_offer(now)
        return []

    def tick(self, now: float, may_query: bool = True) -> list[Outgoing]:
        """What is to be sent. Call it after `heard`, and at `next_tick`."""
        download = self.download
        if download is None or download.have >= download.size:
            return []
        if self._source and now - self._progress_at > STALL_S:
            self._restart('', now)
        if self._source:
            return [(self._source, one) for one in self._requests(download, now)]
        if now < self._ask_at or not may_query:
            return []
        self._offers.clear()
        self._ask_at = now + self._query_s
        self._query_s = min(1.1 * self._query_s, MAX_QUERY_S)
        return [('', Query(download.sha256, download.have))]

    def next_tick(self, now: float) -> float:
        if self.download is None:
            return math.inf
        free_at = self.budget.free_at
        return min(now + POLL_S, free_at if free_at > now else math.inf)

    def _take_offer(self, now: float) -> None:
        """Robots that ask at once all try the first offer; the others save them a new query."""
        self._window = Window()
        self._restart(self._offers.popleft() if self._offers else '', now)

    def _restart(self, source: str, now: float) -> None:
        self._source, self._progress_at = source, now
        self._ask_at, self._query_s, self._available = -math.inf, QUERY_S, 0
        self._in_flight.clear()
        self._lost.clear()
        if self.download is not None:
            self.download.segments.clear()
            self._next_offset = self.download.have

    def _requests(self, download: Download, now: float) -> list[Fetch]:
        window = self._window
        late = [one for one, (_, at) in self._in_flight.items() if now - at > window.timeout_s]
        if late:
            window.lost()
            self._lost.update((offset, self._in_flight.pop(offset)[0]) for offset in late)
        requests = []
        while sum(length for length, _ in self._in_flight.values()) < window.size:
            offset = min(self._lost, default=self._next_offset)
            piece_end = min((offset // PIECE_BYTES + 1) * PIECE_BYTES, self._available)
            largest = min(window.segment_bytes, max(int(self.budget.rate * POLL_S), 256))
            length = self._lost.get(offset) or min(largest, piece_end - offset)
            if length <= 0 or not self.budget.take(length, now):
                break
            self._lost.pop(offset, None)
            self._next_offset = max(self._next_offset, offset + length)
            self._in_flight[offset] = length, now
            requests.append(Fetch(download.sha256, offset, length))
        is_caught_up = self._next_offset >= self._available and not self._in_flight
        if is_caught_up and now >= self._ask_at:
            self._ask_at = now + POLL_S
            requests.append(Fetch(download.sha256, download.size, 1))  # asks how much it has
        return requests

    def _received(self, download: Download, message: Data, now: float) -> list[bytes]:
        self._available = min(max(self._available, message.available), download.size)
        length, asked_at = self._in_flight.get(message.offset, (0, now))
        if length and len(message.data) == length:
            del self._in_flight[message.offset]
            self._window.received(length, now - asked_at, now - message.sent_at)
        elif message.data and len(message.data) == self._lost.get(message.offset):
            del self._lost[message.offset]
        else:
            return []
        self._progress_at = now
        download.segments[message.offset] = message.data
        pieces = []
        while (piece := download.take_piece()) is not None:
            if not download.is_right(piece):
                download.wrong_pieces += 1
                self._distrusted = {one: at for one, at in self._distrusted.items() if at > now}
                self._distrusted[self._source] = now + DISTRUST_S
                self._restart('', now)
                break
            download.have += len(piece)
            download.wrong_pieces = 0
            pieces.append(piece)
        return pieces
