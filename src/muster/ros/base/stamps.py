# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises a driver that goes on publishing its last measurement after its sensor has hung."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from typing import Any

from builtin_interfaces.msg import Time
from rclpy.node import Node


class Stamps:
    """Follows one topic. Stamps are compared only with each other, since clocks may differ."""

    def __init__(self) -> None:
        self._stamp: tuple[int, int] | None = None
        self._content: object = None
        self._have_advanced = False

    def repeats(self, stamp: Time, content: object) -> bool:
        """Whether a message equals the last. That says nothing if the driver never stamps."""
        new = stamp.sec, stamp.nanosec
        is_same = (new, content) == (self._stamp, self._content)
        self._have_advanced |= self._stamp not in (None, new)
        self._stamp, self._content = new, content
        return is_same and self._have_advanced and any(new)


def seconds(stamp: Time) -> float:
    """A stamp as one number."""
    return float(stamp.sec + 1e-9 * stamp.nanosec)


def with_send_time(callback: Callable[[Any, float], None]) -> Callable[..., None]:
    """Make a subscription's callback that also gets the time [s] at which a message was sent.

    That is 0 on Humble. Later releases tell it only to a callback that requires two arguments.
    """

    def hear(message: Any, info: Mapping[str, Any] | None = None) -> None:
        if isinstance(message, tuple):  # The events executor passes both as one argument.
            message, info = message
        callback(message, 1e-9 * info['source_timestamp'] if info else 0.0)

    hear.__signature__ = inspect.signature(lambda message, info: None)  # type: ignore[attr-defined]
    return hear


def node_time(node: Node) -> float:
    """[s] on a node's clock."""
    return float(node.get_clock().now().nanoseconds) * 1e-9
