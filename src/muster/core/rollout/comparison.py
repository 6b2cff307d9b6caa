# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares two models by their outputs. The ladder builder and the roll-out gates both use it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TypeAlias

from muster.core.rollout.detections import Detections
from muster.core.rollout.measures import (
    Actions,
    Array,
    Classes,
    Difference,
    Measure,
    Pooled,
)
from muster.core.rollout.regions import ChannelsAndRegions, Regions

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


class Comparison:
    """Judges a series of requests by the output that differs most.

    Parameters
    ----------
    names : of the outputs, in their order.
    measures : by name; None leaves an output out. Other outputs are compared by channel, or as
        classes if they are integers.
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
        for place, (before, after) in enumerate(zip(old, new, strict=False)):
            name = self._names[place] if place < len(self._names) else f'output_{place}'
            usual: MakeMeasure = ChannelsAndRegions if before.dtype.kind == 'f' else Classes
            make = self._chosen.get(name, usual)
            if make is None:
                continue
            if name not in self._measures:
                self._measures[name] = make()
            self._measures[name].add(before, after, self.requests)

    def worst(self) -> Difference:
        """The largest difference. Its example begins with the name of the output."""
        found = [self._missing]
        for name, measure in self._measures.items():
            size, example = measure.worst()
            if size:
                found.append(Difference(size, f'{name}, {example}'))
        return max(found)
