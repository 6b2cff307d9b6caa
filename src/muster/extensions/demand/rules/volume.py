# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts how many orders come in each minute, as the rate of a Poisson process."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from muster.extensions.demand.rules.ensemble import (
    CHANGE_PENALTY,
    DAILY_BONUS,
    HALF_LIVES,
    LONG_HALF_LIFE,
    SHORTEST_PERIOD,
    Floats,
    autocovariance,
    mix,
    past_sums,
    period_penalty,
)

PERIODS = 3
"""How many periods are tried."""
PRIOR_MINUTES = 0.2
"""Of the long average in every other, so that none rules an order out."""
LEAST_RATE = 0.003


def predict_volume(counts: Floats, observed: Floats, usual: Floats) -> Floats:
    """The orders in each of the next minutes.

    Parameters
    ----------
    observed : [0..1] of each minute in which orders were counted.
    usual : the orders at that time of day; NaN where there is no record.
    """
    guesses, penalties = zip(*_predictors(counts, observed, usual), strict=True)
    rates = np.array(guesses)
    return mix(rates, counts * np.log(rates + LEAST_RATE) - rates * observed, penalties)


def _predictors(counts: Floats, observed: Floats, usual: Floats) -> Iterator[tuple[Floats, float]]:
    """Each predictor's rate for every minute, from earlier minutes alone, and its penalty."""
    lags, table = np.arange(len(counts)), np.column_stack((counts, observed))

    def average(by_lag: Floats, prior: Floats | float) -> Floats:
        orders, minutes = past_sums(table, by_lag).T
        return np.asarray((orders + PRIOR_MINUTES * prior) / (minutes + PRIOR_MINUTES))

    long = average(0.5 ** (lags / LONG_HALF_LIFE), 0.0)
    yield long, 0.0
    for half_life in HALF_LIVES:
        yield average(0.5 ** (lags / half_life), long), CHANGE_PENALTY
    residuals = counts - observed * counts.sum() / max(observed.sum(), 1.0)
    by_period = autocovariance(residuals[:, None])[SHORTEST_PERIOD:]
    penalty = period_penalty(len(counts), PERIODS)
    for period in SHORTEST_PERIOD + np.argsort(-by_period, kind='stable')[:PERIODS]:
        cycles = np.maximum(np.round(lags / period), 1)
        off_phase = (lags - cycles * period) / max(0.6, period / 30)
        yield average(0.8**cycles * np.exp(-(off_phase**2) / 2), long), penalty
    if not np.isnan(usual).all():
        by_day = (usual + PRIOR_MINUTES * long) / (1 + PRIOR_MINUTES)
        yield np.where(np.isnan(usual), long, by_day), -DAILY_BONUS
