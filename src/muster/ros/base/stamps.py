# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the times of a message and of a node as seconds."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from typing import Any

from builtin_interfaces.msg import Time
from rclpy.node import Node


def seconds(stamp: Time) -> float:
    """A stamp as one number."""
    return float(stamp.sec + 1e-9 * stamp.nanosec)


def with_send_time(callback: Callable[[Any, float], None]) -> Callable[..., None]:
    """Make a subscription's callback that also gets the time [s] at which a message was sent.

    That is 0 on Humble.
    """
    return with_sender(lambda message, sent_s, _: callback(message, sent_s))


def with_sender(callback: Callable[[Any, float, str], None]) -> Callable[..., None]:
    """The same with the identity of the publisher too, or an empty one. Kilted tells it.

    rclpy tells both only to a callback that requires two arguments.
    """

    def hear(message: Any, info: Mapping[str, Any] | None = None) -> None:
        if isinstance(message, tuple):  # The events executor passes both as one argument.
            message, info = message
        gid = info.get('publisher_gid') if info else None
        sender = bytes(gid['data']).hex() if gid else ''
        callback(message, 1e-9 * info['source_timestamp'] if info else 0.0, sender)

    hear.__signature__ = inspect.signature(lambda message, info: None)  # type: ignore[attr-defined]
    return hear


def node_time(node: Node) -> float:
    """[s] on a node's clock."""
    return float(node.get_clock().now().nanoseconds) * 1e-9
