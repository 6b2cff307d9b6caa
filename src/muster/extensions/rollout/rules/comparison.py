# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares two models by their outputs. The ladder builder and the roll-out gates both use it.

A ladder with a `decoder` is compared by its results, so a version may change its resolution, its
preprocessing or the order of its labels. DETR's raw outputs are decoded first, at a score of 0.5,
unless `compare` gives one of them another measure.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TypeAlias

import numpy as np

from muster.extensions.rollout.rules.decoded import Queries
from muster.extensions.rollout.rules.detections import Detections
from muster.extensions.rollout.rules.measures import (
    Actions,
    Array,
    Classes,
    Difference,
    Measure,
    Pooled,
)
from muster.extensions.rollout.rules.regions import ChannelsAndRegions, Regions

MakeMeasure: TypeAlias = Callable[[], Measure]
MEASURES: Mapping[str, MakeMeasure | None] = {
    'channels': ChannelsAndRegions,
    'regions': Regions,
    'actions': Actions,
    'detections': Detections,
    'classes': Classes,
    'pooled': Pooled,
    'ignore': None,
}
LOGITS, BOXES = 'logits', 'pred_boxes'


class Comparison:
    """Judges a series of requests by the output that differs most.

    Parameters
    ----------
    names : of the outputs, in their order.
    measures : by name; None leaves an output out. Other outputs are compared by channel, or as
        classes if they are integers. DETR's `logits` and `pred_boxes` are decoded together, unless
        one of them has another measure than `detections`.
    """

    def __init__(
        self, names: Sequence[str] = (), measures: Mapping[str, MakeMeasure | None] | None = None
    ) -> None:
        self.requests = 0
        self._names = names
        self._chosen = measures or {}
        self._measures: dict[str, Measure] = {}
        self._missing = Difference()

    def add(self, old: Sequence[Array], new: Sequence[Array]) -> None:
        """Take the outputs of both models for one request."""
        self.requests += 1
        if len(new) < len(old):
            self._missing = Difference(1.0, f'{len(old)} outputs became {len(new)}')
        names = [*self._names, *(f'output_{n}' for n in range(len(self._names), len(old)))]
        outputs = dict(zip(names, zip(old, new, strict=False), strict=False))
        if self._are_queries(outputs):
            pairs = zip(outputs.pop(LOGITS), outputs.pop(BOXES), strict=True)
            before, after = (np.concatenate(one, axis=2, dtype=float) for one in pairs)
            queries = self._measures.setdefault(f'{LOGITS} and {BOXES}', Queries())
            queries.add(before, after, self.requests)
        for name, (before, after) in outputs.items():
            usual: MakeMeasure = ChannelsAndRegions if before.dtype.kind == 'f' else Classes
            make = self._chosen.get(name, usual)
            if make is None:
                continue
            if name not in self._measures:
                self._measures[name] = make()
            self._measures[name].add(before, after, self.requests)

    def _are_queries(self, outputs: Mapping[str, tuple[Array, Array]]) -> bool:
        if not all(
            x in outputs and self._chosen.get(x, Detections) is Detections for x in (LOGITS, BOXES)
        ):
            return False
        pairs = zip(outputs[LOGITS], outputs[BOXES], strict=True)
        return all(x.ndim == 3 and boxes.shape == (*x.shape[:2], 4) for x, boxes in pairs)

    def worst(self) -> Difference:
        """The largest difference. Its example begins with the name of the output."""
        found = [self._missing]
        for name, measure in self._measures.items():
            size, example = measure.worst()
            if size:
                found.append(Difference(size, f'{name}, {example}'))
        return max(found)
