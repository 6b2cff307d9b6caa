# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts an evacuation on Open-RMF's emergency signal, or on the fire alarm that it has replaced.

Every robot listens for itself.
"""

from __future__ import annotations

import importlib
import math
import uuid
from collections.abc import Callable
from functools import partial
from typing import Any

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
    fleet : the team's name. A signal that names only other fleets is ignored.
    """

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        on_request: Callable[[Request], None],
        is_evacuating: Callable[[], bool],
        fleet: str = '',
    ) -> None:
        self._fleet = fleet
        self._node = node
        self._on_request = on_request
        self._is_evacuating = is_evacuating
        self._repeat = fuse.guard(self._ask)
        self._request_id = ''
        self._timer: Timer | None = None
        self._sounding: set[str] = set()
        """The topics whose last word is an alarm."""
        self._counts_until = self._named_at = -math.inf
        # No one profile matches every publisher, repairs losses, and gets a latched alarm.
        profiles = (qos.SENSORS, qos.NEW_EVENTS, qos.STATE)
        inputs = [(Bool, names.FIRE_ALARM, one) for one in profiles]
        try:
            signal = importlib.import_module('rmf_fleet_msgs.msg').EmergencySignal
            inputs += [(signal, names.EMERGENCY_SIGNAL, one) for one in profiles]
        except (ImportError, AttributeError):  # Its publisher then raises `input_incompatible`.
            inputs.append((Bool, names.EMERGENCY_SIGNAL, qos.SENSORS))
        self._subscriptions = [
            node.create_subscription(
                kind, topic, fuse.guard(partial(self._hear, topic, one is not qos.STATE)), one
            )
            for kind, topic, one in inputs
        ]

    def destroy(self) -> None:
        for one in self._subscriptions:
            self._node.destroy_subscription(one)
        if self._timer is not None:
            self._node.destroy_timer(self._timer)

    def _hear(self, topic: str, is_live: bool, message: Any) -> None:
        is_plain = isinstance(message, Bool)
        if not is_plain and message.fleet_names and self._fleet not in message.fleet_names:
            return
        if not (message.data if is_plain else message.is_emergency):
            self._sounding.discard(topic)
            return
        self._sounding.add(topic)
        if is_live:
            self._counts_until = steady_now() + LEAST_S
        if self._timer is None:
            self._timer = steady_timer(self._node, PERIOD_S, self._repeat)

    def _ask(self) -> None:
        now = steady_now()
        if self._is_evacuating():
            self._sounding.clear()
            self._counts_until = self._named_at = -math.inf
        if self._sounding or now < self._counts_until:
            if now - self._named_at > LEAST_S:
                self._request_id, self._named_at = f'fire_alarm/{uuid.uuid4().hex}', now
            self._on_request(SetEvacuation(self._request_id, True))
