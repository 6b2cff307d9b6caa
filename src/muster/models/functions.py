# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads a function that a user names in a ladder file or on the command line."""

from __future__ import annotations

import importlib
import runpy
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Any

from muster.core.types import ConfigurationError
from muster.runtime.paths import path_beside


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
            members = runpy.run_path(str(path_beside(folder, place)))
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
