# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The little that the team's leader must know of a robot, in whichever squad it is."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.membership.units import Summary
from muster.core.membership.watch import Watch
from muster.core.types import Pose2D, RobotId, RobotProfile


@dataclass(frozen=True)
class Worker:
    """A robot that can take work."""

    name: RobotId
    pose: Pose2D
    free_in_s: float
    """Where and when it ends its present task; never, if it has more."""
    battery: float
    is_busy: bool
    capabilities: tuple[str, ...]
    motion: MotionProfile
    at: Pose2D | None = None
    """Where it is now, if that is known."""

    def can_do(self, kind: str, config: CoordinatorConfig) -> bool:
        skill = config.skills.get(kind)
        return skill is not None and set(skill.requires) <= set(self.capabilities)


def workers_in_summary(
    config: CoordinatorConfig, summary: Summary, crew: Mapping[RobotId, RobotProfile]
) -> Iterator[Worker]:
    """As the leader of their squad reports them."""
    for one in summary.schedules:
        if (has := crew.get(one.robot)) is not None:
            yield Worker(
                name=one.robot,
                pose=one.free_at,
                free_in_s=math.inf if one.tasks else one.free_in_s,
                battery=one.percent / 100,
                is_busy=one.is_busy,
                capabilities=has.capabilities,
                motion=config.motion.of(has.motion),
                at=one.at,
            )


def workers_of_squad(
    config: CoordinatorConfig, ledger: Ledger, watch: Watch, now: float
) -> Iterator[Worker]:
    """As their heartbeats show them at a steady time."""
    for name, has in ledger.members.items():
        seen = watch.sighting(name)
        if seen is None or not (watch.is_alive(name, now) and seen.report.is_fit):
            continue
        report, held = seen.report, ledger.held_by(name)
        has_queue = any(task.id != seen.outlook.task_id for task in held)
        if not (
            report.is_limping or name in ledger.leaving or ledger.duty.reason_to_pass_over(name)
        ):
            yield Worker(
                name=name,
                pose=seen.outlook.pose if held else report.pose,
                free_in_s=math.inf if has_queue else seen.outlook.free_in_s,
                battery=report.battery,
                is_busy=bool(held),
                capabilities=tuple(
                    x for x in has.capabilities if x not in report.lost_capabilities
                ),
                motion=config.motion.of(has.motion),
                at=report.pose,
            )
