# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How good a detector is: mean average precision, and the error of its distances."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.skills.pictures import Picture
from muster.skills.sightings import KINDS, question
from muster_sim.sight.scenes import Seen

OVERLAP = 0.5
"""Of a box and the true one, from which on it counts: the area that they share over that of both
together."""


@dataclass(frozen=True)
class Score:
    """Of one detector."""

    precision: dict[str, float]
    """[0..1] average precision of each kind."""
    range_error: float
    """Median share of the distance, of what was seen rightly."""

    @property
    def mean_precision(self) -> float:
        """[0..1] over all kinds."""
        return float(np.mean(list(self.precision.values())))


def score(
    detector: Callable[[NDArray[np.float32]], NDArray[np.float32]],
    pictures: Iterable[tuple[Picture, tuple[Seen, ...]]],
) -> Score:
    """Show it pictures, and compare what it says with what there is.

    Sightings of what is too far or too small count neither for it nor against it.
    """
    told: list[list[tuple[float, bool]]] = [[] for _ in KINDS]
    there = np.zeros(len(KINDS))
    range_errors = []
    for picture, things in pictures:
        for one in things:
            there[one.kind] += one.counts
        left = list(things)
        rows = detector(question(picture))[0].tolist()
        for kind, sure, *box, range_m in sorted(rows, key=lambda row: -row[1]):
            hits = [one for one in left if one.kind == kind and _overlap(box, one.box) >= OVERLAP]
            if not hits:
                told[int(kind)].append((sure, False))
                continue
            hit = max(hits, key=lambda one: _overlap(box, one.box))
            left.remove(hit)
            if hit.counts:
                told[int(kind)].append((sure, True))
                range_errors.append(abs(range_m / hit.range_m - 1.0))
    precision = {
        name: _average_precision(rows, count)
        for name, rows, count in zip(KINDS, told, there, strict=True)
        if count
    }
    return Score(precision, float(np.median(range_errors)) if range_errors else float('nan'))


def _overlap(one: Iterable[float], other: Iterable[float]) -> float:
    (left, top, right, bottom), (left_2, top_2, right_2, bottom_2) = one, other
    width = min(right, right_2) - max(left, left_2)
    height = min(bottom, bottom_2) - max(top, top_2)
    if width <= 0.0 or height <= 0.0:
        return 0.0
    both = (right - left) * (bottom - top) + (right_2 - left_2) * (bottom_2 - top_2)
    return width * height / (both - width * height)


def _average_precision(rows: list[tuple[float, bool]], count: float) -> float:
    """Area below the curve of precision over the share that was found, from the surest on."""
    is_right = np.array([right for _, right in sorted(rows, key=lambda row: -row[0])], float)
    if not is_right.any():
        return 0.0
    precision = is_right.cumsum() / np.arange(1, len(is_right) + 1)
    best_from_here = np.maximum.accumulate(precision[::-1])[::-1]
    return float((best_from_here * is_right).sum() / count)
