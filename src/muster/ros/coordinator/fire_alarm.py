# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts an evacuation when Open-RMF's fire alarm goes off. Every robot listens for itself."""

from __future__ import annotations

import uuid
from collections.abc import Callable

from rclpy.node import Node
from rclpy.timer import Timer
from std_msgs.msg import Bool

from muster.core.types import Request, SetEvacuation
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady_timer import steady_timer

PERIOD_S = 0.1
"""[s] between two requests. The first waits as long, because the publisher may replay earlier
alarms to a new subscriber before their end."""


class FireAlarm:
    """Repeats a request to evacuate until the ledger shows it, or the alarm has ended.

    Parameters
    ----------
    is_evacuating : by this robot's ledger.
    """

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        on_request: Callable[[Request], None],
        is_evacuating: Callable[[], bool],
    ) -> None:
        self._node = node
        self._on_request = on_request
        self._is_evacuating = is_evacuating
        self._repeat = fuse.guard(self._ask)
        self._request_id = ''
        self._timer: Timer | None = None
        self._subscription = node.create_subscription(
            Bool, names.FIRE_ALARM, fuse.guard(self._hear), qos.STATE
        )

    def destroy(self) -> None:
        self._node.destroy_subscription(self._subscription)
        if self._timer is not None:
            self._node.destroy_timer(self._timer)

    def _hear(self, message: Bool) -> None:
        if not message.data:
            self._request_id = ''
        elif not self._request_id:
            self._request_id = f'fire_alarm/{uuid.uuid4().hex}'
            if self._timer is None:
                self._timer = steady_timer(self._node, PERIOD_S, self._repeat)

    def _ask(self) -> None:
        if self._is_evacuating():
            self._request_id = ''
        if self._request_id:
            self._on_request(SetEvacuation(self._request_id, True))
