# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the speed limit of a load for as long as that may be in the hands.

The limit outlasts the task that has stated it. A load that an earlier process took up may be of
any kind, so it has the lowest limit of all.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.coordinator.base.effects import RuleHands
from muster.core.load_kinds import speed_with
from muster.execution.skills import BodyView


class LoadSpeed:
    """Of one body, for the life of its process."""

    def __init__(self, senses_s: float) -> None:
        self.limit = math.inf
        """[m/s] in the present step."""
        self._kept = math.inf
        self._is_unknown = True
        self._senses_s = senses_s
        self._known_at: float | None = None

    def update(
        self, view: BodyView, rules: RuleHands, tracked: Sequence[str], may_inherit: bool
    ) -> None:
        """Take the loads that the tracker has in the hands, and whether it may yet get some from
        an earlier process."""
        if self._known_at is None or view.silent_input:
            self._known_at = view.now_s + self._senses_s
        self._is_unknown |= may_inherit
        if view.is_holding or tracked or may_inherit:
            names = (*view.held, *tracked)
            self._kept = min(
                self._kept,
                speed_with(rules.load_kinds, names, rules.load_kind),
                *(rules.packed_speeds.get(name, math.inf) for name in names),
                *(one.max_speed for one in rules.load_kinds.values() if self._is_unknown),
            )
        elif view.now_s >= self._known_at:
            self._kept, self._is_unknown = math.inf, False
        self.limit = min(self._kept, rules.aboard_speed)
