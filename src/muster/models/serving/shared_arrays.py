# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Arrays that one process leaves for another, in memory that both have. Through a socket, and
pickled, a short array takes four times as long, and a picture more."""

from __future__ import annotations

import ctypes
import math
import mmap
import os
from collections.abc import Sequence
from typing import Any

import numpy as np
from numpy.typing import NDArray

Layout = tuple[tuple[str, tuple[int, ...]], ...]
"""Type and shape of each array. Whoever reads must have heard it from who wrote."""
ALIGNED = 64
"""[bytes] Each array begins at a multiple of it."""
MFD_CLOEXEC = 1
Forms = list[tuple[np.dtype[Any], tuple[int, ...]]]
"""A layout within one process."""


def forms_of(arrays: Sequence[NDArray[Any]]) -> Forms:
    """The type and shape of each array."""
    return [(one.dtype, one.shape) for one in arrays]


def have_forms(arrays: Sequence[object], forms: Forms | None) -> bool:
    """Whether these are plain arrays of just those types and shapes."""
    found = []
    for one in arrays:
        if type(one) is not np.ndarray:
            return False
        found.append((one.dtype, one.shape))
    return found == forms


class SharedArrays:
    """One process writes and one reads, in turns.

    Parameters
    ----------
    descriptor : of the memory, from the process that made it; None makes some.
    """

    def __init__(self, descriptor: int | None = None) -> None:
        if descriptor is None:
            descriptor = _anonymous_memory()
        self._file = os.fdopen(descriptor, 'r+b', buffering=0)
        self._layout: Layout = ()
        self._forms: Forms = []
        self.arrays: tuple[NDArray[Any], ...] = ()
        """Views of the memory, in the layout that was last written or read."""

    @property
    def descriptor(self) -> int:
        """For the other process."""
        return self._file.fileno()

    def close(self) -> None:
        """Give the memory back, once the other process has, too."""
        self._file.close()

    def write(self, arrays: Sequence[NDArray[Any]]) -> Layout:
        """Leave arrays of numbers where the other process finds them. While their layout stays
        the same, the same object is returned."""
        if not have_forms(arrays, self._forms):
            forms = forms_of(arrays)
            self._lay_out(tuple((kind.str, shape) for kind, shape in forms))
            self._forms = forms
        for number, one in enumerate(arrays):
            self.arrays[number][...] = one
        return self._layout

    def read(self, layout: Layout) -> tuple[NDArray[Any], ...]:
        """What was written, until something else is."""
        self._lay_out(layout)
        return self.arrays

    def _lay_out(self, layout: Layout) -> None:
        if layout == self._layout:
            return
        begins, end = [], 0
        for kind, shape in layout:
            begins.append(end)
            taken = np.dtype(kind).itemsize * math.prod(shape)
            end += -(-taken // ALIGNED) * ALIGNED
        if os.fstat(self.descriptor).st_size < end:
            self._file.truncate(end)
        memory = mmap.mmap(self.descriptor, end) if end else bytearray()
        self.arrays = tuple(
            np.ndarray(shape, kind, memory, begin)
            for (kind, shape), begin in zip(layout, begins, strict=True)
        )
        self._layout = layout


def _anonymous_memory() -> int:
    """The Pythons of conda and uv lack `os.memfd_create`, being built for an older C library."""
    descriptor: int = ctypes.CDLL(None, use_errno=True).memfd_create(b'muster', MFD_CLOEXEC)
    if descriptor < 0:
        raise OSError(number := ctypes.get_errno(), os.strerror(number))
    return descriptor
