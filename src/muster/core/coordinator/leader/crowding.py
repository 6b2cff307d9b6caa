# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures how crowded the aisles are. Routes and bids derive the expected waiting from that."""

from __future__ import annotations

import math

from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import AISLE
from muster.core.traffic.aisles import Aisles

RISES_S, FALLS_S = 5.0, 120.0
"""[s] time constants: a jam builds up faster than it pays to change all routes back."""
USED_S = 300.0
"""[s] for which an aisle counts as part of the floor in use."""
STEP = 0.02
"""[robots/m] resolution: each change makes all robots plan again."""
MOST = 0.2
PERIOD_S = 1.0


class CrowdingMeter:
    """Kept by the team's leader for one term."""

    def __init__(self, aisles: Aisles, ledger: Ledger) -> None:
        self._aisles = aisles
        self._ledger = ledger
        self._used_at: dict[int, float] = {}
        self._density: float | None = None
        self._published = 0.0
        self._due = -math.inf

    def measure(self, now: float) -> float:
        """Other robots per metre of the aisles in use, as one robot meets them."""
        if self._density is None:
            self._density = self._published = self._ledger.crowding
        if now < self._due or not self._aisles:
            return self._published
        self._due = now + PERIOD_S
        wanted = [one for one in self._ledger.reservations.values() if one.kind == AISLE]
        for one in wanted:
            self._used_at.update(dict.fromkeys(self._aisles.pieces_of(one.names), now))
        self._used_at = {piece: at for piece, at in self._used_at.items() if now - at < USED_S}
        metres = sum(self._aisles.pieces[piece].length for piece in self._used_at)
        others = len({one.robot for one in wanted}) - 1
        density = min(MOST, others / metres) if others > 0 and metres else 0.0
        time_constant_s = RISES_S if density > self._density else FALLS_S
        self._density += (density - self._density) * PERIOD_S / time_constant_s
        if abs(self._density - self._published) > 0.9 * STEP:
            self._published = round(round(self._density / STEP) * STEP, 6)
        return self._published
