# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A leader's part in training one of the users' own models.

The leader decides which fits are averaged. The averaging itself is a `Training` for its robot,
which fetches the files and computes outside the coordinator.

Robots without data, or whose last step failed, do not count towards a quorum. The first version
also waits up to ten minutes for robots that have not yet said how many examples they have.

An average and a vote each wait for more than half of the robots, with at least half of the known
examples.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from msgspec.structs import replace

from muster.core.services.learning.types.own_models import (
    REST_S,
    Counts,
    Fit,
    OwnModel,
    Share,
    StepResult,
    Trained,
    Training,
)
from muster.extensions.learning.rules.averaging import sampled

STEP_S = 1800.0
"""[s] after which a step begins anew: the only robot with one of its files may be gone."""
FIRST_VOTE_S = 600.0
"""[s] for which the vote on a first version waits for robots whose examples are not known."""


class OwnRounds:
    """Combines the members' results for one model, until the next reset."""

    def __init__(self, name: str, resets: int) -> None:
        self.resets = resets
        self.averaging: Training | None = None
        self._name = name
        self._mean: Fit | None = None
        self._fitted = Share()
        """What the newest average stands for."""
        self._used: dict[str, int] = {}
        """By member: the step of its last fit that went into an average."""

    def combined(self, results: Mapping[str, Trained], model: OwnModel, is_top: bool) -> Trained:
        """The group's results so far. Begins an averaging if there are fits for one."""
        fits = {member: one.fit for member, one in results.items() if one.fit is not None}
        counts = {member: one.counts for member, one in results.items()}
        members = Share.total(one.members for one in counts.values())
        unknown = sum(one.unknown for one in counts.values())
        if model.weights is None:
            offers = [one for one in fits.values() if one.step == model.step]
            sizes = Counter(one.weights.size for one in offers)
            offer = max(offers, key=lambda one: sizes[one.weights.size], default=None)
            return Trained(offer, group=Counts(members, Share(), Share(), 0, unknown))
        unused = {
            member: one
            for member, one in fits.items()
            if one.examples and self._used.get(member, -1) < one.step <= model.step
        }
        # A fit that has missed its step's average waits for the next one.
        newest = max((one.step for one in unused.values()), default=-1)
        is_due = newest > (self._mean.step if self._mean else -1)
        fitted = Share.total(counts[member].fitted for member in unused)
        is_due = is_due and fitted.is_quorum_of(members)
        if is_due and self.averaging is None and (newest == model.step or not is_top):
            self._fitted = fitted
            self._begin(unused, model)
        voters = [member for member, one in results.items() if one.voted_in == model.step]
        voted = Share.total(counts[member].voted for member in voters)
        gain = sum(counts[member].gain for member in voters)
        return Trained(
            self._mean,
            model.step if voters else -1,
            sum(results[member].votes for member in voters),
            group=Counts(members, self._fitted, voted, gain, unknown),
        )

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
        counts = result.counts
        is_early = not model.version and counts.unknown and at < model.begins_at + FIRST_VOTE_S
        has_quorum = result.voted_in == model.step and counts.voted.is_quorum_of(counts.members)
        if has_quorum and not is_early:
            if result.votes > 0 and counts.gain >= 0:
                return replace(after, version=model.version + 1, weights=model.candidate)
            return replace(after, begins_at=at + REST_S)
    elif result.fit is not None and result.fit.step == model.step:
        if model.weights is None:
            return replace(after, weights=result.fit.weights)
        return replace(after, candidate=result.fit.weights)
    if model.weights is not None and at > model.begins_at + STEP_S:
        return after if model.version else replace(after, weights=None)
    return model
