# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Steps of training in processes of their own, and weights that travel between robots' disks."""

import time

import numpy as np
import pytest
from tests.waiting import wait_until

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.own_models import Fit, OwnModel, Training
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import ConfigurationError
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.trainer import Trainer, require_installed
from muster.models.rollout.training_step import WeightFiles
from muster.models.rollout.weight_exchange import KEPT_S, WeightExchange

RATE = 2e6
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


def install_learner(folder, source, monkeypatch):
    """As the entry point `grip`, for processes that start from now on."""
    (folder / 'grip.py').write_text(source)
    (info := folder / 'grip-1.dist-info').mkdir()
    (info / 'METADATA').write_text('Name: grip\nVersion: 1\n')
    (info / 'entry_points.txt').write_text('[muster.learners]\ngrip = grip:Client\n')
    monkeypatch.setenv('PYTHONPATH', str(folder), prepend=':')


class Robots:
    """Their files travel in virtual time. The first one runs the steps."""

    def __init__(self, folder, *names):
        self.now, self.first = 0.0, names[0]
        self.exchanges, self.files = {}, {}
        for name in names:
            own = ModelFolder(folder, name, 'learning')
            self.exchanges[name] = WeightExchange(own, (TokenBucket(RATE), TokenBucket(RATE, 0.5)))
            self.files[name] = WeightFiles(own.files, folder)
        self.trainer = Trainer(self.first, self.exchanges[self.first])

    def result(self, training):
        def step():
            if self.exchanges[self.first].next_tick(self.now) == float('inf'):
                time.sleep(0.02)  # for the process
            self.now += 0.02
            self._carry(self.first, self.exchanges[self.first].tick(self.now))

        ended = wait_until(lambda: self.trainer.follow([training], {}, True, self.now), step=step)
        return ended[0][1]

    def _carry(self, sender, messages):
        for recipient, message in messages:
            for name in [recipient] if recipient else sorted(self.exchanges.keys() - {sender}):
                self._carry(name, self.exchanges[name].heard(sender, message, self.now))


def test_a_leader_fetches_fits_within_its_budget_and_leaves_out_bad_and_lost_ones(tmp_path):
    robots = Robots(tmp_path, 'leader', 'a', 'b', 'shape')
    files, ones = robots.files, np.ones(1_000_000, np.float32)
    model = OwnModel(step=1, weights=files['a'].write([0 * ones]))
    fits = {
        'a': Fit(1, files['a'].write([ones]), 1),
        'b': Fit(1, files['b'].write([2 * ones]), 3),
        'shape': Fit(1, files['shape'].write([ones[:5]]), 9),
    }
    result = robots.result(Training('grip', 0, model, fits))
    assert robots.now > 3 * ones.nbytes / RATE - 1
    assert (result.examples, set(result.dropped)) == (4, {'shape'})
    assert (files['leader'].read(result.weights)[0] == 1.75).all()
    fits = {'lost': Fit(1, ModelFile('', 9, '0' * 64, '1' * 64), 9), 'b': fits['b']}
    result = robots.result(Training('grip', 0, model, fits))
    assert (result.examples, set(result.dropped)) == (3, {'lost'})


def test_the_version_is_saved_and_old_weights_go_only_under_a_lease(tmp_path):
    robots = Robots(tmp_path, 'r1')
    old, new = (robots.files['r1'].write([[x], [[3]]]) for x in (1, 2))
    models, path = {'grip': OwnModel(version=2, weights=new)}, robots.exchanges['r1'].path
    for is_current in (False, True):
        for now in (0.0, KEPT_S + 1):
            robots.trainer.follow([], models, is_current, now)
        assert (path(old).exists(), path(new).exists()) == (not is_current, True)
    with np.load(tmp_path / 'r1' / 'learning' / 'grip.npz') as saved:
        assert [one.tolist() for one in saved.values()] == [[2], [[3]]]


@pytest.mark.slow
def test_a_step_runs_in_its_own_process_and_its_failures_are_told(tmp_path, monkeypatch):
    with pytest.raises(ConfigurationError, match='grip'):
        require_installed(['grip'])
    install_learner(tmp_path, PACKAGE, monkeypatch)
    robots = Robots(tmp_path, 'r12')
    weights = robots.result(Training('grip', 0, OwnModel())).weights
    assert robots.files['r12'].read(weights)[0][1] == len('r12')
    fit = Training('grip', 0, OwnModel(step=1, weights=weights))
    trial = Training('grip', 0, OwnModel(step=2, weights=weights, candidate=weights))
    for due in ([fit], [], [fit]):
        assert robots.trainer.follow(due, {}, True, robots.now) == []
    assert robots.result(trial).failure == 'ValueError: no data', 'the late fit goes on'
    assert '3' in robots.result(trial).failure
    robots.exchanges['r12'].path(weights).write_bytes(b'rot')
    assert 'damaged' in robots.result(fit).failure


@pytest.mark.parametrize('count', [16, 64])
def test_queries_for_new_weights_do_not_grow_with_the_team(tmp_path, count):
    robots = Robots(tmp_path, *(f'r{number}' for number in range(count)))
    weights = robots.files['r0'].write([np.ones(20_000, np.float32)])
    lacking, under_way, queries = dict(robots.exchanges), [], 0
    while lacking:
        assert robots.now < 60
        robots.now += 0.01
        arrived, under_way = under_way, []
        queries += sum(not recipient for _, recipient, _ in arrived)
        for sender, recipient, message in arrived:
            for name in [recipient] if recipient else sorted(robots.exchanges.keys() - {sender}):
                replies = robots.exchanges[name].heard(sender, message, robots.now)
                under_way += [(name, *one) for one in replies]
        for name, exchange in lacking.items():
            if round(robots.now * 100) % 5 == int(name[1:]) % 5:  # each polls in its own phase
                exchange.want([weights], robots.now)
                assert not exchange.missing
                under_way += [(name, *one) for one in exchange.tick(robots.now)]
        lacking = {name: one for name, one in lacking.items() if not one.path(weights).exists()}
    assert 0 < queries <= 20 * (robots.now + 2)
