# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures of how far one output of a model is from the same output of another model.

A measure is given both outputs for a series of requests. Its result is 0 for equal outputs, and
about 1 where a channel or a class is lost.

- `channels`, the default for floats: The RMS error of the worst channel on the second or the last
  axis, over that channel's own RMS. Scores between 0 and 1 ignore changes below 0.05. On an axis
  of more than 64, no channel has a smaller scale than the median one, unless it is lost. An output
  that looks like a picture is also judged by `regions`.
- `regions`: For depth images, masks and logits. Half the error of the worst region, over that
  region's value; or the RMS error of the whole picture over its contrast, which shows a mirrored
  one.
- `actions`: The RMS error of the worst joint on the last axis, over its standard deviation. It
  notices a joint that is stuck at a large offset.
- `detections`: For the worst class, the share of boxes with a score of 0.4 that the other model
  lacks at 0.2, with an overlap of 0.5. It takes rows of `x1, y1, x2, y2, score, class`, or
  YOLOv8's raw layout. A decoder's rows, and DETR's `logits` and `pred_boxes`, get the measures of
  `decoded` by default.
- `classes`, the default for integers: The share of predictions that change, in all or in the worst
  class. Four axes may be NCHW or NHWC. In a picture, a rare class counts as much as a common one,
  but unclear pixels and edges that move by one pixel do not count.
- `pooled`: The relative RMS error of all values together, for embeddings and padded outputs.
- `ignore`: None.
- `FILE.py:FUNCTION`: The mean of your `function(old, new)`. The file lies beside the ladder file
  on the robots, which must name it too.

Small channels, such as idle wrists, share the noise of large ones. The smaller a channel is, the
more relative error it is therefore allowed. For example, one that is 50 times smaller than the
largest fails only from an error of 80 %. A small channel whose error looks like that noise is
ignored, unless it has become zero, stopped varying or changed its sign.

The measures:

- `channels`, the default for floats: the relative RMS error of the worst channel.
- `regions`, for depth images, masks and logits: the error of the worst region.
- `actions`, for joint targets: the error of the worst joint, over its standard deviation.
- `detections`: the share of lost or invented boxes in the worst class. It is the default for a
  picture ladder's results, and for DETR's `logits` with `pred_boxes`. It also reads rows of `x1,
  y1, x2, y2, score, class`, and YOLOv8's raw layout.
- `classes`, the default for integers: the share of changed predictions.
- `pooled`, for embeddings and padded outputs: the relative RMS error of all values.
- `ignore`, for debug outputs.
- `FILE.py:FUNCTION`: the mean of the user's `function(old, new)`.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable
from typing import NamedTuple, Protocol

import numpy as np

from muster.extensions.rollout.rules.pictures import Array as Array
from muster.extensions.rollout.rules.pictures import as_picture, classes_of, is_near

WIDE = 64
"""An axis with more channels than this holds features or positions, which share their noise."""
LEAST_SCALE = 1e-4
"""Share of the median channel's scale below which a channel of a narrow axis is rounding noise."""
MOST_POWER = 6.0
"""To which the error ratio of a small channel is raised. It is reached at a fiftieth of the
largest channel's scale."""
SMALL = 0.1
"""Share of the largest channel's scale below which a channel may drown in the others' noise."""
NOISE = 3.0
"""Multiple of the median channel's RMS error up to which a small channel's error is noise."""
SCORE_NOISE = 0.05
"""Smaller changes of a score between 0 and 1 do not count."""
SCORE_PRIOR = 4.0
"""Squared scores that each class is credited with, so that one sighting cannot decide."""
CLASS_PRIOR = 10.0
"""Predictions that each class is credited with, for the same reason."""
ALL_PRIOR, PIXEL_PRIOR, PICTURE_PRIOR = 1e-2, 5e-4, 0.02
"""It is also credited with a share of all predictions. In pictures, a class may be far rarer and
still matter, so it gets a smaller share of all pixels, and a share of one picture."""
LEAST_SPREAD = 0.2
"""Share of a joint's RMS that counts as its spread while it hardly moves."""


class Difference(NamedTuple):
    """The result of a measure."""

    size: float = 0.0
    example: str = ''
    """Where the outputs differ most."""


class Measure(Protocol):
    """Accumulates the differences of one output."""

    def add(self, old: Array, new: Array, request: int) -> None:
        """Take both outputs of a request, which is numbered from 1."""

    def worst(self) -> Difference:
        """The result so far."""


