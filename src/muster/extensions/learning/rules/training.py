# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which step of training users' own models a robot is to do, and the results that it has."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.services.learning.types.events import ModelTrained
from muster.core.services.learning.types.own_models import (
    REST_S,
    Fit,
    OwnModel,
    Trained,
    Training,
    flaw_in,
)
from muster.core.types import Severity


class OwnTraining:
    """For the life of a robot's process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, outbox: Outbox) -> None:
        self.count = 0
        """Of results so far."""
        self._config = config
        self._ledger = ledger
        self._outbox = outbox
        self._results: dict[str, tuple[int, Trained]] = {}
        """By model: the newest, and the `resets` that it belongs to."""
        robots = sorted({*config.founders, config.me})
        self._partition = robots.index(config.me), len(robots)
        self._retry_at: dict[str, float] = {}

    def due(self, at: float) -> Training | None:
        """The first step that the robot has not done, at this team time."""
        team = self._ledger.learned
        if team.is_frozen or not self._ledger.all_have(Feature.LEARNING):
            return None
        for name in self._config.trains:
            model, done = team.own.get(name, OwnModel()), self.results()[name]
            is_resting = at < max(model.begins_at, self._retry_at.get(name, 0.0))
            if not is_resting and model.step not in (done.voted_in, done.fit and done.fit.step):
                return Training(name, team.resets, model, partition=self._partition)
        return None

    def ended(self, event: ModelTrained, at: float) -> None:
        """Keep a result. Without one, for a failure or a lack of data, try again later."""
        training, result = event.training, event.result
        if training.resets != self._ledger.learned.resets:
            return
        name, step = training.name, training.model.step
        done = self.results()[name]
        if result.weights is not None:
            done = replace(done, fit=Fit(step, result.weights, result.examples))
        elif result.votes:
            done = replace(done, voted_in=step, votes=result.votes, examples=result.examples)
        self.count += 1
        flaw = result.failure or flaw_in(done)
        if not flaw and (result.weights or result.votes):
            self._results[name] = training.resets, replace(done, is_out=False)
            return
        self._results[name] = training.resets, replace(self.results()[name], is_out=True)
        self._retry_at[name] = at + REST_S
        if flaw:
            self._outbox.report(
                'training_failed',
                severity=Severity.WARNING,
                subject=self._config.me,
                detail=f'{name} is left out for {REST_S:g} s: {flaw}',
                data={'model': name},
            )

    def results(self) -> dict[str, Trained]:
        """Of every model. An empty one tells the leader that this robot takes part."""
        resets = self._ledger.learned.resets
        known = {name: one for name, (of, one) in self._results.items() if of == resets}
        return {name: known.get(name, Trained()) for name in self._config.trains}
