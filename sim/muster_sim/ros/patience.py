# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How long a service waits for the effect of a request, whatever the simulation's speed."""

from __future__ import annotations

import time
from collections.abc import Callable

LOOK_S = 0.1
"""[s] of wall time between two looks at the clocks."""


def await_effect(
    wait: Callable[[float], object],
    now_s: Callable[[], float],
    simulated_s: float,
    wall_s: float,
    wall_clock: Callable[[], float] = time.monotonic,
) -> bool:
    """Wait for `simulated_s` and then for `wall_s`, and return whether the effect was seen.

    A simulation that stands still for `wall_s` ends the wait too: it may be shutting down.

    Parameters
    ----------
    wait : blocks for at most the given wall time, and returns whether the effect is there.
    now_s : reads the simulated time.
    """
    began_s = seen_s = now_s()
    deadline = wall_clock() + wall_s
    while not wait(LOOK_S):
        if seen_s < min(now_s(), began_s + simulated_s):
            seen_s, deadline = now_s(), wall_clock() + wall_s
        if wall_clock() >= deadline:
            return False
    return True
