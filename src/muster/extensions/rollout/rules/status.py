# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs and robots' models as operators see them."""

from __future__ import annotations

from collections.abc import Collection

import msgspec

from muster.core.model_versions import Rollouts, Stage
from muster.core.services.rollout.types.orders import LadderStatus
from muster.extensions.learning.rules.status import Learning, of_team


class RolloutSummary(msgspec.Struct, frozen=True, kw_only=True):
    """The newest roll-out of one ladder."""

    ladder: str
    version: str
    previous: str
    """The version before it; empty: each robot's own ladder file."""
    size: int
    """[B]"""
    run: int
    """Grows with each roll-out."""
    stage: Stage
    since: float
    """[s] team time at which the stage, or the wave, began."""
    acting: tuple[str, ...]
    """The canary, and the robots of the waves so far."""
    is_paused: bool
    reason: str
    """Why it was rolled back."""
    can_go_further: bool = False
    """After it has been rolled back, `previous` can be rolled back too."""


class RobotModels(msgspec.Struct, frozen=True, omit_defaults=True):
    """What one robot publishes: its ladders, and the roll-outs as its ledger has them."""

    robot: str
    ladders: tuple[LadderStatus, ...]
    number: int
    """`Rollouts.number`."""
    rollouts: tuple[RolloutSummary, ...]
    learning: Learning | None = None


class Models(msgspec.Struct, frozen=True, omit_defaults=True):
    """The roll-outs of a team, and the ladders of each robot that is heard."""

    rollouts: tuple[RolloutSummary, ...]
    robots: dict[str, tuple[LadderStatus, ...]]
    learning: Learning | None = None
    """What the team has learned from its work; None if it does not learn."""

    def rollout(self, ladder: str) -> RolloutSummary | None:
        return next((one for one in self.rollouts if one.ladder == ladder), None)


def summaries_of(rollouts: Rollouts) -> tuple[RolloutSummary, ...]:
    return tuple(
        RolloutSummary(
            ladder=ladder,
            version=one.plan.version.id,
            previous=one.previous.id if one.previous else '',
            size=one.plan.version.size,
            run=one.run,
            stage=one.stage,
            since=one.since,
            acting=one.acting,
            is_paused=one.is_paused,
            reason=one.reason,
            can_go_further=one.can_go_further,
        )
        for ladder, one in sorted(rollouts.by_ladder.items())
    )


def merged(told: Collection[RobotModels]) -> Models:
    """The newest ledger counts."""
    newest = max(told, key=lambda one: one.number, default=None)
    robots = {one.robot: one.ladders for one in sorted(told, key=lambda one: one.robot)}
    learning = of_team([one.learning for one in told if one.learning is not None])
    return Models(
        newest.rollouts if newest else (), {k: v for k, v in robots.items() if v}, learning
    )
