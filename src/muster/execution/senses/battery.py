# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the state of charge from `sensor_msgs/BatteryState` as drivers really fill it.

The message defines `percentage` from 0 to 1, but some drivers send 0 to 100. Many never set
`present`, so it means "no battery" only where no charge is reported with it.

A change that no battery can make is doubted until it has lasted. The scale is the one on which a
reading continues the charge, so no single reading sets it for good.
"""

from __future__ import annotations

import math
from typing import Any, NamedTuple

SCALES = 1.0, 100.0
OVERSHOOT = 1.25
"""A full battery may read this much of its scale, if its driver goes by the voltage."""
STEP, RATE = 0.05, 0.002
"""[0..1] by which the charge can change between two readings, and [1/s] meanwhile."""
LASTS_S = 10.0
"""[s] after which a change is believed, unless the charge before it has lasted for less."""
SILENCE_S = 60.0
"""[s] without a reading after which the charge is unknown."""


class BatteryReading(NamedTuple):
    """The fields of that message which tell the charge. `BatteryGauge` reads either."""

    percentage: float
    present: bool = True
    charge: float = math.nan
    capacity: float = math.nan


class BatteryGauge:
    """Tracks one battery's charge. All times are of one clock that never jumps [s]."""

    def __init__(self) -> None:
        self.charge = 1.0
        """[0..1] the last valid reading, for planning; full until there is one."""
        self.scale = 1.0
        """The `percentage` of a full battery, as detected so far."""
        self.was_known = False
        self._read_at = -math.inf
        self._omits_present = False
        self._believed_at, self._steady_since = -math.inf, math.inf
        self._claim: tuple[float, float] | None = None
        """The charge that is in doubt, and since when the readings have told it."""

    def is_known(self, now: float) -> bool:
        """The newest message held a valid reading, and is recent."""
        return now - self._read_at <= SILENCE_S

    def read(self, message: Any, now: float, scale: float = 0.0) -> None:
        """Take a message; `scale` is the `percentage` of a full battery, or 0 to detect it."""
        charges = _charges(message, scale)
        if message.present or any(charges.values()):
            self._omits_present = not message.present
        if not (charges and (message.present or self._omits_present)):
            self._read_at = -math.inf
            return
        self._read_at = now
        reach = STEP + RATE * (now - self._believed_at) if self.was_known else -1.0
        if self.scale == 1.0 and 1.0 in charges:  # Only a higher reading shows a percentage.
            charges = {1.0: charges[1.0]}
        scales = sorted(charges, key=lambda one: one != self.scale)
        if near := [one for one in scales if abs(charges[one] - self.charge) <= reach]:
            self.scale, self._steady_since = near[0], min(self._steady_since, now)
        else:
            if self._claim is None or abs(charges[scales[0]] - self._claim[0]) > STEP:
                self._claim = charges[scales[0]], now
            steady_s = self._believed_at - self._steady_since
            if now - self._claim[1] < min(steady_s, LASTS_S):
                return
            self.scale = scales[0] if steady_s >= LASTS_S else min(scales)
            self._steady_since = self._claim[1]
        self.charge, self.was_known = charges[self.scale], True
        self._believed_at, self._claim = now, None


def _charges(message: Any, scale: float) -> dict[float, float]:
    """The charge that a message tells, on each scale on which it is valid."""
    told = float(message.percentage)
    ratio = message.charge / message.capacity if message.capacity > 0.0 else math.nan
    # At 1 % and below, only the ampere-hours show which scale is meant.
    scale = scale or (100.0 if 0.0 < ratio < 0.02 and told > 10.0 * ratio else 0.0)
    scales = (scale,) if scale else SCALES
    charges = {one: ratio if math.isnan(told) else told / one for one in scales}
    return {one: min(x, 1.0) for one, x in charges.items() if 0.0 <= x <= OVERSHOOT}
