# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether the statistics of each walking network tell broken sensors from a usual walk."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
import pytest
from numpy.typing import NDArray

from muster.models.selection.training import Strangeness, Training
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import read_ladder, read_trainings
from muster.models.serving.network import Network, open_network
from muster.runtime.files.share import find_config

from .stage import Stage, open_floor

pytestmark = [pytest.mark.physics]

Array = NDArray[np.float64]
LADDER = find_config('g1_walk', 'ladders')
SOUND, SHIFTED, STUCK = range(3)
BREAKS_AT = 200
"""Ticks."""
TILT = 0.1
"""[rad] by which a body seems to lean forward."""


class Watched:
    """A network, and from which tick on it is not trusted, by robot."""

    def __init__(self, network: Network, training: Training) -> None:
        self.doubted: dict[int, int] = {}
        self.ticks = 0
        self._network = network
        self._strangeness = [Strangeness((training,)) for _ in range(3)]

    def answer(self, observation: Values) -> Array:
        questions = [(observation[robot : robot + 1],) for robot in range(3)]
        for robot, question in enumerate(questions):
            if self._strangeness[robot].flaw(0, question):
                self.doubted.setdefault(robot, self.ticks)
        self.ticks += 1
        return np.concatenate([self._network(one)[0] for one in questions]).astype(float)


@pytest.mark.sweep
@pytest.mark.parametrize('rung', ['fast_sac', 'pruned', 'int8', 'ppo', 'distilled'])
def test_a_usual_walk_is_not_strange_and_broken_sensors_are(rung: str) -> None:
    ladder, paths = read_ladder(LADDER)
    number = [one.name for one in ladder.rungs].index(rung)
    training = read_trainings(LADDER, ladder)[number]
    assert training is not None
    starts = {name: (0.0, 3.0 * n, 0.0) for n, name in enumerate(('sound', 'shifted', 'stuck'))}
    world = Stage(open_floor(), starts, hoist_after_s=0.0).world
    watched = Watched(open_network(paths[number])[0], training)
    (policy,) = world.locomotion.policies
    policy.network = watched
    targets = world.locomotion.targets
    last: list[Array] = []

    def with_broken_sensors(commands: Array, sensed: Mapping[str, Array]) -> Array:
        told = {name: values.copy() for name, values in sensed.items()}
        if watched.ticks < BREAKS_AT:
            last[:] = [told['angles'][STUCK]]
        else:
            told['gravity'][SHIFTED, 0] += np.sin(TILT)
            told['angles'][STUCK] = last[0]
        return targets(commands, told)

    world.locomotion.targets = with_broken_sensors
    for tick in range(2 * BREAKS_AT):
        turn = 0.5 if tick > BREAKS_AT else 0.0
        world.command_all([(0.5, 0.0, turn)] * 3)
        world.step()
    assert set(watched.doubted) == {SHIFTED, STUCK}
    assert min(watched.doubted.values()) > BREAKS_AT
    assert not world.is_down[SOUND]
