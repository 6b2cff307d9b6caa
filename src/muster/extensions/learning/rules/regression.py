# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fits factors to measurements, robustly and with more weight on the newest.

Time and energy have one form: a sum of stated amounts, each multiplied by some of the factors.
"""

from __future__ import annotations

import math
import statistics
from collections.abc import Collection, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.services.learning.types.model import MAX_VALUE, PRIOR_SD, Parameter, Values, parts
from muster.core.services.learning.types.records import Sample as Sample
from muster.core.services.learning.types.records import Term as Term

FORGETTING = 0.9
"""Weight of a measurement relative to the next one."""
NOISE = 0.1
"""Expected standard deviation of the logarithm of a measurement. Measurements that scatter less
count for more; those that scatter more may show a change, and do not count for less."""
OUTLIER = 0.2
"""Residuals beyond this pull no harder (Huber's loss)."""
OWN_SD, UPDATE_SD = 0.15, 0.3
"""How far a robot's correction, and its update, are expected to be from the team's values."""
STEPS, MAX_STEP, CONVERGED = 20, 0.5, 1e-3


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
    rates = {term.rate for _, term in terms if term.rate}
    names = sorted(rates | {name for _, term in terms for name, x in term.exponents.items() if x})
    if not names:
        return {}, 0.0
    index = {name: number for number, name in enumerate(names)}
    exponents, rated = np.zeros((2, len(terms), len(names)))
    amounts = np.zeros((len(samples), len(terms)))
    for column, (row, term) in enumerate(terms):
        amounts[row, column] = term.amount
        for name, x in term.exponents.items():
            if x:
                exponents[column, index[name]] = x
        if term.rate:
            rated[column, index[term.rate]] = 1.0
    has_no_rate = 1.0 - rated.sum(axis=1)
    lowest = np.where(rated.any(axis=0), 0.0, -MAX_VALUE)
    measured = np.log([one.measured for one in samples])
    recency = forgetting ** np.arange(len(samples))[::-1]
    start = np.array([team.get(name, 0.0) for name in names])
    to_team = np.array([team_sd**-2 * (name in team) for name in names])
    to_stated = np.array([PRIOR_SD[parts(name)[1]] ** -2 for name in names])
    is_free = np.array([name not in fixed for name in names])
    theta = start
    for _ in range(STEPS):
        scaled = amounts * np.exp(exponents @ theta)
        shares = scaled * (rated @ theta + has_no_rate)
        totals = shares.sum(axis=1)
        residuals = measured - np.log(totals)
        slopes = (shares @ exponents + scaled @ rated) / totals[:, None]
        scatter = min(_spread(residuals), NOISE)
        variance = (NOISE**2 + len(samples) * scatter**2) / (1 + len(samples))
        weighted = slopes.T * recency * OUTLIER / np.maximum(abs(residuals), OUTLIER) / variance
        pull = weighted @ residuals - to_team * (theta - start) - to_stated * theta
        moves = is_free & ((theta > lowest) | (pull > 0))
        curvature = weighted @ slopes * np.outer(moves, moves) + np.diag(to_team + to_stated)
        step = np.linalg.solve(curvature, pull * moves)
        longest = float(abs(step).max())
        theta = np.clip(theta + step * MAX_STEP / max(longest, MAX_STEP), lowest, MAX_VALUE)
        if longest < CONVERGED:
            break
    weights = recency @ (amounts @ (abs(exponents) + rated) > 0)
    found = {
        name: Parameter(round(float(value), 4), math.ceil(100 * weight) / 100)
        for name, value, weight in zip(names, theta, weights, strict=True)
    }
    return found, round(_spread(residuals), 4)


def _spread(residuals: NDArray[np.float64]) -> float:
    """Their standard deviation, from the median, so that outliers do not count."""
    return 1.4826 * float(statistics.median(abs(residuals).tolist()))
