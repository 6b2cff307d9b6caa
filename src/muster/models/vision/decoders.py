# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decoders turn the outputs of a model into rows of left, top, right, bottom, score and class.

The corners are in the pixels of the model's input. A decoder raises ValueError for outputs that it
cannot read.

The built-in decoders read:

- `classes`: One score for each class. It gives up to five rows, whose box is all that the model
  saw.
- `detr`: `logits` and `pred_boxes` of DETR and YOLOS.
- `rt_detr`: The same of RT-DETR and Deformable DETR, which have no class for "nothing".
- `yolo`: YOLOv5, YOLOv8 and later, with or without non-maximum suppression in the model. It
  suppresses as Ultralytics does: above an intersection over union of 0.7, or 0.45 for YOLOv5.
- `ultralytics_rt_detr`: RT-DETR as Ultralytics exports it. Each row has a centre and a size as
  shares of the input, and then a score and a class, or one score for each class.

They refuse boxes in another unit or order than their own, which would misplace everybody.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

from muster.extensions.rollout.rules.detections import overlaps
from muster.models.functions import find_function

Array = NDArray[Any]
MOST_CLASSES = 5
"""Of a classifier's result."""
MOST_BOXES = 300
LARGEST_SHARE = 2.0
"""Of the input, that a box may reach. No box in pixels stays within it."""
OVERLAP, V5_OVERLAP = 0.7, 0.45
"""Intersection over union above which YOLO's weaker box of a class is suppressed. These are the
defaults of Ultralytics' own predictions."""


@dataclass(frozen=True)
class ModelOutput:
    """What a decoder is given for one picture."""

    tensors: Mapping[str, Array]
    """The model's outputs by name, in their order, each with its batch axis."""
    width: int
    height: int
    """Of the model's input."""
    classes: int
    """The number of labels."""
    min_score: float
    """Rows below it are dropped afterwards, so a decoder may leave them out."""

    def described(self) -> str:
        return ', '.join(f'{name} {list(one.shape)}' for name, one in self.tensors.items())


Decoder = Callable[[ModelOutput], ArrayLike]


def classes(output: ModelOutput) -> Array:
    """Read one logit or probability for each class. The box is the whole input."""
    scores = np.squeeze(next(iter(output.tensors.values()))).astype(np.float32)
    if scores.shape != (output.classes,):
        raise ValueError(f'it needs one score for each of the {output.classes} labels')
    if scores.min() < 0.0 or abs(scores.sum() - 1.0) > 1e-2:
        scores = _softmax(scores)
    best = np.argsort(-scores)[:MOST_CLASSES]
    return np.array([(0, 0, output.width, output.height, scores[one], one) for one in best])


def detr(output: ModelOutput) -> Array:
    """Read the queries of DETR and YOLOS, whose last class means that there is no object."""
    logits, boxes = _queries(output, output.classes + 1)
    return _rows(boxes, _softmax(logits)[:, :-1])


def rt_detr(output: ModelOutput) -> Array:
    """Read the queries of RT-DETR and Deformable DETR, which score each class by itself."""
    logits, boxes = _queries(output, output.classes)
    return _rows(boxes, 0.5 + 0.5 * np.tanh(logits / 2))


def yolo(output: ModelOutput) -> Array:
    """Read YOLOv8 and later; YOLOv5, with objectness; or an export that gives finished rows."""
    first, count = next(iter(output.tensors.values())).astype(np.float32), output.classes
    table = first[0] if first.ndim == 3 else first
    if table.ndim != 2:
        raise ValueError('it needs a table of boxes')
    if table.shape[0] == 4 + count and table.shape[1] != 6:
        rows, overlap = _rows(table[:4].T, table[4:].T), OVERLAP
    elif table.shape[1] == 6 and (count != 1 or len(table) <= MOST_BOXES):
        return _in_pixels(table, output)
    elif table.shape[1] == 5 + count:
        rows, overlap = _rows(table[:, :4], table[:, 4:5] * table[:, 5:]), V5_OVERLAP
    else:
        raise ValueError(
            f'with {count} labels it needs [1, {4 + count}, boxes], [1, boxes, {5 + count}] or '
            '[1, boxes, 6]'
        )
    return _suppressed(_in_pixels(rows[rows[:, 4] >= output.min_score], output), overlap)


