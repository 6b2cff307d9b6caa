# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has a robot's questions answered by whichever robot of some is likely to be in time.

Who is asked, and what is done about slow answers, is decided by `muster.models.selection.sharing`.
Robots are asked by `infer_tensors`; the one that asks may be among them.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from muster_msgs.msg import NamedTensor
from muster_msgs.srv import InferTensors
from rclpy.client import Client
from rclpy.node import Node
from rclpy.task import Future

from muster.core.types import RobotId
from muster.models.selection.governor import SAFE
from muster.models.selection.sharing.caller import Caller, Deed, Put, Settled, Terms, Withdraw
from muster.models.selection.sharing.colleague import Told
from muster.models.selection.signature import input_flaw_in
from muster.ros.base import names, qos
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import WakeTimer
from muster.ros.faults.simulated_radio import SimulatedRadio

OnAnswer = Callable[[RobotId, InferTensors.Response], None]
"""Told who has answered, which is empty for nobody, and the answer."""
IDLE_S = 3600.0
"""[s] A timer that is kept costs less than a new one for each question."""
NOBODY = 'no robot gave an output in time'


class ModelExchange:
    """For one ladder, on the thread that spins the node.

    Parameters
    ----------
    robot : that asks.
    robots : that may be asked.
    radio : that questions and answers pass.
    """

    def __init__(
        self,
        node: Node,
        robot: RobotId,
        robots: Iterable[RobotId],
        terms: Terms,
        radio: SimulatedRadio,
    ) -> None:
        self.answered_by: Counter[RobotId] = Counter()
        """Questions so far; those without an answer under the empty name."""
        self._radio = radio
        self._node = node
        self._robot = robot
        self._clients: dict[RobotId, Client[InferTensors.Request, InferTensors.Response]] = {
            one: node.create_client(
                InferTensors,
                names.of_team(node, f'/{one}/{names.INFER_TENSORS}'),
                qos_profile=qos.REQUESTS,
            )
            for one in robots
        }
        self._caller = Caller(self._clients, terms)
        self._requests: dict[int, InferTensors.Request] = {}
        """Of this robot, by number, while they are open."""
        self._settled: dict[int, OnAnswer] = {}
        self._answers: dict[int, InferTensors.Response] = {}
        self._pending: dict[tuple[int, RobotId], tuple[Client[Any, Any], Future[Any]] | None] = {}
        """Answers that are awaited; None until the question is through the radio."""
        self._timer = WakeTimer(node, self._tick)

    def close(self) -> None:
        """Ask nobody any more. What is open gets the safe answer."""
        self._timer.destroy()
        for settled in self._settled.values():
            settled('', InferTensors.Response(is_safe=True, rung=SAFE))
        for client in self._clients.values():
            self._node.destroy_client(client)

    def note_rung(self, robot: RobotId, rank: int) -> None:
        """A robot serves by the rung at this place in the ladder."""
        self._caller.note_rung(robot, rank, steady_now())

    def can_borrow(self, within_s: float, better_than: int) -> bool:
        """Whether a robot with a better rung is likely to be in time."""
        return self._caller.can_borrow(within_s, steady_now(), better_than)

    def ask(
        self,
        request: InferTensors.Request,
        within_s: float,
        on_answer: OnAnswer,
        better_than: int | None = None,
    ) -> None:
        """Put a question of this robot; it gets the safe answer when nobody is in time."""
        number, deeds = self._caller.put(within_s, steady_now(), better_than)
        self._settled[number] = on_answer
        self._requests[number] = request
        self._perform(deeds)

    async def answer(
        self, request: InferTensors.Request, within_s: float
    ) -> tuple[RobotId, InferTensors.Response]:
        """`ask`, and wait for what `on_answer` would be told."""
        settled: Future[tuple[RobotId, InferTensors.Response]] = Future()
        self.ask(request, within_s, lambda *told: settled.set_result(told))
        answer = await settled
        assert answer is not None
        return answer

    def _tick(self) -> None:
        self._perform(self._caller.tick(steady_now()))

    def _perform(self, deeds: list[Deed]) -> None:
        for deed in deeds:
            match deed:
                case Put(number, robot, within_s):
                    self._put(number, robot, within_s)
                case Withdraw(number, robot):
                    self._withdraw(number, robot)
                case Settled(number, robot):
                    self.answered_by[robot] += 1
                    del self._requests[number]
                    nobody = InferTensors.Response(is_safe=True, rung=SAFE, reason=NOBODY)
                    self._settled.pop(number)(robot, self._answers.pop(number, nobody))
        due_at = self._caller.due_at
        self._timer.set(due_at - steady_now() if math.isfinite(due_at) else IDLE_S)

    def _put(self, number: int, robot: RobotId, within_s: float) -> None:
        client: Client[Any, Any] = self._clients[robot]
        request = self._requests[number]
        if not client.service_is_ready():
            self._perform(self._caller.hear(number, robot, None, steady_now()))
            return
        passed_on = InferTensors.Request(ladder=request.ladder, inputs=request.inputs)
        passed_on.within_s, passed_on.asked_by, passed_on.number = within_s, self._robot, number
        self._pending[number, robot] = None
        send = partial(self._send, robot, client, passed_on)
        self._radio.carry(robot, _size(request.inputs), send)

    def _send(
        self, robot: RobotId, client: Client[Any, Any], request: InferTensors.Request
    ) -> None:
        if (request.number, robot) in self._pending:
            future = client.call_async(request)
            self._pending[request.number, robot] = client, future
            future.add_done_callback(partial(self._receive, request.number, robot))

    def _withdraw(self, number: int, robot: RobotId) -> None:
        pending = self._pending.pop((number, robot))
        if pending is None:
            return
        client, future = pending
        client.remove_pending_request(future)
        word = InferTensors.Request(ladder=self._requests[number].ladder, is_withdrawn=True)
        word.asked_by, word.number = self._robot, number
        self._radio.carry(robot, 0, partial(_say, client, word))

    def _receive(self, number: int, robot: RobotId, future: Future[Any]) -> None:
        if (response := future.result()) is not None:
            hear = partial(self._hear, number, robot, response)
            self._radio.carry(robot, _size(response.outputs), hear)

    def _hear(self, number: int, robot: RobotId, response: InferTensors.Response) -> None:
        if self._pending.pop((number, robot), None) is None:
            return
        told = None
        # A bad input is bad on every robot.
        is_refused = input_flaw_in(response.reason)
        if is_refused or not (response.reason or response.is_old or response.is_safe):
            told = Told(response.waited_s, response.took_s, response.waiting)
            self._answers[number] = response
        self._perform(self._caller.hear(number, robot, told, steady_now()))


def _say(client: Client[Any, Any], word: InferTensors.Request) -> None:
    if client.service_is_ready():
        client.call_async(word)


def _size(tensors: Iterable[NamedTensor]) -> int:
    """[bytes] of their values."""
    return sum(len(one.data) for one in tensors)
