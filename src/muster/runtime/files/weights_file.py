# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files with the weights of a user's own model: its arrays in order, as `numpy.savez` has them."""

from __future__ import annotations

import zipfile
import zlib
from pathlib import Path
from tokenize import TokenError

import numpy as np

from muster.core.services.learning.types.own_models import (
    MAX_BYTES,
    Arrays,
    flaw_of_arrays,
    too_large,
)
from muster.core.types import ConfigurationError

_DAMAGED = (OSError, ValueError, EOFError, MemoryError, RuntimeError, TokenError, zlib.error)


def read_weights(path: Path, like: Arrays | None = None) -> Arrays:
    """ConfigurationError unless it holds finite numbers, in the shapes of `like` if given."""
    try:
        with zipfile.ZipFile(path) as archive:
            if (size := sum(one.file_size for one in archive.infolist())) > MAX_BYTES:
                raise ConfigurationError(too_large(size))
            arrays = []
            for member in archive.infolist():
                with archive.open(member) as file:
                    arrays.append(np.lib.format.read_array(file))
    except (*_DAMAGED, zipfile.BadZipFile) as error:
        raise ConfigurationError(f'it is not an .npz file of arrays: {error}') from error
    if flaw := flaw_of_arrays(arrays, like):
        raise ConfigurationError(flaw)
    return arrays
