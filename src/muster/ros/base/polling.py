# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A node that reads some fast topics when it needs their newest message.

Waking Python for a message costs far more than the callback does. Odometry and a simulator's clock
come up to hundreds of times a second, and most of those messages are outdated before their use.
"""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Iterator
from typing import Any

from rclpy.exceptions import InvalidHandle
from rclpy.serialization import deserialize_message

from muster.ros.base.nodes import BaseLifecycleNode

CLOCK_TOPIC = '/clock'
CLOCK_S = 0.005
"""[s] for which a reading of simulated time is used again."""


class PollingNode(BaseLifecycleNode):
    """Its executor is not woken by `/clock`, nor by the subscriptions that it polls."""

    def __init__(self, name: str, namespace: str) -> None:
        self.polled: tuple[Any, ...] = ()
        """The subscriptions that `subscriptions` leaves out, so that no executor serves them."""
        self._simulated_clock: Any = None
        self._clock_lock = threading.RLock()
        self._clock_due = -math.inf
        super().__init__(name, namespace=namespace)
        for one in [x for x in self.subscriptions if x.topic == CLOCK_TOPIC]:
            self._simulated_clock = one
            self.set_polled(one, True)

    @property
    def subscriptions(self) -> Iterator[Any]:
        return (one for one in super().subscriptions if one not in self.polled)

    def set_polled(self, subscription: Any, is_polled: bool) -> None:
        """Leave a subscription to `deliver_newest`, or give it back to the executor."""
        if is_polled != (subscription in self.polled):
            others = tuple(one for one in self.polled if one is not subscription)
            self.polled = (*others, subscription) if is_polled else others
            if self.executor is not None:
                self.executor.wake()

    def get_clock(self) -> Any:
        """The node's clock, with the newest simulated time. Any thread."""
        if self._simulated_clock is not None and time.monotonic() >= self._clock_due:
            with self._clock_lock:
                deliver_newest(self._simulated_clock)
                self._clock_due = time.monotonic() + CLOCK_S
        return super().get_clock()


def deliver_newest(subscription: Any) -> None:
    """Call back with the newest message that waits, if there is one, and drop the older ones."""
    kind, newest = subscription.msg_type, None
    try:
        with subscription.handle:
            for _ in range(subscription.qos_profile.depth):
                if (taken := subscription.handle.take_message(kind, True)) is None:
                    break
                newest = taken[0]
    except InvalidHandle:  # Another thread may read the clock of a node that has ended.
        return
    if newest is not None:
        subscription.callback(deserialize_message(newest, kind))
