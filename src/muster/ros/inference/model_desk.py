# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects the worker pool of one ladder to the thread that spins the node."""

from __future__ import annotations

import time
from collections.abc import Callable

from muster_msgs.srv import InferTensors
from rclpy.executors import Executor
from rclpy.task import Future

from muster.models.selection.verdict import Values
from muster.models.serving.respondent import Respondent
from muster.models.serving.worker_pool import Request, Result, WorkerPool
from muster.ros.inference.tensors import to_named


class ModelDesk:
    """For the thread that spins the node, which never waits for a model.

    Parameters
    ----------
    open_server, is_background : see `WorkerPool`.
    """

    def __init__(
        self,
        executor: Executor,
        open_server: Callable[[], Respondent],
        is_background: bool = False,
    ) -> None:
        self._executor = executor
        self.pool = WorkerPool(open_server, is_background)

    @property
    def respondent(self) -> Respondent:
        """The ladder."""
        return self.pool.server

    async def answer(
        self,
        request: InferTensors.Request,
        inputs: tuple[Values, ...],
        within_s: float,
        caller: str = '',
    ) -> InferTensors.Response:
        """Have inputs served within so many seconds."""
        done: Future[Result] = Future()

        def on_done(result: Result) -> None:
            self._executor.create_task(done.set_result, result)

        until = time.monotonic() + within_s
        self.pool.submit(Request(request.asked_by, request.number, inputs, on_done, caller), until)
        result = await done
        assert result is not None
        response = InferTensors.Response(reason=result.reason, waiting=result.waiting)
        response.waited_s, response.took_s = result.waited_s, result.took_s
        if (answer := result.answer) is not None:
            response.is_safe, response.is_old = answer.is_safe, answer.is_old
            response.rung, response.reason = answer.rung, answer.reason
            response.outputs = [to_named(name, one) for name, one in answer.outputs.items()]
            response.speed_factor = answer.speed_factor
        if not self.respondent.file.limits_speed:
            response.speed_factor = 1.0
        if request.asked_by and response.outputs and not result.took_s:
            # The other robot learns how fast the models are, not how good the cache is.
            response.took_s = self.pool.usual_s
        return response
