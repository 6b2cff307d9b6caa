# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time that the people whom a robot sees standing add to its walks."""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import FloorRequest
from muster.core.floor.people_speed import seconds_lost
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, TaskSpec

DETOUR_S = 15.0
"""[s] that people cost at most, since a robot goes round those whom it cannot pass."""


def delay_s(config: CoordinatorConfig, request: FloorRequest, line: Sequence[complex]) -> float:
    """Return the whole seconds by which the people of a body's request delay a walk."""
    if request.people is None or config.people is None:
        return 0.0
    rule = dataclasses.replace(config.people, separation_m=request.people.room_m)
    body = config.body or FloorConfig()
    return round(min(seconds_lost(line, request.people.line, request.speed, body, rule), DETOUR_S))


def delay_to_s(
    config: CoordinatorConfig,
    request: FloorRequest | None,
    roadmap: Roadmap,
    start: Pose2D,
    spec: TaskSpec,
) -> float:
    """Return the same for the route from a pose to a task's first stop. Only its part on the
    body's present level counts, and there may be none."""
    goal = roadmap.pose_of(spec.stops[0]) if spec.stops else None
    if goal is None or request is None:
        return 0.0
    level = roadmap.on_level(Pose2D(0.0, 0.0, 0.0, request.held.level)).level
    route = map(roadmap.on_level, (start, *roadmap.route(start, goal)))
    return delay_s(config, request, [complex(at.x, at.y) for at in route if at.level == level])
