# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots of release 0.2 reserved in aisles. A slot is named `piece/direction`: any number of
robots may hold the same slot, but nobody the same piece in another direction."""

from __future__ import annotations

from collections.abc import Collection
from typing import TypeAlias

Slot: TypeAlias = str


def piece_of(one: Slot) -> str:
    return one.rpartition('/')[0]


def conflict(first: Collection[Slot], second: Collection[Slot]) -> bool:
    """Whether two robots with these slots could meet head-on, or cross at a junction."""
    pieces = {piece_of(one) for one in first}.intersection(map(piece_of, second))
    if not pieces:
        return False
    return len({one for one in (*first, *second) if piece_of(one) in pieces}) > len(pieces)
