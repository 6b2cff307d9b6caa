# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots sense of people, in any simulator: those within the stated range and field of view
whom no wall, box or shut door hides, and only after a delay."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Iterable, Mapping

import numpy as np

from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D, RobotId, separation
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import Box, World

PERIOD_S = 0.1
"""[s] between two looks."""
DELAY_S = 0.15
"""[s] from a look until its result arrives. It is then in use for one period."""

Seen = Mapping[str, Pose2D]
"""People by name."""


class PeopleSensor:
    """Serves all robots of a team. Call `look` every `PERIOD_S`."""

    def __init__(self, world: World, config: PeopleConfig) -> None:
        self._world, self._config = world, config
        self._looks: deque[tuple[float, dict[RobotId, dict[str, Pose2D]]]] = deque(maxlen=4)

    def look(
        self, now_s: float, robots: Mapping[RobotId, Pose2D], people: Seen, shut: Iterable[Box]
    ) -> None:
        """Take the true poses, and the leaves of the shut doors."""
        seen: dict[RobotId, dict[str, Pose2D]] = {}
        pairs: dict[str, list[tuple[RobotId, str]]] = {}
        for robot, here in robots.items():
            for name, at in people.items():
                if self._is_in_view(here, at):
                    pairs.setdefault(at.level, []).append((robot, name))
        leaves = list(shut)
        for level, some in pairs.items():
            lines = np.array(
                [(robots[a].x, robots[a].y, people[b].x, people[b].y) for a, b in some]
            )
            doors = [one for one in leaves if one.level == level]
            hidden = floor_of(self._world, level).hides(lines[:, :2], lines[:, 2:], doors)
            for (robot, name), is_hidden in zip(some, hidden.tolist(), strict=True):
                if not is_hidden:
                    seen.setdefault(robot, {})[name] = people[name]
        self._looks.append((now_s, seen))

    def read(self, robot: RobotId, now_s: float) -> tuple[float, Seen]:
        """Return the time of the newest look that has arrived, and whom a robot saw in it."""
        for then_s, seen in reversed(self._looks):
            if now_s - then_s >= DELAY_S:
                return then_s, seen.get(robot, {})
        return now_s - DELAY_S, {}

    def _is_in_view(self, here: Pose2D, at: Pose2D) -> bool:
        if separation(here, at) > self._config.sight_m:
            return False
        bearing = math.remainder(math.atan2(at.y - here.y, at.x - here.x) - here.yaw, math.tau)
        return abs(math.degrees(bearing)) <= self._config.view_deg / 2