def ultralytics_rt_detr(output: ModelOutput) -> Array:
    """Read Ultralytics' RT-DETR. With two classes, whole numbers tell a class from a score."""
    first, count = next(iter(output.tensors.values())).astype(np.float32), output.classes
    table = first[0] if first.ndim == 3 else first
    if table.ndim != 2 or table.shape[1] not in (6, 4 + count):
        raise ValueError(f'with {count} labels it needs [1, boxes, 6] or [1, boxes, {4 + count}]')
    rows = _rows(_from_shares(table[:, :4], output), table[:, 4:])
    if table.shape[1] == 6 and (count != 2 or not (table[:, 5] % 1).any()):
        rows[:, 4:] = table[:, 4:]
    return rows


DECODERS: Mapping[str, Decoder] = {
    one.__name__: one for one in (classes, detr, rt_detr, yolo, ultralytics_rt_detr)
}


def find_decoder(name: str, folder: Path = Path()) -> Decoder:
    """Return a shipped decoder, or the user's. Raises ConfigurationError if there is none."""
    return DECODERS.get(name) or find_function('decoder', name, DECODERS, 'output', folder)


def _queries(output: ModelOutput, scores: int) -> tuple[Array, Array]:
    tensors = output.tensors
    logits, boxes, *_ = (*tensors.values(), np.empty(0))
    logits, boxes = tensors.get('logits', logits), tensors.get('pred_boxes', boxes)
    if logits.ndim != 3 or logits.shape[2] != scores or boxes.shape != (*logits.shape[:2], 4):
        raise ValueError(
            f'with {output.classes} labels it needs logits [1, queries, {scores}] and pred_boxes '
            '[1, queries, 4]'
        )
    return logits[0].astype(np.float32), _from_shares(boxes[0], output)


def _from_shares(boxes: Array, output: ModelOutput) -> Array:
    if boxes.size and np.median(boxes.max(axis=1)) > LARGEST_SHARE:
        raise ValueError('its boxes are pixels, not shares of the input')
    return np.asarray(boxes * ((output.width, output.height) * 2))


def _in_pixels(rows: Array, output: ModelOutput) -> Array:
    """Return the rows, unless the confident ones cannot be corners in pixels."""
    boxes = rows[rows[:, 4] >= max(output.min_score, 1e-6), :4]
    if boxes.any() and boxes.max() <= LARGEST_SHARE < min(output.width, output.height) / 4:
        raise ValueError(
            "its boxes are shares of the input, not pixels; Ultralytics' RT-DETR needs the "
            'decoder ultralytics_rt_detr, and `resize: stretch`'
        )
    if (boxes[:, 2:] < boxes[:, :2] - 1.0).any():
        raise ValueError('its boxes are not left, top, right and bottom')
    return rows


def _rows(boxes: Array, scores: Array) -> Array:
    """Join boxes of a centre and a size with the best of their class scores."""
    centres, halves = boxes[:, :2], boxes[:, 2:] / 2
    columns = centres - halves, centres + halves, scores.max(axis=1), scores.argmax(axis=1)
    return np.column_stack(columns)


def _suppressed(rows: Array, overlap: float) -> Array:
    rows, kept = rows[np.argsort(-rows[:, 4])], list[Array]()
    while len(rows) and len(kept) < MOST_BOXES:
        best, rows = rows[0], rows[1:]
        kept.append(best)
        rows = rows[(rows[:, 5] != best[5]) | (overlaps(best[None], rows)[0] <= overlap)]
    return np.reshape(kept, (-1, 6))


def _softmax(logits: Array) -> Array:
    powers = np.exp(logits - logits.max(axis=-1, keepdims=True))
    return np.asarray(powers / powers.sum(axis=-1, keepdims=True))
