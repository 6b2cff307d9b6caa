# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The executor of clients: rclpy's standard one, made fair to all topics and quick in bursts.

Clients do not use `EventsExecutor`. It has the middleware's threads call into it for every
endpoint, and clients, which create and destroy endpoints as they run, have crashed in native
threads.
"""

from __future__ import annotations

import contextlib
import time
from collections import deque
from typing import Any
from weakref import WeakKeyDictionary

from rclpy.context import Context
from rclpy.exceptions import InvalidHandle
from rclpy.executors import SingleThreadedExecutor, TimeoutObject
from rclpy.subscription import Subscription

BURST_S = 0.015
"""[s] for which one subscription is read before the next has its turn."""
STREAM_MESSAGES, STREAM_S = 8, 0.04
"""A subscription with so many messages within so long [s] is a stream."""
PAUSE_S = 0.005
"""[s] for which the messages of a stream are left to gather."""


class ClientExecutor(SingleThreadedExecutor):
    """For subscriptions whose callbacks are plain functions of the message."""

    def __init__(self, context: Context) -> None:
        super().__init__(context=context)
        self._timeout: Any = TimeoutObject(0.0)
        """Given another timeout, rclpy starts again at the first subscription, so a busy one would
        starve the others. This object stays the same while its value changes."""
        self._served: object = None
        self._arrivals: WeakKeyDictionary[Subscription[Any], deque[float]] = WeakKeyDictionary()
        """The times at which the newest messages were taken."""

    def serve(self, timeout_s: float) -> None:
        """Run the callbacks of one endpoint, or wait for at most this long."""
        self._timeout.timeout, self._served = timeout_s, None
        self.spin_once(self._timeout)
        if isinstance(self._served, Subscription):
            arrivals = self._arrivals.setdefault(self._served, deque(maxlen=STREAM_MESSAGES))
            arrivals.append(time.monotonic())
            _read_burst(self._served, arrivals)

    def wait_for_ready_callbacks(self, *args: Any, **kwargs: Any) -> Any:
        ready = super().wait_for_ready_callbacks(*args, **kwargs)
        self._served = ready[1]
        return ready


def _read_burst(subscription: Any, arrivals: deque[float]) -> None:
    """rclpy takes one message for each wait, and a wait costs time for every endpoint. For a
    stream, a short sleep is much cheaper than a wait for each message."""
    until, may_pause = time.monotonic() + BURST_S, True
    while (now := time.monotonic()) < until:
        taken = None
        with contextlib.suppress(InvalidHandle), subscription.handle:  # its callback may end it
            taken = subscription.handle.take_message(subscription.msg_type, subscription.raw)
        if taken is not None:
            arrivals.append(now)
            subscription.callback(taken[0])
        elif may_pause and len(arrivals) == STREAM_MESSAGES and now - arrivals[0] < STREAM_S:
            time.sleep(PAUSE_S)
        else:
            return
        may_pause = taken is not None
