# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Questions for the models of a ladder: like those of their training, where that is known, since
others would soon be left to the next rung."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import read_ladder, read_trainings
from muster.models.serving.network import open_network

COUNT = 16
NOISE = 1e-4


def questions(ladder_file: Path, rows: int = 1) -> list[tuple[Values, ...]]:
    """Some that differ, each with as many rows."""
    ladder, models = read_ladder(ladder_file)
    _, inputs = open_network(models[0])
    training = read_trainings(ladder_file, ladder)[0]
    random = np.random.default_rng(0)
    if training is not None:
        (values,) = training.mean.shape
        return [
            (training.mean + NOISE * random.standard_normal((rows, values), np.float32),)
            for _ in range(COUNT)
        ]
    sizes = [(rows, *(size or 1 for size in shape[1:])) for shape in inputs]
    return [tuple(random.random(size, np.float32) for size in sizes) for _ in range(COUNT)]
