# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a leader knows of one follower, and how far ahead of the answers it sends.

A network carries a long message in many frames, and loses all of it with any one of them: at 10 %
loss, nine of ten messages of 32 kB. Each follower's messages therefore shrink when one is lost and
grow when one arrives.

- Up to four short pieces are on their way at once: The answer to a later piece reveals a loss
  without a timeout.
- During a transfer, the heartbeat is an empty piece: A piece that is only late is not sent twice.
- A follower that is behind acknowledges at once, without waiting to share an envelope: It catches
  up at the pace of the link.

On a congested network, answers are late rather than lost. Robots then send heartbeats, and repeat
unanswered claims and requests, up to four times more rarely. The leader stays in office as long as
answers arrive. Its leases count from when it sent the message that was answered, so they may lapse
meanwhile.
"""

from __future__ import annotations

import enum
import math
from collections import deque
from dataclasses import dataclass, field

from muster.core.raft.config import RaftConfig
from muster.core.raft.messages import Snapshot

SHRINK, GROW = 0.7, 1.1
"""Factors on the size of messages, for one that is lost and one that arrives. They balance where a
fifth of the messages is lost."""
SHORT_WINDOW = 4
"""Messages on their way to a follower that loses many. Those behind a lost one reveal the loss
without a timeout, but must be sent again."""


class Pace(enum.Enum):
    """How a follower is supplied (as in etcd's raft)."""

    PROBE = 'probe'
    """One message at a time, until it is known where the logs part."""
    STREAM = 'stream'
    """Entries go out as they come, up to a limit of what is on its way."""
    SNAPSHOT = 'snapshot'
    """It lacks entries that the leader's log no longer holds."""


@dataclass
class Progress:
    """One follower, or the leader itself (which is always up to date)."""

    config: RaftConfig
    next_index: int
    """The next entry to send."""
    match_index: int = 0
    """Durable there; only grows."""
    pace: Pace = Pace.PROBE
    is_waiting: bool = False
    """A probe is out; the next heartbeat sends it again."""
    answered_at: float = -math.inf
    """Send time of the newest message that it has answered."""
    answer_arrived_at: float = -math.inf
    """When that answer arrived, or a later keep-alive."""
    told_commit: int = 0
    """The commit index that was last sent to it."""
    snapshot: Snapshot | None = None
    """The one being sent: not always the leader's newest, since a transfer that has begun goes on
    to its end."""
    snapshot_checksum: int = 0
    snapshot_offset: int = 0
    """How much of it has arrived."""
    next_offset: int = 0
    """Where the next piece of it begins."""
    _snapshot_round: int = 0
    """Answers about the snapshot up to this round are out of date."""
    _share: float = 1.0
    """The part of the configured sizes that messages to this follower may have."""
    _inflight: deque[tuple[int, int]] = field(default_factory=deque)
    """(last index, bytes) of each message of entries on its way; (round, bytes) of each piece."""
    _inflight_bytes: int = 0

    @property
    def append_bytes(self) -> int:
        """Size of the next message of entries."""
        return self._reduced(self.config.max_append_bytes)

    @property
    def chunk_bytes(self) -> int:
        """Size of the next piece of a snapshot."""
        return self._reduced(self.config.chunk_bytes)

    def sent(self, last_index: int, size: int) -> None:
        """Entries up to `last_index` have gone out."""
        if self.pace is Pace.STREAM:
            self.next_index = last_index + 1
        else:
            self.is_waiting = True
        self._inflight.append((last_index, size))
        self._inflight_bytes += size

    def sent_chunk(self, round: int, size: int) -> None:
        """The next piece of the snapshot has gone out, in a round of its own."""
        self.next_offset += size
        self._inflight.append((round, size))
        self._inflight_bytes += size

    def has_room(self) -> bool:
        """Whether more entries or pieces may be sent now."""
        config, count = self.config, len(self._inflight)
        if self.snapshot is not None:
            fits = self._inflight_bytes + self.chunk_bytes <= config.chunk_bytes
            return fits and count < SHORT_WINDOW and self.next_offset < len(self.snapshot.data)
        if self.pace is Pace.PROBE:
            return not self.is_waiting
        most = config.max_inflight_messages
        has_place = count < min(most, SHORT_WINDOW) or count < most * self._share
        return has_place and self._inflight_bytes < config.max_inflight_bytes

    def give_up_probe(self) -> None:
        """Count a probe that is still unanswered as lost."""
        if self.is_waiting:
            self._note_loss()
            self._enter(Pace.PROBE)

    def accept(self, match_index: int) -> bool:
        """The follower holds everything up to `match_index`; returns whether that is news."""
        while self.snapshot is None and self._inflight and self._inflight[0][0] <= match_index:
            self._note_arrival()
        is_news = match_index > self.match_index
        if is_news:
            self.match_index = match_index
        if self.next_index <= self.match_index:
            self.next_index = self.match_index + 1
        is_installed = self.snapshot is not None and match_index >= self.snapshot.index
        if self.pace is Pace.PROBE or is_installed:
            self._enter(Pace.STREAM)
        return is_news

    def refuse(self, prev_index: int, retry_from: int) -> bool:
        """The follower lacks `prev_index`; returns False for an answer that is out of date."""
        if self.pace is Pace.SNAPSHOT or not self.match_index < prev_index < self.next_index:
            return False
        self.next_index = max(min(retry_from, prev_index), self.match_index + 1)
        if self.pace is Pace.STREAM:
            self._note_loss()
        self._enter(Pace.PROBE)
        return True

    def accept_chunks(self, offset: int, round: int, newest_round: int) -> None:
        """The follower held `offset` bytes of the snapshot when it answered the message of
        `round`. If it lacks a piece that was sent until then, the transfer goes back to that."""
        if round <= self._snapshot_round:
            return
        self._snapshot_round = round
        while self._inflight and self.snapshot_offset + self._inflight[0][1] <= offset:
            self.snapshot_offset += self._note_arrival()
        is_lost = bool(self._inflight) and self._inflight[0][0] <= round
        if is_lost:
            self._note_loss()
        if is_lost or offset != self.snapshot_offset:
            self.snapshot_offset = self.next_offset = offset
            self._snapshot_round = newest_round
            self._forget_inflight()

    def needs_snapshot(self, newest: Snapshot, checksum: int) -> None:
        """Start sending a snapshot, unless a part of one has arrived or is on its way."""
        if not self.next_offset:
            self._enter(Pace.SNAPSHOT)
            self.snapshot, self.snapshot_checksum = newest, checksum

    def _reduced(self, limit: int) -> int:
        return min(limit, max(int(limit * self._share), self.config.min_message_bytes))

    def _note_arrival(self) -> int:
        """The oldest message on its way has arrived; returns its size."""
        size = self._inflight.popleft()[1]
        self._inflight_bytes -= size
        if self._share < 1.0:
            self._share = min(self._share * GROW, 1.0)
        return size

    def _note_loss(self) -> None:
        """A message on its way is lost. Nothing is gained by shrinking those that fit a frame."""
        config = self.config
        least = config.min_message_bytes
        if any(size > least for _, size in self._inflight):
            least_share = least / max(config.max_append_bytes, config.chunk_bytes, least)
            self._share = max(self._share * SHRINK, least_share)

    def _enter(self, pace: Pace) -> None:
        self.pace = pace
        self.snapshot, self.snapshot_offset, self.next_offset = None, 0, 0
        self.is_waiting = False
        self._forget_inflight()

    def _forget_inflight(self) -> None:
        self._inflight.clear()
        self._inflight_bytes = 0
