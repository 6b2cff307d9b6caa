# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds allocator plug-ins: the entry points of the group `muster.allocators`, and muster's."""

from __future__ import annotations

from importlib.metadata import EntryPoint, entry_points

from muster.core.allocation.config import AUCTION
from muster.core.types import ConfigurationError

GROUP = 'muster.allocators'
METHODS = 'muster.core.allocation.plugins.methods'
SHIPPED = {
    'nearest': 'Nearest',
    'hungarian': 'Hungarian',
    'ssi': 'SequentialSingleItem',
    'cbba': 'Cbba',
}


def require_allocator(name: str) -> None:
    """Raise ConfigurationError unless a team file may name it on this computer."""
    if name != AUCTION:
        find_allocator(name)


def find_allocator(name: str) -> EntryPoint:
    """Import nothing yet; ConfigurationError if no allocator has the name."""
    found = {key: EntryPoint(key, f'{METHODS}:{one}', GROUP) for key, one in SHIPPED.items()}
    found |= {entry.name: entry for entry in entry_points(group=GROUP)}
    if name not in found:
        raise ConfigurationError(
            f'allocator is {name!r}, but those installed here are '
            f'{", ".join(sorted({AUCTION, *found}))}; install its package on every robot'
        )
    return found[name]
