# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A leader's part in training one of the users' own models.

The leader decides which fits are averaged. The averaging itself is a `Training` for its robot,
which fetches the files and computes outside the coordinator.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from msgspec.structs import replace

from muster.core.learning.averaging import sampled
from muster.core.learning.own_models import REST_S, Fit, OwnModel, StepResult, Trained, Training

STEP_S = 1800.0
"""[s] after which a step begins anew: the only robot with one of its files may be gone."""


class OwnRounds:
    """Combines the members' results for one model, until the next reset."""

    def __init__(self, name: str, resets: int) -> None:
        self.resets = resets
        self.averaging: Training | None = None
        self._name = name
        self._mean: Fit | None = None
        self._used: dict[str, int] = {}
        """By member: the step of its last fit that went into an average."""

    def combined(self, results: Mapping[str, Trained], model: OwnModel, is_top: bool) -> Trained:
        """The group's results so far. Begins an averaging if there are fits for one."""
        fits = {member: one.fit for member, one in results.items() if one.fit is not None}
        if model.weights is None:
            offers = [one for one in fits.values() if one.step == model.step]
            sizes = Counter(one.weights.size for one in offers)
            return Trained(max(offers, key=lambda one: sizes[one.weights.size], default=None))
        unused = {
            member: one
            for member, one in fits.items()
            if one.examples and self._used.get(member, -1) < one.step <= model.step
        }
        # A fit that has missed its step's average waits for the next one.
        newest = max((one.step for one in unused.values()), default=-1)
        is_due = newest > (self._mean.step if self._mean else -1)
        if is_due and self.averaging is None and (newest == model.step or not is_top):
            self._begin(unused, model)
        votes = [one.votes for one in results.values() if one.voted_in == model.step]
        return Trained(self._mean, model.step if votes else -1, sum(votes))

    def averaged(self, training: Training, result: StepResult) -> None:
        if self.averaging is not None and self.averaging.fits == training.fits:
            self.averaging = None
            if result.weights is not None:
                step = max(one.step for one in training.fits.values())
                self._mean = Fit(step, result.weights, result.examples)

    def _begin(self, unused: Mapping[str, Fit], model: OwnModel) -> None:
        newest = max(unused, key=lambda member: unused[member].step)
        chosen = sampled(unused, model.step)
        if unused[newest].step > max(unused[member].step for member in chosen):
            chosen[-1] = newest
        fits = {member: unused[member] for member in chosen}
        self._used |= {member: one.step for member, one in fits.items()}
        if len(fits) == 1:
            self._mean = unused[newest]
        else:
            self.averaging = Training(self._name, self.resets, model, fits)


def advanced(model: OwnModel, result: Trained, at: float) -> OwnModel:
    """The model after the team's combined results; the same while its step goes on."""
    after = replace(model, step=model.step + 1, candidate=None, begins_at=at)
    if model.candidate is not None:
        if result.voted_in == model.step and result.votes > 0:
            return replace(after, version=model.version + 1, weights=model.candidate)
        if result.voted_in == model.step:
            return replace(after, begins_at=at + REST_S)
    elif result.fit is not None and result.fit.step == model.step:
        if model.weights is None:
            return replace(after, weights=result.fit.weights)
        return replace(after, candidate=result.fit.weights)
    if model.weights is not None and at > model.begins_at + STEP_S:
        return after if model.version else replace(after, weights=None)
    return model
