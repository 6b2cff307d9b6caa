# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures models on samples, each in a process of its own, as a ladder runs them.

The models take turns on each sample, so that a change in the computer's load affects all alike.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, field
from multiprocessing.connection import Connection
from pathlib import Path

import numpy as np
import onnxruntime
import psutil

from muster.models.building.samples import Array
from muster.runtime.processes.child_process import ChildProcess, run_child

MODULE = 'muster.models.building.measuring'
CALLS = 3
"""Per sample. The fastest counts, since other processes can only add time."""
FATAL_ONLY = 4
"""Log level of ONNX Runtime: its errors are reported as exceptions anyway."""

Outputs = tuple[Array, ...]


@dataclass
class Measurement:
    """The results of one model."""

    outputs: list[Outputs] = field(default_factory=list)
    seconds: list[float] = field(default_factory=list)
    """Latency by sample."""
    memory_bytes: int = 0
    """Largest growth of the process's resident memory after a call, from before loading."""
    failure: str = ''
    """Why the model could not process every sample."""

    @property
    def median_s(self) -> float:
        return statistics.median(self.seconds)


def measure(
    models: Mapping[str, Path], requests: Mapping[int, Sequence[Array]]
) -> dict[str, Measurement]:
    """Run every model on every request: one array per input, by the number of its sample."""
    results = {name: Measurement() for name in models}
    with ExitStack() as stack:
        workers = {name: stack.enter_context(closing(ChildProcess(MODULE))) for name in models}
        for number, request in requests.items():
            for name, result in results.items():
                if not result.failure:
                    failure = _call(workers[name].connection, models[name], request, result)
                    result.failure = failure and f'fails on sample {number}: {failure}'
    return results


def _call(worker: Connection, model: Path, request: Sequence[Array], result: Measurement) -> str:
    try:
        worker.send((model, request))
        reply = worker.recv()
    except (EOFError, OSError):
        return 'its process ended'
    if isinstance(reply, str):
        return reply
    outputs, seconds, memory_bytes = reply
    if not all(isinstance(one, np.ndarray) and one.dtype.kind in 'biuf' for one in outputs):
        return 'an output is not a tensor of numbers'
    if not all(np.isfinite(one).all() for one in outputs):
        return 'an output is not finite'
    result.outputs.append(tuple(outputs))
    result.seconds.append(seconds)
    result.memory_bytes = max(result.memory_bytes, memory_bytes)
    return ''


def serve(connection: Connection) -> None:
    """Answer each request with the outputs, the latency and the memory, or with an error text."""
    process, session = psutil.Process(), None
    before = process.memory_info().rss
    while True:
        model, request = connection.recv()
        try:
            session = session or _open(model)
            names = (one.name for one in session.get_inputs())
            feed, seconds = dict(zip(names, request, strict=True)), []
            for _ in range(CALLS):
                began = time.perf_counter()
                outputs = session.run(None, feed)
                seconds.append(time.perf_counter() - began)
        except Exception as error:  # the library's errors have no common base
            connection.send(' '.join(str(error).split()))
        else:
            connection.send((outputs, min(seconds), process.memory_info().rss - before))


def _open(model: Path) -> onnxruntime.InferenceSession:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = options.inter_op_num_threads = 1
    options.log_severity_level = FATAL_ONLY
    return onnxruntime.InferenceSession(str(model), options, providers=['CPUExecutionProvider'])


if __name__ == '__main__':
    run_child(serve)
