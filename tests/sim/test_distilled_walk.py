# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The small networks that take over when the large one cannot be used."""

from __future__ import annotations

from pathlib import Path

import numpy as np
import pytest
from numpy.typing import NDArray

import muster_sim
from muster.models.selection.verdict import Values
from muster.models.serving.network import Network, open_network

from .stage import Stage, open_floor

pytestmark = [pytest.mark.physics]

FOLDER = Path(muster_sim.__file__).parent / 'models'
KINDS = ('.onnx', '.npz')


class Steering:
    """A network in the place of the one that robots walk by."""

    def __init__(self, network: Network) -> None:
        self._network = network
        self.calls = 0

    def answer(self, observation: Values) -> NDArray[np.float64]:
        self.calls += 1
        return self._network((observation,))[0].astype(float)


def test_the_distilled_one_is_the_same_with_and_without_a_runtime() -> None:
    question = (np.random.default_rng(1).normal(size=(3, 100)).astype(np.float32),)
    networks = [open_network(FOLDER / f'g1_walk_distilled{kind}')[0] for kind in KINDS]
    ours, theirs = (network(question)[0] for network in networks)
    assert ours.shape == (3, 29)
    np.testing.assert_allclose(ours, theirs, atol=1e-3)


@pytest.mark.parametrize('model', ['g1_walk_pruned.onnx', 'g1_walk_distilled.npz'])
def test_robots_walk_and_stand_by_each(model: str) -> None:
    stage = Stage(open_floor(), {'a': (0.0, 0.0, 0.0), 'b': (0.0, 3.0, 0.0)}, hoist_after_s=0.0)
    steering = Steering(open_network(FOLDER / model)[0])
    (policy,) = stage.world.locomotion.policies
    policy.network = steering
    for _ in range(400):
        stage.world.command_all([(0.6, 0.0, 0.0)] * 2)
        stage.world.step()
    assert 3.5 < stage.world.pose(0).x < 6.0
    for _ in range(400):
        stage.world.command_all(np.zeros((2, 3)))
        stage.world.step()
    assert steering.calls == 800
    assert not stage.world.is_down.any()
