# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a body out of zones that it may not walk in, whatever its skill wants (no ROS in here).

Skills say which way they are going (`SkillStep.path`). The gate sees from that which zone comes
next, so that the coordinator can ask for it in time, and tells the skill where to wait until it is
the robot's turn (`BodyView.wait_at`). A skill that does not listen is stopped at the zone's edge;
a body that stands in a zone which is not its own does not move at all.
"""

from __future__ import annotations

import dataclasses
import math

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.zones import Zones
from muster.core.types import Pose2D
from muster.runtime.skills import SkillStep, Twist2D

ASKS_M = 5.0
"""[m] before a zone at which it is asked for: so a body need not stop where nobody else is."""
WAITS_M = 3.0
"""[m] before a zone from which on a body goes and waits, if the zone is not its own."""
LOOKS_S = 1.5
"""[s] for which a command is taken to go on: a body needs some of it to come to a stop."""


class Gate:
    """Of one body."""

    def __init__(self, zones: Zones) -> None:
        self.whereabouts = Whereabouts()
        """What the coordinator is to know. Replaced as a whole: read it on any thread."""
        self.wait_at: Pose2D | None = None
        """Where the skill is to wait, by what it did last."""
        self._zones = zones

    def stand(self, here: Pose2D, word: ClearZone) -> None:
        """The body has no work."""
        self.wait_at = None
        if self._zones:
            zone = self._zones.at(here)
            self.whereabouts = Whereabouts(zone, bool(zone), word.order)

    def let(self, step: SkillStep, here: Pose2D, word: ClearZone) -> SkillStep:
        """What the body may do of what its skill wants."""
        if not self._zones:
            return step
        ahead = _projected(here, step.command)
        zone, metres = self._zones.at(here), 0.0
        is_inside = bool(zone)
        if not is_inside:
            way = (here, *step.path) if step.path else (here, ahead)
            zone, metres = self._zones.ahead(way, ASKS_M)
        self.whereabouts = Whereabouts(zone, is_inside, word.order)
        self.wait_at = None
        if not is_inside and zone != word.zone and metres < WAITS_M:
            self.wait_at = self._zones.nearest_refuge(zone, here)
        entered = zone if is_inside else self._zones.ahead((here, ahead), ASKS_M)[0]
        if entered in ('', word.zone):
            return step
        return dataclasses.replace(step, command=Twist2D(), activity=f'waiting for {entered}')


def _projected(here: Pose2D, command: Twist2D) -> Pose2D:
    """Where a command leads to."""
    cos, sin = math.cos(here.yaw), math.sin(here.yaw)
    x, y = command.vx * LOOKS_S, command.vy * LOOKS_S
    return Pose2D(here.x + x * cos - y * sin, here.y + x * sin + y * cos, 0.0, here.level)
