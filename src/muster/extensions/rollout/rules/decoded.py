# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares decoded results, from which everything below a score threshold has been dropped.

Any change to a model moves some scores across that threshold. A box therefore counts by how far
its score is above it: not at all at the threshold, and fully at e times the threshold's odds.

- Two boxes show the same object if they have the same label, and an intersection over union of
  0.4.
- The disagreement is the share of boxes that are lost or invented, or by which their number
  changes, in all classes together or in the worst one. Within a class, one picture counts as at
  most one box.
- If the camera has `neighbours` and no `sightings`, only those classes count.
- A classifier differs where its best class changes, unless both versions find that a close call.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass

import numpy as np

from muster.extensions.rollout.rules.detections import overlaps
from muster.extensions.rollout.rules.measures import Array, Classes, Difference

SAME_OBJECT = 0.4
"""Intersection over union from which a box stands for another. The edges of small boxes wander."""
PRIOR, EXCUSED = 4.0, 1.0
"""Matched boxes that each class is credited with, and differing ones that it is
excused, so that a rare class cannot decide by chance."""
QUERY_SCORE = 0.5
"""The threshold for DETR's raw outputs."""
ALL = -1
"""Stands for all classes together."""


@dataclass
class _Shares:
    """Sums over the pictures that show a class.

    Within one class, no picture counts for more than one box: a flock of birds is one event.
    """

    total: float = 0.0
    lost: float = 0.0
    invented: float = 0.0
    surplus: float = 0.0
    """Of the new model. A box that overlaps another is neither lost nor invented."""
    examples: tuple[Difference, Difference] = (Difference(), Difference())
    """The clearest lost box and the clearest invented one."""

    def size(self) -> Difference:
        sizes = max(self.lost, -self.surplus), max(self.invented, self.surplus)
        is_invented = sizes[1] > sizes[0]
        size = max(0.0, sizes[is_invented] - EXCUSED) / (self.total + PRIOR)
        return Difference(size, self.examples[is_invented].example)


class DecodedDetections:
    """The share of the objects that is lost or invented, in all or in the worst class.

    Parameters
    ----------
    min_score : below which boxes have been dropped.
    labels : the name of each class.
    judged : the classes that count; all if there are none.
    """

    def __init__(
        self, min_score: float, labels: Sequence[str] = (), judged: Collection[int] = ()
    ) -> None:
        self._min_score, self._labels, self._judged = min_score, labels, list(judged)
        self._shares: defaultdict[int, _Shares] = defaultdict(_Shares)

    def add(self, old: Array, new: Array, request: int) -> None:
        if self._judged:
            old, new = (one[np.isin(one[:, 5], self._judged)] for one in (old, new))
        is_same = (overlaps(old, new) >= SAME_OBJECT) & (old[:, 5:] == new[:, 5])
        # Each row gains its weight, and the weight with which the other model lacks it.
        old, new = (
            np.column_stack((rows, weights, weights * ~is_same.any(axis=axis)))
            for rows, axis in ((old, 1), (new, 0))
            for weights in (_weights(rows[:, 4], self._min_score),)
        )
        for name in {*old[:, 5], *new[:, 5]}:
            self._add(int(name), old[old[:, 5] == name], new[new[:, 5] == name], request)
        if len(old) or len(new):
            self._add(ALL, old, new, request)

    def worst(self) -> Difference:
        return max((one.size() for one in self._shares.values()), default=Difference())

    def _add(self, name: int, old: Array, new: Array, request: int) -> None:
        (before, lost), (after, invented) = (one[:, 6:].sum(axis=0).tolist() for one in (old, new))
        shares, whole = self._shares[name], max(1.0, before, after)
        unit = 1.0 if name == ALL else whole
        shares.total += whole / unit
        shares.lost += lost / unit
        shares.invented += invented / unit
        shares.surplus += (after - before) / unit
        fewer, more = shares.examples
        if lost or after < before:
            fewer = max(fewer, self._example(old, 'missing', request))
        if invented or after > before:
            more = max(more, self._example(new, 'new', request))
        shares.examples = fewer, more

    def _example(self, rows: Array, what: str, request: int) -> Difference:
        if not rows[:, 7].any():
            change = 'lower' if what == 'missing' else 'higher'
            return Difference(0.0, f'{change} scores in request {request}')
        *corners, score, name = rows[rows[:, 7].argmax(), :6]
        place = ', '.join(f'{one:.3g}' for one in corners)
        label = self._labels[int(name)] if name < len(self._labels) else f'class {name:.0f}'
        text = f'{label} at ({place}), score {score:.2f}, is {what} in request {request}'
        return Difference(float(score), text)


