# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scores a model's outputs on the samples. Higher is better.

Your function is called as `function(outputs, reference, samples)`, with one list entry per sample.
`outputs` and `reference` hold the output tuples of the candidate and the full model. `samples`
holds dictionaries of the inputs and any other arrays stored with them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence

import numpy as np

from muster.extensions.rollout.rules.comparison import Comparison
from muster.models.building.measuring import Outputs
from muster.models.building.samples import LABELS, Array, Sample
from muster.models.measures import find_function

Metric = Callable[[Sequence[Outputs], Sequence[Outputs], Sequence[Sample]], float]
"""Takes a model's outputs, the full model's outputs and the samples, each listed by sample."""


def agreement(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], samples: Sequence[Sample]
) -> float:
    """One minus the disagreement that a roll-out's gate would measure."""
    return compared(outputs, reference, Comparison())[0]


def compared(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], comparison: Comparison
) -> tuple[float, str]:
    """The agreement by a comparison, and where the outputs differ most."""
    for own, full in zip(outputs, reference, strict=True):
        comparison.add(full, own)
    size, example = comparison.worst()
    return max(0.0, 1.0 - size), example


def cosine(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], samples: Sequence[Sample]
) -> float:
    """Mean cosine similarity along the last axis of the first output."""
    scores = []
    for own, full in _pairs(outputs, reference, 0):
        norms = np.linalg.norm(own, axis=-1) * np.linalg.norm(full, axis=-1)
        similarity = (own * full).sum(axis=-1) / np.where(norms > 0.0, norms, 1.0)
        scores.append(np.where((own == full).all(axis=-1), 1.0, similarity).mean())
    return float(np.mean(scores))


def top1(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], samples: Sequence[Sample]
) -> float:
    """Share of predictions in the first output whose class is that of the full model."""
    pairs = _pairs(outputs, reference, 0)
    return float(np.mean([np.mean(own.argmax(-1) == full.argmax(-1)) for own, full in pairs]))


def accuracy(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], samples: Sequence[Sample]
) -> float:
    """Share of predictions in the first output whose class is the sample's label."""
    scores = []
    for (first, *_), sample in zip(outputs, samples, strict=True):
        classes = np.ravel(first.argmax(-1) if first.dtype.kind == 'f' else first)
        labels = np.ravel(sample.get(LABELS, ()))
        if labels.shape != classes.shape or labels.dtype.kind not in 'biuf':
            raise ValueError(f'each sample needs {LABELS!r}: one class number per prediction')
        scores.append(np.mean(classes == labels))
    return float(np.mean(scores))


METRICS: Mapping[str, Metric] = {one.__name__: one for one in (agreement, cosine, top1, accuracy)}


def find_metric(name: str) -> Metric:
    """One of `METRICS`, or the user's function as `FILE.py:FUNCTION` or `MODULE:FUNCTION`."""
    if name in METRICS:
        return METRICS[name]
    return find_function('--metric', name, METRICS, 'outputs, reference, samples')


def _pairs(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], place: int
) -> Iterator[tuple[Array, Array]]:
    for own, full in zip(outputs, reference, strict=True):
        if len(own) != len(full) or own[place].shape != full[place].shape:
            raise ValueError(
                f'its outputs have the shapes {[one.shape for one in own]}, those of the full '
                f'model {[one.shape for one in full]}; compare them with a --metric of your own'
            )
        yield np.atleast_1d(own[place]).astype(float), np.atleast_1d(full[place]).astype(float)
