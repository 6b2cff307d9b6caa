# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures models on samples, each in a process of its own, as a ladder runs them.

The models take turns on each sample, so that a change in the computer's load affects all alike.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, field
from functools import partial
from multiprocessing.connection import Connection
from pathlib import Path

import numpy as np
import onnxruntime  # noqa: F401 (its memory is not that of a model)
import psutil

from muster.models.building.samples import Array
from muster.models.selection.state import RecurrentState
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.vision.pipeline import Pipeline, PipelineSettings
from muster.runtime.processes.child_process import ChildProcess, run_child

MODULE = 'muster.models.building.measuring'
CALLS = 3
"""Per sample. The fastest counts, since other processes can only add time."""
SLOW_S = 0.05
"""[s] of processor time from which one call is enough, and is timed by that."""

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
    models: Mapping[str, Path],
    requests: Mapping[int, Sequence[Array]] | Mapping[Path, Sequence[Array]],
    state: Mapping[str, str] | None = None,
    pipelines: Mapping[str, PipelineSettings] | None = None,
) -> dict[str, Measurement]:
    """Run every model on every request: one array per input, by the number of its sample. With
    the `state` of a ladder file, the requests are one sequence, and hold no state. A model with a
    pipeline takes picture files, and its time includes preprocessing and decoding."""
    results = {name: Measurement() for name in models}
    with ExitStack() as stack:
        workers = {name: stack.enter_context(closing(ChildProcess(MODULE))) for name in models}
        for number, request in requests.items():
            for name, result in results.items():
                if not result.failure:
                    message = models[name], state or {}, (pipelines or {}).get(name), request
                    failure = _call(workers[name].connection, message, result)
                    result.failure = failure and f'fails on sample {number}: {failure}'
    return results


def _call(worker: Connection, message: object, result: Measurement) -> str:
    try:
        worker.send(message)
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
    process, opened = psutil.Process(), None
    before = process.memory_info().rss
    while True:
        model, state, pipeline, request = connection.recv()
        try:
            network, carried = opened = opened or _open(model, state, pipeline)
            inputs, seconds = carried.add_to(request), []
            for _ in range(CALLS):
                used, began = time.thread_time(), time.perf_counter()
                outputs = network(inputs)
                seconds.append(time.perf_counter() - began)
                if (used := time.thread_time() - used) > SLOW_S:
                    seconds.append(used)
                    break
            outputs = carried.take_from(outputs)
        except Exception as error:  # the library's errors have no common base
            connection.send(' '.join(str(error).split()))
        else:
            connection.send((outputs, min(seconds), process.memory_info().rss - before))


def _open(
    model: Path, state: Mapping[str, str], settings: PipelineSettings | None
) -> tuple[Callable[[Sequence[Array]], Outputs], RecurrentState]:
    network = OnnxNetwork(model.read_bytes(), model.name, model.parent)
    carried = RecurrentState(network.signature, state)
    carried.caller = ''
    if settings is None:
        return network, carried
    return partial(_decoded, network, Pipeline(settings, network.signature.inputs)), carried


def _decoded(network: OnnxNetwork, pipeline: Pipeline, picture: Sequence[Array]) -> Outputs:
    inputs, prepared = pipeline.before(picture)
    names = (one.name for one in network.signature.outputs)
    return pipeline.after(dict(zip(names, network(inputs), strict=True)), prepared)


if __name__ == '__main__':
    run_child(serve)
