# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a simulated world cannot do without: calls of PyBullet, and of the robots' networks.

If everything else took no time, stepping the physics would still be only a part of the rest.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable
from types import BuiltinFunctionType
from typing import Any
from unittest import mock

import onnxruntime
import pybullet

STEP = 'stepSimulation'


def most_share(tick: Callable[[], None], ticks: int) -> float:
    """The part of these calls' time that is spent in stepping."""
    spent: Counter[str] = Counter()

    def timed(name: str, call: Callable[..., Any]) -> Callable[..., Any]:
        def wrapper(*args: Any, **options: Any) -> Any:
            began = time.thread_time()
            try:
                return call(*args, **options)
            finally:
                spent[name] += time.thread_time() - began

        return wrapper

    calls = {
        name: timed(name, call)
        for name, call in vars(pybullet).items()
        if isinstance(call, BuiltinFunctionType)
    }
    session = onnxruntime.InferenceSession
    run = session.run
    with (
        mock.patch.multiple(pybullet, **calls),
        mock.patch.object(session, 'run', timed('run', lambda *args: run(*args))),
    ):
        for _ in range(ticks):
            tick()
    return spent[STEP] / spent.total()
