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
MOMENTS = ('deadline_s', 'earliest_start_s')
"""The fields of `TaskSpec` that hold a team time."""


class Cause(enum.IntEnum):
    """Why team time has stepped."""

    CLOCKS = 0
    """Most robots' wall clocks differed from it."""
    OPERATOR = 1
    POWER_OFF = 2
    """The whole team was off, so the time that was skipped has really passed. A step of no
    length records that no clock could tell for how long."""


class TimeStep(msgspec.Struct, frozen=True, array_like=True):
    """One correction. Times are team time [s]."""

    number: int
    """Counts the team's corrections, from 1."""
    before: float
    after: float
    cause: Cause


class Stated(msgspec.Struct, frozen=True, array_like=True):
    """How a deadline or an earliest start was given."""

    at: float
    """[s] team time of the request."""
    date: float | None = None
    """[s] since 1970; None for a duration."""


def read_stated(times: str, at: float) -> dict[str, Stated]:
    """Read the `times` of a request, by field of `TaskSpec`. Other words are left out."""
    found = {}
    for name, _, value in (word.partition('=') for word in times.split()):
        if name in MOMENTS and value.startswith(('+', '-')):
            found[name] = Stated(at)
        elif name in MOMENTS and value.isdecimal() and EARLIEST_DATE <= float(value) < LATEST_DATE:
            found[name] = Stated(at, float(value))
    return found


def guessed_since(steps: Sequence[TimeStep]) -> float:
    """[s] from which the team has counted on without knowing how long it was off; otherwise 0."""
    if not steps or steps[-1].cause is not Cause.POWER_OFF:
        return 0.0
    return steps[-1].after if abs(steps[-1].after - steps[-1].before) < 1e-3 else 0.0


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
