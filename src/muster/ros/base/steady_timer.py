# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Timers for deadlines of the robot's own computer, which simulated time must not hold up."""

from __future__ import annotations

import inspect
from collections.abc import Callable

from rclpy.clock import Clock, ClockType
from rclpy.node import Node
from rclpy.timer import Timer

MIN_WAKE_S = 0.002
"""[s] so that a callback which always wants another call leaves time for others."""


def steady_timer(node: Node, period_s: float, callback: Callable[[], None]) -> Timer:
    """A timer of a node that runs on the steady clock, whatever `use_sim_time` says."""

    def call() -> None:
        callback()

    # rclpy inspects the callback at each call, which is slow unless it finds this attribute.
    vars(call)['__signature__'] = inspect.Signature()
    return node.create_timer(period_s, call, clock=Clock(clock_type=ClockType.STEADY_TIME))


class WakeTimer:
    """Calls back after a delay on the steady clock. The callback must `set` it again."""

    def __init__(self, node: Node, callback: Callable[[], None]) -> None:
        self._node, self._callback = node, callback
        self._timer: Timer | None = None

    def set(self, delay_s: float | None) -> None:
        """Replace the delay; None stops the timer."""
        if delay_s is None:
            self.destroy()
        elif self._timer is None:
            self._timer = steady_timer(self._node, max(delay_s, MIN_WAKE_S), self._callback)
        else:
            self._timer.timer_period_ns = round(1e9 * max(delay_s, MIN_WAKE_S))
            self._timer.reset()

    def destroy(self) -> None:
        if self._timer is not None:
            self._node.destroy_timer(self._timer)
            self._timer = None
