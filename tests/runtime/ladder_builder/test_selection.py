# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scores of outputs, and the choice of rungs by their measurements."""

from __future__ import annotations

import numpy as np
import pytest

from muster.models.building.metrics import METRICS
from muster.models.building.selection import Candidate, select


@pytest.mark.parametrize(
    ('quality', 'median_ms', 'memory_mb', 'rungs'),
    [
        (0.8, 2.0, 100.0, ['full', 'half', 'new']),
        (0.95, 2.0, 100.0, ['full', 'new']),
        (0.95, 7.0, 100.0, ['full', 'new', 'half']),
        (0.8, 4.9, 95.0, ['full', 'half']),
        (0.8, 5.1, 30.0, ['full', 'half', 'new']),
        (0.8, 8.0, 30.0, ['full', 'half']),
        (0.4, 1.0, 10.0, ['full', 'half']),
    ],
)
def test_a_rung_must_save_time_or_memory_over_every_better_one(
    quality: float, median_ms: float, memory_mb: float, rungs: list[str]
) -> None:
    candidates = [
        Candidate('broken', dropped='fails'),
        Candidate('new', quality, median_ms, memory_mb=memory_mb),
        Candidate('half', 0.9, 5.0, memory_mb=100.0),
        Candidate('full', 1.0, 10.0, memory_mb=100.0),
    ]
    judged = select(candidates, least_quality=0.5)
    assert len(judged) == len(candidates)
    assert [one.name for one in judged if not one.dropped] == rungs


@pytest.mark.parametrize(
    ('metric', 'score'),
    [('agreement', 1 - 18**-0.5), ('cosine', 0.98), ('top1', 0.5), ('accuracy', 1.0)],
)
def test_the_built_in_metrics(metric: str, score: float) -> None:
    reference = [(np.array([[3.0, 4.0]]),), (np.array([[3.0, 4.0]]),)]
    outputs = [reference[0], (np.array([[4.0, 3.0]]),)]
    samples = [{'labels': np.array([1])}, {'labels': np.array([0])}]
    assert METRICS[metric](outputs, reference, samples) == pytest.approx(score)
