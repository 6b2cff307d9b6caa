# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The builder's interface to a simulator in which robots walk by a policy.

A candidate for a gait is dropped if a robot falls on a test course, or below 80 % of the full
policy's score. The course is flat, without pushes or loads.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from importlib.metadata import entry_points
from pathlib import Path
from typing import Protocol

from muster.core.types import ConfigurationError
from muster.models.building.samples import Array
from muster.models.building.selection import Candidate

LEAST_WALKING = 0.8
"""Share of the full model's walking score that a rung must reach."""


class Trials(Protocol):
    """Simulated robots of one model, and the full policy that they walk by."""

    period_s: float
    is_command: Array
    """Marks the values of an observation that show the velocity command."""

    def observations(self, student: Callable[[Array], Array] | None = None) -> Array:
        """Walk one round of new random commands, by the student or else by the full policy."""

    def score(self, model: Path) -> float | None:
        """Return how well robots follow a fixed course, at most 1, or None if one falls."""

    def close(self) -> None:
        """Free the simulator."""


def open_trials(robot: str, policy: Path) -> Trials:
    """Start the simulator. Raises ConfigurationError if it is absent or the files do not fit."""
    problem = 'muster_sim is missing or out of date'
    for entry in entry_points(group='muster.simulator', name='walking_trials'):
        try:
            trials: Trials = entry.load()(robot, policy)
            return trials
        except ModuleNotFoundError as error:
            problem = f'{error.name} is missing'
    raise ConfigurationError(
        f'--robot needs the simulator, but {problem}; install it, or use --samples alone'
    )


def judge_walking(
    candidates: Sequence[Candidate],
    models: Mapping[str, Path],
    trials: Trials,
    progress: Callable[[str], None],
) -> list[Candidate]:
    """Add walking scores, and drop candidates that walk badly. The first is the full model."""
    judged: list[Candidate] = []
    for one in candidates:
        if one.dropped:
            judged.append(one)
            continue
        progress(f'walking by {one.name}')
        score = trials.score(models[one.name])
        least = LEAST_WALKING * (judged[0].walking or 0.0) if judged else 0.0
        why = 'a robot falls' if score is None else f'walking below {least:.2f}' * (score < least)
        judged.append(replace(one, walking=score, dropped=why))
    return judged
