# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots as real processes learn their speed, and train a network that is then rolled out."""

from __future__ import annotations

import json
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import numpy as np
import onnx
import pytest
from muster_msgs.msg import Task
from test_team import ALL, LOAD_KERNELS, request, submit, tasks
from tests.runtime.rollout.test_trainer import install_learner
from wire import Body, RobotProcesses, Wire

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow, pytest.mark.timeout(300)]
SHORT_ROUNDS = f'import muster.core.learning.rounds as r; r.ROUND_S = 3.0; {LOAD_KERNELS}'
STATED, WIDTH = 3.0, 50_000
CLIENT = f"""
import os
import numpy as np
try:
    from flwr.client import NumPyClient
except ImportError:
    NumPyClient = object
class Client(NumPyClient):
    target = int(os.environ['MUSTER_ROBOT'][1])
    def get_parameters(self, config):
        return [np.zeros((4, {WIDTH}), np.float32)]
    def fit(self, parameters, config):
        return [np.full_like(parameters[0], self.target)], 10, {{}}
    def evaluate(self, parameters, config):
        return float(np.mean((parameters[0] - self.target) ** 2)), 10, {{}}
"""


def write_ladder(folder: Path) -> Path:
    helper = onnx.helper
    x, y = (
        helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, [1, size])
        for name, size in (('x', 4), ('y', WIDTH))
    )
    weight = onnx.numpy_helper.from_array(np.zeros((4, WIDTH), np.float32), 'w')
    graph = helper.make_graph([helper.make_node('MatMul', 'xw', 'y')], 'grip', [x], [y], [weight])
    model = helper.make_model(graph, ir_version=8, opset_imports=[helper.make_opsetid('', 17)])
    onnx.save(model, folder / 'grip.onnx')
    rungs = [{'name': 'only', 'model': 'grip.onnx', 'in_process': True}]
    ladder = {'ladder': 'grip', 'period_s': 1.0, 'deadline_s': 1.0, 'rungs': rungs}
    (folder / 'ladder.yaml').write_text(json.dumps(ladder))
    return folder / 'ladder.yaml'


def test_a_team_learns_trains_is_frozen_and_rolls_out(
    robots: RobotProcesses,
    wire: Wire,
    bodies: dict[str, Body],
    start,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def muster(*words: str | Path) -> dict:
        process = start('muster', *words, '--json', stdout=subprocess.PIPE)
        wire.until(lambda: process.poll() is not None, f'muster {words}')
        assert process.returncode == 0
        return json.loads(process.stdout.read())

    def speeds() -> dict[str, float]:
        values = muster('learning', 'status')['learning']['values']
        return {one['robot']: one['learned'] for one in values if one['quantity'] == 'speed'}

    install_learner(tmp_path, CLIENT, monkeypatch)
    with robots.team_file.open('a') as file:
        file.write(f'motion: {{speed: {STATED}}}\ntrains: [grip]\n')
    for robot in ALL:
        robots.start(robot, prelude=SHORT_ROUNDS)
    submit(wire, request('walk', 'east'))
    wire.until(lambda: 'walk' in tasks(wire) and tasks(wire)['walk'].state == Task.DONE, 'a walk')
    wire.until(lambda: 'model_learned' in wire.kinds(), 'a version of the durations')
    saved = [tmp_path / robot / 'learning' / 'grip.npz' for robot in ALL]
    wire.until(lambda: all(map(Path.exists, saved)), 'trained weights on every robot', 120.0)
    muster('learning', 'freeze')
    wire.until(lambda: 'learning_steered' in wire.kinds(), 'the freeze')
    assert muster('learning', 'status')['learning']['is_frozen']
    before = speeds()
    assert sorted(before) == list(ALL)
    assert max(before.values()) < STATED / 1.5

    (walker,) = (one.parents[1].name for one in tmp_path.glob('*/learning/records.json'))
    life = wire.status[walker].incarnation
    robots.kill(walker)
    robots.start(walker, prelude=SHORT_ROUNDS)
    wire.until(lambda: wire.status[walker].incarnation > life, 'the restart')
    wire.until(lambda: wire.status[walker].lease_remaining_s > 0, 'its lease')
    assert speeds() == before

    ladder, loop = write_ladder(tmp_path), Path(__file__).parents[1] / 'network/control_loop.py'
    with ExitStack() as stack:
        process = subprocess.Popen([sys.executable, loop, ladder, tmp_path, 'r1'])
        stack.enter_context(process)
        stack.callback(process.kill)
        wire.until(lambda: (tmp_path / 'r1/models/status/grip.json').exists(), 'a control loop')
        version = muster('model', 'rollout', ladder, '--trained', 'grip', '--stage-time', '60')
    model = onnx.load(tmp_path / 'r1/models/versions' / version['version'] / 'grip.onnx')
    weight = onnx.numpy_helper.to_array(model.graph.initializer[0])
    with np.load(saved[0]) as trained:
        assert (weight == trained['arr_0']).all()
    assert 1 <= weight.min() == weight.max() <= 3
