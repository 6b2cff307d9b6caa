# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the measures that a ladder file names under `compare`, and the users' functions."""

from __future__ import annotations

import importlib
import runpy
from collections.abc import Callable, Collection, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from muster.core.rollout.comparison import MEASURES, MakeMeasure
from muster.core.rollout.measures import OwnMeasure
from muster.core.types import ConfigurationError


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


def find_function(
    option: str, name: str, built_in: Collection[str], parameters: str, folder: Path = Path()
) -> Callable[..., Any]:
    """Load `FILE.py:FUNCTION` or `MODULE:FUNCTION`. The other arguments word its errors."""
    place, _, function = name.rpartition(':')
    if not place:
        raise ConfigurationError(
            f'{option} is {name!r}; choose {", ".join(built_in)}, or FILE.py:FUNCTION'
        )
    try:
        if place.endswith('.py'):
            members = runpy.run_path(str(folder / Path(place).expanduser()))
        else:
            members = vars(importlib.import_module(place))
    except Exception as error:  # the user's code may raise anything
        raise ConfigurationError(
            f'{option}: {place} cannot be loaded: {type(error).__name__}: {error}'
        ) from error
    found: Callable[..., Any] | None = members.get(function)
    if not callable(found):
        raise ConfigurationError(
            f'{option}: {place} has no function {function!r}; define {function}({parameters})'
        )
    return found