class Queries:
    """Decodes DETR's raw outputs, and compares the results. It takes them joined along the last
    axis: the logits, then the centre and the size of the box."""

    def __init__(self) -> None:
        self._has_no_object: bool | None = None
        self._detections = DecodedDetections(QUERY_SCORE)

    def add(self, old: Array, new: Array, request: int) -> None:
        if self._has_no_object is None and old.size:
            self._has_no_object = _has_no_object(old[..., :-4])
        for before, after in zip(old, new, strict=True):
            self._detections.add(self._rows(before), self._rows(after), request)

    def worst(self) -> Difference:
        return self._detections.worst()

    def _rows(self, queries: Array) -> Array:
        logits, centres, halves = queries[:, :-4], queries[:, -4:-2], queries[:, -2:] / 2
        if self._has_no_object:
            powers = np.exp(logits - logits.max(axis=1, keepdims=True))
            scores = (powers / powers.sum(axis=1, keepdims=True))[:, :-1]
        else:
            scores = 0.5 + 0.5 * np.tanh(logits / 2)
        columns = centres - halves, centres + halves, scores.max(axis=1), scores.argmax(axis=1)
        rows: Array = np.column_stack(columns)
        return rows[rows[:, 4] >= QUERY_SCORE]


class BestClass:
    """The share of pictures whose best class changes, unless both models find it a close call. It
    takes a classifier's rows, best first."""

    def __init__(self, min_score: float) -> None:
        self._min_score, self._classes = min_score, Classes()

    def add(self, old: Array, new: Array, request: int) -> None:
        before, after = (int(one[0, 5]) if len(one) else -1 for one in (old, new))
        is_clear = self._prefers(old, after) or self._prefers(new, before)
        self._classes.add(np.array([before]), np.array([after if is_clear else before]), request)

    def worst(self) -> Difference:
        return self._classes.worst()

    def _prefers(self, rows: Array, other: int) -> bool:
        """True if the best class has e times the odds of another, or of the threshold."""
        rival = rows[rows[:, 5] == other, 4].max(initial=self._min_score)
        return bool(len(rows) and rows[0, 4] >= clear_score(float(rival)))


def clear_score(min_score: float) -> float:
    """Return the score whose odds are e times those of a threshold."""
    return math.e * min_score / (1.0 + (math.e - 1.0) * min_score)


def _weights(scores: Array, min_score: float) -> Array:
    """Return the square of each score's margin over the threshold in log odds, up to 1."""
    bounded = np.append(scores, min_score).astype(float).clip(1e-2, 1.0 - 1e-6)
    logits = np.log(bounded / (1.0 - bounded))
    weights: Array = np.square((logits[:-1] - logits[-1]).clip(0.0, 1.0))
    return weights


def _has_no_object(logits: Array) -> bool:
    """Tell a softmax with a last class for no object from one sigmoid for each class.

    Most queries find nothing. Their last logit is then the largest, or else all are negative.
    """
    count = logits.shape[-1]
    is_last_best = count > 2 and np.mean(logits.argmax(axis=-1) == count - 1) > 0.5
    return bool(is_last_best or (count > 1 and np.median(logits.max(axis=-1)) > 0.0))
