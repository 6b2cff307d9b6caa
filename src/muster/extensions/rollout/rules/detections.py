# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares what two detectors find, whatever the order of their boxes."""

from __future__ import annotations

from collections import Counter

import numpy as np

from muster.extensions.rollout.rules.measures import Array, Difference

CONFIDENT, FOUND = 0.4, 0.2
"""An object with the first score in one model must have the second in the other."""
OVERLAP = 0.5
"""Intersection over union from which two boxes show the same object."""
MOST_BOXES = 300
PRIOR = 4.0
"""Matched boxes that each class is credited with, so that one sighting cannot decide."""


class Detections:
    """The share of a class's confident boxes that the other model lacks, for the worst class."""

    def __init__(self) -> None:
        self._confident: Counter[int] = Counter()
        self._unmatched: Counter[int] = Counter()
        self._examples: dict[int, str] = {}

    def add(self, old: Array, new: Array, request: int) -> None:
        before, after = _images(old), _images(new)
        for one, other in zip(before, after, strict=True):
            self._match(one, other, f'is missing in request {request}')
            self._match(other, one, f'is new in request {request}')

    def worst(self) -> Difference:
        found = (
            Difference(count / (self._confident[name] + PRIOR), self._examples[name])
            for name, count in self._unmatched.items()
        )
        return max(found, default=Difference())

    def _match(self, boxes: Array, others: Array, what: str) -> None:
        boxes = boxes[boxes[:, 4] >= CONFIDENT]
        is_same = (overlaps(boxes, others) >= OVERLAP) & (boxes[:, 5:] == others[:, 5])
        is_matched = is_same.any(axis=1)
        self._confident.update(boxes[:, 5].astype(int).tolist())
        for *corners, score, name in boxes[~is_matched][::-1]:
            self._unmatched[int(name)] += 1
            place = ', '.join(f'{one:.3g}' for one in corners)
            self._examples[int(name)] = f'class {name:.0f} at ({place}), score {score:.2f}, {what}'


def pair(boxes: Array, others: Array) -> tuple[Array, Array]:
    """Pair boxes of one class one to one, by falling overlap. Return which of each are paired."""
    shares = overlaps(boxes, others)
    rows, columns = np.nonzero((shares >= OVERLAP) & (boxes[:, 5:] == others[:, 5]))
    is_paired, is_taken = np.zeros(len(boxes), bool), np.zeros(len(others), bool)
    for at in np.argsort(-shares[rows, columns], kind='stable'):
        if not (is_paired[rows[at]] or is_taken[columns[at]]):
            is_paired[rows[at]] = is_taken[columns[at]] = True
    return is_paired, is_taken


def overlaps(boxes: Array, others: Array) -> Array:
    """Return the intersection over union of each box with each of the others."""
    shared = shared_areas(boxes, others)
    unions = _area(boxes)[:, None] + _area(others) - shared
    is_equal = (boxes[:, None, :4] == others[None, :, :4]).all(axis=-1)
    shares: Array = np.where(unions > 0.0, shared / np.maximum(unions, 1e-12), is_equal)
    return shares


def shared_areas(boxes: Array, others: Array) -> Array:
    """Return the area that each box has in common with each of the others."""
    low = np.maximum(boxes[:, None, :2], others[None, :, :2])
    high = np.minimum(boxes[:, None, 2:4], others[None, :, 2:4])
    shared: Array = (high - low).clip(0.0).prod(axis=-1)
    return shared


def _area(boxes: Array) -> Array:
    area: Array = (boxes[..., 2:4] - boxes[..., :2]).clip(0.0).prod(axis=-1)
    return area


def _images(output: Array) -> list[Array]:
    """For each image, its best boxes as rows of two corners, a score and a class."""
    batch = (output[None] if output.ndim == 2 else output).astype(np.float64)
    if batch.ndim != 3 or not (batch.shape[2] == 6 or min(batch.shape[1:]) > 4):
        raise ValueError(
            f'an output of the shape {output.shape} holds no detections: they are rows of x1, y1, '
            'x2, y2, score and class, or a box and class scores for each anchor; compare it in '
            'another way'
        )
    images = [image if image.shape[1] == 6 else _from_anchors(image) for image in batch]
    for boxes in images:
        boxes[:, 5] = np.rint(boxes[:, 5])
    images = [boxes[boxes[:, 4] >= FOUND] for boxes in images]
    return [boxes[np.argsort(-boxes[:, 4])[:MOST_BOXES]] for boxes in images]


def _from_anchors(image: Array) -> Array:
    """Each anchor has a centre, a size and one score per class. Anchors outnumber those values."""
    anchors = image.T if image.shape[0] < image.shape[1] else image
    centres, halves, scores = anchors[:, :2], anchors[:, 2:4] / 2, anchors[:, 4:]
    columns = centres - halves, centres + halves, scores.max(axis=1), scores.argmax(axis=1)
    return np.column_stack(columns)
