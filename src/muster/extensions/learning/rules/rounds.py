# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A leader's part: it collects updates, and at the top it proposes and judges new versions.

A round ends by the clock, whoever has answered. A version takes two: in one the average becomes
the candidate, and in the next the robots say whether it predicts their recent work better.
"""

from __future__ import annotations

from collections.abc import Collection

from msgspec.structs import replace

from muster.core.services.learning.types.model import (
    ErrorSample,
    TeamModel,
    Update,
    flaw_of,
    parts,
)
from muster.core.services.learning.types.own_models import (
    OwnModel,
    StepResult,
    Trained,
    Training,
    flaw_in,
)
from muster.extensions.learning.rules.averaging import average, heaviest
from muster.extensions.learning.rules.own_rounds import OwnRounds, advanced

ROUND_S = 10.0
KEPT_S = 600.0
"""[s] for which a member's newest update counts."""
HISTORY = 32
"""Errors that the model keeps."""


class Aggregator:
    """Kept by a leader from its election to its end. Members send again to the next one.

    `trains` names the users' own models that the leader's team file has.
    """

    def __init__(self, trains: Collection[str] = ()) -> None:
        self._trains = trains
        self._updates: dict[str, tuple[Update, float]] = {}
        self._tried: tuple[int, int] | None = None
        self._own: dict[str, OwnRounds] = {}

    @property
    def averagings(self) -> list[Training]:
        """The averagings of users' own models that the leader's robot is to compute."""
        return [one.averaging for one in self._own.values() if one.averaging is not None]

    def averaged(self, training: Training, result: StepResult) -> None:
        if (rounds := self._own.get(training.name)) is not None:
            rounds.averaged(training, result)

    def heard(self, member: str, update: Update, now: float, most_robots: int) -> str:
        """Take a member's update; returns why it was dropped, or nothing."""
        flaw = flaw_of(update, most_robots)
        for name, result in update.own.items():
            if name not in self._trains:
                flaw = flaw or f"the leader's team file does not name {name[:64]!r} under `trains`"
            flaw = flaw or flaw_in(result, update.robots)
        self._updates.pop(member, None)
        if not flaw:
            self._updates[member] = update, now
        return flaw

    def average(self, team: TeamModel, now: float, is_top: bool = False) -> Update | None:
        """The members' updates in one, for the group above or for a new version."""
        self._updates = {k: one for k, one in self._updates.items() if now - one[1] <= KEPT_S}
        updates = {k: one for k, (one, _) in self._updates.items() if one.resets == team.resets}
        mean = None if team.is_frozen else average(list(updates.values()), team)
        if mean is None:
            return None
        own = {}
        for name in self._trains:
            if name not in self._own or self._own[name].resets != team.resets:
                self._own[name] = OwnRounds(name, team.resets)
            results = {member: one.own[name] for member, one in updates.items() if name in one.own}
            own[name] = self._own[name].combined(results, team.own.get(name, OwnModel()), is_top)
        return replace(mean, own=own)

    def close_round(self, team: TeamModel, now: float, at: float) -> TeamModel | None:
        """The model that is to follow `team`, if any. `now` is steady time, `at` team time."""
        if team.is_frozen:
            return None
        mean = self.average(team, now, is_top=True)
        # A model that this leader's team file lacks stays: the other robots' files may have it.
        own = dict(team.own)
        for name in self._trains:
            result = mean.own[name] if mean is not None else Trained()
            if (after := advanced(own.get(name, OwnModel()), result, at)).step:
                own[name] = after
        model = self._next(team, mean, at) if mean is not None else None
        if model is None and own == team.own:
            return None
        return replace(model or team, number=team.number + 1, own=own)

    def _next(self, team: TeamModel, mean: Update, at: float) -> TeamModel | None:
        """Of durations and energy."""
        if team.candidate:
            return _judged(team, mean, at) if mean.votes or self._is_news(mean) else None
        if not (mean.parameters and self._is_news(mean)):
            return None
        candidate = heaviest(team.parameters | mean.parameters)
        return replace(team, candidate=candidate)

    def _is_news(self, mean: Update) -> bool:
        tried, self._tried = self._tried, (mean.resets, mean.tasks)
        return tried != self._tried


def _judged(team: TeamModel, mean: Update, at: float) -> TeamModel:
    """Each kind of robot takes its part of the candidate if most of its voters gain by it; the
    areas need most of all voters."""
    votes = {**mean.votes, '': sum(mean.votes.values())}
    taken = {name: one for name, one in team.candidate.items() if votes.get(parts(name)[0], 0) > 0}
    version = team.version + bool(taken)
    sample = ErrorSample(round(at, 1), version, mean.error, mean.stated_error)
    return replace(
        team,
        version=version,
        parameters=heaviest(team.parameters | taken),
        candidate={},
        errors=(*team.errors, sample)[-HISTORY:],
    )
