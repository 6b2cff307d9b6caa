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
from lone_body import Body
from muster_msgs.msg import Stop, Task
from test_team import ALL, LOAD_KERNELS, request, submit, tasks
from tests.runtime.rollout.test_trainer import install_learner
from wire import RobotProcesses, Wire

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow, pytest.mark.timeout(300)]
SHORT_ROUNDS = (
    f'import muster.extensions.learning.rules.rounds as r; r.ROUND_S = 3.0; {LOAD_KERNELS}'
)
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


def learned_speeds(learning: dict) -> dict[str, float]:
    return {x['robot']: x['learned'] for x in learning['values'] if x['quantity'] == 'speed'}


@pytest.mark.soak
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

    def walk(name: str, *places: str) -> int:
        """Only r3 can. Returns the number of records on its disk afterwards."""
        records, asked = tmp_path / 'r3/learning/records.json', request(name, '')
        asked.spec.stops = [Stop(place=one) for one in places]
        asked.spec.capabilities = ['grip']
        submit(wire, asked)
        wire.until(lambda: name in tasks(wire) and tasks(wire)[name].state == Task.DONE, name)

        def stored() -> list[dict]:
            return json.loads(records.read_text())['records'] if records.exists() else []

        wire.until(
            lambda: any(len(x['job']['legs_s']) == len(places) for x in stored()), 'its record'
        )
        return len(stored())

    install_learner(tmp_path, CLIENT, monkeypatch)
    text = robots.team_file.read_text().replace('[walk]}\nskills', '[walk, grip]}\nskills')
    robots.team_file.write_text(f'{text}motion: {{speed: {STATED}}}\ntrains: [grip]\n')
    (damaged := tmp_path / 'r3/learning/records.json').parent.mkdir(parents=True)
    damaged.write_text('{"kind"')
    for robot in ALL:
        robots.start(robot, prelude=SHORT_ROUNDS)
    wire.until(lambda: wire.team and sum(one.is_fit for one in wire.team.robots) == 3, 'all fit')
    wire.until(
        lambda: any(x.kind == 'features_enabled' and 'learning' in x.detail for x in wire.events),
        'the beginning of learning',
    )
    assert damaged.with_name('records.damaged-1.json').read_text() == '{"kind"'
    assert 'records.damaged-1.json' in robots.log_file('r3').read_text()
    assert walk('first', 'east') == 1
    wire.until(lambda: 'r3' in wire.status, 'its status')
    life = wire.status['r3'].incarnation
    robots.kill('r3')
    robots.start('r3', prelude=SHORT_ROUNDS)
    wire.until(lambda: wire.status['r3'].incarnation > life, 'the restart')
    wire.until(lambda: wire.status['r3'].lease_remaining_s > 0, 'its lease')
    assert walk('second', 'east', 'middle', 'east') == 2
    wire.until(lambda: 'model_learned' in wire.kinds(), 'a version of the durations')
    saved = [tmp_path / robot / 'learning' / 'grip.npz' for robot in ALL]
    wire.until(lambda: all(map(Path.exists, saved)), 'trained weights on every robot', 120.0)

    def has_learned_speeds() -> bool:
        """The first version may be older than the walks, or be that of the other model."""
        speeds = learned_speeds(muster('learning', 'status')['learning'])
        return len(speeds) == len(ALL) and max(speeds.values()) < STATED / 1.2

    wire.until(has_learned_speeds, 'a version that knows of the walks')
    muster('learning', 'freeze')
    wire.until(lambda: 'learning_steered' in wire.kinds(), 'the freeze')
    learning = muster('learning', 'status')['learning']
    speeds = learned_speeds(learning)
    assert (learning['is_frozen'], sorted(speeds)) == (True, list(ALL))
    assert max(speeds.values()) < STATED / 1.2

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
