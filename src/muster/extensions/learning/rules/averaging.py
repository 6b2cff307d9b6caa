# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""FedAvg with sampled participants, less weight for stale updates, and clipping of outliers."""

from __future__ import annotations

import hashlib
import heapq
import statistics
from collections import Counter
from collections.abc import Iterable, Sequence

from muster.core.services.learning.types.model import MAX_KEYS, Parameter, TeamModel, Update

PARTICIPANTS = 8
"""Robots of a squad that send an update in one round."""
CLIP = 0.15
"""How far a value may be from the median of its peers before it is clipped."""
OUTLIER = 0.5
"""Further from it than this, it is left out."""


def sampled(robots: Iterable[str], round_number: int) -> list[str]:
    """The participants of a round. Every robot draws the same, so nobody has to be asked."""

    def rank(robot: str) -> bytes:
        return hashlib.sha256(f'{round_number}/{robot}'.encode()).digest()

    return heapq.nsmallest(PARTICIPANTS, robots, key=rank)


def average(updates: Sequence[Update], team: TeamModel) -> Update | None:
    """One update in the place of several, of the same size. Each parameter is averaged over those
    that have it. A weight falls with the square root of the versions that its update is behind."""
    updates = [one for one in updates if one.resets == team.resets]
    if not updates:
        return None
    alike: dict[str, list[Parameter]] = {}
    votes: Counter[str] = Counter()
    for update in updates:
        freshness = (1 + max(team.version - update.version, 0)) ** -0.5
        for name, one in update.parameters.items():
            alike.setdefault(name, []).append(Parameter(one.value, one.weight * freshness))
        if update.number == team.number:
            votes.update(update.votes)
    measured = [one for one in updates if one.parameters] or updates
    return Update(
        number=team.number,
        version=team.version,
        resets=team.resets,
        parameters=heaviest({name: _robust_mean(found) for name, found in alike.items()}),
        robots=sum(one.robots for one in updates),
        tasks=sum(one.tasks for one in updates),
        votes=dict(sorted(votes.items())[:MAX_KEYS]),
        error=statistics.median(one.error for one in measured),
        stated_error=statistics.median(one.stated_error for one in measured),
    )


def heaviest(parameters: dict[str, Parameter]) -> dict[str, Parameter]:
    """As many as a model may have, in the order of their keys."""
    kept = sorted(parameters, key=lambda name: (-parameters[name].weight, name))[:MAX_KEYS]
    return {name: parameters[name] for name in sorted(kept)}


def _robust_mean(found: Sequence[Parameter]) -> Parameter:
    """Of two, nobody can tell which is wrong."""
    if len(found) > 2:
        middle = statistics.median_low(one.value for one in found)
        found = [
            Parameter(min(max(one.value, middle - CLIP), middle + CLIP), one.weight)
            for one in found
            if abs(one.value - middle) <= OUTLIER
        ]
    weight = sum(one.weight for one in found)
    mean = sum(one.value * one.weight for one in found) / weight
    return Parameter(round(mean, 6), max(round(weight, 2), 0.01))
