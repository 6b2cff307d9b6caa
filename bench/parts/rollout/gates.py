# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Good and bad versions of a walking policy, rolled out to three G1s that walk in PyBullet."""

from __future__ import annotations

import itertools
import math
import sys
from collections.abc import Iterator
from pathlib import Path

import msgspec
import numpy as np
from parts.rollout.walking_trial import walk
from tests.runtime.rollout.fleet import Fleet, Robot, write_ladder

import muster_sim
from muster.core.model_versions import Gates, Stage

Layers = list[tuple[np.ndarray, np.ndarray]]
GATES = Gates(stage_s=1.0, min_calls=200)
"""The default gates, with short stages: four seconds of walking at least."""
FAULTS = ('slow', 'nan', 'wrong', 'falls')


def shipped_policy() -> Layers:
    with np.load(Path(muster_sim.__file__).with_name('models') / 'g1_walk_distilled.npz') as file:
        return [(file[f'weight_{n}'], file[f'bias_{n}']) for n in range(len(file.files) // 2)]


def variant(kind: str, number: int) -> Layers:
    """The policy with a little noise on its weights, and a fault that grows with `number`."""
    rng = np.random.default_rng([number, len(kind)])
    layers = [(w * rng.normal(1.0, 0.005, w.shape), b) for w, b in shipped_policy()]
    (hidden, hidden_bias), (weight, bias) = layers[-2:]
    if kind == 'slow':  # units that nothing depends on
        units = 40_000 + 10_000 * number
        hidden = np.hstack([hidden, np.ones((len(hidden), units)) * 1e-3])
        hidden_bias = np.hstack([hidden_bias, np.zeros(units)])
        weight = np.vstack([weight, np.zeros((units, weight.shape[1]))])
    elif kind == 'nan':
        weight[number, number] = math.nan
    elif kind == 'wrong':
        weight = weight + rng.normal(0.0, (0.5 + 0.25 * number) * weight.std(), weight.shape)
    elif kind == 'falls':
        weight, bias = weight * 0.05 * (number + 1), bias * 0.05 * (number + 1)
    return [*layers[:-2], (hidden, hidden_bias), (weight, bias)]


def write_policy(folder: Path, layers: Layers) -> Path:
    return write_ladder(folder, layers, deadline_s=0.01, least=-40.0, most=40.0, last_good_s=0.1)


def gates(folder: Path, quick: bool) -> dict[str, float]:
    bad = list(itertools.product(range(1 if quick else 5), FAULTS))
    good = [(number, 'good') for number in range(1 if quick else len(bad))]
    stopped = rolled_back = most_robots = falls = 0
    own = write_policy(folder / 'own', shipped_policy())
    with Fleet(folder, own, {'a': 'x', 'b': 'x', 'c': 'y'}) as fleet:
        walkers = {name: _walker(robot) for name, robot in fleet.robots.items()}
        for number, kind in sorted(bad + good):
            package = fleet.package(
                write_policy(folder / f'{kind}{number}', variant(kind, number))
            )
            # An operator who expects other outputs, as of a retrained policy, opens that gate.
            loose = {'max_disagreement': 1e3} if kind == 'falls' else {}
            version = fleet.start(package, msgspec.structs.replace(GATES, **loose))
            fleet.run_until(fleet.is_settled, lambda robot: next(walkers[robot.name]), 600.0)
            is_back = fleet.rollout.stage is Stage.ROLLED_BACK
            print(kind, number, fleet.rollout.reason or 'kept', file=sys.stderr)
            if kind == 'good':
                rolled_back += is_back
                continue
            stopped += is_back
            falls += 'falls' in fleet.rollout.reason
            acted = sum(version in one.acted_on for one in fleet.robots.values())
            most_robots = max(most_robots, acted)
    return {
        'bad_rollouts': len(bad),
        'bad_rollouts_stopped': stopped / len(bad),
        'bad_rollouts_stopped_by_a_fall': falls,
        'good_rollouts': len(good),
        'good_rollouts_rolled_back': rolled_back,
        'robots_on_bad_model': most_robots,
    }


def _walker(robot: Robot) -> Iterator[None]:
    """One control step at a time. A robot that falls is put back on its feet."""

    def ask(observation: np.ndarray) -> np.ndarray | None:
        answer = robot.ask(observation)
        return None if answer.is_safe else answer.values[0]

    for seed in itertools.count(ord(robot.name) * 1000):
        for has_fallen in walk(ask, 600.0, seed):
            robot.agent.body_sensed(has_fallen, robot.rollouts)
            yield
            if has_fallen:
                break
