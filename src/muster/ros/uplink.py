# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Cuts a simulated robot off from its clients while it has no radio.

What it publishes for them is kept as DDS would keep it, and sent when the radio returns. What they
publish meanwhile is lost. Nothing here applies to a node that does not follow simulated time.
"""

from __future__ import annotations

import re
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from rclpy._rclpy_pybind11 import InvalidHandle, RCLError  # type: ignore[import-not-found]
from rclpy.node import Node
from rclpy.qos import ReliabilityPolicy

Handler = Callable[[Any], None]

_OF_CLIENTS = re.compile(r'.*/team/\w+|.*/squads/.+/(status|task\w+)|.*/diagnostics|status|wait')
_lock = threading.Lock()
_unsent: dict[str, dict[Handler, deque[Any]]] = {}
"""Has the namespace of each robot of this process that has no radio."""


def can_be_cut(node: Node, topic: str) -> bool:
    """Whether a topic connects a simulated robot with clients."""
    return bool(_OF_CLIENTS.fullmatch(topic) and node.get_parameter('use_sim_time').value)


def set_cut(node: Node, is_cut: bool) -> None:
    """Take the radio from all nodes of a robot, or give it back."""
    with _lock:
        if is_cut:
            _unsent.setdefault(node.get_namespace(), {})
            return
        for publish, messages in _unsent.pop(node.get_namespace(), {}).items():
            with suppress(InvalidHandle, RCLError):
                for message in messages:
                    publish(message)


def outgoing(node: Node, publisher: Any) -> Handler:
    """Return what replaces a publisher's `publish`."""
    robot, publish, quality = node.get_namespace(), publisher.publish, publisher.qos_profile
    depth = quality.depth if quality.reliability == ReliabilityPolicy.RELIABLE else 0

    def send(message: Any) -> None:
        with _lock:
            if robot in _unsent:
                _unsent[robot].setdefault(publish, deque(maxlen=depth)).append(message)
                return
        publish(message)

    return send


def incoming(node: Node, callback: Handler) -> Handler:
    """Return what replaces a subscription's callback."""
    robot = node.get_namespace()
    return lambda message: None if robot in _unsent else callback(message)
