# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the real input that a ladder keeps.

Without a sample, muster learns shapes and times from the first calls. Until then it knows only the
time of a made-up input, for rows and sequences in several lengths.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import InputError, TensorSpec, converted
from muster.models.selection.verdict import Values, in_rows, is_sound, misfit
from muster.models.vision.pipeline import PICTURE


def read_sample(path: Path, specs: Sequence[TensorSpec]) -> tuple[Values, ...]:
    """Return one array for each input. Raises ConfigurationError if the file has no such arrays.

    Arrays are matched by name, or else by their order.
    """
    try:
        arrays = _arrays(path, specs[0] == PICTURE)
    except Exception as error:  # zipfile, zlib and numpy have no common error
        raise ConfigurationError(
            f'the sample {path.name} cannot be read ({error}); write it with numpy.savez'
        ) from None
    names = [one.name for one in specs]
    given = [arrays[name] for name in names] if arrays.keys() >= {*names} else [*arrays.values()]
    shapes = tuple(one.shape for one in specs)
    try:
        if len(given) != len(specs):
            raise InputError(f'it has {len(given)} arrays for {", ".join(names)}')
        sample = in_rows(tuple(map(converted, given, specs)), shapes)
        if problem := misfit(sample, shapes) or ('' if is_sound(sample) else 'it is not finite'):
            raise InputError(problem)
    except InputError as error:
        raise ConfigurationError(
            f'the sample {path.name} does not fit: {error}; save one real input there'
        ) from None
    return sample


def _arrays(path: Path, is_picture: bool) -> dict[str, Values]:
    if is_picture and path.suffix != '.npz':
        return {PICTURE.name: np.frombuffer(path.read_bytes(), np.uint8)}
    loaded = np.load(path, allow_pickle=False)
    if isinstance(loaded, np.ndarray):
        return {'': loaded}
    with loaded:
        return dict(loaded)
