# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An idle robot walks out of a teammate's way when the traffic controller asks it to.

An idle robot stays where it is until another robot's route needs its spot. It then walks to a
place of `kind: parking` if one is near, and otherwise to the nearest spot where it blocks no lane.
The walk is shown as the task `make_way@ROBOT`. The team needs the `go_to` skill for this.
"""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.types import Pose2D

AGAIN_S = 0.5
"""[s] between two walks, so that one which fails at once is not repeated without a pause."""


class MakeRoom:
    """One robot's, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, incarnation: int) -> None:
        self.spot: Pose2D | None = None
        """Where the controller wants the robot; None if it is in nobody's way."""
        self.can_walk = WALK in config.skills
        self._me = config.me
        self._name = way_out_of(f'{config.me}.{incarnation}')
        self._walks = 0
        self._next_at = 0.0

    def set_out(self, now: float) -> Running | None:
        """The walk that makes room, if one is wanted."""
        if self.spot is None or not self.can_walk or (self._walks and now < self._next_at):
            return None
        self._walks, self._next_at = self._walks + 1, now + AGAIN_S
        return walk(self._name, self._walks, self.spot, self._me, Errand.MAKE_ROOM)
