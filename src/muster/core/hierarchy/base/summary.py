# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Many robots in one line: all that a group above knows of those beneath it."""

from __future__ import annotations

import math
import operator
from collections.abc import Iterable, Mapping, Sequence

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import planned_work
from muster.core.membership.units import Summary
from muster.core.services.learning.types.corrections import STATED, Corrections
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pace, Pose2D, TaskSpec


def merge(parts: Sequence[Summary]) -> Summary:
    """The summary of all robots of several units."""
    able = [part for part in parts if part.robots]
    weights = [part.robots for part in able]
    robots = sum(weights)
    capabilities: dict[str, int] = {}
    quantities: dict[str, float] = {}
    for part in able:
        for name, count in part.capabilities.items():
            capabilities[name] = capabilities.get(name, 0) + count
        for name, amount in part.quantities.items():
            quantities[name] = max(amount, quantities.get(name, amount))

    def mean(values: Iterable[float]) -> float:
        total: float = sum(map(operator.mul, values, weights))
        return total / max(robots, 1)

    pace = None
    if any(part.pace for part in able):
        paces = [part.pace or Pace.of(1.0, 1.0) for part in able]
        pace = Pace.of(mean(one.time for one in paces), mean(one.power for one in paces))
    return Summary(
        robots=robots,
        unfit=sum(part.unfit for part in parts),
        capacity=sum(part.capacity for part in parts),
        backlog_s=round(mean(part.backlog_s for part in able), 1),
        at=Pose2D(
            round(mean(part.at.x for part in able), 1), round(mean(part.at.y for part in able), 1)
        ),
        capabilities=dict(sorted(capabilities.items())),
        quantities=dict(sorted(quantities.items())),
        speed_factor=min((part.speed_factor for part in parts), default=0.0),
        pace=pace,
    )


def guess(
    summary: Summary,
    spec: TaskSpec,
    skills: Mapping[str, SkillProfile],
    motion: MotionProfile,
    roadmap: Roadmap,
    learned: Corrections = STATED,
) -> float:
    """[s] from now until a unit would have done a task, as far as its summary tells; ``inf`` when
    it cannot do it, or has not enough robots of the kind."""
    skill = skill_of(spec, skills)
    if skill is None or summary.robots < spec.robots_needed or not summary.capacity:
        return math.inf
    for name in (*skill.requires, *spec.capabilities):
        if summary.capabilities.get(name, 0) < spec.robots_needed:
            return math.inf
    for role in spec.roles:
        if any(not summary.capabilities.get(name) for name in role.capabilities):
            return math.inf
    for name, needed in (*skill.needs.items(), *spec.quantities.items()):
        if summary.quantities.get(name, 0.0) < needed:
            return math.inf
    at, way = summary.at, 0.0
    for stop in spec.stops:
        pose = roadmap.pose_of(stop)
        if pose is not None:
            metres = math.hypot(pose.x - at.x, pose.y - at.y)
            way += metres if learned is STATED else learned.leg_m(metres, at, pose)
            at = pose
    work_s, _ = planned_work(spec, skills, 0.0, learned, motion.idle_w)
    return summary.backlog_s + way / motion.at(summary.pace).speed + work_s
