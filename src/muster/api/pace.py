# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How often somebody may do something: token buckets, one for each."""

from __future__ import annotations

from collections.abc import Callable, Hashable


class Pace:
    """`burst` times at once, and then once every `interval_s`.

    Parameters
    ----------
    interval_s : [s].
    burst : at least 1.
    clock : [s], never goes back.
    """

    def __init__(self, interval_s: float, burst: int, clock: Callable[[], float]) -> None:
        self._interval_s = interval_s
        self._burst = burst
        self._clock = clock
        self._free_at: dict[Hashable, float] = {}
        """When each will have all of its burst again."""

    def wait_s(self, who: Hashable, times: int = 1) -> float:
        """[s] until `who` may, so many times; 0: now, and it counts."""
        now = self._clock()
        self._free_at = {one: at for one, at in self._free_at.items() if at > now}
        free_at = max(self._free_at.get(who, now), now) + times * self._interval_s
        wait_s = free_at - now - self._burst * self._interval_s
        if wait_s > 0:
            return wait_s
        self._free_at[who] = free_at
        return 0.0
