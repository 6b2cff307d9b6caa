# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks the parts of a model that is split over robots, in the order of their recipe."""

from __future__ import annotations

from collections.abc import Callable, Coroutine, Sequence
from itertools import repeat
from typing import Any

from muster_msgs.srv import InferTensors
from rclpy.executors import Executor
from rclpy.task import Future

from muster.models.selection.governor import SAFE
from muster.models.selection.splitting.recipe import Recipe, below, beside, micro_batches, waves
from muster.models.selection.verdict import Values
from muster.ros.base.steady import steady_now
from muster.ros.inference.tensors import as_array, as_tensor, from_named, to_named

__all__ = ['as_array', 'as_tensor', 'ask_parts']  # The first two were released here.

Answers = Sequence[Sequence[Values]]
Ask = Callable[[InferTensors.Request], Coroutine[Any, Any, InferTensors.Response]]
"""Has one ladder answer, here or elsewhere."""


class _NoAnswerError(Exception):
    """Why the parts have none."""


async def ask_parts(
    executor: Executor, recipe: Recipe, request: InferTensors.Request, ask: Ask
) -> InferTensors.Response:
    """The answer of the last part; the safe answer as soon as a part has no new one."""
    try:
        batches = micro_batches([from_named(one) for one in request.inputs], request.micro_batches)
    except (TypeError, ValueError) as error:  # a scalar has no rows
        return InferTensors.Response(is_safe=True, rung=SAFE, reason=f'inputs: {error}')
    began_at = steady_now()
    whole = InferTensors.Response(speed_factor=1.0)
    # Only the first parts get names: a later part takes the outputs before it by position.
    names = {batch: [one.name for one in request.inputs] for batch in range(len(batches))}
    output_names: list[str] = []

    def put(name: str, batch: int) -> Future[InferTensors.Response]:
        left_s = request.within_s and request.within_s - (steady_now() - began_at)
        if left_s < 0.0:
            raise _NoAnswerError('there is no time left')
        inputs = list(map(to_named, names.get(batch) or repeat(''), batches[batch]))
        return executor.create_task(
            ask, InferTensors.Request(ladder=name, inputs=inputs, within_s=left_s)
        )

    async def hear(name: str, asked: Future[InferTensors.Response]) -> list[Values]:
        answer = await asked
        assert answer is not None
        if answer.reason or answer.is_safe or answer.is_old:
            raise _NoAnswerError(f'{name}: {answer.reason or "no answer in time"}')
        whole.rung, whole.speed_factor = answer.rung, min(whole.speed_factor, answer.speed_factor)
        output_names[:] = [one.name for one in answer.outputs]
        return [from_named(one) for one in answer.outputs]

    try:
        for wave in waves(recipe, len(batches)):
            asked = {batch: [(name, put(name, batch)) for name in wave[batch]] for batch in wave}
            for batch, turn in wave.items():
                batches[batch] = _joined(beside, [await hear(*one) for one in asked[batch]], turn)
                names.pop(batch, None)
        whole.outputs = list(map(to_named, output_names, _joined(below, batches, recipe[-1])))
    except _NoAnswerError as error:
        return InferTensors.Response(is_safe=True, rung=SAFE, reason=str(error))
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
