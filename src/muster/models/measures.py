# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the measures that a ladder file names under `compare`, and the users' functions."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import partial
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.comparison import MEASURES, MakeMeasure
from muster.extensions.rollout.rules.decoded import BestClass, DecodedDetections
from muster.extensions.rollout.rules.measures import Array, Difference, Measure, OwnMeasure
from muster.models.functions import find_function as find_function
from muster.models.serving.ladder_file import LadderFile
from muster.models.vision.pipeline import DETECTIONS


def find_measures(
    compare: Mapping[str, str], outputs: Collection[str], folder: Path = Path()
) -> dict[str, MakeMeasure | None]:
    """The measure of each named output. The file of a user's function is relative to `folder`."""
    measures: dict[str, MakeMeasure | None] = {}
    for output, name in compare.items():
        if output not in outputs:
            raise ConfigurationError(
                f'compare names the output {output!r}, but the model has {", ".join(outputs)}'
            )
        if name in MEASURES:
            measures[output] = MEASURES[name]
        else:
            function = find_function(f'compare of {output}', name, MEASURES, 'old, new', folder)
            measures[output] = partial(OwnMeasure, function)
    return measures


def ladder_measures(
    old: LadderFile,
    new: LadderFile,
    compare: Mapping[str, str],
    outputs: Collection[str],
    folder: Path,
) -> dict[str, MakeMeasure | None]:
    """Like `find_measures`, but two ladders with decoders are compared by their results.

    With `neighbours` and no `sightings`, only those classes count.
    """
    measures = find_measures(compare, outputs, folder)
    before, after = old.decoder, new.decoder
    if not (before and after) or compare.get(DETECTIONS.name) not in (
        None,
        'detections',
        'classes',
    ):
        return measures
    # Classes are matched by name. Those that only the new version knows follow the others.
    labels = [*before.labels, *(one for one in after.labels if one not in before.labels)]
    numbers = [
        number if labels[number : number + 1] == [label] else labels.index(label)
        for number, label in enumerate(after.labels)
    ]
    min_score, camera = min(before.min_score, after.min_score), old.camera
    watched = camera.neighbours if camera and not camera.sightings else ()
    judged = [number for number, label in enumerate(labels) if label in watched]
    make: MakeMeasure = partial(DecodedDetections, min_score, labels, judged)
    if before.name == 'classes':
        make = partial(BestClass, min_score)
    return measures | {DETECTIONS.name: lambda: _Renumbered(make(), np.array(numbers))}


class _Renumbered:
    """Gives the new version's rows the class numbers of the old one."""

    def __init__(self, measure: Measure, numbers: Array) -> None:
        self._measure, self._numbers = measure, numbers

    def add(self, old: Array, new: Array, request: int) -> None:
        classes = self._numbers[new[:, 5].astype(int)]
        self._measure.add(old, np.column_stack((new[:, :5], classes)), request)

    def worst(self) -> Difference:
        return self._measure.worst()
