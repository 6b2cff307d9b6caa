# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots that answer each other's questions, over real DDS."""

from __future__ import annotations

import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import psutil
import pytest
from muster_msgs.msg import Tensor
from muster_msgs.srv import Infer
from rclpy.task import Future
from tests import forking
from wire import PATIENCE_S, Wire

from muster.ros.base import names, qos

pytestmark = [pytest.mark.ros]

LADDER = """
ladder: sums
period_s: 1.0
deadline_s: 0.5
last_good_s: 0.0
rungs: [{{name: {robot}, model: sum.npz}}]
"""
STOPPED_CLOCK = ('--ros-args', '-p', 'use_sim_time:=true')
"""Nobody publishes /clock: answers must not wait for it."""


class Pair:
    """Robots r1 and r2, each with a model that sums up its inputs and is called like the robot;
    r1 shares with r2, which alone has a second model that doubles them."""

    def __init__(self, wire: Wire, folder: Path, balance: str) -> None:
        self.wire = wire
        with (folder / 'sum.npz').open('wb') as file:
            np.savez(file, weight_0=np.ones((3, 1), np.float32), bias_0=np.zeros(1, np.float32))
        with (folder / 'twice.npz').open('wb') as file:
            twice = 2.0 * np.eye(3, dtype=np.float32)
            np.savez(file, weight_0=twice, bias_0=np.zeros(3, np.float32))
        ladder = LADDER.format(robot='r2').replace('sums', 'twice').replace('sum.npz', 'twice.npz')
        (folder / 'twice.yaml').write_text(ladder, encoding='utf-8')
        self.processes = [
            self._start(folder, 'r1', '--share-with', 'r2', '--balance', balance),
            self._start(folder, 'r2', '--ladder', folder / 'twice.yaml', *STOPPED_CLOCK),
        ]
        self.clients = [
            wire.node.create_client(Infer, f'/{robot}/{names.INFER}', qos_profile=qos.REQUESTS)
            for robot in ('r1', 'r2')
        ]
        for client in self.clients:
            wire.call(client, Infer.Request(ladder='none'))  # first answers may be lost

    @staticmethod
    def _start(folder: Path, robot: str, *more: str | Path) -> subprocess.Popen[bytes]:
        ladder = folder / f'{robot}.yaml'
        ladder.write_text(LADDER.format(robot=robot), encoding='utf-8')
        command = [sys.executable, '-m', 'muster.ros.inference_process', '--robot', robot]
        return forking.Popen([*command, '--ladder', ladder, *more])

    def put(self, *values: float, within_s: float = 20.0, ladder: str = 'sums') -> Future:
        tensor = Tensor(shape=[1, 3], values=values)
        request = Infer.Request(ladder=ladder, inputs=[tensor], within_s=within_s)
        return self.clients[0].call_async(request)

    def ask(self, *values: float, within_s: float = 20.0, ladder: str = 'sums') -> Infer.Response:
        future = self.put(*values, within_s=within_s, ladder=ladder)
        self.wire.until(future.done, 'an answer')
        return future.result()

    def stop_model(self, robot: int) -> None:
        for worker in psutil.Process(self.processes[robot].pid).children():
            worker.send_signal(signal.SIGSTOP)


@pytest.fixture
def pair(wire: Wire, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Pair]:
    one = Pair(wire, tmp_path, getattr(request, 'param', 'predicted'))
    try:
        # Until r1 has discovered r2, it counts r2 as refusing. Only r2 has this ladder.
        wire.until(lambda: one.ask(0.0, 0.0, 0.0, ladder='twice').outputs, 'r2 is found')
        yield one
        for process in one.processes:
            process.send_signal(signal.SIGTERM)
        assert [process.wait(PATIENCE_S) for process in one.processes] == [0, 0]
    finally:
        for process in one.processes:
            process.kill()
            process.wait()


def test_many_questions_at_once_get_each_its_own_answer_from_both_robots(pair: Pair) -> None:
    answered_by = set()
    deadline = time.monotonic() + PATIENCE_S
    while answered_by != {'r1', 'r2'} and time.monotonic() < deadline:
        futures = [pair.put(1.0, 2.0, float(number)) for number in range(20)]
        pair.wire.until(lambda futures=futures: all(one.done() for one in futures), 'answers')
        answers = [one.result() for one in futures]
        sums = [one.outputs[0].values[0] for one in answers]
        assert sums == [3.0 + number for number in range(20)]
        answered_by |= {one.rung for one in answers}
    assert answered_by == {'r1', 'r2'}


@pytest.mark.parametrize('pair', ['round_robin'], indirect=True)
def test_robots_can_be_asked_in_turn(pair: Pair) -> None:
    rungs = [pair.ask(1.0, 1.0, 1.0).rung for _ in range(4)]
    assert rungs in (['r1', 'r2'] * 2, ['r2', 'r1'] * 2)


def test_another_robot_answers_for_one_whose_models_hang(pair: Pair) -> None:
    pair.stop_model(0)
    answer = pair.ask(1.0, 1.0, 1.0)
    assert (answer.rung, answer.outputs[0].values[0]) == ('r2', 3.0)


def test_when_nobody_can_answer_the_answer_is_the_safe_one(pair: Pair) -> None:
    pair.stop_model(0)
    pair.stop_model(1)
    assert pair.ask(1.0, 1.0, 1.0, within_s=1.0).is_safe


def test_a_model_in_parts_is_answered_by_robots_that_have_them_though_one_fails(
    pair: Pair,
) -> None:
    answer = pair.ask(1.0, 2.0, 3.0, ladder='twice|sums+sums')
    assert (answer.reason, list(answer.outputs[0].values)) == ('', [12.0, 12.0])
    pair.stop_model(0)
    answer = pair.ask(1.0, 2.0, 3.0, ladder='twice|sums')
    assert (answer.rung, list(answer.outputs[0].values)) == ('r2', [12.0])
    answer = pair.ask(1.0, 2.0, 3.0, ladder='thrice|sums')
    assert answer.is_safe
    assert answer.reason == "thrice: no ladder 'thrice' here, and no answer from r2"


def test_rows_go_through_the_parts_in_micro_batches(pair: Pair) -> None:
    rows = Tensor(shape=[5, 3], values=[float(row) for row in range(5) for _ in range(3)])
    request = Infer.Request(ladder='twice|sums', inputs=[rows], within_s=20.0, micro_batches=3)
    future = pair.clients[0].call_async(request)
    pair.wire.until(future.done, 'an answer')
    (sums,) = future.result().outputs
    assert (list(sums.shape), list(sums.values)) == ([5, 1], [0.0, 6.0, 12.0, 18.0, 24.0])
    pair.wire.until(
        lambda: any(one.message.startswith('3 of 3 ') for one in pair.wire.diagnostics.values()),
        'a question for each group',
    )
