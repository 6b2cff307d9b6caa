# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What several sources say keeps a body below its best, taken together.

The strictest counts. A source has to repeat itself: one that has fallen silent, perhaps because
its process ended, must not hold a robot back for ever. The silence of an expected source, such as
a model that guards the body, lifts nothing.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass

SILENCE_S = 3.0
"""[s] after which a source no longer counts."""


@dataclass(frozen=True)
class Handicap:
    """What one source says, or all of them together."""

    speed_factor: float = 1.0
    """[0..1] of its usual speed that the robot may use; 0: it must stand."""
    lost_capabilities: frozenset[str] = frozenset()
    reason: str = ''
    is_limping: bool = False
    """The robot finishes its current task and takes no other."""


_NO_HANDICAP = Handicap()


class Handicaps:
    """Of one robot. Any thread."""

    def __init__(self) -> None:
        self._by_source: dict[str, tuple[float, Handicap]] = {}
        self._safe_factors: dict[str, float] = {}

    def expect(self, source: str, safe_factor: float) -> None:
        """While a source is silent, keep its last speed factor, and at most this one."""
        self._safe_factors[source] = min(safe_factor, self._safe_factors.get(source, 1.0))

    def silent(self, now: float, without: Collection[str] = ()) -> list[Handicap]:
        """What the silence of expected sources imposes."""
        found = []
        for source, safe_factor in tuple(self._safe_factors.items()):
            said_at, last = self._by_source.get(source, (-math.inf, Handicap()))
            factor = min(safe_factor, last.speed_factor)
            if now - said_at > SILENCE_S and factor < 1.0 and source not in without:
                found.append(Handicap(factor, last.lost_capabilities, f'{source} is silent'))
        return found

    def note(self, source: str, handicap: Handicap, now: float) -> None:
        """A source has spoken, at this work time [s]."""
        self._by_source[source] = now, handicap

    def together(self, now: float, without: str | Collection[str] = ()) -> Handicap:
        """The slowest of the speeds, and all that anybody says is lost; some sources may be left
        out."""
        without = (without,) if isinstance(without, str) else without
        present = [
            one
            for source, (said_at, one) in tuple(self._by_source.items())
            if source not in without
            and now - said_at <= SILENCE_S
            and (one.speed_factor < 1.0 or one.lost_capabilities or one.is_limping)
        ]
        present += self.silent(now, without)
        if not present:
            return _NO_HANDICAP
        return Handicap(
            speed_factor=min(one.speed_factor for one in present),
            lost_capabilities=frozenset().union(*(one.lost_capabilities for one in present)),
            reason='; '.join(sorted({one.reason for one in present if one.reason})),
            is_limping=any(one.is_limping for one in present),
        )
