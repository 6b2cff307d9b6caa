# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can be wrong with a robot, as data: limits of numbers, silence, gates over other faults.

Numbers are *facts*, told by name: `computer/temperature`, `battery/charge`, or whatever a driver
says on /diagnostics.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeAlias


@dataclass(frozen=True)
class Limit:
    """A number is beyond a limit, or will soon be."""

    fact: str
    bound: float
    is_above: bool
    """Too much is the fault; otherwise too little."""
    clears_at: float
    """Where the fault is over: on the good side of the bound, so that it does not flutter. Beyond
    it nothing is foreseen either, unless it is the bound itself."""
    for_s: float = 0.0
    """[s] for which it has to be so before it counts, and to be good again before it does not."""
    within_s: float = 0.0
    """[s] If not 0, it counts already when the number will be beyond the bound so soon."""

    def is_beyond(self, value: float, bound: float) -> bool:
        return value > bound if self.is_above else value < bound


@dataclass(frozen=True)
class Silence:
    """A number has not been told for too long."""

    fact: str
    after_s: float


@dataclass(frozen=True)
class Combination:
    """At least so many of some other faults are there: one of them for `any`, each for `all`."""

    of: tuple[str, ...]
    least: int


Fault: TypeAlias = Limit | Silence | Combination
