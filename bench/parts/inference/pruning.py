# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The small walking network with fewer neurons: is there anything to gain?

Those go that matter least to the next layer, in what the network is asked while robots walk by it.
What they said is made up for by the others, as well as a linear function of them can.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from statistics import median

import numpy as np
from numpy.typing import NDArray
from parts.inference.walk_quality import Quality, measure

from muster.models.selection.verdict import Values
from muster.models.serving.network import DenseNetwork

EACH = 3
"""Of so many questions, one is kept to prune by."""
CALLS = 2000

Layer = tuple[NDArray[np.float32], NDArray[np.float32]]


class Listener:
    """Answers by a network, and keeps what it was asked."""

    def __init__(self, network: DenseNetwork) -> None:
        self._network = network
        self.questions: list[Values] = []

    def __call__(self, question: Sequence[Values]) -> tuple[Values, ...]:
        self.questions.append(question[0].copy())
        return self._network(question)


def pruned(
    network: DenseNetwork, widths: Sequence[int], seconds: float
) -> Iterator[tuple[int, float, Quality]]:
    """For each width of the hidden layers: how long a call takes [ms], and how robots walk."""
    listener = Listener(network)
    measure(listener, seconds)
    questions = np.concatenate(listener.questions)[::EACH]
    layers = network._layers
    for width in widths:
        network._layers = list(_narrowed(layers, questions, width))
        moments = [time.perf_counter()]
        for _ in range(CALLS):
            network((questions[:1],))
            moments.append(time.perf_counter())
        yield width, 1e3 * median(np.diff(moments).tolist()), measure(network, seconds)


def _narrowed(layers: Sequence[Layer], values: Values, width: int) -> Iterator[Layer]:
    weight, bias = layers[0]
    for following, offset in layers[1:]:
        said = values @ weight + bias
        said = np.where(said > 0.0, said, np.expm1(np.minimum(said, 0.0)))
        matters = said.std(axis=0) * np.linalg.norm(following, axis=1)
        kept = np.sort(np.argsort(-matters)[:width])
        yield weight[:, kept], bias[kept]
        values = said[:, kept]
        known = np.column_stack((values, np.ones(len(values))))
        solved = np.linalg.lstsq(known, said @ following, rcond=None)[0].astype(np.float32)
        weight, bias = solved[:-1], solved[-1] + offset
    yield weight, bias
