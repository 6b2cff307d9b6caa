# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The steady clock of this machine, on which leases and elections run.

No clock is exact, and a team relies on how wrong they are at most (`clock_drift` in team files).
In simulation this process may have one that goes wrong.
"""

from __future__ import annotations

import time
from typing import NamedTuple


class _Course(NamedTuple):
    """How the clock has gone since it was last changed."""

    since: float = 0.0
    shown: float = 0.0
    rate: float = 1.0


_course = _Course()


def steady_now() -> float:
    """[s] since the machine booted, the time it was suspended included.

    `time.monotonic` stands still while a machine is suspended; a lease that was granted before
    would look fresh after, when others have long taken the work over.
    """
    since, shown, rate = _course
    return shown + (_true_now() - since) * rate


def run_clock_at(rate: float) -> None:
    """Have the clock of this process show `rate` seconds for each that passes, from now on."""
    global _course
    if rate != _course.rate:
        _course = _Course(_true_now(), steady_now(), rate)


def clock_error() -> float:
    """[s] by which it has gained since its rate was last changed; negative if it has lost."""
    since, _, rate = _course
    return (_true_now() - since) * (rate - 1.0)


def _true_now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)
