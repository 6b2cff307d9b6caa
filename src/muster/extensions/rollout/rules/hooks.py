# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins roll-outs to the kernel: each robot judges the gates, and the leader advances stages."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.coordinator.base.events import BodySensed, SkillEnded
from muster.core.ledger.commands import AdvanceRollout
from muster.core.services.interface import Context, LeaderContext, MemberContext, Service, Source
from muster.core.services.rollout.types.orders import ModelOrder, ModelsSensed
from muster.core.types import Instant, Outcome, RobotReport
from muster.extensions.rollout.rules.agent import RolloutAgent
from muster.extensions.rollout.rules.stages import StagePlanner

_FAILURES = (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED)


def build(context: Context) -> Service | None:
    """Build the part of roll-outs that runs in a context."""
    if isinstance(context, LeaderContext):
        return RolloutLeader(context)
    return RolloutMember(context) if isinstance(context, MemberContext) else None


class RolloutMember(Service):
    """Reports how the robot fares with a version that is on trial."""

    takes = (ModelsSensed, SkillEnded)

    def __init__(self, context: MemberContext) -> None:
        self._agent = RolloutAgent(context.config.me, context.config.profile.squad)
        self._ledger = context.replica.ledger

    @property
    def orders(self) -> tuple[ModelOrder, ...]:
        """Which versions of its ladders the robot is to run, as far as its ledger knows."""
        return self._agent.orders(self._ledger.rollouts)

    def step(self, event: ModelsSensed | SkillEnded, now: Instant, source: Source) -> None:
        if isinstance(event, ModelsSensed):
            self._agent.sensed(event.statuses)
        elif event.outcome in _FAILURES and not event.is_impossible:
            self._agent.task_failed(self._ledger.rollouts)

    def sensed(self, report: RobotReport, event: BodySensed) -> RobotReport:
        if not (rollouts := self._ledger.rollouts).number:
            return report
        self._agent.body_sensed(report.has_fallen, rollouts)
        return replace(report, models=self._agent.reports(rollouts))


class RolloutLeader(Service):
    """Ends a stage when the robots' reports allow or demand it."""

    def __init__(self, context: LeaderContext) -> None:
        self._context, self._stages = context, StagePlanner()

    def lead(self, now: Instant) -> None:
        replica, reports = self._context.replica, self._context.model_reports
        for ladder, rollout in replica.ledger.rollouts.by_ladder.items():
            if rollout.stage.is_final:
                continue
            if step := self._stages.next(rollout, reports(now), now.steady):
                advance = AdvanceRollout(ladder, rollout.run, rollout.step, *step, now.node)
                replica.propose(f'rollout {ladder}', advance)
