# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects the worker pool of one ladder to the thread that spins the node."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial

from muster_msgs.srv import InferTensors
from rclpy.executors import Executor
from rclpy.task import Future

from muster.models.selection.verdict import Values
from muster.models.serving.lender import Lender
from muster.models.serving.respondent import Respondent
from muster.models.serving.worker_pool import BUSY, Request, Result, WorkerPool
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
        self.lender = Lender(self.pool)

    def close(self) -> None:
        self.lender.close()
        self.pool.close()

    @property
    def respondent(self) -> Respondent:
        """The ladder."""
        return self.pool.server

    @property
    def rank(self) -> int:
        """`rank_of` the rung in charge."""
        return self.rank_of(self.respondent.governor.name)

    def rank_of(self, rung: str) -> int:
        """The place of a rung in the ladder file. Blind and unknown ones come after all others."""
        file = self.respondent.file
        names = ['' if file.is_blind(one) else one.name for one in file.rungs]
        return names.index(rung) if rung and rung in names else len(names)

    def submit(
        self, inputs: tuple[Values, ...], within_s: float, on_done: Callable[[Result], None]
    ) -> None:
        """Have inputs of this robot served. `on_done` is called on the node's thread."""
        request = Request('', 0, inputs, partial(self._call_back, on_done))
        self.pool.submit(request, time.monotonic() + within_s)

    def _call_back(self, on_done: Callable[[Result], None], result: Result) -> None:
        self._executor.create_task(on_done, result)

    async def answer(
        self,
        request: InferTensors.Request,
        inputs: tuple[Values, ...],
        within_s: float,
        caller: str = '',
        is_guest: bool = False,
    ) -> InferTensors.Response:
        """Have inputs served within so many seconds. A guest must not delay the robot's camera."""
        pool = self.lender.pool() if is_guest else self.pool
        if pool is None:
            return InferTensors.Response(reason=BUSY)
        done: Future[Result] = Future()
        on_done = partial(self._call_back, done.set_result)
        until = time.monotonic() + within_s
        pool.submit(Request(request.asked_by, request.number, inputs, on_done, caller), until)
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
