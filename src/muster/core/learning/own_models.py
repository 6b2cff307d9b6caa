# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Users' own models: their weights, the training that robots are to do, and FedAvg of the results.

A model goes through steps. In the first, robots offer initial weights, and one set is taken. Then
they fit and evaluate in turn: the average of the fits is the candidate, and it is taken if most
robots find its loss lower.
"""

from __future__ import annotations

import math
import statistics
from collections import Counter
from collections.abc import Sequence

import msgspec
import numpy as np
from msgspec.structs import replace
from numpy.typing import ArrayLike, NDArray

MAX_MODELS, MAX_NUMBERS, MAX_ARRAYS, MAX_DIMENSIONS = 2, 8192, 64, 8
"""Weights travel in messages and in the ledger, so they must be small."""
MAX_EXAMPLES = 2**40
CLIP = 3.0
"""No change is longer, and no weight larger, than this many times the median."""
REST_S = 600.0
"""[s] without training after a candidate was no better."""
_FLOAT = np.dtype('<f4')


class Weights(msgspec.Struct, frozen=True):
    shapes: tuple[tuple[int, ...], ...]
    data: bytes
    """All arrays in a row, as little-endian float32."""

    @classmethod
    def of(cls, arrays: Sequence[ArrayLike]) -> Weights:
        found = [np.asarray(one, _FLOAT) for one in arrays]
        return cls(tuple(one.shape for one in found), b''.join(one.tobytes() for one in found))

    @property
    def numbers(self) -> NDArray[np.float64]:
        return np.frombuffer(self.data, _FLOAT).astype(np.float64)

    def arrays(self) -> list[NDArray[np.float32]]:
        ends = np.cumsum([math.prod(shape) for shape in self.shapes])
        flat = np.split(self.numbers.astype(np.float32), ends[:-1])
        return [one.reshape(shape) for one, shape in zip(flat, self.shapes, strict=True)]


class OwnModel(msgspec.Struct, frozen=True, kw_only=True):
    """As the ledger holds it."""

    step: int = 0
    version: int = 0
    weights: Weights | None = None
    candidate: Weights | None = None
    rests_until: float = 0.0
    """[s] team time."""


class Training(msgspec.Struct, frozen=True):
    """One step of one model, for a robot to do."""

    name: str
    resets: int
    model: OwnModel


class Trained(msgspec.Struct, frozen=True):
    """The result of a step, of one robot or of a group."""

    step: int
    weights: Weights | None = None
    examples: int = 0
    votes: int = 0
    """Robots for which the candidate has a lower loss, less those for which it has not."""


def flaw_in(result: Trained, model: OwnModel, robots: int = 1) -> str:
    """Why a result must be dropped; empty if it is sound."""
    if not (0 <= result.examples <= MAX_EXAMPLES * robots and abs(result.votes) <= robots):
        return 'its counts are out of range'
    if (weights := result.weights) is None:
        return ''
    shapes = weights.shapes
    if len(weights.data) > MAX_NUMBERS * _FLOAT.itemsize or len(shapes) > MAX_ARRAYS:
        return f'it is too large: the most is {MAX_NUMBERS} numbers in {MAX_ARRAYS} arrays'
    is_shaped = all(len(one) <= MAX_DIMENSIONS and min(one, default=1) > 0 for one in shapes)
    if not (shapes and is_shaped) or (
        sum(map(math.prod, shapes)) * _FLOAT.itemsize != len(weights.data)
    ):
        return 'it has the wrong shape: its arrays are empty, or do not fit its data'
    if model.weights is not None and shapes != model.weights.shapes:
        return f"it has the wrong shape: the team's arrays are {model.weights.shapes}"
    is_finite = np.isfinite(np.frombuffer(weights.data, _FLOAT)).all()
    return '' if is_finite else 'it holds NaN or infinity'


def combine(results: Sequence[Trained], model: OwnModel) -> Trained | None:
    """One result for the model's present step; None until somebody has done that step."""
    fresh = [one for one in results if one.step == model.step]
    if not fresh:
        return None
    if model.candidate is not None:
        return Trained(model.step, votes=sum(one.votes for one in fresh))
    if model.weights is None:
        offers = [one.weights for one in fresh if one.weights is not None]
        counts = Counter(one.shapes for one in offers)
        return Trained(model.step, max(offers, key=lambda one: counts[one.shapes], default=None))
    start, shapes = model.weights.numbers, model.weights.shapes
    fits = [
        (one.weights.numbers - start, one.examples / math.sqrt(1 + (model.step - one.step) // 2))
        for one in results
        if one.weights and one.weights.shapes == shapes and one.examples and one.step <= model.step
    ]
    if not fits:
        return None
    changes, counts_of = np.array([one for one, _ in fits]), np.array([n for _, n in fits])
    if len(fits) > 2:
        lengths = np.maximum(np.linalg.norm(changes, axis=1), 1e-30)
        changes *= np.minimum(CLIP * statistics.median(lengths) / lengths, 1.0)[:, None]
        counts_of = np.minimum(counts_of, CLIP * statistics.median(counts_of))
    mean = start + np.average(changes, axis=0, weights=counts_of)
    weights = Weights(shapes, mean.astype(_FLOAT).tobytes())
    return Trained(model.step, weights, max(int(counts_of.sum()), 1))


def advanced(model: OwnModel, result: Trained, at: float) -> OwnModel:
    """The model after a step whose combined result this is."""
    step = model.step + 1
    if model.candidate is not None:
        if result.votes > 0:
            return OwnModel(step=step, version=model.version + 1, weights=model.candidate)
        return replace(model, step=step, candidate=None, rests_until=at + REST_S)
    if result.weights is None:
        return model
    if model.weights is None:
        return OwnModel(step=step, weights=result.weights)
    return replace(model, step=step, candidate=result.weights)