class ChannelSums:
    """Sums for each index of one axis, over all other axes and all requests."""

    def __init__(self, axis: int, count: int) -> None:
        self.axis, self.count, self.values = axis, count, 0
        self.total, self.squares, self.errors, self.large_errors = np.zeros((4, count))
        self.new_total, self.new_squares = np.zeros((2, count))
        self.is_score = np.ones(count, dtype=bool)
        self._examples = np.zeros((3, count))
        """The old value, the new value and the request of each channel's largest change."""

    def add(self, old: Array, new: Array, request: int) -> None:
        old, new = (np.moveaxis(x, self.axis, 0).reshape(self.count, -1) for x in (old, new))
        errors = np.square(new - old)
        self.values += old.shape[1]
        self.total += old.sum(axis=1)
        self.squares += np.square(old).sum(axis=1)
        self.new_total += new.sum(axis=1)
        self.new_squares += np.square(new).sum(axis=1)
        self.errors += errors.sum(axis=1)
        self.large_errors += errors.sum(axis=1, where=errors > SCORE_NOISE**2)
        for values in (old, new):
            self.is_score &= (values.min(axis=1) >= 0.0) & (values.max(axis=1) <= 1.0)
        at = np.arange(self.count), errors.argmax(axis=1)
        is_larger = errors[at] > np.square(self._examples[1] - self._examples[0])
        found = np.stack([old[at], new[at], np.full(self.count, request)])
        self._examples[:, is_larger] = found[:, is_larger]

    @property
    def spread(self) -> Array:
        """The squared deviations of the old values from their mean."""
        spread: Array = self.squares - np.square(self.total) / self.values
        return spread

    @property
    def is_lost(self) -> Array:
        """Whether a channel has become zero, or one that varied has become constant or changed
        its sign."""
        new_spread = self.new_squares - np.square(self.new_total) / self.values
        mirror_errors = 2 * (self.squares + self.new_squares) - self.errors
        is_broken = (new_spread < 1e-3 * self.spread) | (mirror_errors < 0.02 * self.squares)
        varied = self.spread > 0.25 * self.squares
        lost: Array = (self.new_squares < 1e-6 * self.squares) | (varied & is_broken)
        return lost

    def worst(self, ratios: Array) -> Difference:
        """The channel with the largest of these ratios of squared errors."""
        channel = int(np.argmax(ratios))
        old, new, request = self._examples[:, channel]
        example = (
            f'channel {channel} of axis {self.axis}: {old:.3g} became {new:.3g} in request '
            f'{request:.0f}'
        )
        return Difference(math.sqrt(ratios[channel]), example)


class Channels:
    """The relative RMS error of the worst channel. Channels may lie along the second axis or the
    last, so both are tried."""

    def __init__(self) -> None:
        self._sums: dict[tuple[int, int], ChannelSums] = {}
        """By axis and its size."""
        self._varying: set[int] = set()
        """Axes whose size changes between requests. They hold no channels."""
        self._pooled = Pooled()

    def add(self, old: Array, new: Array, request: int) -> None:
        self._pooled.add(old, new, request)
        if old.shape != new.shape or not old.size:
            return
        old, new = (np.atleast_1d(one).astype(np.float64) for one in (old, new))
        for axis in sorted(self._axes(old.ndim) - self._varying):
            key = axis, old.shape[axis]
            if other := next((x for x in self._sums if x[0] == axis and x != key), None):
                del self._sums[other]
                self._varying.add(axis)
                continue
            if key not in self._sums:
                self._sums[key] = ChannelSums(*key)
            self._sums[key].add(old, new, request)

    def worst(self) -> Difference:
        found = [one.worst(self._ratios(one)) for one in self._sums.values()]
        return max([*found, self._pooled.shapes()]) if found else self._pooled.worst()

    def _axes(self, rank: int) -> set[int]:
        return {min(1, rank - 1), rank - 1}

    def _ratios(self, sums: ChannelSums) -> Array:
        ratios = _relative(sums, sums.squares)
        # Values that all stay near 0 are a small quantity, unless they stand beside larger ones.
        if not sums.is_score.all() or sums.squares.max() > 1.0:
            scores = sums.large_errors / (sums.squares + SCORE_PRIOR)
            ratios = np.where(sums.is_score, scores, ratios)
        return ratios


class Actions(Channels):
    """The RMS error of the worst joint on the last axis, relative to how much that joint moves."""

    def _axes(self, rank: int) -> set[int]:
        return {rank - 1}

    def _ratios(self, sums: ChannelSums) -> Array:
        return _relative(sums, np.maximum(sums.spread, LEAST_SPREAD**2 * sums.squares))


