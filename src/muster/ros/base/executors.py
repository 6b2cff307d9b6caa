# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fastest single-threaded executor that this rclpy has."""

from __future__ import annotations

from rclpy.context import Context
from rclpy.executors import Executor, SingleThreadedExecutor


def new_executor(context: Context | None = None) -> Executor:
    """An `EventsExecutor`; Humble and early Jazzy lack it, and get the slower standard one."""
    try:
        from rclpy.experimental import EventsExecutor
    except ImportError:
        return SingleThreadedExecutor(context=context)
    return EventsExecutor(context=context)
