# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts which share of a minute's orders begins at each origin.

A small team sees an order a minute, which is too few to learn each station alone. Some predictors
therefore take an order as evidence for the stations around it too.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache

import numpy as np

from muster.core.demand.ensemble import (
    AHEAD,
    DAILY_BONUS,
    HALF_LIVES,
    LONG_HALF_LIFE,
    SHORTEST_PERIOD,
    Floats,
    autocovariance,
    mix,
    past_sums,
)

PRIOR_ORDERS = 0.1
"""Of the long average in every other, which takes over when a short memory is empty."""
STRAY = 0.15
"""Share of the orders that are taken to follow no pattern, so that one refutes no predictor."""
NEAR, WIDE = 0.9, 3.0
"""Radii over which an order is spread, in distances between neighbouring origins."""
PERIODS, PERIOD_PENALTY = 2, 1.0
"""How many periods are tried, and [log-likelihood] for having been picked from the data."""
CONCENTRATION = 3.0
"""Of the von Mises window over the phase of a period."""
DRIFT_LAG = 8.0
"""[min] before which the orders show where drifting demand has come from."""


def predict_shares(counts: Floats, usual: Floats, metres: Floats) -> Floats:
    """(AHEAD, K) for K origins. Each row adds up to one.

    Parameters
    ----------
    usual : like `counts`, the orders at that time of day.
    metres : (K, K) between the origins; infinite for those that say nothing about each other.
    """
    guesses, penalties = zip(*_predictors(counts, usual, metres), strict=True)
    shares = np.array(guesses)
    logs = np.log(shares, out=np.zeros_like(shares), where=counts > 0)
    return mix(shares, (counts * logs).sum(axis=2), penalties)


def _predictors(counts: Floats, usual: Floats, metres: Floats) -> Iterator[tuple[Floats, float]]:
    """Each predictor's shares for every minute, from earlier minutes alone, and its penalty."""
    lags, even = np.arange(len(counts), dtype=np.float64), 1 / len(metres)
    near, wide = _spreading(metres, NEAR), _spreading(metres, WIDE)
    long = past_sums(counts, 0.5 ** (lags / LONG_HALF_LIFE))
    steady, scattered = _normalised(long + even), _normalised(long + 1)

    def robust(orders: Floats) -> Floats:
        return (1 - STRAY) * _normalised(orders + PRIOR_ORDERS * steady) + STRAY * scattered

    yield steady, 0.0
    yield scattered, 0.0
    latest, recent = (past_sums(counts, 0.5 ** (lags / one)) for one in HALF_LIVES)
    for orders in (latest, recent):
        yield robust(orders), 0.0
        yield robust(orders @ near), 0.0
    for window in _likely_periods(counts @ near):
        orders = past_sums(counts, window)
        yield robust(orders), PERIOD_PENALTY
        yield robust(orders @ near), PERIOD_PENALTY
    # Drifting demand goes on where it is now and has not been before.
    earlier = past_sums(counts, lags**2 * np.exp(-2 * lags / DRIFT_LAG))
    before = _normalised(earlier @ near + even) + 0.3 * even
    ahead = _normalised((latest @ near) * (recent @ wide) / before + 1e-9 * steady)
    yield robust(ahead * recent.sum(axis=1, keepdims=True)), 0.0
    if usual.any():
        yield _normalised(usual + PRIOR_ORDERS * steady), -DAILY_BONUS


def _likely_periods(counts: Floats) -> Floats:
    """Weights by lag, for the periods with which the shares have repeated most clearly."""
    mean = counts.sum(axis=0) / max(counts.sum(), 1.0)
    by_lag = autocovariance(counts - counts.sum(axis=1, keepdims=True) * mean)
    contrasts, windows = _period_windows(len(counts))
    return windows[np.argsort(-contrasts[:, 1:] @ by_lag[1:], kind='stable')[:PERIODS]]


@lru_cache(maxsize=1)
def _period_windows(minutes: int) -> tuple[Floats, Floats]:
    """By period and lag: weights with a mean of zero, and weights that fade with each cycle."""
    cycles = np.arange(minutes) / np.arange(SHORTEST_PERIOD, minutes - AHEAD)[:, None]
    in_phase = np.exp(CONCENTRATION * (np.cos(2 * np.pi * cycles) - 1))
    return in_phase - in_phase.mean(axis=1, keepdims=True), in_phase * 0.9**cycles


def _spreading(metres: Floats, radius: float) -> Floats:
    """(K, K) the part of an order at one origin that counts for another."""
    nearest = metres.min(axis=1, where=metres > 0, initial=np.inf)
    spacing = np.median(nearest[nearest < np.inf]) if nearest.min() < np.inf else 1.0
    return _normalised(np.exp(-((metres / (radius * spacing)) ** 2) / 2))


def _normalised(rows: Floats) -> Floats:
    return np.asarray(rows / rows.sum(axis=1, keepdims=True))
