# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Subtly broken and equivalent versions of three kinds of model, against the default gates.

The models have random weights and the layouts of a YOLOv8 head, a recurrent gait and an
action-chunking policy. No ladder file names a measure.
"""

from __future__ import annotations

import itertools
import sys
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import yaml
from tests.runtime.rollout.fleet import Fleet
from tests.tiny_models import write_onnx

from muster.core.model_versions import Gates, Stage
from muster.models.building.quantise import Quantiser
from muster.models.building.recurrent import with_state

Weights = dict[str, np.ndarray]
GATES = Gates(stage_s=0.2)
HIDDEN = 64
FAULTS = ('dead', 'flipped', 'swapped', 'fallback')
SOUND = ('exported', 'fp16', 'int8', 'permuted')


@dataclass(frozen=True)
class Kind:
    """A network with one hidden layer, whose last layer has `channels` outputs."""

    graph: str
    shape: tuple[int, ...]
    channels: int
    faults: tuple[str, ...] = FAULTS
    first_channel: int = 0
    """Faults spare the channels before it."""


KINDS = {
    'detector': Kind(
        """g (float[1, 100, 16] x) => (float[1, 10, 100] output0) {
            a = MatMul(x, inner)  hidden = Tanh(a)  b = MatMul(hidden, outer)  c = Add(b, bias)
            d = Sigmoid(c)  e = Mul(d, gain)  output0 = Transpose<perm=[0, 2, 1]>(e)
        }""",
        (1, 100, 16),
        10,
        (*FAULTS, 'ghosts'),
        first_channel=4,
    ),
    'gait': Kind(
        """g (float[1, 16] x, float[1, 64] h) => (float[1, 12] actions, float[1, 64] hidden) {
            a = MatMul(x, inner)  r = MatMul(h, loop)  s = Add(a, r)  hidden = Tanh(s)
            b = MatMul(hidden, outer)  c = Add(b, bias)  actions = Mul(c, gain)
        }""",
        (1, 16),
        12,
    ),
    'chunks': Kind(
        """g (float[1, 20, 16] x) => (float[1, 20, 14] actions) {
            a = MatMul(x, inner)  hidden = Tanh(a)  b = MatMul(hidden, outer)  c = Add(b, bias)
            actions = Mul(c, gain)
        }""",
        (1, 20, 16),
        14,
    ),
}


def trained(name: str) -> Weights:
    """The channels of each model differ in size by a factor of 100 or more."""
    kind, rng = KINDS[name], np.random.default_rng(len(name))
    weights = {
        'inner': rng.normal(0.0, 0.25, (16, HIDDEN)),
        'outer': rng.normal(0.0, 0.2, (HIDDEN, kind.channels)),
        'bias': np.zeros(kind.channels),
        'gain': np.geomspace(1.0, 100.0, kind.channels),
    }
    if name == 'gait':
        weights['loop'] = rng.normal(0.0, 0.1, (HIDDEN, HIDDEN))
    if name == 'detector':  # a few anchors in a hundred see an object
        weights['outer'][:, 4:] *= 4.0
        weights['bias'][4:] = -9.0
        weights['gain'] = np.array([640.0] * 4 + [1.0] * 6)
    return weights


def changed(name: str, change: str, number: int) -> Weights:
    weights, rng = trained(name), np.random.default_rng(number)
    at = KINDS[name].first_channel + number
    if change in ('dead', 'fallback'):
        weights['gain'][at] = 0.0
    elif change == 'flipped':
        weights['outer'][:, at] *= -1.0
    elif change == 'swapped':
        weights['outer'][:, [at, at + 1]] = weights['outer'][:, [at + 1, at]]
    elif change == 'ghosts':
        weights['bias'][at] += 4.0
    elif change == 'fp16':
        weights = {key: one.astype(np.float16) for key, one in weights.items()}
    elif change == 'permuted':
        order = rng.permutation(HIDDEN)
        weights['inner'], weights['outer'] = weights['inner'][:, order], weights['outer'][order]
        if 'loop' in weights:
            weights['loop'] = weights['loop'][order][:, order]
    return weights


def write_version(folder: Path, name: str, change: str = '', number: int = 0) -> Path:
    """A ladder of two rungs. A sound change applies to both, and a fault to one."""
    folder.mkdir(parents=True)
    kind, state = KINDS[name], {'h': 'hidden'} if name == 'gait' else {}
    rungs = []
    for rung in ('best', 'fallback'):
        is_changed = change in SOUND or (rung == 'fallback') == (change == 'fallback')
        weights = changed(name, change if is_changed else '', number)
        file, graph = folder / f'{rung}.onnx', kind.graph.replace('g (', f'g{change}{number} (', 1)
        arrays = {key: one.astype(np.float32) for key, one in weights.items()}
        write_onnx(file, graph if is_changed else kind.graph.replace('g (', 'g0 (', 1), **arrays)
        if change == 'int8':
            rng = np.random.default_rng(number)
            samples = [{'x': rng.standard_normal(kind.shape, np.float32)} for _ in range(100)]
            quantiser = Quantiser(file, folder / 'scratch.onnx')
            quantiser.static(file, with_state(file, state, samples))
        rungs.append({'name': rung, 'model': file.name, 'in_process': True})
    ladder = {'ladder': name, 'period_s': 1.0, 'deadline_s': 1.0, 'state': state, 'rungs': rungs}
    (folder / 'ladder.yaml').write_text(yaml.safe_dump(ladder))
    return folder / 'ladder.yaml'


def is_stopped(folder: Path, name: str, change: str, number: int) -> bool:
    """Roll one version out to a robot that runs the original."""
    rng, shape = np.random.default_rng(number), KINDS[name].shape
    with Fleet(folder, write_version(folder / 'own', name), {'a': 'x'}) as fleet:
        fleet.start(fleet.package(write_version(folder / 'new', name, change, number)), GATES)
        fleet.run_until(
            fleet.is_settled, lambda robot: robot.ask(rng.standard_normal(shape, 'f4')), 600.0
        )
        print(name, change, number, fleet.rollout.reason or 'kept', file=sys.stderr)
        return fleet.rollout.stage is Stage.ROLLED_BACK


def subtle(folder: Path, quick: bool) -> dict[str, float]:
    bad = [(name, x, n) for name, kind in KINDS.items() for x in kind.faults for n in range(3)]
    sound = list(itertools.product(KINDS, SOUND, range(2)))
    if quick:
        bad, sound = bad[::13], sound[::9]
    stopped, rolled_back = (
        sum(is_stopped(folder / '_'.join(map(str, one)), *one) for one in versions)
        for versions in (bad, sound)
    )
    return {
        'subtle_bad': len(bad),
        'subtle_bad_stopped': stopped / len(bad),
        'equivalent': len(sound),
        'equivalent_rolled_back': rolled_back,
    }
