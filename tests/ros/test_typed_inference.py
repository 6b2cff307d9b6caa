# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The service `infer_tensors` of two robots, over real DDS."""

from __future__ import annotations

import signal
import sys
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import psutil
import pytest
from muster_msgs.msg import BodyLimits, NamedTensor, Tensor
from muster_msgs.srv import Infer, InferTensors
from rclpy.task import Future
from tests import forking
from tiny_models import VOCABULARY, write_echo, write_encoder, write_ladder
from wire import PATIENCE_S, Wire

from muster.models.serving.priority import BACKGROUND_NICE
from muster.ros.base import names, qos
from muster.ros.inference.tensors import from_named, to_named

pytestmark = [pytest.mark.ros]

BIG = 2**53 + 1


class Robots:
    """r1 has the ladders `text` and `echo`; r2 has `echo`, and asks r1 for what it lacks."""

    def __init__(self, wire: Wire, folder: Path) -> None:
        self.wire, self._connected = wire, set()
        write_encoder(folder / 'encoder.onnx')
        write_echo(folder / 'echo.onnx')
        text = write_ladder(folder, 'text', 'encoder.onnx', period_s=30.0, deadline_s=30.0)
        echo = write_ladder(folder, 'echo', 'echo.onnx', slows_body=True)
        command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot']
        self.processes = [
            forking.Popen([*command, 'r1', '--ladder', text, '--ladder', echo]),
            forking.Popen([*command, 'r2', '--ladder', echo, '--share-with', 'r1']),
        ]
        self.clients = {
            robot: wire.node.create_client(
                InferTensors, f'/{robot}/{names.INFER_TENSORS}', qos_profile=qos.REQUESTS
            )
            for robot in ('r1', 'r2')
        }

    def put(self, robot: str, ladder: str, *tensors: NamedTensor, **named: object) -> Future:
        if robot not in self._connected:  # first answers may be lost
            self.wire.call(self.clients[robot], InferTensors.Request(ladder='none'))
            self._connected.add(robot)
        inputs = [*tensors, *(to_named(name, values) for name, values in named.items())]
        return self.clients[robot].call_async(InferTensors.Request(ladder=ladder, inputs=inputs))

    def ask(self, robot: str, ladder: str, *tensors: NamedTensor, **named: object):
        future = self.put(robot, ladder, *tensors, **named)
        self.wire.until(future.done, 'an answer')
        return future.result()


@pytest.fixture
def robots(wire: Wire, tmp_path: Path) -> Iterator[Robots]:
    pair = Robots(wire, tmp_path)
    try:
        yield pair
        for process in pair.processes:
            process.send_signal(signal.SIGTERM)
        assert [process.wait(PATIENCE_S) for process in pair.processes] == [0, 0]
    finally:
        for process in pair.processes:
            process.kill()
            process.wait()


def test_tensors_are_exact_and_refusals_have_reasons_here_shared_and_in_recipes(
    robots: Robots,
) -> None:
    robots.wire.until(lambda: robots.ask('r2', 'text', mask=[1], ids=[1]).outputs, 'r1 is found')
    for robot in ('r1', 'r2'):
        for recipe in ('echo', 'echo|echo'):
            (same,) = robots.ask(robot, recipe, number=[[BIG]]).outputs
            assert (same.name, same.dtype, from_named(same).tolist()) == ('same', 'int64', [[BIG]])
        refused = robots.ask(robot, 'text', mask=[1], ids=[VOCABULARY])
        assert (refused.is_safe, refused.is_old, list(refused.outputs)) == (True, False, [])
        assert 'out of data bounds' in refused.reason
        (hidden,) = robots.ask(robot, 'text', mask=[1, 0], ids=[2, 3]).outputs
        assert from_named(hidden).tolist() == [[20.0, 0.0]]
    for tensors, words in (
        ([NamedTensor(dtype='object')], "dtype 'object'"),
        ([NamedTensor(dtype='int64', shape=[1, 1], data=[1])], 'has 1 bytes'),
        ([to_named('number', [1])] * 2, 'given twice'),
        ([to_named('self', [1])], "no input 'self'"),
    ):
        assert words in robots.ask('r1', 'echo', *tensors).reason
    old = robots.wire.node.create_client(Infer, f'/r1/{names.INFER}', qos_profile=qos.REQUESTS)
    inputs = [Tensor(values=[2.0, 3.0]), Tensor(values=[1.0, 1.0])]
    answer = robots.wire.call(old, Infer.Request(ladder='text', inputs=inputs))
    assert list(answer.outputs[0].values) == [20.0, 31.0]
    assert not [event for event in robots.wire.events if event.kind == 'model_changed']


def test_a_ladder_that_hangs_blocks_no_other_and_does_not_slow_the_body(robots: Robots) -> None:
    wire, limits = robots.wire, []
    wire.node.create_subscription(BodyLimits, f'/r1/{names.LIMITS}', limits.append, qos.SENSORS)
    assert robots.ask('r1', 'text', mask=[1], ids=[1]).outputs
    text = min(psutil.Process(robots.processes[0].pid).children(), key=lambda one: one.pid)
    assert text.nice() >= BACKGROUND_NICE, 'its deadline is far longer'
    text.suspend()
    stuck = robots.put('r1', 'text', mask=[1], ids=[1])
    answers = [robots.ask('r1', 'echo', number=np.array([n])) for n in range(20)]
    assert [from_named(one.outputs[0]).item() for one in answers] == list(range(20))
    assert not stuck.done()
    text.kill()
    wire.until(stuck.done, 'the end of the request')
    assert 'its process ended' in stuck.result().reason
    assert stuck.result().speed_factor == 1.0
    assert stuck.result().took_s >= sum(one.took_s for one in answers[1:]) > 0.0
    limits.clear()
    wire.until(lambda: len(limits) >= 2, 'limits')
    assert {(one.source, one.speed_factor) for one in limits} == {('inference/echo', 1.0)}
