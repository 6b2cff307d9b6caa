# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A sensor that is broken, as data: part of what is the case."""

from __future__ import annotations

import enum
from dataclasses import dataclass

CAMERA = 'camera'
"""The sensor that is not among `muster.runtime.faults.failures.SENSORS`: it fails in one way
only."""


class Shows(enum.Enum):
    """What it shows instead of the truth."""

    NOTHING = enum.auto()
    THE_SAME = enum.auto()
    SHIFTED = enum.auto()
    SCATTERED = enum.auto()
    NO_NUMBERS = enum.auto()
    DRIFTING = enum.auto()


@dataclass(frozen=True)
class SensorFault:
    """One sensor of one robot."""

    robot: int
    sensor: str
    shows: Shows
    severity: float = 0.0
    """Of its error, in multiples of the usual one."""
