# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins learning to the kernel: a robot measures its work, and its leader averages the updates."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.coordinator.base.events import BodySensed, SkillEnded
from muster.core.coordinator.status.explanation import Explanation
from muster.core.ledger.commands import SetModel
from muster.core.ledger.features import Feature
from muster.core.ledger.task import Task
from muster.core.membership.units import LearningReport, UnitReport
from muster.core.services.interface import Context, LeaderContext, MemberContext, Service, Source
from muster.core.services.learning.types.events import ModelTrained, RecordsRead
from muster.core.services.learning.types.model import MAX_ROBOTS, Update
from muster.core.services.learning.types.own_models import Training
from muster.core.types import Instant, RobotId, RobotReport, Severity
from muster.extensions.learning.rules.explanation import with_learned
from muster.extensions.learning.rules.own_learning import OwnLearning
from muster.extensions.learning.rules.rounds import ROUND_S, Aggregator


def build(context: Context) -> Service | None:
    """Build the part of learning that runs in a context."""
    if isinstance(context, LeaderContext):
        return LearningLeader(context)
    if isinstance(context, MemberContext) and context.config.learning:
        return LearningMember(context)
    return None


class LearningMember(Service):
    """Learns from the robot's own tasks, and trains users' models."""

    takes = (RecordsRead, ModelTrained, SkillEnded)

    def __init__(self, context: MemberContext) -> None:
        self.own = OwnLearning(context.config, context.replica.ledger, context.outbox)
        self._context = context

    def step(
        self, event: RecordsRead | ModelTrained | SkillEnded, now: Instant, source: Source
    ) -> None:
        if isinstance(event, RecordsRead):
            self.own.recall(event.memory)
        elif isinstance(event, SkillEnded):
            self.own.ended(event, now)
        elif not event.training.fits:  # An averaging is the leader's.
            self.own.training.ended(event, now.node)

    def sensed(self, report: RobotReport, event: BodySensed) -> RobotReport:
        self.own.sensed(report, event.cause)
        return replace(report, pace=self.own.pace)

    def tick(self, leader: RobotId, now: Instant) -> None:
        work = self._context.work
        self.own.tick(work.running, work.report, leader, now)
        self.walk_margin = self.own.margin

    def work_due(self, now: Instant) -> list[Training]:
        """A robot trains only while it is idle or charging."""
        running = self._context.work.running
        is_free = running is None or running.is_charging
        return [due] if is_free and (due := self.own.training.due(now.node)) else []

    def explain(self, found: Explanation, task: Task) -> Explanation:
        config, ledger = self._context.config, self._context.replica.ledger
        return with_learned(found, task.spec, config.skills, ledger.learned)


class LearningLeader(Service):
    """Averages the members' updates. The team's leader makes new versions of them."""

    takes = (Update, LearningReport, ModelTrained)

    def __init__(self, context: LeaderContext) -> None:
        self._context, self._ledger = context, context.replica.ledger
        self._aggregator = Aggregator(context.config.trains)
        self._round: int | None = None
        self._reported_round = -1
        self._dropped: set[str] = set()
        """Members whose newest update was dropped."""

    def step(
        self, event: Update | LearningReport | ModelTrained, now: Instant, source: Source
    ) -> None:
        if isinstance(event, Update):
            self._heard(source.sender, event, now, most_robots=1)
        elif isinstance(event, LearningReport):
            if event.update is not None:
                self._heard(source.sender, event.update, now, MAX_ROBOTS)
        elif (training := event.training).fits:
            self._aggregator.averaged(training, result := event.result)
            failed = dict.fromkeys(training.fits, result.failure) if result.failure else {}
            for member, flaw in (failed | result.dropped).items():
                self._report_dropped(member, f'{training.name}: {flaw}')

    def work_due(self, now: Instant) -> list[Training]:
        return [replace(one, group=self._context.group) for one in self._aggregator.averagings]

    def mean_update(self, now: Instant) -> Update | None:
        """Return the average of what the members have learned."""
        return self._aggregator.average(self._ledger.learned, now.steady)

    def report_up(self, report: UnitReport, now: Instant) -> UnitReport:
        """The group's average goes up once in a round, after its robots' updates have come."""
        if not isinstance(report, LearningReport):
            return report
        before, self._reported_round = self._reported_round, int(now.node / ROUND_S + 0.25)
        is_due = before != self._reported_round
        return replace(report, update=self.mean_update(now)) if is_due else report

    def lead(self, now: Instant) -> None:
        if not (self._context.config.learning and self._ledger.all_have(Feature.LEARNING)):
            return
        before, self._round = self._round, int(now.node // ROUND_S)
        if before not in (None, self._round) and (
            model := self._aggregator.close_round(self._ledger.learned, now.steady, now.node)
        ):
            self._context.replica.propose('learned', SetModel(model, now.node))

    def _heard(self, member: str, update: Update, now: Instant, most_robots: int) -> None:
        """Of a series of bad updates, the first is reported."""
        flaw = self._aggregator.heard(member, update, now.steady, most_robots)
        if not flaw:
            self._dropped.discard(member)
        elif member not in self._dropped:
            self._dropped.add(member)
            self._report_dropped(member, flaw)

    def _report_dropped(self, member: str, flaw: str) -> None:
        detail = f'the model update of {member} is dropped: {flaw}'
        self._context.outbox.report(
            'update_dropped', severity=Severity.WARNING, subject=member, detail=detail
        )