class Pooled:
    """The relative RMS error of all values together, or the share of changed shapes."""

    def __init__(self) -> None:
        self._errors = self._squares = self._changed = self._compared = 0.0
        self._largest = Difference()
        self._reshaped = ''

    def add(self, old: Array, new: Array, request: int) -> None:
        # Rows are things that were found, and count one by one. Other shapes count as a whole.
        has_rows = old.ndim == new.ndim > 1 and old.shape[-1] == new.shape[-1] > 0
        rows = [one.size / one.shape[-1] if has_rows else 1.0 for one in (old, new)]
        self._compared += max(rows) if old.size or new.size else 0.0
        if old.shape != new.shape:
            self._changed += abs(rows[0] - rows[1]) or max(rows)
            self._reshaped = f'the shape {old.shape} became {new.shape} in request {request}'
        elif old.size:
            before, after = (one.astype(np.float64).ravel() for one in (old, new))
            errors = np.square(after - before)
            self._errors += float(errors.sum())
            self._squares += float(before @ before)
            at = int(errors.argmax())
            example = f'{before[at]:.3g} became {after[at]:.3g} in request {request}'
            self._largest = max(self._largest, Difference(float(errors[at]), example))

    def shapes(self) -> Difference:
        """The share of rows or requests that only one of the models has."""
        return Difference(self._changed / max(self._compared, 1.0), self._reshaped)

    def worst(self) -> Difference:
        size = math.sqrt(self._errors / max(self._squares, 1e-30))
        return max(Difference(size, self._largest.example), self.shapes())


class Classes:
    """The share of predictions that change, in all or within one class. An output holds class
    numbers, or scores along its `channel_axis`. Within one class of a picture, unclear pixels and
    edges that move by one pixel do not count."""

    def __init__(self) -> None:
        self._seen: Counter[int] = Counter()
        self._changed: Counter[int] = Counter()
        self._examples: dict[int, str] = {}
        self._pooled = Pooled()
        self._all_changed = self._pixels = 0

    def add(self, old: Array, new: Array, request: int) -> None:
        is_clear, is_picture = None, as_picture(old) is not None
        if old.dtype.kind == 'f' and old.size and new.size:
            (old, is_clear), (new, _) = classes_of(old), classes_of(new)
            is_picture = is_clear is not None
        self._pooled.add(old, new, request)
        if old.shape != new.shape:
            return
        is_changed = old != new
        self._all_changed += int(np.sum(is_changed))
        if is_picture:
            before, after = as_picture(old), as_picture(new)
            assert before is not None and after is not None
            self._pixels = before[0].size
            is_changed = ~is_near(before, after)
            if is_clear is not None:
                is_changed &= is_clear.reshape(before.shape)
            old, new = before, after
        old, new = (np.ravel(one).astype(np.int64) for one in (old, new))
        names, counts = np.unique(old, return_counts=True)
        self._seen.update(dict(zip(names.tolist(), counts.tolist(), strict=True)))
        old, new = old[np.ravel(is_changed)], new[np.ravel(is_changed)]
        for name, at, count in zip(
            *np.unique(old, return_index=True, return_counts=True), strict=True
        ):
            self._changed[int(name)] += int(count)
            self._examples[int(name)] = f'class {name} became {new[at]} in request {request}'

    def worst(self) -> Difference:
        total, found = self._seen.total(), [self._pooled.shapes()]
        share, prior = self._all_changed / max(total, 1), CLASS_PRIOR + ALL_PRIOR * total
        if self._pixels:
            prior = CLASS_PRIOR + PIXEL_PRIOR * total + PICTURE_PRIOR * self._pixels
            found.append(Difference(share, f'{share:.0%} of the pixels have changed their class'))
        for name, count in self._changed.items():
            size = max(share, count / (self._seen[name] + prior))
            found.append(Difference(size, self._examples[name]))
        return max(found)


class OwnMeasure:
    """The mean of a user's function of the old and the new output."""

    def __init__(self, function: Callable[[Array, Array], float]) -> None:
        self._function = function
        self._total, self._count = 0.0, 0
        self._largest = Difference()

    def add(self, old: Array, new: Array, request: int) -> None:
        size = float(self._function(old, new))
        size = math.inf if math.isnan(size) else size
        self._total, self._count = self._total + size, self._count + 1
        example = f'your measure gave {size:.3g} in request {request}'
        self._largest = max(self._largest, Difference(size, example))

    def worst(self) -> Difference:
        return Difference(self._total / max(self._count, 1), self._largest.example)


def _relative(sums: ChannelSums, squares: Array) -> Array:
    """The squared errors of channels, each over its own squared scale.

    A small channel, such as an idle wrist, shares the noise of the large ones. A ratio below 1 is
    therefore raised to a power that grows as the channel gets smaller. A lost channel stays at 1.
    While its error is like that of most channels, it counts only if it is lost.
    """
    share = 1.0 if len(squares) > WIDE else LEAST_SCALE**2
    median = float(np.median(squares))
    is_gone = sums.is_lost & (squares > SMALL**2 * median)
    scales = np.maximum(squares, np.where(is_gone, 1e-30, max(share * median, 1e-30)))
    powers = np.interp(np.log10(scales.max() / scales) / 2, np.log10([2, 50]), [1.0, MOST_POWER])
    is_small = scales < SMALL**2 * scales.max()
    is_noise = is_small & (sums.errors < NOISE**2 * np.median(sums.errors))
    ratios = np.where(is_noise & ~sums.is_lost, 0.0, sums.errors / scales)
    relative: Array = ratios * np.minimum(ratios, 1.0) ** (powers - 1.0)
    return relative
