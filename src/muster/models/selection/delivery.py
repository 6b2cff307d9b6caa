# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed limit that follows from what a ladder has delivered to its own robot.

With `slows_body`, the robot walks and bids at the `speed_factor` of the rung that last answered
its inference node, here or on a teammate. After two periods of requests without an output,
`safe_speed_factor` applies. Without requests, the active rung counts.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

AGED_FACTOR = 0.5
"""The speed limit after half of `max_age_s`."""
IDLE_S = 1.0
"""[s] Least time without a request after which past requests say nothing about the next."""


@dataclass(frozen=True)
class Delivered:
    """One output."""

    rung: str
    robot: str
    """The teammate that has computed it; empty for the robot itself."""
    speed_factor: float
    taken_at: float
    """[s] When its input was measured, or else when it came."""

    @property
    def source(self) -> str:
        return f'{self.rung} on {self.robot}' if self.robot else self.rung


@dataclass(frozen=True)
class Limit:
    """A share of the robot's speed, and what has set it."""

    speed_factor: float
    reason: str = ''


class RequestDelivery:
    """Follows a ladder that programs call, and that may be idle.

    Parameters
    ----------
    patience_s : [s] for which requests may go without an output before `safe_factor` applies.
    """

    def __init__(self, safe_factor: float, patience_s: float) -> None:
        self.last: Delivered | None = None
        self._safe_factor, self._patience_s = safe_factor, patience_s
        self._asked_at, self._missing_since = -math.inf, math.inf

    def note(self, delivered: Delivered | None, asked_at: float, now: float) -> None:
        """A request has ended, with or without an output."""
        if self._is_idle(asked_at):
            self.last, self._missing_since = None, math.inf
        self._asked_at = now
        self._missing_since = math.inf if delivered else min(self._missing_since, asked_at)
        self.last = delivered or self.last

    def limit(self, now: float, standby: Limit) -> Limit:
        """`standby` is the limit of the robot's own rung that would serve the next request."""
        if self._is_idle(now):
            return standby
        if self._asked_at - self._missing_since > self._patience_s:
            return Limit(self._safe_factor, 'gives no output')
        if self.last is None:
            return standby
        limit = Limit(self.last.speed_factor, f'is answered by: {self.last.source}')
        is_missing = math.isfinite(self._missing_since)
        return standby if is_missing and standby.speed_factor < limit.speed_factor else limit

    def _is_idle(self, now: float) -> bool:
        return now - self._asked_at > max(IDLE_S, 2.0 * self._patience_s)


def camera_limit(
    last: Delivered | None, now: float, max_age_s: float, safe_factor: float
) -> tuple[Limit, float]:
    """Return the limit after a camera's newest result, and for how long [s] it holds."""
    if last is None or (age_s := now - last.taken_at) >= max_age_s:
        factor = min(safe_factor, last.speed_factor) if last else safe_factor
        return Limit(factor, f'has no result from the last {max_age_s:g} s'), math.inf
    limit = Limit(last.speed_factor, f'is answered by: {last.source}')
    if age_s < max_age_s / 2:
        return limit, max_age_s / 2 - age_s
    if (aged := max(AGED_FACTOR, safe_factor)) < limit.speed_factor:
        limit = Limit(aged, f'has no result from the last {max_age_s / 2:g} s')
    return limit, max_age_s - age_s
