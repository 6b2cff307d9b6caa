# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks the simulator to inject failures, over ROS.

A ROS service drops its answer if it has not discovered the client yet, and the client cannot see
that. An injection must not be repeated, so it waits until an empty request has been answered. The
simulator refuses those, so they can be repeated.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from muster_msgs.srv import InjectFailure
from rclpy.node import Node

from muster.ros.base.names import of_team
from muster.ros.base.steady_timer import WakeTimer
from muster.runtime.faults.failures import FELL, Failure, parameters_of

PROBE_S = 0.25
"""[s] between empty requests."""
CONNECT_S = 10.0
"""[s] after which an injection is given up if no empty request has been answered."""


@dataclass(frozen=True)
class Bite:
    """What became of an injected failure."""

    accepted: bool
    has_bitten: bool
    detail: str
    has_fallen: bool = False


@dataclass(frozen=True)
class _Waiting:
    request: InjectFailure.Request
    on_answer: Callable[[Bite], None]
    deadline: float


class Injector:
    """Client of the simulator's service; answers come in through callbacks, while the node is
    spun."""

    def __init__(self, node: Node) -> None:
        self._client: Any = node.create_client(InjectFailure, of_team(node, '/sim/inject_failure'))
        self._waiting: deque[_Waiting] = deque()
        self._probes: list[Any] = []
        self._timer = WakeTimer(node, self._probe)

    @property
    def is_ready(self) -> bool:
        """Whether a simulator offers the service."""
        return bool(self._client.service_is_ready())

    def inject(self, failure: Failure, on_answer: Callable[[Bite], None]) -> None:
        """Ask for a failure; `on_answer` is called once, unless the simulator dies."""
        request = InjectFailure.Request(
            robot=failure.robot,
            failure=failure.failure,
            severity=float(failure.severity),
            direction=float(failure.direction),
            duration_s=float(failure.duration_s),
            joints=list(failure.joints),
            parameters=parameters_of(failure),
        )
        self._waiting.append(_Waiting(request, on_answer, time.monotonic() + CONNECT_S))
        self._probe()

    def _probe(self) -> None:
        while self._waiting and self._waiting[0].deadline < time.monotonic():
            reason = f'the simulator was silent for {CONNECT_S:g} s, so nothing was injected'
            self._waiting.popleft().on_answer(Bite(False, False, reason))
        if self._waiting:
            self._probes.append(self._client.call_async(InjectFailure.Request()))
            self._probes[-1].add_done_callback(self._send_waiting)
        else:
            while self._probes:
                self._client.remove_pending_request(self._probes.pop())
        self._timer.set(PROBE_S if self._waiting else None)

    def _send_waiting(self, probe: Any) -> None:
        while self._waiting:
            self._send(self._waiting.popleft())

    def _send(self, one: _Waiting) -> None:
        call = self._client.call_async(one.request)
        call.add_done_callback(lambda done: one.on_answer(_bite_of(done.result())))


def _bite_of(answer: InjectFailure.Response) -> Bite:
    detail = str(answer.detail)
    return Bite(bool(answer.accepted), bool(answer.has_bitten), detail, detail.endswith(FELL))
