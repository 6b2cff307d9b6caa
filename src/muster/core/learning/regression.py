# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fits factors to measurements, robustly and with more weight on the newest.

Time and energy have one form: a sum of stated amounts, each multiplied by some of the factors.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from typing import NamedTuple

import numpy as np

from muster.core.learning.model import MAX_VALUE, PRIOR_SD, Parameter, Values, parts

FORGETTING = 0.9
"""Weight of a measurement relative to the next one."""
NOISE = 0.1
"""Expected standard deviation of the logarithm of a measurement."""
OUTLIER = 0.2
"""Residuals beyond this pull no harder (Huber's loss)."""
OWN_SD, UPDATE_SD = 0.15, 0.3
"""How far a robot's correction, and its update, are expected to be from the team's values."""
STEPS, MAX_STEP, CONVERGED = 20, 0.5, 1e-3


class Term(NamedTuple):
    amount: float
    exponents: dict[str, float]
    """Of the factors, by key."""

    def value(self, values: Values) -> float:
        logarithm = sum(values.get(name, 0.0) * x for name, x in self.exponents.items())
        return self.amount * math.exp(logarithm)


class Sample(NamedTuple):
    terms: Sequence[Term]
    measured: float
    """More than 0, as is the sum of the terms."""


def fit(
    samples: Sequence[Sample],
    team: Values,
    fixed: Collection[str] = (),
    forgetting: float = FORGETTING,
    team_sd: float = UPDATE_SD,
) -> tuple[dict[str, Parameter], float]:
    """The factors that the samples (oldest first) bear on, and the spread that is left.

    Gauss-Newton on logarithms. Factors are drawn towards 1, and towards the team's as in FedProx.
    Those in `fixed` keep the team's values.
    """
    terms = [(row, term) for row, one in enumerate(samples) for term in one.terms if term.amount]
    names = sorted({name for _, term in terms for name, x in term.exponents.items() if x})
    if not names:
        return {}, 0.0
    exponents = np.array([[term.exponents.get(name, 0.0) for name in names] for _, term in terms])
    amounts = np.zeros((len(samples), len(terms)))
    for column, (row, term) in enumerate(terms):
        amounts[row, column] = term.amount
    measured = np.log([one.measured for one in samples])
    recency = forgetting ** np.arange(len(samples))[::-1]
    start = np.array([team.get(name, 0.0) for name in names])
    to_team = np.array([team_sd**-2 * (name in team) for name in names])
    to_stated = np.array([PRIOR_SD[parts(name)[1]] ** -2 for name in names])
    is_free = np.array([name not in fixed for name in names])
    theta = start
    for _ in range(STEPS):
        shares = amounts * np.exp(exponents @ theta)
        totals = shares.sum(axis=1)
        residuals = measured - np.log(totals)
        slopes = shares @ exponents / totals[:, None] * is_free
        weighted = slopes.T * recency * OUTLIER / np.maximum(abs(residuals), OUTLIER) / NOISE**2
        pull = weighted @ residuals - (to_team * (theta - start) + to_stated * theta) * is_free
        step = np.linalg.solve(weighted @ slopes + np.diag(to_team + to_stated), pull)
        longest = float(abs(step).max())
        theta = np.clip(theta + step * MAX_STEP / max(longest, MAX_STEP), -MAX_VALUE, MAX_VALUE)
        if longest < CONVERGED:
            break
    weights = recency @ (amounts @ abs(exponents) > 0)
    found = {
        name: Parameter(round(float(value), 4), math.ceil(100 * weight) / 100)
        for name, value, weight in zip(names, theta, weights, strict=True)
    }
    return found, round(1.4826 * float(np.median(abs(residuals))), 4)
