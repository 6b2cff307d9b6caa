# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Corrections of team time, and ages that leave out the time which they skipped."""

from __future__ import annotations

import enum
from collections.abc import Sequence

import msgspec

DAY_S = 86_400.0
YEAR_S = 365 * DAY_S
EARLIEST_DATE = 1_577_836_800.0
"""[s] The start of 2020. An earlier reading is simulated time, or a clock that was never set."""
LATEST_DATE = 7_258_118_400.0
"""[s] The start of 2200."""


class Cause(enum.IntEnum):
    """Why team time has stepped."""

    CLOCKS = 0
    """Most robots' wall clocks differed from it."""
    OPERATOR = 1
    POWER_OFF = 2
    """The whole team was off, so the time that was skipped has really passed."""


class TimeStep(msgspec.Struct, frozen=True, array_like=True):
    """One correction. Times are team time [s]."""

    number: int
    """Counts the team's corrections, from 1."""
    before: float
    after: float
    cause: Cause


def time_ago(now: float, age_s: float, steps: Sequence[TimeStep]) -> float:
    """The team time before which a stamp is certainly older than `age_s`."""
    for step in steps:
        if abs(now - step.before) < DAY_S:  # stamped before a step back had reached its author
            now = min(now, step.after)
    moment = now - age_s
    for step in reversed(steps):
        if moment >= step.after:
            break
        moment += step.before - step.after
    return min(moment, now - age_s)


def duration_text(seconds: float) -> str:
    """A difference between two clocks, in the largest unit that fits."""
    units = (('years', YEAR_S), ('days', DAY_S), ('hours', 3600.0), ('minutes', 60.0))
    name, unit_s = next((one for one in units if abs(seconds) >= one[1]), ('seconds', 1.0))
    return f'{abs(seconds) / unit_s:.1f} {name}'
