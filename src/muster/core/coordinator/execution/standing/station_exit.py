# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot without work walks away from a station whose command waits for that."""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.ledger.ledger import Ledger
from muster.core.stations import OCCUPIED_M
from muster.core.types import Pose2D, separation

NEAR_M, CLEAR_M = OCCUPIED_M + 0.5, OCCUPIED_M + 0.9
"""[m] from a station within which a robot's floor may reach it, and from which it does not."""
AGAIN_S = 1.0
"""[s] between two walks, so that one which fails at once is not repeated without a pause."""


class StationExit:
    """Serves one robot, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._config, self._ledger = config, ledger
        self._name = way_out_of(f'station.{config.me}.{incarnation}')
        self._walks, self._next_at = 0, 0.0

    def goal(self, here: Pose2D) -> Pose2D | None:
        """Return the nearest place clear of all stations, if the robot is in a command's way."""
        config, occupied = self._config, self._ledger.duty.occupied
        if not occupied or WALK not in config.skills:
            return None
        places, here = config.roadmap.places, config.roadmap.on_level(here)
        if not any(separation(places[x], here) < NEAR_M for x in occupied if x in places):
            return None
        stations = [places[name] for name in config.stations if name in places]
        clear = (x for x in places.values() if all(separation(x, y) >= CLEAR_M for y in stations))
        return min(clear, key=lambda at: config.roadmap.distance(here, at), default=None)

    def set_out(self, here: Pose2D, now: float) -> Running | None:
        """Return the walk, if one is due."""
        if (self._walks and now < self._next_at) or (goal := self.goal(here)) is None:
            return None
        self._walks, self._next_at = self._walks + 1, now + AGAIN_S
        return walk(self._name, self._walks, goal, self._config.me, Errand.WAY_OUT)
