# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Brings a body back when it drifts while it is told to stand.

Many gaits step on the spot and creep away. A correction leads only to where the body has just
stood, so it needs no grant of floor and no leader.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.types import Pose2D
from muster.execution.values import Twist2D

SETTLE_S = 1.5
"""[s] after its last command at which a body has come to rest."""
FROZEN_S = 1.2
"""[s] without a step after which the process counts as frozen. The body may have moved since."""
DRIFT_M, BACK_M = 0.08, 0.03
"""[m] from its place at which a correction begins, and at which it ends."""
DRIFT_RAD, BACK_RAD = 0.2, 0.05
DISPLACED_M = 0.35
"""[m] from its place at which a body has been moved on purpose. It then stays where it is."""
GAIN, SPEED = 1.5, (0.14, 0.25)
"""[1/s] and the least and most [m/s] of a correction. A humanoid ignores slower commands."""
TURN = 0.3
"""[rad/s] of a correction."""
GIVES_UP_S = 10.0
"""[s] after which a correction that has not ended is taken to push against something."""


class PlaceKeeper:
    """Keeps the place and the heading of one body. Times are those of the site."""

    def __init__(self) -> None:
        self._rest = Pose2D(0.0, 0.0)
        self._stepped_at = -math.inf
        self._walked_at = self._turned_at = math.inf
        self._walks_since = self._turns_since = math.inf

    def release(self) -> None:
        """Forget the place. The next one is where the body then comes to rest."""
        self._walked_at = self._turned_at = self._walks_since = self._turns_since = math.inf

    def correct(
        self, command: Twist2D, here: Pose2D, floor: Sequence[complex], now: float
    ) -> Twist2D:
        """The command, with a correction in those parts that it leaves at zero.

        Parameters
        ----------
        floor : the line of the floor that the body holds; empty if it holds none.
        """
        if command.vx or command.vy:
            self.release()
            self._rest, self._stepped_at, self._walked_at, self._turned_at = here, now, now, now
            return command
        at, rest = complex(here.x, here.y), complex(self._rest.x, self._rest.y)
        is_stuck = now - min(self._walks_since, self._turns_since) > GIVES_UP_S
        is_displaced = here.level != self._rest.level or abs(at - rest) > DISPLACED_M
        was_frozen, self._stepped_at = now - self._stepped_at > FROZEN_S, now
        if is_stuck or is_displaced or was_frozen:
            self.release()
        self._walked_at = min(self._walked_at, now)
        self._turned_at = now if command.wz else min(self._turned_at, now)
        rest = at if now - self._walked_at < SETTLE_S else rest
        yaw = here.yaw if now - self._turned_at < SETTLE_S else self._rest.yaw
        self._rest = Pose2D(rest.real, rest.imag, yaw, here.level)
        velocity = self._walk_back(at, rest, floor, now) * cmath.rect(1.0, -here.yaw)
        turn = self._turn_back(math.remainder(yaw - here.yaw, math.tau), now)
        if not (velocity or turn):
            return command
        return Twist2D(velocity.real, velocity.imag, command.wz or turn)

    def _walk_back(
        self, at: complex, rest: complex, floor: Sequence[complex], now: float
    ) -> complex:
        """The velocity in the map frame."""
        is_walking = self._walks_since <= now
        if not is_walking and abs(at - rest) < BACK_M:
            return 0j
        if floor:  # The body must not leave its floor before the next correction.
            _, foot = geometry.nearest(rest, floor)
            if abs(rest - foot) > TRACK_M - DRIFT_M:
                rest = foot + (rest - foot) * (TRACK_M - DRIFT_M) / abs(rest - foot)
                self._rest = Pose2D(rest.real, rest.imag, self._rest.yaw, self._rest.level)
        metres = abs(rest - at)
        if metres <= (BACK_M if is_walking else DRIFT_M):
            self._walks_since = math.inf
            return 0j
        self._walks_since = min(self._walks_since, now)
        return (rest - at) / metres * min(max(GAIN * metres, SPEED[0]), SPEED[1])

    def _turn_back(self, error: float, now: float) -> float:
        if abs(error) <= (BACK_RAD if self._turns_since <= now else DRIFT_RAD):
            self._turns_since = math.inf
            return 0.0
        self._turns_since = min(self._turns_since, now)
        return math.copysign(TURN, error)
