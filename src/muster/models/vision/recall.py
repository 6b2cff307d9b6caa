# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts how many of the objects in some photographs a rung finds."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.decoded import clear_score
from muster.extensions.rollout.rules.detections import OVERLAP, pair, shared_areas
from muster.extensions.rollout.rules.measures import Array
from muster.models.vision.photographs import Samples
from muster.models.vision.settings import DecoderEntry


@dataclass(frozen=True)
class Tally:
    """Objects, summed over the photographs."""

    found: int = 0
    lost: int = 0
    invented: int = 0

    @property
    def recall(self) -> float:
        return self.found / max(1, self.found + self.lost)

    @property
    def precision(self) -> float:
        return self.found / max(1, self.found + self.invented)


def judged_classes(
    decoder: DecoderEntry, neighbours: Sequence[str], labelled: Collection[int]
) -> list[int]:
    """Return the classes that count: the neighbours, or else all that the labels know."""
    chosen = [n for n in labelled if not neighbours or decoder.labels[n] in neighbours]
    if missing := set(neighbours) - {decoder.labels[n] for n in chosen}:
        raise ConfigurationError(
            f'the labels have no category {min(missing)!r}, on which rungs are judged; add it, '
            'or leave --labels out'
        )
    return chosen


def basis_of(samples: Samples, decoder: DecoderEntry, classes: list[int]) -> str:
    """Return a name for the photographs and their judged objects, whatever the class numbers."""
    digest = hashlib.sha256()
    for photograph, objects in zip(samples.photographs, samples.objects, strict=True):
        rows = _of(objects, classes).round(4).tolist()
        digest.update(photograph.data.tobytes())
        digest.update(repr([(*row[:5], decoder.labels[int(row[5])]) for row in rows]).encode())
    return f'labels_{digest.hexdigest()[:12]}'


def against_labels(
    results: Sequence[Array], labels: Sequence[Array], decoder: DecoderEntry, classes: list[int]
) -> Tally:
    """Count as COCO does at an overlap of a half: a crowd is not missed, and excuses its boxes.

    A classifier finds one object in a photograph, if its best class is among the labels.
    """
    found = lost = invented = 0
    for result, objects in zip(results, labels, strict=True):
        if decoder.name == 'classes':
            is_right = bool(np.isin(result[:1, 5], objects[:, 5]).any())
            found, lost = found + is_right, lost + (len(objects) > 0 and not is_right)
            continue
        boxes, wanted = _of(result, classes), _of(objects, classes)
        crowds, wanted = wanted[wanted[:, 4] == 0], wanted[wanted[:, 4] > 0]
        is_found, is_real = pair(wanted, boxes)
        areas = (boxes[:, 2:4] - boxes[:, :2]).prod(axis=1, keepdims=True)
        in_crowd = (shared_areas(boxes, crowds) >= OVERLAP * areas) & (
            boxes[:, 5:] == crowds[:, 5]
        )
        found, lost = found + int(is_found.sum()), lost + int((~is_found).sum())
        invented += int((~is_real & ~in_crowd.any(axis=1)).sum())
    return Tally(found, lost, invented)


def against_rung(
    results: Sequence[Array], reference: Sequence[Array], decoder: DecoderEntry, classes: list[int]
) -> Tally:
    """Count against the results of a better rung.

    Scores near `min_score` cross it in both directions, so only the surplus of such boxes counts.
    """
    if decoder.name == 'classes':
        return against_labels(results, [one[:1] for one in reference], decoder, classes)
    found, clear = 0, clear_score(decoder.min_score)
    lost, invented = list[float](), list[float]()
    for result, better in zip(results, reference, strict=True):
        boxes, wanted = _of(result, classes), _of(better, classes)
        is_found, is_real = pair(wanted, boxes)
        found += int(is_found.sum())
        lost += wanted[~is_found, 4].tolist()
        invented += boxes[~is_real, 4].tolist()
    jitter = min(sum(score < clear for score in scores) for scores in (lost, invented))
    return Tally(found, len(lost) - jitter, len(invented) - jitter)


def _of(rows: Array, classes: list[int]) -> Array:
    chosen: Array = rows[np.isin(rows[:, 5], classes)]
    return chosen
