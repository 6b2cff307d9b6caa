# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team in virtual time trains a class with Flower's methods. Its robots share one disk."""

import math

import numpy as np
import pytest

from muster.core.coordinator.base.events import ModelTrained
from muster.models.rollout.training_step import WeightFiles, run_step
from simulation.learning_team import LearningTeam


class Mean:
    """Learns the mean of its data."""

    def __init__(self, data):
        self.data = data

    def get_parameters(self, config):
        return [np.zeros(10_000)]

    def fit(self, parameters, config):
        return [(parameters[0] + self.data) / 2], 10, {}

    def evaluate(self, parameters, config):
        return float(np.sum((parameters[0] - self.data) ** 2)), 10, {}


@pytest.mark.slow
def test_two_squads_train_a_model_despite_a_failover_and_a_robot_that_makes_nan(tmp_path):
    team = LearningTeam(tmp_path, 6, squads=2, trains=['mean'])
    run, files = team.run, WeightFiles(tmp_path / 'files', tmp_path)
    data = dict(zip(run.robots, (3.0, 4.0, 4.0, 5.0, 4.0, math.nan), strict=True))
    failures, averaged_for, leader = [], set(), run.leader
    for second in range(150):
        if second == 30:
            run.robots[leader].crash()
        if second == 35:
            assert run.leader not in ('', leader)
            run.robots[leader].boot()
        for name, robot in run.robots.items():
            for due in robot.host.work_due() if robot.is_up else ():
                result = run_step(lambda name=name: Mean(data[name]), due, files)
                failures.append(result.failure)
                averaged_for |= {due.group} if due.fits else set()
                robot._step(ModelTrained(due, result))
        team.wait(1.0)
    model = run.ledger.learned.own['mean']
    assert any('NaN' in one for one in failures)
    assert len(averaged_for) == 2, 'in the squads, and above them'
    assert model.version >= 2
    assert files.read(model.weights)[0] == pytest.approx(4 - 4 / 2**model.version, abs=0.3)


def test_a_robot_at_work_does_not_train(tmp_path):
    team = LearningTeam(tmp_path, trains=['mean'])
    team.submit('p4_2', robot='r0')
    team.wait(2.0)
    due = [bool(one.host.work_due()) for one in team.run.robots.values()]
    assert due == [False, True, True]
