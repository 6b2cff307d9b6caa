# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that a body without radio moves only as the files allow.

The bounds are those that docs/reference/radio.md states. They are repeated here, so that a change
in the robots' code does not change the check.
"""

from __future__ import annotations

from collections.abc import Iterable

from muster.simulation.coverage import Mark

INVARIANT = 'radio'
STOPS_S = 4.0
"""[s] in which a body's floor lapses, and it brakes."""
RETREAT_SPEED, RETREAT_SPARE_S, CROSSING_M = 0.3, 15.0, 80.0
BRAKES_S, SLACK_M, SLACK_SPEED = 1.0, 0.5, 0.1
"""Tolerances [s], [m] and [m/s] for a gait that lags and sways."""


class Stay:
    """One body, from when it loses its radio until that returns.

    Parameters
    ----------
    rate : simulated seconds in one second of the robot's steady clock, if that is more than 1.
    """

    def __init__(self, began_s: float, retreat_m: float, rate: float = 1.0) -> None:
        self.walked_m = 0.0
        self._began_s = self._seen_s = began_s
        self._rate, self._late_m = rate, 0.0
        self._metres, self._speed = retreat_m, RETREAT_SPEED
        self._seconds = RETREAT_SPARE_S + retreat_m / RETREAT_SPEED

    def is_within(self, now_s: float, seconds: float) -> bool:
        """Return whether a body that may walk for so long without radio may still be moving."""
        return (now_s - self._began_s) / self._rate < seconds + BRAKES_S

    def offence(self, now_s: float, speed: float, near: Iterable[Mark]) -> str:
        """Take the true speed since the last call. Returns the bound that is broken, if any."""
        for mark in near:
            self._speed = max(self._speed if self._metres else 0.0, mark.speed)
            self._metres, self._seconds = CROSSING_M, max(self._seconds, mark.silence_s)
        silent_s, step_m = (
            (self._seen_s - self._began_s) / self._rate,
            speed * (now_s - self._seen_s),
        )
        self._seen_s = now_s
        if silent_s < STOPS_S:
            return ''
        self.walked_m += step_m
        self._late_m += step_m * (silent_s > self._seconds + BRAKES_S)
        if self.walked_m > self._metres + SLACK_M:
            return f'walks {self.walked_m:.1f} m without radio; the files allow {self._metres:g} m'
        if self._metres and speed > self._speed + SLACK_SPEED:
            return f'walks {speed:.2f} m/s without radio; the files allow {self._speed:g} m/s'
        if self._late_m > SLACK_M:
            return f'walks without radio after the {self._seconds:.0f} s that the files allow'
        return ''
