# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work time: steady time that never passes faster than simulated time.

Bodies move in simulated time, so a slow simulator would make their work look late on the steady
clock. Simulated time itself cannot time it: it can jump, and a fast simulator would shorten the
waits for messages. Work time does neither. On a real robot it is the steady time.
"""

from __future__ import annotations

RESERVE_S = 0.5
"""[s] of simulated time that is kept for later, because a simulator's clock advances in steps."""


class WorkClock:
    """Measures how far work time lags behind steady time."""

    def __init__(self) -> None:
        self._last: tuple[float, float] | None = None
        self._reserve_s = RESERVE_S
        self._lag_s = 0.0

    def lag_s(self, steady: float, simulated: float) -> float:
        """Take a reading of both clocks, and return the lag. It never shrinks."""
        last_steady, last_simulated = self._last or (steady, simulated)
        self._last = steady, simulated
        spare_s = self._reserve_s + max(simulated - last_simulated, 0.0) - (steady - last_steady)
        self._lag_s += max(-spare_s, 0.0)
        self._reserve_s = min(max(spare_s, 0.0), RESERVE_S)
        return self._lag_s
