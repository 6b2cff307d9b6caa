# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A ladder of models for one question, as data."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

from muster.core.types import ConfigurationError


@dataclass(frozen=True)
class Rung:
    """One way to answer."""

    name: str
    typical_s: float
    """[s] that a call takes on this robot while it does nothing else: measured, not guessed."""
    energy_j: float = 0.0
    """[J] of a call."""
    speed_factor: float = 1.0
    """[0..1] of its speed that the robot may use while this rung answers; 0: it stands."""
    is_remote: bool = False
    """It runs on another computer, so its times say nothing about this one."""
    every: int = 1
    """It is called once in so many periods, and has as many deadlines."""


@dataclass(frozen=True)
class Ladder:
    """Rungs from the best to the cheapest, and what is asked of them.

    Below the last rung there is always the *safe answer*, which needs no model.

    Raises
    ------
    ConfigurationError
        names the offending field.
    """

    name: str
    rungs: Sequence[Rung]
    period_s: float
    """[s] between two questions."""
    deadline_s: float
    """[s] after a question within which its answer is of use."""
    last_good_s: float = 0.1
    """[s] for which the last good answer may stand in for the next one. Longer: a hiccup does no
    harm; shorter: the robot acts less on what is no longer true."""
    is_paced: bool = False
    """A camera asks once in each period, so even a quick model's calls are few."""

    def __post_init__(self) -> None:
        if not self.rungs:
            raise ConfigurationError(f'ladder {self.name!r} has no rungs; name one model at least')
        names = [rung.name for rung in self.rungs]
        twice = sorted({name for name in names if names.count(name) > 1})
        if twice:
            raise ConfigurationError(
                f'ladder {self.name!r} has several rungs {twice[0]!r}; names must differ'
            )
        for rung in self.rungs:
            if not 0 < rung.typical_s < math.inf:
                raise ConfigurationError(
                    f'ladder {self.name!r}, rung {rung.name!r}: typical_s is {rung.typical_s}, '
                    'but must be more than 0: measure a call'
                )
        if not 0 < self.deadline_s <= self.period_s:
            raise ConfigurationError(
                f'ladder {self.name!r}: deadline_s is {self.deadline_s}, but must be more than 0 '
                f'and at most the period of {self.period_s} s'
            )
