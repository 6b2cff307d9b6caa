# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts the orders of the next minutes at each origin.

Several predictors compete: averages with a short, a medium and a long memory, averages over the
same phase of a period, and the time of day. Each is weighted by the Poisson likelihood that it
gave the past minutes before it saw them. Demand without a pattern thus gets the long average.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.demand.history import KEPT_MINUTES, MINUTE_S, History, Origin, quarter_of

Floats = NDArray[np.float64]
AHEAD = 10
"""Minutes that are forecast, the present one included."""
MOST_ORIGINS = 32
HALF_LIVES, LONG_HALF_LIFE = (1.5, 5.0), 60.0
"""[min] of the averages."""
SHORTEST_PERIOD, PERIODS = 4, 3
"""[min] and how many periods are tried."""
PERIOD_PENALTY = 2.0
"""[log-likelihood] for a period, which was itself picked from the data."""
DAILY_BONUS = 3.0
"""[log-likelihood] for the time of day, which alone can know what follows a quiet night."""
PRIOR_MINUTES = 0.2
"""Of the long average in every other, so that none rules an origin out."""
LEAST_RATE = 0.003


def predict(history: History, present: Mapping[Origin, int], now: float) -> dict[Origin, Floats]:
    """The expected orders in each of `AHEAD` minutes, given those of the present one so far."""
    number, share = int(now // MINUTE_S), now % MINUTE_S / MINUTE_S
    past = {x.number: x.orders for x in history.minutes if 0 < number - x.number <= KEPT_MINUTES}
    seen = {**past, number: present}
    minutes = range(min(seen), number + AHEAD)
    daily = [history.daily.get(quarter_of(minute)) for minute in minutes]
    usual = [one.rates if one else {} for one in daily]
    orders = [seen.get(minute, {}) for minute in minutes]
    totals = Counter[Origin]()
    for some in (*orders, *usual[-AHEAD:]):
        totals.update(some)
    if not (origins := [origin for origin, _ in totals.most_common(MOST_ORIGINS)]):
        return {}
    counts = _table(orders, origins)
    observed = np.array([[float(minute in past)] for minute in minutes])
    observed[-AHEAD] = share
    guesses, penalties = zip(*_averages(counts, observed), strict=True)
    if any(daily):
        is_known = np.array([[one is not None] for one in daily])
        by_day = (_table(usual, origins) + PRIOR_MINUTES * guesses[0]) / (1 + PRIOR_MINUTES)
        guesses, penalties = (
            (*guesses, np.where(is_known, by_day, guesses[0])),
            (*penalties, -DAILY_BONUS),
        )
    rates = np.array(guesses)
    fits = (counts * np.log(rates + LEAST_RATE) - rates * observed).sum(axis=2)
    scores = fits @ 0.5 ** (np.arange(len(minutes))[::-1] / LONG_HALF_LIFE) - penalties
    weights = np.exp(scores - scores.max())
    ahead = np.tensordot(weights / weights.sum(), rates[:, -AHEAD:], 1)
    return dict(zip(origins, ahead.T, strict=True))


def _table(rows: Sequence[Mapping[Origin, float]], origins: Sequence[Origin]) -> Floats:
    return np.array([[row.get(origin, 0.0) for origin in origins] for row in rows], dtype=float)


def _averages(counts: Floats, observed: Floats) -> Iterator[tuple[Floats, float]]:
    """Each predictor's rate for every minute, from earlier minutes alone, and its penalty."""
    lags = np.arange(len(counts))
    lag_of = np.maximum(lags[:, None] - lags, 0)

    def average(by_lag: Floats, prior: Floats | float) -> Floats:
        weights = np.where(lags > 0, by_lag, 0.0)[lag_of]
        orders = weights @ counts + PRIOR_MINUTES * prior
        return np.asarray(orders / (weights @ observed + PRIOR_MINUTES))

    long = average(0.5 ** (lags / LONG_HALF_LIFE), 0.0)
    yield long, 0.0
    for half_life in HALF_LIVES:
        yield average(0.5 ** (lags / half_life), long), 0.0
    surprise = counts - observed * counts.sum(axis=0) / max(observed.sum(), 1.0)
    echo = np.bincount(lag_of.ravel(), (surprise @ surprise.T).ravel())
    for period in SHORTEST_PERIOD + np.argsort(-echo[SHORTEST_PERIOD:], kind='stable')[:PERIODS]:
        cycles = np.maximum(np.round(lags / period), 1)
        off_phase = (lags - cycles * period) / max(0.6, period / 30)
        yield average(0.8**cycles * np.exp(-(off_phase**2) / 2), long), PERIOD_PENALTY
