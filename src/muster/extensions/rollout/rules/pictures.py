# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises dense outputs, such as depth images and masks, and finds their axes."""

from __future__ import annotations

import math
from typing import Any, TypeAlias

import numpy as np
from numpy.typing import NDArray

Array: TypeAlias = NDArray[Any]

LEAST_SIDE = 16
"""[pixels] of a picture. Smaller outputs are judged well enough as a whole."""
MOST_ASPECT = 8.0
"""The ratio of a picture's sides. The rows of a detector are far longer."""


def channel_axis(shape: tuple[int, ...]) -> int:
    """For four axes, the second (NCHW) or the last (NHWC): the one whose size is less like that
    of the third, which is a side of the picture in both. For others, the last."""
    if len(shape) != 4 or not all(shape):
        return -1
    first, last = (abs(math.log(size / shape[2])) for size in (shape[1], shape[3]))
    return 1 if first >= last else -1


def as_picture(values: Array) -> Array | None:
    """An output with the axes (batch, channel, row, column); None if it has no such shape."""
    if values.ndim == 4:
        values = np.moveaxis(values, channel_axis(values.shape), 1)
    elif values.ndim == 3:
        is_channels_last = values.shape[2] < LEAST_SIDE
        values = np.moveaxis(values, 2, 0)[None] if is_channels_last else values[:, None]
    elif values.ndim == 2:
        values = values[None, None]
    else:
        return None
    short, long = sorted(values.shape[2:])
    return values if values.size and short >= LEAST_SIDE and long <= MOST_ASPECT * short else None


def is_smooth(picture: Array) -> bool:
    """Whether neighbours are alike in both directions, unlike the rows of a table."""
    variance = float(picture.var(axis=(2, 3)).mean())
    return all(np.square(np.diff(picture, axis=axis)).mean() <= variance for axis in (2, 3))


def classes_of(scores: Array) -> tuple[Array, Array | None]:
    """The predicted classes. For a picture, also whether each prediction is a clear one."""
    scores, axis = np.atleast_1d(scores), channel_axis(scores.shape)
    if scores.ndim != 4 or as_picture(scores) is None:
        return scores.argmax(axis=axis), None
    are_shares = scores.min() >= 0.0 and scores.max() <= 1.0
    if scores.shape[axis] == 1:  # a mask
        scores = np.concatenate([1.0 - scores if are_shares else 0.0 * scores, scores], axis)
    second, best = np.moveaxis(np.partition(scores, -2, axis=axis), axis, 0)[-2:]
    # Either way, the best class is at least e times as likely as the next.
    is_clear = best >= math.e * second if are_shares else best >= second + 1.0
    return scores.argmax(axis=axis), is_clear


def is_near(old: Array, new: Array) -> Array:
    """For each pixel of a mask, whether another mask has its class there or beside it."""
    rows, columns = old.shape[-2:]
    padded = np.pad(new, [(0, 0)] * (new.ndim - 2) + [(1, 1)] * 2, mode='edge')
    shifted = (padded[..., y : y + rows, x : x + columns] for y in range(3) for x in range(3))
    found: Array = np.logical_or.reduce([one == old for one in shifted])
    return found
