# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges a dense output by its worst region. A person may fill a hundredth of a depth image."""

from __future__ import annotations

import heapq
import math

import numpy as np
from scipy.ndimage import uniform_filter

from muster.extensions.rollout.rules.measures import LEAST_SPREAD, Array, Channels, Difference
from muster.extensions.rollout.rules.pictures import as_picture, is_smooth

REGIONS, LEAST_REGION = 24, 3
"""Regions along the shorter side of a picture, and the least [pixels] along one."""
NOISE, USUAL_SHARE = 3.0, 0.9
"""An error is noise up to this multiple of the error that this share of the regions stay below."""
LEAST_SCALE = 0.25
"""Share of a picture's usual value that a smaller value of a region counts as."""
REGION_WEIGHT = 0.5
"""The difference for a region whose error equals its value."""
FEW_PICTURES, RARE, KEPT = 3, 0.02, 200
"""So many pictures must show a difference, and this share of all. So many are remembered."""
DISCOUNTED_BELOW = 0.25
"""Smaller differences count by their square, because quantisation causes them in any picture."""


class Regions:
    """The error of a picture's worst region, or that of the whole picture over its contrast."""

    def __init__(self) -> None:
        self._pictures = 0
        self._worst: list[Difference] = []
        """A heap of the pictures that differ most."""
        self._errors = self._contrast = 0.0
        self._whole = Difference()

    def add(self, old: Array, new: Array, request: int) -> None:
        before, after = as_picture(old), as_picture(new)
        if before is None or after is None or old.shape != new.shape:
            return
        for one, other in zip(before.astype(np.float32), after.astype(np.float32), strict=True):
            if np.isfinite(one).all() and np.isfinite(other).all():
                self._add_whole(one, other, request)
                self._pictures += 1
                keep = heapq.heappush if len(self._worst) < KEPT else heapq.heappushpop
                keep(self._worst, _worst_region(one, other, request))

    def _add_whole(self, old: Array, new: Array, request: int) -> None:
        errors = float(np.square(new - old, dtype=np.float64).mean())
        least = LEAST_SPREAD**2 * np.square(old, dtype=np.float64).mean()
        self._errors += errors
        self._contrast += float(max(old.var(dtype=np.float64), least))
        example = f'the whole picture is off by {math.sqrt(errors):.3g} in request {request}'
        self._whole = max(self._whole, Difference(errors, example))

    def worst(self) -> Difference:
        whole = math.sqrt(self._errors / self._contrast) if self._contrast else 0.0
        count = min(max(FEW_PICTURES, math.ceil(RARE * self._pictures)), KEPT)
        regions = heapq.nlargest(count, self._worst)[-1:]
        size, example = max([Difference(whole, self._whole.example), *regions])
        return Difference(size * min(1.0, size / DISCOUNTED_BELOW), example)


class ChannelsAndRegions:
    """Judges any output by its channels, and one that looks like a picture also by its regions."""

    def __init__(self) -> None:
        self._channels, self._regions = Channels(), Regions()

    def add(self, old: Array, new: Array, request: int) -> None:
        self._channels.add(old, new, request)
        picture = as_picture(old)
        if picture is not None and (old.ndim == 4 or is_smooth(picture.astype(np.float32))):
            self._regions.add(old, new, request)

    def worst(self) -> Difference:
        return max(self._channels.worst(), self._regions.worst())


def _worst_region(old: Array, new: Array, request: int) -> Difference:
    """Of one picture with the axes (channel, row, column)."""
    side = max(LEAST_REGION, min(old.shape[1:]) // REGIONS)
    step = side // 2
    before, after = (uniform_filter(x, (1, side, side))[:, ::step, ::step] for x in (old, new))
    errors = np.abs(after - before)
    noise = NOISE * np.quantile(errors.max(axis=0), USUAL_SHARE)
    ratios = np.maximum(errors - noise, 0.0) / _scales(before)
    channel, row, column = at = np.unravel_index(ratios.argmax(), ratios.shape)
    example = (
        f'channel {channel} around row {row * step}, column {column * step}: '
        f'{before[at]:.3g} became {after[at]:.3g} in request {request}'
    )
    return Difference(REGION_WEIGHT * float(ratios[at]), example)


def _scales(values: Array) -> Array | float:
    """What the errors of regions are relative to."""
    sizes = np.abs(values)
    are_shares = values.min() >= -1e-6 and values.max() <= 1.0 + 1e-6
    if are_shares and (len(values) > 1 or not 0.05 < np.median(values) < 0.95):
        return 1.0  # masks, and the probabilities of classes
    usual = max(float(np.median(sizes[sizes >= 0.01 * sizes.max()])), 1e-30)
    is_signed = np.mean(values < -0.01 * usual) > 0.05  # such as logits, whose zero means nothing
    scales: Array = np.maximum(sizes, usual if is_signed else LEAST_SCALE * usual)
    return scales
