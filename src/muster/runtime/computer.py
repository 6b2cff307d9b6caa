# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's computer tells of itself, as facts for its health.

A sensor that cannot be read gives no fact, and does not affect the others.
"""

from __future__ import annotations

import contextlib
import math
from collections.abc import Iterator
from pathlib import Path

import psutil

TEMPERATURE = 'computer/temperature'
"""[C] of its hottest part that has a thermometer."""
MEMORY = 'computer/memory'
"""[0..1] in use."""
LOAD = 'computer/load'
"""[0..1] of its processors that were busy since the last look."""
THERMAL_ZONES = Path('/sys/class/thermal')
PLAUSIBLE_C = (-60.0, 200.0)
"""Sensors that are off or absent report values such as -256 and 255."""


def computer_facts() -> Iterator[tuple[str, float]]:
    """What can be measured here, by name. Takes a fraction of a millisecond."""
    for fact, read in (
        (MEMORY, lambda: psutil.virtual_memory().percent / 100.0),
        (LOAD, lambda: psutil.cpu_percent() / 100.0),
        (TEMPERATURE, _temperature),
    ):
        value = math.nan
        with contextlib.suppress(Exception):  # psutil passes on whatever a kernel driver causes
            value = float(read())
        if math.isfinite(value):
            yield fact, value


def _temperature() -> float:
    try:
        degrees = [one.current for part in psutil.sensors_temperatures().values() for one in part]
    except Exception:  # one zone that answers EAGAIN, as on a Jetson, fails the whole call
        degrees = list(_thermal_zones())
    least, most = PLAUSIBLE_C
    return max((one for one in degrees if one and least < one < most), default=math.nan)


def _thermal_zones() -> Iterator[float]:
    for path in THERMAL_ZONES.glob('thermal_zone*/temp'):
        with contextlib.suppress(OSError, TypeError, ValueError):
            yield int(path.read_bytes()) / 1000.0
