# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which step of training users' own models a robot is to do, and the results that it has."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import ModelTrained
from muster.core.coordinator.base.outbox import Outbox
from muster.core.learning.own_models import REST_S, OwnModel, Trained, Training, flaw_in
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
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
        self._retry_at: dict[str, float] = {}

    def due(self, at: float) -> Training | None:
        """The first step that the robot has not done, at this team time."""
        team = self._ledger.learned
        if team.is_frozen or not self._ledger.all_have(Feature.LEARNING):
            return None
        for name in self._config.trains:
            model, done = team.own.get(name, OwnModel()), self.results().get(name)
            is_resting = at < max(model.rests_until, self._retry_at.get(name, 0.0))
            if not is_resting and (done is None or done.step != model.step):
                return Training(name, team.resets, model)
        return None

    def ended(self, event: ModelTrained, at: float) -> None:
        """Keep a result, or report why there is none and try again later."""
        training, result = event.training, event.result
        flaw = result if isinstance(result, str) else flaw_in(result, training.model)
        if isinstance(result, Trained) and not flaw:
            self._results[training.name] = training.resets, result
            self.count += 1
            if result.weights is not None and training.model.weights and not result.examples:
                del self._results[training.name]  # it has no data yet
                self._retry_at[training.name] = at + REST_S
            return
        self._retry_at[training.name] = at + REST_S
        self._outbox.report(
            'training_failed',
            severity=Severity.WARNING,
            subject=self._config.me,
            detail=f'{training.name} is left out for {REST_S:g} s: {flaw}',
        )

    def results(self) -> dict[str, Trained]:
        resets = self._ledger.learned.resets
        return {name: one for name, (of, one) in self._results.items() if of == resets}
