# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A roll-out through real robots and their `muster_inference` processes."""

from __future__ import annotations

import itertools
import json
import subprocess
from pathlib import Path

import numpy as np
import pytest
from lone_body import Body
from muster_msgs.srv import InferTensors
from tests.waiting import wait_until
from tiny_models import write_ladder, write_onnx
from wire import RobotProcesses, Wire

from muster.ros.base import names, qos
from muster.ros.inference.tensors import from_named, to_named

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow, pytest.mark.timeout(300)]
ROBOTS = ('r1', 'r2')
QUICK = ('--wait', '--stage-time', '1', '--min-calls', '5')


def version(folder: Path, factor: int) -> Path:
    """A ladder that multiplies its input, in a process of its own."""
    folder.mkdir()
    graph = 'scale (float[1] x) => (float[1] y) { y = Mul(x, factor) }'
    write_onnx(folder / 'scale.onnx', graph, factor=np.float32([factor]))
    return write_ladder(folder, 'scale', 'scale.onnx')


@pytest.mark.sweep('real changes')
def test_callers_get_a_good_version_without_a_gap_and_never_a_bad_one(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], start, tmp_path: Path
) -> None:
    own, clients = version(tmp_path / 'own', 10), {}
    for robot in bodies:
        robots.start(robot)
    for robot in ROBOTS:
        start('muster_inference', '--robot', robot, '--ladder', own, '--data', robots.data)
        service = f'/{robot}/{names.INFER_TENSORS}'
        clients[robot] = wire.node.create_client(InferTensors, service, qos_profile=qos.REQUESTS)
    wire.until(lambda: all(one.service_is_ready() for one in clients.values()), 'the services')
    wire.until(lambda: 'features_enabled' in wire.kinds(), 'a working team')
    factors: dict[str, list[float]] = {robot: [] for robot in ROBOTS}
    """That each robot's callers have seen, in order and without repetitions."""
    numbers = itertools.count(1)

    def work() -> None:
        for robot, seen in factors.items():
            x = np.float32([next(numbers)])
            request = InferTensors.Request(ladder='scale', inputs=[to_named('x', x)])
            future = clients[robot].call_async(request)
            wire.until(future.done, 'an answer')
            assert future.result().outputs, future.result().reason
            factor = (from_named(future.result().outputs[0]) / x).item()
            seen += [] if seen[-1:] == [factor] else [factor]

    def muster_model(*words: str | Path) -> tuple[int, dict]:
        process = start('muster', 'model', *words, '--json', stdout=subprocess.PIPE)
        wait_until(
            lambda: not wire.stays(lambda: process.poll() is None, 0.05), words, 120.0, step=work
        )
        work()
        return process.returncode, json.loads(process.stdout.read())

    status, good = muster_model('rollout', version(tmp_path / 'good', 11), *QUICK)
    assert (status, good['stage']) == (0, 'all'), good
    status, bad = muster_model('rollout', version(tmp_path / 'bad', -11), *QUICK)
    assert (status, bad['stage']) == (1, 'rolled_back'), bad
    assert 'disagreement' in bad['reason']
    shown = muster_model('status')[1]['robots']
    assert {robot: one['version'] for robot, (one,) in shown.items()} == dict.fromkeys(
        ROBOTS, good['version']
    )
    assert factors == {robot: [10, 11] for robot in ROBOTS}
