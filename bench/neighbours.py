# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How much a busy large ladder slows a small one in the same inference node.

One real `muster_inference` serves both. The small ladder is asked 50 times a second over DDS, in
phases that alternate between an idle neighbour and one that always has requests waiting.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import onnx
import onnx.parser
import yaml
from harness import percentile
from muster_msgs.srv import InferTensors

from muster.client.ros.ros_session import RosSession
from muster.doctor.discovery import private_environment
from muster.ros.base import names, qos
from muster.ros.inference.tensors import to_named

WIDTH = 512
LADDERS = {'small': (4, 1, 0.05), 'large': (24, 256, 2.0)}
"""Layers, rows that pass them, and deadline [s]. The large model is about a text encoder."""
PERIOD_S = 0.02
IN_FLIGHT = 4
"""Requests that the large ladder has open."""
PHASE_S = 2.0
START_S = 120.0


def neighbour_slowdown_p99(quick: bool) -> float:
    """The 99th percentile of the small ladder's round trips beside the busy one, over alone.

    Each is the lower quartile over its phases. A virtual machine stalls now and then, most of all
    when it wakes from idling, and those stalls would otherwise decide the ratio.
    """
    alone, beside = (
        percentile([percentile(trips, 99) for trips in phases], 25)
        for phases in round_trips(2 if quick else 16)
    )
    return beside / alone


def round_trips(phases: int) -> tuple[list[list[float]], list[list[float]]]:
    """[s] of the small ladder's requests in each phase, alone and beside the busy ladder."""
    with TemporaryDirectory() as folder, _node(Path(folder)) as session:
        client = Client(session)
        client.phase(is_busy=True)  # The large ladder's pool grows meanwhile.
        alone, beside = [], []
        for _ in range(phases):
            alone.append(client.phase(is_busy=False))
            beside.append(client.phase(is_busy=True))
    return alone, beside


class Client:
    """Asks both ladders."""

    def __init__(self, session: RosSession) -> None:
        self._session = session
        self._client = session.node.create_client(
            InferTensors, f'/bench/{names.INFER_TENSORS}', qos_profile=qos.REQUESTS
        )
        self._random = np.random.default_rng(0)
        self._is_busy = False
        self._open = self._served = 0
        if not session.spin_until(self._client.service_is_ready, START_S):
            raise RuntimeError('the inference node did not start')

    def phase(self, is_busy: bool) -> list[float]:
        """[s] of each round trip of the small ladder."""
        self._is_busy, self._served = is_busy, 0
        for _ in range(IN_FLIGHT * is_busy):
            self._ask_large()
        trips: list[float] = []
        for sent in range(1, round(PHASE_S / PERIOD_S) + 1):
            began_at = time.perf_counter()
            future = self._ask('small')
            future.add_done_callback(lambda _, at=began_at: trips.append(time.perf_counter() - at))
            self._session.spin_until(lambda sent=sent: len(trips) == sent, START_S)
            self._session.spin_until(lambda: False, began_at + PERIOD_S - time.perf_counter())
        self._is_busy = False
        self._session.spin_until(lambda: not self._open, START_S)
        if is_busy and not self._served:
            raise RuntimeError('the large ladder served nothing, so it was not busy')
        if not future.result().outputs:
            raise RuntimeError(f'the small ladder failed: {future.result().reason}')
        return trips

    def _ask(self, ladder: str):
        values = to_named('x', self._random.random((1, WIDTH), np.float32))
        return self._client.call_async(InferTensors.Request(ladder=ladder, inputs=[values]))

    def _ask_large(self) -> None:
        self._open += 1
        self._ask('large').add_done_callback(self._hear_large)

    def _hear_large(self, future) -> None:
        self._open -= 1
        self._served += bool(future.result().outputs)
        if self._is_busy:
            self._ask_large()


@contextmanager
def _node(folder: Path) -> Iterator[RosSession]:
    environment = private_environment()
    command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot', 'bench']
    for name, (layers, rows, deadline_s) in LADDERS.items():
        command += ['--ladder', str(_write_ladder(folder, name, layers, rows, deadline_s))]
    process = subprocess.Popen(command, env={**os.environ, **environment})
    try:
        with RosSession('muster_bench', environment) as session:
            yield session
    finally:
        process.send_signal(signal.SIGTERM)
        process.wait()


def _write_ladder(folder: Path, name: str, layers: int, rows: int, deadline_s: float) -> Path:
    """A model that rotates its input once in each layer."""
    steps = ' '.join(f'h{n + 1} = MatMul(h{n}, w)' for n in range(layers))
    model = onnx.parser.parse_model(
        f'<ir_version: 8, opset_import: ["" : 17]> {name} (float[1, {WIDTH}] x) => '
        f'(float[1, {WIDTH}] y) <int64[2] rows = {{{rows}, 1}}> '
        f'{{ h0 = Tile(x, rows) {steps} y = ReduceMax<axes = [0]>(h{layers}) }}'
    )
    rotation, _ = np.linalg.qr(np.random.default_rng(0).standard_normal((WIDTH, WIDTH)))
    model.graph.initializer.append(onnx.numpy_helper.from_array(rotation.astype('f4'), 'w'))
    onnx.save(model, folder / f'{name}.onnx')
    rungs = [{'name': name, 'model': f'{name}.onnx'}]
    ladder = {'ladder': name, 'period_s': deadline_s, 'deadline_s': deadline_s, 'rungs': rungs}
    path = folder / f'{name}.yaml'
    path.write_text(yaml.safe_dump(ladder), encoding='utf-8')
    return path
