# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lifecycle node `inference`: a robot's models, which answer whoever asks, and what their state
means for the robot. Robots may answer each other's questions.

Programs that steer joints ask a `Respondent` in their own process instead: a service call costs
more than most of their answers.

The node batches waiting requests where the model allows that, and starts further processes within
`workers` and `memory_mb`. Ladders with short deadlines take precedence.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any, cast

from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus
from muster_msgs.msg import BodyLimits
from muster_msgs.srv import Infer, InferTensors
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.lifecycle import LifecycleState, TransitionCallbackReturn

from muster.core.types import ConfigurationError
from muster.models.rollout.managed_ladder import ManagedLadder
from muster.models.selection.governor import Change
from muster.models.selection.sharing.caller import Terms
from muster.models.selection.signature import BAD_INPUT, InputError, input_flaw_in
from muster.models.selection.splitting.recipe import read_recipe
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.respondent import Respondent
from muster.models.serving.worker_pool import gives_way
from muster.ros.base import names, qos
from muster.ros.base.nodes import BaseLifecycleNode
from muster.ros.base.parameters import AUTOSTART, declare
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.faults.simulated_radio import SimulatedRadio
from muster.ros.inference.diagnostics import cache_status, sharing_status
from muster.ros.inference.diagnostics import ladder_status as _status
from muster.ros.inference.model_desk import ModelDesk
from muster.ros.inference.model_exchange import ModelExchange
from muster.ros.inference.model_news import ModelNews
from muster.ros.inference.model_parts import ask_parts
from muster.ros.inference.served_ladder import ServedLadder
from muster.ros.inference.tensors import arguments, as_float32, with_types

PERIOD_S = 1.0
"""[s] between two reports on the state of the models."""
ELSEWHERE_S = 1.0
"""[s] for which answers of ladders that this robot lacks are of use, if nobody says otherwise."""
MOST_LADDERS = 64
"""That are asked for here, so that wrong names do not fill the memory."""


