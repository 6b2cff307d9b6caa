# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How many flipped bits in the weights of an ONNX model are noticed, and what the others do.

ONNX Runtime does not show the weights that it answers by. So the bit is flipped in the file's
contents, and a session of those is slipped under a `Model` that was loaded from the sound ones.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

import numpy as np
import onnx
from parts.inference import sight_quality, walk_quality

from muster.models.selection.verdict import Values
from muster.models.serving.messages import Load
from muster.models.serving.model import Model
from muster.models.serving.network import Network, open_bytes

Outcome = Callable[[Network], Values]
"""Numbers that say what a network does at its work."""
LEAST_BYTES = 64
"""Of an array of weights; smaller ones may be shapes, without which nothing loads."""


def measure(path: Path, outcome: Outcome, flips: int) -> tuple[float, float]:
    """Share [0..1] of single flips that are noticed, and the most that any other has changed a
    number of the outcome."""
    model = Model(Load(path))
    sound = outcome(model._network)
    unnoticed = []
    for network in _flipped(path, flips):
        model._network = network
        if model.is_intact():
            unnoticed.append(np.abs(outcome(network) - sound).max())
    return 1.0 - len(unnoticed) / flips, float(np.max(unnoticed, initial=0.0))


def actions(walker: Network) -> Outcome:
    """Answers to what this network was asked while robots walked by it."""
    asked: list[Sequence[Values]] = []

    def noting(question: Sequence[Values]) -> tuple[Values, ...]:
        asked.append([one.copy() for one in question])
        return walker(question)

    walk_quality.measure(noting, 5.0)
    return lambda network: np.array([network(question)[0] for question in asked[::10]])


def precision() -> Outcome:
    """Mean average precision in 30 pictures."""
    shown = sight_quality.pictures(10)
    return lambda network: np.array(sight_quality.measure(network, shown)[0].mean_precision)


def _flipped(path: Path, flips: int) -> Iterator[Network]:
    file = onnx.load(path)
    arrays = [one for one in file.graph.initializer if len(one.raw_data) > LEAST_BYTES]
    sizes = np.array([len(one.raw_data) for one in arrays])
    random = np.random.default_rng(0)
    for number in random.choice(len(arrays), flips, p=sizes / sizes.sum()):
        weights = arrays[number]
        sound, changed = weights.raw_data, bytearray(weights.raw_data)
        changed[random.integers(len(changed))] ^= 1 << random.integers(8)
        weights.raw_data = bytes(changed)
        yield open_bytes(file.SerializeToString(), path.name)[0]
        weights.raw_data = sound
