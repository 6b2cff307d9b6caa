# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts which share of a minute's orders begins at each origin."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache

import numpy as np

from muster.extensions.demand.rules.drift import track
from muster.extensions.demand.rules.ensemble import (
    AHEAD,
    CHANGE_PENALTY,
    DAILY_BONUS,
    HALF_LIVES,
    LONG_HALF_LIFE,
    SHORTEST_PERIOD,
    Floats,
    autocovariance,
    mix,
    normalised,
    past_sums,
    period_penalty,
)
from muster.extensions.demand.rules.hot_spots import STRAY, HotSpots

PRIOR_ORDERS = 0.1
"""Of the long average in every other, which takes over when a short memory is empty."""
EVEN_ORDERS = 10
"""Added at every origin for the predictor that expects about the same everywhere."""
PERIODS = 2
"""How many periods are tried."""
RECURRENCE_PENALTY = 1.0
"""[log-likelihood] for a hot spot that recurs. Noise rarely looks like one, so this is small."""
CONCENTRATION = 2.0
"""Of the von Mises window over the phase of a period."""
TRACKED = 40 + AHEAD
"""Minutes over which a drift is tracked. This bounds the time of a forecast."""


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
    spots = HotSpots(metres)
    long = past_sums(counts, 0.5 ** (lags / LONG_HALF_LIFE))
    steady, scattered = normalised(long + even), normalised(long + 1)

    def robust(orders: Floats) -> Floats:
        return (1 - STRAY) * normalised(orders + PRIOR_ORDERS * steady) + STRAY * scattered

    yield steady, 0.0
    yield scattered, 0.0
    yield normalised(long + EVEN_ORDERS), 0.0
    latest, recent = (past_sums(counts, 0.5 ** (lags / one)) for one in HALF_LIVES)
    for orders in (latest, recent):
        yield robust(orders), CHANGE_PENALTY
        yield robust(orders @ spots.areas), CHANGE_PENALTY
    yield spots.shares_given(long), 0.0
    yield (following := spots.shares_given(latest)), 0.0
    if len(spots.ends):
        yield np.vstack((following[:-TRACKED], track(counts[-TRACKED:], spots))), 0.0
    for window in _likely_periods(counts @ spots.areas):
        yield spots.shares_given(past_sums(counts, window)), RECURRENCE_PENALTY
        # With enough orders to learn each origin alone, a narrower window shows sharp changes.
        yield robust(past_sums(counts, window**2)), period_penalty(len(counts), PERIODS)
    if usual.any():
        yield normalised(usual + PRIOR_ORDERS * steady), -DAILY_BONUS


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
