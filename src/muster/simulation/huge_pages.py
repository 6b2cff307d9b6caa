# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks Linux to move the heap of a long simulation to huge pages.

Each event runs other code on other objects than the one before, so a simulation spends much of its
time on translating addresses. Python does not ask for huge pages itself. No content changes, and
nothing happens on a system that lacks or forbids them.
"""

from __future__ import annotations

import contextlib
import ctypes
import itertools
from collections.abc import Iterator
from pathlib import Path

EVERY = 1024
"""Events between two calls of `note_events`."""
ROUNDS = (1, 32, 1024, 32768)
"""The calls that move what the heap has gained. A round takes about a millisecond a megabyte."""
MOST_BYTES = 512 * 2**20
"""A larger heap is mostly the data of the program that has started the simulation."""
HUGE_BYTES = 2 * 2**20
MADV_COLLAPSE = 25
"""Of madvise(2), since Linux 6.1. It disregards the system's setting."""
SETTING = Path('/sys/kernel/mm/transparent_hugepage/enabled')

_calls = itertools.count(1)


def note_events() -> None:
    """Call it after each `EVERY` events of any simulation in this process."""
    if next(_calls) in ROUNDS:
        with contextlib.suppress(OSError):
            # With `always` the kernel does this by itself.
            if '[madvise]' in SETTING.read_text(encoding='ascii'):
                _collapse(Path('/proc/self/maps').read_bytes())


def heap_ranges(maps: bytes) -> Iterator[tuple[int, int]]:
    """Yield the start and size of the whole huge pages in each private, anonymous mapping."""
    left = MOST_BYTES
    for line in maps.splitlines():
        addresses, access, _, _, _, *name = line.split()
        if access == b'rw-p' and name in ([], [b'[heap]']):
            low, high = (int(one, 16) for one in addresses.split(b'-'))
            start = -(-low // HUGE_BYTES) * HUGE_BYTES
            if 0 < (size := high // HUGE_BYTES * HUGE_BYTES - start) <= left:
                left -= size
                yield start, size


def _collapse(maps: bytes) -> None:
    madvise = ctypes.CDLL(None).madvise
    madvise.argtypes = ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int
    for start, size in heap_ranges(maps):
        madvise(start, size, MADV_COLLAPSE)  # A range that fails stays as it is.
