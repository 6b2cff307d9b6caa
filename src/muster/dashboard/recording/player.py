# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes what was recorded, at its own pace or another, under the names that it had."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Iterator

from rclpy.node import Node
from rclpy.publisher import Publisher

from muster.dashboard.recording.channel import Channel, message_class
from muster.dashboard.recording.mcap_file import Said
from muster.ros.base import names, qos

AHEAD_S = 2.0
"""[s] from the making of a publisher to its first message: listeners need a moment to find it."""
STEERING = (
    *(names.INBOX, names.COMMAND, 'task_requests', 'signed_requests', names.ESTOP),
    names.INITIAL_POSE,
)
"""Last parts of topics that would have robots do something; they are not published."""


class Player:
    """Call `play` again and again, and let the node's callbacks run in between.

    Parameters
    ----------
    said : what to publish, in order.
    speed : recorded seconds per second.
    skipped_s : [s] to begin so much later. Latched words from before are published at once.
    """

    def __init__(
        self, node: Node, said: Iterator[Said], *, speed: float = 1.0, skipped_s: float = 0.0
    ) -> None:
        self.published = 0
        self.is_over = False
        self._node = node
        self._said = said
        self._speed = speed
        self._skipped_ns = round(skipped_s * 1e9)
        self._publishers: dict[Channel, Publisher] = {}
        self._next: deque[Said] = deque()
        self._first_ns: int | None = None
        self._began_at = time.monotonic()

    @property
    def listeners(self) -> int:
        """How many subscriptions there are to what was published last."""
        return max((one.get_subscription_count() for one in self._publishers.values()), default=0)

    def restart_clock(self) -> None:
        """Have the first message due only `AHEAD_S` from now."""
        self._began_at = time.monotonic()

    def play(self) -> None:
        """Publish all that is due."""
        self._read_ahead()
        while self._next and self._time_of(self._next[0]) <= self._position_ns():
            said = self._next.popleft()
            if self._time_of(said) >= self._skipped_ns or said.channel.is_latched:
                qos.try_publish(self._publishers[said.channel], said.data)
                self.published += 1
            self._read_ahead()
        self.is_over = not self._next

    def _read_ahead(self) -> None:
        """Read what is due soon, and make its publishers now."""
        horizon = self._position_ns() + round(AHEAD_S * self._speed * 1e9)
        while not self._next or self._time_of(self._next[-1]) <= horizon:
            said = next(self._said, None)
            if said is None:
                return
            if said.channel.topic.rpartition('/')[2] in STEERING:
                continue
            if said.channel not in self._publishers:
                self._publishers[said.channel] = self._node.create_publisher(
                    message_class(said.channel.kind), said.channel.topic, said.channel.quality
                )
            self._first_ns = self._first_ns if self._first_ns is not None else said.at_ns
            self._next.append(said)

    def _time_of(self, said: Said) -> int:
        """[ns] since the beginning of the recording."""
        assert self._first_ns is not None
        return said.at_ns - self._first_ns

    def _position_ns(self) -> int:
        """[ns] of the recording; before its beginning at first."""
        passed_s = time.monotonic() - self._began_at - AHEAD_S
        return round(passed_s * self._speed * 1e9) + self._skipped_ns
