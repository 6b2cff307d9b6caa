# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts an evacuation when Open-RMF's fire alarm goes off. Every robot listens for itself."""

from __future__ import annotations

import math
import uuid
from collections.abc import Callable
from functools import partial

from rclpy.node import Node
from rclpy.timer import Timer
from std_msgs.msg import Bool

from muster.core.types import Request, SetEvacuation
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer

PERIOD_S = 0.1
"""[s] between two requests. The first waits as long, because the publisher may replay earlier
alarms to a new subscriber before their end."""
LEAST_S = 5.0
"""[s] for which an alarm that is heard live counts, whatever any publisher says after it. A
request also gets a new id after so long, since the team may have answered it by a hold."""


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
        self._is_on = False
        self._counts_until = self._named_at = -math.inf
        # No one profile matches every publisher, repairs losses, and gets a latched alarm.
        self._subscriptions = [
            node.create_subscription(
                Bool, names.FIRE_ALARM, fuse.guard(partial(self._hear, one is not qos.STATE)), one
            )
            for one in (qos.SENSORS, qos.NEW_EVENTS, qos.STATE)
        ]

    def destroy(self) -> None:
        for one in self._subscriptions:
            self._node.destroy_subscription(one)
        if self._timer is not None:
            self._node.destroy_timer(self._timer)

    def _hear(self, is_live: bool, message: Bool) -> None:
        self._is_on = message.data
        if message.data and is_live:
            self._counts_until = steady_now() + LEAST_S
        if message.data and self._timer is None:
            self._timer = steady_timer(self._node, PERIOD_S, self._repeat)

    def _ask(self) -> None:
        now = steady_now()
        if self._is_evacuating():
            self._is_on = False
            self._counts_until = self._named_at = -math.inf
        if self._is_on or now < self._counts_until:
            if now - self._named_at > LEAST_S:
                self._request_id, self._named_at = f'fire_alarm/{uuid.uuid4().hex}', now
            self._on_request(SetEvacuation(self._request_id, True))
