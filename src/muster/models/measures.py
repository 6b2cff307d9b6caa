# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the measures that a ladder file names under `compare`, and the users' functions."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import partial
from pathlib import Path

from muster.core.rollout.comparison import MEASURES, MakeMeasure
from muster.core.rollout.measures import OwnMeasure
from muster.core.types import ConfigurationError
from muster.models.functions import find_function as find_function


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
