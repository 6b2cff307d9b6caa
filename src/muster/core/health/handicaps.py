# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What several sources say keeps a body below its best, taken together.

The strictest counts. A restriction lasts until its source lifts it, or until an operator lifts
that of a silent source. The silence of an expected source, such as a model that guards the body,
also imposes its safe speed.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass

SILENCE_S = 3.0
"""[s] after which a source counts as silent."""


@dataclass(frozen=True)
class Handicap:
    """What one source says, or all of them together."""

    speed_factor: float = 1.0
    """[0..1] of its usual speed that the robot may use; 0: it must stand."""
    lost_capabilities: frozenset[str] = frozenset()
    reason: str = ''
    is_limping: bool = False
    """The robot finishes its current task and takes no other."""

    @property
    def restricts(self) -> bool:
        return self.speed_factor < 1.0 or bool(self.lost_capabilities) or self.is_limping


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

    def unrepeated(self, now: float) -> dict[str, Handicap]:
        """The restrictions of the other silent sources, by source."""
        return {
            source: one
            for source, (said_at, one) in sorted(self._by_source.copy().items())
            if one.restricts and now - said_at > SILENCE_S and source not in self._safe_factors
        }

    def lift_silent(self, now: float) -> list[str]:
        """End the restrictions of all silent sources, and name those. Safe speeds stay."""
        lifted = [
            source
            for source, (said_at, one) in sorted(self._by_source.items())
            if one.restricts and now - said_at > SILENCE_S
        ]
        for source in lifted:
            del self._by_source[source]
        return lifted

    def note(self, source: str, handicap: Handicap, now: float) -> None:
        """A source has spoken, at this work time [s]."""
        self._by_source[source] = now, handicap

    def together(self, now: float, without: str | Collection[str] = ()) -> Handicap:
        """The slowest of the speeds, and all that anybody says is lost; some sources may be left
        out."""
        without = (without,) if isinstance(without, str) else without
        present = [
            one
            for source, (_, one) in tuple(self._by_source.items())
            if source not in without and one.restricts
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
