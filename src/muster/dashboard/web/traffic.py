# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic figures in the page's document."""

from __future__ import annotations

import math
from collections.abc import Mapping

import msgspec

from muster.core.coordinator.base.views import RobotView
from muster.core.types import RobotId
from muster.dashboard.recorder import pose_data
from muster.dashboard.traffic.causes import Queues, TaskLookup
from muster.dashboard.traffic.meter import TrafficMeter
from muster.dashboard.web.merge_patch import Document
from muster.runtime.files.world_file import World

REFRESH_S = 2.0
"""[s] of real time between two summaries."""
SHOWN_CELLS = 400
"""Of each level: those with the longest waits. The page keeps every summary for its slider."""


class LiveTraffic:
    """The last hour of one team."""

    def __init__(self, world: World | None, task_of: TaskLookup) -> None:
        self.meter = TrafficMeter(world, task_of, is_rolling=True)
        self._heard_at: dict[RobotId, float] = {}
        self._shown: Document = {}
        self._shown_at = -math.inf

    def write(
        self,
        robots: Mapping[RobotId, RobotView],
        heard_at: Mapping[RobotId, float],
        queues: Queues,
        now: float,
        steady: float,
    ) -> Document:
        """Take in the statuses that are new, and return the `Traffic` as JSON."""
        for name, view in robots.items():
            if heard_at.get(name) != self._heard_at.get(name):
                self.meter.add_status(name, pose_data(view, queues.get(name)), now, steady)
        self._heard_at = dict(heard_at)
        if steady - self._shown_at >= REFRESH_S:
            self._shown_at = steady
            self._shown = msgspec.json.decode(msgspec.json.encode(self.meter.summary()))
            for level in self._shown['levels']:
                del level['cells'][SHOWN_CELLS:]
        return self._shown
