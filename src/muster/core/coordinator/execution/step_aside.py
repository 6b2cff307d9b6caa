# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An idle robot steps aside when a teammate reports that it cannot get past it."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.ledger.ledger import Ledger
from muster.core.types import OBSTACLE, Pose2D, separation

NEAR_M = 1.5
"""[m] from a reported obstacle within which an idle robot takes itself for it."""
STEPS_M = (1.0, 1.8)
DIRECTIONS = 12
OFF_LANE_M = 1.0
"""[m] from all lanes, beyond which one spot is as good as another."""
AGAIN_S = 10.0


class StepAside:
    """One robot's, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._config = config
        self._ledger = ledger
        self._name = way_out_of(f'{config.me}.{incarnation}')
        self._walks = 0
        self._due = -math.inf

    def set_out(self, here: Pose2D, now: float) -> Running | None:
        """The walk that makes room; None if it is in nobody's way, or has nowhere to go."""
        config = self._config
        reported = (one for one in self._ledger.blockers if one.robot != config.me)
        obstacles = (one.at for one in reported if one.cause == OBSTACLE)
        at = next((one for one in obstacles if separation(one, here) < NEAR_M), None)
        if at is None or now < self._due or WALK not in config.skills:
            return None
        self._due = now + AGAIN_S
        spots = (spot for spot in self._free_spots(here) if separation(spot, at) > NEAR_M)
        spot = max(spots, key=lambda one: self._merit(one, at), default=None)
        if spot is None:
            return None
        self._walks += 1
        return walk(self._name, self._walks, spot, config.me, Errand.WAY_OUT)

    def _free_spots(self, here: Pose2D) -> list[Pose2D]:
        config = self._config
        angles = [math.tau * number / DIRECTIONS for number in range(DIRECTIONS)]
        spots = (
            Pose2D(
                here.x + step * math.cos(angle), here.y + step * math.sin(angle), angle, here.level
            )
            for step in STEPS_M
            for angle in angles
        )
        return [
            spot
            for spot in spots
            if config.can_wait_at(spot)
            and not config.obstacle_at(spot)
            and config.roadmap.is_clear(here, spot, 0.2)
            and config.roadmap.is_reachable(spot)
        ]

    def _merit(self, spot: Pose2D, obstacle: Pose2D) -> tuple[float, float]:
        """Off the lanes first, then away from where the teammate is stuck."""
        near = self._config.roadmap.lanes_near(spot, OFF_LANE_M)
        return round(near[0][1] if near else OFF_LANE_M, 1), separation(spot, obstacle)
