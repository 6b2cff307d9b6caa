# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks the parts of a model that is split over robots, in the order of their recipe."""

from __future__ import annotations

from array import array
from collections.abc import Callable, Coroutine
from typing import Any

import numpy as np
from muster_msgs.msg import Tensor
from muster_msgs.srv import Infer
from rclpy.executors import Executor

from muster.core.inference.governor import SAFE
from muster.core.inference.splitting.recipe import Recipe, beside
from muster.core.inference.verdict import Values
from muster.ros.steady import steady_now

Ask = Callable[[Infer.Request], Coroutine[Any, Any, Infer.Response]]
"""Has one ladder answer, here or elsewhere."""


async def ask_parts(
    executor: Executor, recipe: Recipe, request: Infer.Request, ask: Ask
) -> Infer.Response:
    """The answer of the last part; the safe answer as soon as a part has no new one."""
    began_at = steady_now()
    inputs, speed_factor = request.inputs, 1.0
    for turn in recipe:
        left_s = request.within_s and request.within_s - (steady_now() - began_at)
        if left_s < 0.0:
            return _none('there is no time left')
        asked = [
            executor.create_task(ask, Infer.Request(ladder=name, inputs=inputs, within_s=left_s))
            for name in turn
        ]
        answers = []
        for name, one in zip(turn, asked, strict=True):
            answer = await one
            assert answer is not None
            if answer.reason or answer.is_safe or answer.is_old:
                return _none(f'{name}: {answer.reason or "no answer in time"}')
            answers.append(answer)
        speed_factor = min(speed_factor, *(one.speed_factor for one in answers))
        try:
            inputs = _joined(answers)
        except ValueError as error:
            return _none(f'answers of {" and ".join(turn)} do not fit together: {error}')
    last = answers[-1]
    return Infer.Response(
        rung=last.rung,
        speed_factor=speed_factor,
        outputs=inputs,
        took_s=steady_now() - began_at,
    )


def _joined(answers: list[Infer.Response]) -> list[Tensor]:
    if len(answers) == 1:
        return list(answers[0].outputs)
    return [
        as_tensor(one) for one in beside([[as_array(one) for one in a.outputs] for a in answers])
    ]


def _none(why: str) -> Infer.Response:
    return Infer.Response(is_safe=True, rung=SAFE, reason=why)


def as_array(tensor: Tensor) -> Values:
    """Raises ValueError when there are not as many values as the shape says."""
    values = np.asarray(tensor.values, np.float32)
    return values.reshape(list(tensor.shape) or (1, len(values)))


def as_tensor(values: Values) -> Tensor:
    """In one piece: given anything but an `array`, the message takes number after number."""
    numbers = array('f', values.astype(np.float32, copy=False).tobytes())
    return Tensor(shape=list(values.shape), values=numbers)
