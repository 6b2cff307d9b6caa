# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scores a model's outputs on the samples. Higher is better."""

from __future__ import annotations

import importlib
import math
import runpy
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.building.measuring import Outputs
from muster.models.building.samples import LABELS, Array, Sample

Metric = Callable[[Sequence[Outputs], Sequence[Outputs], Sequence[Sample]], float]
"""Takes a model's outputs, the full model's outputs and the samples, each listed by sample."""


def agreement(
    outputs: Sequence[Outputs], reference: Sequence[Outputs], samples: Sequence[Sample]
) -> float:
    """One minus the relative L2 error, or the share of equal integers, of the worst output."""
    scores = []
    for place, first in enumerate(reference[0]):
        pairs = list(_pairs(outputs, reference, place))
        if first.dtype.kind == 'f':
            error = sum(float(np.square(own - full).sum()) for own, full in pairs)
            size = sum(float(np.square(full).sum()) for _, full in pairs)
            scores.append(1.0 - math.sqrt(error / size) if size else float(not error))
        else:
            scores.append(float(np.mean([np.mean(a == b) if b.size else 1.0 for a, b in pairs])))
    return max(0.0, min(scores))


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
    place, _, function = name.rpartition(':')
    if not place:
        raise ConfigurationError(
            f'--metric is {name!r}; choose {", ".join(METRICS)}, or FILE.py:FUNCTION'
        )
    try:
        if place.endswith('.py'):
            members = runpy.run_path(str(Path(place).expanduser()))
        else:
            members = vars(importlib.import_module(place))
    except Exception as error:  # the user's code may raise anything
        raise ConfigurationError(
            f'--metric: {place} cannot be loaded: {type(error).__name__}: {error}'
        ) from error
    if not callable(members.get(function)):
        raise ConfigurationError(
            f'--metric: {place} has no function {function!r}; define '
            f'{function}(outputs, reference, samples)'
        )
    metric: Metric = members[function]
    return metric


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