class InferenceNode(BaseLifecycleNode):
    """Answers with the models of some ladder files.

    Parameters
    ----------
    robot : whose models they are; its name is the namespace.
    colleagues : robots that may be asked in its place, and for ladders that it lacks.
    terms : on which they are.
    data : the team's data folder, with one folder per robot; None: no part in roll-outs.
    """

    def __init__(
        self,
        robot: str,
        ladders: Sequence[Path],
        colleagues: Sequence[str] = (),
        terms: Terms = Terms(),
        data: Path | None = None,
    ) -> None:
        super().__init__(names.INFERENCE_NODE, namespace=f'/{robot}')
        declare(self, AUTOSTART)
        self.refusal = ''
        """Why it could not be configured."""
        self._robot = robot
        self._files = ladders
        self._colleagues = colleagues
        self._terms = terms
        self._data = data
        self._desks: dict[str, ModelDesk] = {}
        self._exchanges: dict[str, ModelExchange] = {}
        self._ladders: dict[str, ServedLadder] = {}
        """While the node is active."""
        self._cache: ModelCache | None = None

    def on_configure(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._cache = ModelCache()
        assert self.executor is not None
        try:
            ladders = {file: read_ladder(file)[0] for file in self._files}
            for file, ladder in ladders.items():
                name = ladder.ladder
                if name in self._desks:
                    raise ConfigurationError(
                        f'{file}: there is a ladder {name!r} already; rename one, or leave it out'
                    )
                self._desks[name] = ModelDesk(
                    self.executor,
                    partial(self._open, name, file),
                    gives_way(ladder, ladders.values()),
                )
        except ConfigurationError as error:
            self.refusal = str(error)
            self.get_logger().error(self.refusal)
            self._end_models()
            return TransitionCallbackReturn.FAILURE
        self._news = ModelNews(self)
        for name, desk in self._desks.items():
            for change in desk.respondent.changes_at_load:
                self._news.tell(self._robot, name, change)
        self._limits = self.create_publisher(BodyLimits, names.LIMITS, qos.COMMANDS)
        self._statuses = self.create_publisher(DiagnosticStatus, names.LADDERS, qos.DIAGNOSTICS)
        self._diagnostics = self.create_publisher(
            DiagnosticArray, names.of_team(self, names.DIAGNOSTICS), qos.DIAGNOSTICS
        )
        return TransitionCallbackReturn.SUCCESS

    def on_activate(self, state: LifecycleState) -> TransitionCallbackReturn:
        infer: Any = self._infer  # rclpy awaits coroutines, and its types do not say so
        infer_tensors: Any = self._infer_tensors
        # In the default group, a request that waits would hold up every other callback.
        options: Any = {'qos_profile': qos.REQUESTS, 'callback_group': ReentrantCallbackGroup()}
        self._served = (
            self.create_service(InferTensors, names.INFER_TENSORS, infer_tensors, **options),
            self.create_service(Infer, names.INFER, infer, **options),
        )
        self._radio = SimulatedRadio(self, self._robot)
        for name, desk in self._desks.items():
            # A camera's pictures reach the robot's own models without a service call.
            own = () if desk.respondent.file.camera else (self._robot,)
            exchange = self._share(name, (*own, *self._colleagues)) if self._colleagues else None
            tell = partial(self._news.tell, self._robot, name)
            self._ladders[name] = ServedLadder(
                self, self._robot, desk, exchange, self._limits, self._statuses, tell
            )
        self._heard = [
            self.create_subscription(
                DiagnosticStatus,
                names.of_team(self, f'/{robot}/{names.LADDERS}'),
                partial(self._carry_status, robot),
                qos.SENSORS,
            )
            for robot in self._colleagues
        ]
        self._timer = steady_timer(self, PERIOD_S, self._report)
        return super().on_activate(state)

    def on_deactivate(self, state: LifecycleState) -> TransitionCallbackReturn:
        for service in self._served:
            self.destroy_service(service)
        self.destroy_timer(self._timer)
        for subscription in self._heard:
            self.destroy_subscription(subscription)
        self._radio.destroy()
        self._end_ladders()
        while self._exchanges:
            self._exchanges.popitem()[1].close()
        return super().on_deactivate(state)

    def on_cleanup(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._end_models()
        return TransitionCallbackReturn.SUCCESS

    def on_shutdown(self, state: LifecycleState) -> TransitionCallbackReturn:
        self._end_models()
        return TransitionCallbackReturn.SUCCESS

    def _open(self, name: str, file: Path) -> Respondent:
        """Make the server of a ladder, on the thread that will use it."""
        executor = self.executor
        assert executor is not None

        def on_change(change: Change) -> None:
            executor.create_task(self._tell, name, change)

        if self._data is None:
            return Respondent(file, on_change, self._cache)
        managed = ManagedLadder(file, self._data, self._robot, on_change, self._cache)
        return cast(Respondent, managed)

    def _share(self, ladder: str, robots: Sequence[str]) -> ModelExchange:
        exchange = ModelExchange(self, self._robot, robots, self._terms, self._radio)
        self._exchanges[ladder] = exchange
        return exchange

    def _carry_status(self, robot: str, status: DiagnosticStatus) -> None:
        self._radio.carry(robot, 0, partial(self._note_rung, robot, status))

    def _note_rung(self, robot: str, status: DiagnosticStatus) -> None:
        if (ladder := self._ladders.get(status.name)) is not None:
            told = {one.key: one.value for one in status.values}
            place = told.get('rung_number', '')
            ladder.note_rung(
                robot, told.get('rung', ''), int(place) if place.isdecimal() else None
            )

    def _end_ladders(self) -> None:
        while self._ladders:
            self._ladders.popitem()[1].close()

    def _end_models(self) -> None:
        self._end_ladders()
        while self._desks:
            self._desks.popitem()[1].close()
        if self._cache is not None:
            self._cache.close()
            self._cache = None

    async def _infer(self, request: Infer.Request, response: Infer.Response) -> Infer.Response:
        """The service of float32 tensors. Without `within_s`, a request may wait for any time."""
        try:
            typed = with_types(request, InferTensors.Request(), 'inputs')
        except ValueError as error:
            response.reason = f'{BAD_INPUT}{error}'
            return response
        return as_float32(await self._serve(typed, is_untyped=True), response, 'outputs')

    async def _infer_tensors(
        self, request: InferTensors.Request, response: InferTensors.Response
    ) -> InferTensors.Response:
        response = await self._serve(request, is_untyped=False)
        response.is_safe = not response.outputs
        return response

    async def _serve(
        self, request: InferTensors.Request, is_untyped: bool
    ) -> InferTensors.Response:
        came_at = steady_now()
        if not request.within_s >= 0.0:
            return InferTensors.Response(
                reason=f'within_s is {request.within_s}, but must be 0 or more'
            )
        answer = partial(self._answer, is_untyped=is_untyped)
        recipe = read_recipe(request.ladder)
        if recipe == ((request.ladder,),):
            response = await answer(request)
        else:
            assert self.executor is not None
            response = await ask_parts(self.executor, recipe, request, answer)
        if not request.asked_by:
            # All other time, on the network and with robots that declined, was spent waiting.
            elapsed_s = steady_now() - came_at
            response.took_s = min(response.took_s, elapsed_s)
            response.waited_s = elapsed_s - response.took_s
        return response

    async def _answer(
        self, request: InferTensors.Request, is_untyped: bool
    ) -> InferTensors.Response:
        response = InferTensors.Response()
        ladder, _, caller = request.ladder.partition('#')
        desk = self._desks.get(ladder)
        if desk is None:
            if self._colleagues and not request.asked_by:
                return await self._answer_elsewhere(request)
            known = ', '.join(sorted(self._desks))
            response.reason = f'no ladder {request.ladder!r} here; there is: {known}'
            return response
        if request.is_withdrawn:
            desk.pool.withdraw(request.asked_by, request.number)
            return response
        file = desk.respondent.file
        if file.state and request.asked_by:
            response.reason = f'{ladder} is recurrent, so it serves only its own robot'
            return response
        served, asked_at, robot = self._ladders.get(ladder), steady_now(), self._robot
        feed, exchange = (served.feed, served.exchange) if served else (None, None)
        try:
            positional, named = arguments(request.inputs)
            inputs = desk.respondent.read(*positional, **named)
        except InputError as error:
            response.reason = f'{BAD_INPUT}{error}'
            response.speed_factor = desk.respondent.speed_factor if file.limits_speed else 1.0
        else:
            if exchange is not None and not (request.asked_by or file.state or feed):
                exchange.note_rung(robot, desk.rank)
                within_s = request.within_s or file.deadline_s
                robot, response = await exchange.answer(request, within_s)
                if served is not None and response.outputs:  # Older releases tell it only so.
                    served.note_rung(robot, response.rung, None)
                response.speed_factor = response.speed_factor if file.limits_speed else 1.0
            else:
                usual_s = math.inf if is_untyped else desk.respondent.deadline_s
                is_guest = feed is not None and feed.is_working
                within_s = request.within_s or usual_s
                response = await desk.answer(request, inputs, within_s, caller, is_guest)
        if served is not None and not request.asked_by:
            served.note(robot, response, asked_at)
        return response

    async def _answer_elsewhere(self, request: InferTensors.Request) -> InferTensors.Response:
        """By a ladder that only colleagues may have."""
        request.ladder = request.ladder.partition('#')[0]  # shared ladders keep no state
        exchange = self._exchanges.get(request.ladder)
        if exchange is None:
            if len(self._exchanges) >= MOST_LADDERS:
                return InferTensors.Response(
                    reason=f'{MOST_LADDERS} ladders are asked for already'
                )
            exchange = self._share(request.ladder, self._colleagues)
        _, answer = await exchange.answer(request, request.within_s or ELSEWHERE_S)
        if answer.is_safe and not input_flaw_in(answer.reason):
            others = ', '.join(self._colleagues)
            answer.reason = f'no ladder {request.ladder!r} here, and no answer from {others}'
        return answer

    def _tell(self, ladder: str, change: Change) -> None:
        self._news.tell(self._robot, ladder, change)
        self._report()

    def _report(self) -> None:
        """Tell the robot what it may still do, and people how the models are."""
        message = DiagnosticArray()
        message.header.stamp = self.get_clock().now().to_msg()
        for name, ladder in self._ladders.items():
            desk = ladder.desk
            desk.lender.tidy()
            if ladder.feed is not None:
                ladder.feed.look_after()
            told = ladder.report()
            status = _status(self._robot, name, desk.respondent, desk.pool.workers)
            status.values = [*status.values, *(one for one in told.values if one.key != 'rung')]
            if told.level > status.level:
                status.level, status.message = told.level, told.message
            message.status.append(status)
        for name, exchange in self._exchanges.items():
            message.status.append(sharing_status(self._robot, name, exchange))
        if self._cache is not None:
            message.status.append(cache_status(self._robot, self._cache))
        qos.try_publish(self._diagnostics, message)
