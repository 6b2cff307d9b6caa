# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A user's class with Flower's methods is trained by a team, and in a process of its own."""

import math
import time

import numpy as np
import pytest

from muster.core.coordinator.base.events import ModelTrained
from muster.core.learning.own_models import OwnModel, Trained, Training, Weights, combine, flaw_in
from muster.core.types import ConfigurationError
from muster.runtime.rollout.trainer import Trainer, require_installed
from muster.runtime.rollout.training_step import run_step
from simulation.learning_team import LearningTeam

ZERO = OwnModel(step=1, weights=Weights.of([np.zeros(2)]))
PACKAGE = """
import os
class Client:
    def get_parameters(self, config):
        return [[os.getpid(), len(os.environ['MUSTER_ROBOT'])]]
    def fit(self, parameters, config):
        raise ValueError('no data')
    def evaluate(self, parameters, config):
        os._exit(3)
"""


class Mean:
    """Learns the mean of its data."""

    def __init__(self, data):
        self.data = data

    def get_parameters(self, config):
        return [np.zeros(2)]

    def fit(self, parameters, config):
        return [(parameters[0] + self.data) / 2], 10, {}

    def evaluate(self, parameters, config):
        return float(np.sum((parameters[0] - self.data) ** 2)), 10, {}


@pytest.mark.slow
def test_two_squads_train_a_model_despite_a_robot_that_makes_nan(tmp_path):
    team = LearningTeam(tmp_path, 4, squads=2, trains=['mean'])
    clients = dict(zip(team.run.robots, map(Mean, (3.9, 4.0, 4.1, math.nan)), strict=True))
    told = []
    for _ in range(90):
        for name, robot in team.run.robots.items():
            if due := robot.coordinator.training_due():
                result = run_step(clients[name], due)
                told.append(flaw_in(result, due.model))
                robot._step(ModelTrained(due, result))
        team.wait(1.0)
    model = team.run.ledger.learned.own['mean']
    assert any('NaN' in one for one in told)
    assert model.version >= 2
    assert model.weights.numbers == pytest.approx(4 - 4 / 2**model.version, abs=0.1)


def test_a_robot_at_work_does_not_train(tmp_path):
    team = LearningTeam(tmp_path, trains=['mean'])
    team.submit('p4_2', robot='r0')
    team.wait(2.0)
    due = [bool(one.coordinator.training_due()) for one in team.run.robots.values()]
    assert due == [False, True, True]


def test_fits_are_averaged_by_examples_and_a_wild_one_is_clipped():
    fits = [Trained(1, Weights.of([[x, 0]]), n) for x, n in ((1, 1), (2, 3))]
    assert combine(fits, ZERO).weights.numbers == pytest.approx([1.75, 0])
    wild = Trained(1, Weights.of([[1e9, 0]]), 10**9)
    assert combine([*fits, wild], ZERO).weights.numbers[0] < 6


@pytest.mark.parametrize(
    'weights',
    [
        Weights.of([[math.inf, 0]]),
        Weights.of([np.zeros(3)]),
        Weights.of([np.zeros(10_000)]),
        Weights(((2,),), b'123'),
        Weights(((-1, -2),), bytes(8)),
        Weights((), b''),
    ],
)
def test_bad_weights_have_a_flaw(weights):
    assert flaw_in(Trained(1, weights, 1), ZERO)


@pytest.mark.slow
def test_a_step_runs_in_its_own_process_and_its_failures_are_told(tmp_path, monkeypatch):
    with pytest.raises(ConfigurationError, match='grip'):
        require_installed(['grip'])
    (tmp_path / 'grip.py').write_text(PACKAGE)
    (info := tmp_path / 'grip-1.dist-info').mkdir()
    (info / 'METADATA').write_text('Name: grip\nVersion: 1\n')
    (info / 'entry_points.txt').write_text('[muster.learners]\ngrip = grip:Client\n')
    monkeypatch.setenv('PYTHONPATH', str(tmp_path), prepend=':')
    trainer = Trainer('r12', tmp_path)

    def result(model):
        deadline = time.monotonic() + 60
        while not (ended := trainer.follow(Training('grip', 0, model), time.monotonic())):
            assert time.monotonic() < deadline
            time.sleep(0.02)
        return ended[1]

    assert trainer.follow(Training('grip', 0, ZERO), 0.0) is None
    assert trainer.follow(None, 0.0) is None
    assert result(OwnModel()).weights.numbers[1] == len('r12')
    assert result(ZERO) == 'ValueError: no data'
    assert '3' in result(OwnModel(step=2, weights=ZERO.weights, candidate=ZERO.weights))
    trainer.save({'grip': OwnModel(version=1, weights=Weights.of([[1, 2], [[3]]]))})
    with np.load(tmp_path / 'grip.npz') as saved:
        assert [one.tolist() for one in saved.values()] == [[1, 2], [[3]]]
