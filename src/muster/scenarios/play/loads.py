# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves the loads of a running physics simulator, and follows where they truly are."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import Any

import msgspec
from rcl_interfaces.srv import SetParameters
from rclpy.node import Node
from rclpy.parameter import Parameter
from std_msgs.msg import String

from muster.client.errors import FailedError
from muster.invariants.deliveries import DeliveryLog, LoadFrame, LoadState
from muster.ros.base import names, qos
from muster.ros.base.steady import steady_now
from muster.runtime.files.scenario_file import LoadMove

ANSWER_S = 5.0
"""[s] after which a request is repeated, because DDS may lose an answer to a new client."""


class SimulatedLoads:
    """Plays a scenario's `loads` in order. The caller spins the node, and calls `step`."""

    def __init__(self, node: Node, moves: Iterable[LoadMove] = ()) -> None:
        self.log = DeliveryLog()
        self.truth: dict[str, LoadState] = {}
        self.time_s = 0.0
        """The simulated time at which `truth` held."""
        self._moves = deque(sorted(moves, key=lambda one: one.at))
        self._asked: tuple[Any, float] | None = None
        self._client: Any = node.create_client(SetParameters, names.SIM_SET_LOADS)
        node.create_subscription(String, names.SIM_LOADS, self._hear, qos.REQUESTS)

    @property
    def is_over(self) -> bool:
        """The simulator has carried out every move."""
        return not self._moves

    def add(self, move: LoadMove) -> None:
        """Make one more move after the others."""
        self._moves.append(move)

    def step(self, now: float) -> None:
        """Make the next move if it is due at this time of the scenario; FailedError if refused."""
        if self._asked is not None and self._asked[0].done():
            (result,), self._asked = self._asked[0].result().results, None
            self._moves.popleft()
            if not result.successful:
                raise FailedError(f'the simulator has refused to move a load: {result.reason}')
        is_waiting = self._asked is not None and steady_now() < self._asked[1] + ANSWER_S
        if is_waiting or not self._moves or self._moves[0].at > now:
            return
        if self._client.service_is_ready():
            move = self._moves[0]
            to = list(map(float, move.to)) if isinstance(move.to, tuple) else move.to
            load = Parameter(move.name, value=to).to_parameter_msg()
            request = SetParameters.Request(parameters=[load])
            self._asked = self._client.call_async(request), steady_now()

    def _hear(self, message: String) -> None:
        frame = msgspec.json.decode(message.data, type=LoadFrame)
        self.truth, self.time_s = frame.loads, frame.time_s
        self.log.add(frame)
