# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks the parts of a model that is split over robots, in the order of their recipe."""

from __future__ import annotations

from array import array
from collections.abc import Callable, Coroutine, Sequence
from typing import Any

import numpy as np
from muster_msgs.msg import Tensor
from muster_msgs.srv import Infer
from rclpy.executors import Executor
from rclpy.task import Future

from muster.core.inference.governor import SAFE
from muster.core.inference.splitting.recipe import Recipe, below, beside, micro_batches, waves
from muster.core.inference.verdict import Values
from muster.ros.base.steady import steady_now

Answers = Sequence[Sequence[Values]]
Ask = Callable[[Infer.Request], Coroutine[Any, Any, Infer.Response]]
"""Has one ladder answer, here or elsewhere."""


class _NoAnswerError(Exception):
    """Why the parts have none."""


async def ask_parts(
    executor: Executor, recipe: Recipe, request: Infer.Request, ask: Ask
) -> Infer.Response:
    """The answer of the last part; the safe answer as soon as a part has no new one."""
    try:
        batches = micro_batches([as_array(one) for one in request.inputs], request.micro_batches)
    except ValueError as error:
        return Infer.Response(is_safe=True, rung=SAFE, reason=f'inputs: {error}')
    began_at = steady_now()
    whole = Infer.Response(speed_factor=1.0)

    def put(name: str, batch: int) -> Future[Infer.Response]:
        left_s = request.within_s and request.within_s - (steady_now() - began_at)
        if left_s < 0.0:
            raise _NoAnswerError('there is no time left')
        inputs = [as_tensor(one) for one in batches[batch]]
        return executor.create_task(
            ask, Infer.Request(ladder=name, inputs=inputs, within_s=left_s)
        )

    async def hear(name: str, asked: Future[Infer.Response]) -> list[Values]:
        answer = await asked
        assert answer is not None
        if answer.reason or answer.is_safe or answer.is_old:
            raise _NoAnswerError(f'{name}: {answer.reason or "no answer in time"}')
        whole.rung, whole.speed_factor = answer.rung, min(whole.speed_factor, answer.speed_factor)
        return [as_array(one) for one in answer.outputs]

    try:
        for wave in waves(recipe, len(batches)):
            asked = {batch: [(name, put(name, batch)) for name in wave[batch]] for batch in wave}
            for batch, turn in wave.items():
                batches[batch] = _joined(beside, [await hear(*one) for one in asked[batch]], turn)
        whole.outputs = [as_tensor(one) for one in _joined(below, batches, recipe[-1])]
    except _NoAnswerError as error:
        return Infer.Response(is_safe=True, rung=SAFE, reason=str(error))
    whole.took_s = steady_now() - began_at
    return whole


def _joined(
    join: Callable[[Answers], tuple[Values, ...]], answers: Answers, turn: Sequence[str]
) -> tuple[Values, ...]:
    try:
        return join(answers)
    except ValueError as error:
        raise _NoAnswerError(
            f'answers of {" and ".join(turn)} do not fit together: {error}'
        ) from error


def as_array(tensor: Tensor) -> Values:
    """Raises ValueError when there are not as many values as the shape says."""
    values = np.asarray(tensor.values, np.float32)
    return values.reshape(list(tensor.shape) or (1, len(values)))


def as_tensor(values: Values) -> Tensor:
    """In one piece: given anything but an `array`, the message takes number after number."""
    numbers = array('f', values.astype(np.float32, copy=False).tobytes())
    return Tensor(shape=list(values.shape), values=numbers)
