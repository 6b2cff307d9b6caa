# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is wrong with the computers of simulated robots.

Their processes really run on this one, with its disk and its clock. So the simulator says, on a
latched topic, how slow a robot's disk is and how wrong its clock goes, and every robot that
follows simulated time behaves like that (`muster.ros.faults.simulated_computer`).
"""

from __future__ import annotations

import msgspec

from muster.core.types import RobotId


class Computers(msgspec.Struct, frozen=True, omit_defaults=True):
    """The word of the simulator, as JSON. Nothing is wrong unless it says so."""

    delay_s: dict[RobotId, float] = {}
    """[s] that every sync of these robots takes longer."""
    clock_rate: dict[RobotId, float] = {}
    """[s/s] of their steady clocks; 1 is right."""
    failures: int = 0
    """How many there have been so far: whoever feels one says so after each of them."""
