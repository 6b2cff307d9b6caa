# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Timers for deadlines of the robot's own computer, which simulated time must not hold up."""

from __future__ import annotations

from collections.abc import Callable

from rclpy.clock import Clock, ClockType
from rclpy.node import Node
from rclpy.timer import Timer


def steady_timer(node: Node, period_s: float, callback: Callable[[], None]) -> Timer:
    """A timer of a node that runs on the steady clock, whatever `use_sim_time` says."""
    return node.create_timer(period_s, callback, clock=Clock(clock_type=ClockType.STEADY_TIME))
