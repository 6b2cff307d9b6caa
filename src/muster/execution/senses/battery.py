# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the state of charge from `sensor_msgs/BatteryState` as drivers really fill it.

The message defines `percentage` from 0 to 1, but some drivers send 0 to 100. Many never set
`present`, so it means "no battery" only where no charge is reported with it.
"""

from __future__ import annotations

import math
from typing import Any, NamedTuple

OVERSHOOT = 1.05
"""A full battery may read this much of its scale."""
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

    def is_known(self, now: float) -> bool:
        """The newest message held a valid reading, and is recent."""
        return now - self._read_at <= SILENCE_S

    def read(self, message: Any, now: float, scale: float = 0.0) -> None:
        """Take a message; `scale` is the `percentage` of a full battery, or 0 to detect it."""
        told = float(message.percentage)
        ratio = message.charge / message.capacity if message.capacity > 0.0 else math.nan
        # At 1 % and below, only the ampere-hours show which scale is meant.
        is_percent = 0.0 < ratio < 0.02 and told > 10.0 * ratio
        if scale:
            self.scale = scale
        elif is_percent or OVERSHOOT < told <= 100.0 * OVERSHOOT:
            self.scale = 100.0
        charge = ratio if math.isnan(told) else told / self.scale
        is_valid = 0.0 <= charge <= OVERSHOOT
        if message.present or (is_valid and charge > 0.0):
            self._omits_present = not message.present
        if is_valid and (message.present or self._omits_present):
            self.charge, self._read_at, self.was_known = min(charge, 1.0), now, True
        else:
            self._read_at = -math.inf
