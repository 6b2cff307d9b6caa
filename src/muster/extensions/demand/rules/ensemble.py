# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the forecasts of the volume and of the origins share: sums over the past, and mixing.

Every table has a row for each past minute, and then for the `AHEAD` minutes from the present one.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.lib.stride_tricks import sliding_window_view
from numpy.typing import NDArray

Floats = NDArray[np.float64]
AHEAD = 10
"""Minutes that are forecast, the present one included."""
HALF_LIVES, LONG_HALF_LIFE = (1.5, 5.0), 60.0
"""[min] of the averages."""
SHORTEST_PERIOD = 4
"""[min]"""
CHANGE_PENALTY = 2.0
"""[log-likelihood] by which a predictor that follows changes must beat the long average."""
DAILY_BONUS = 3.0
"""[log-likelihood] for the time of day, which alone can know what follows a quiet night."""


def past_sums(table: Floats, by_lag: Floats) -> Floats:
    """For each minute, the sum of the earlier rows, each weighted by how long ago it is."""
    padded = np.concatenate((by_lag[:0:-1], np.zeros(len(table))))
    return np.asarray(sliding_window_view(padded, len(table))[::-1].copy() @ table)


def autocovariance(residuals: Floats) -> Floats:
    """By lag, summed over the columns."""
    power = np.abs(np.fft.rfft(residuals, 2 * len(residuals), axis=0)) ** 2
    return np.asarray(np.fft.irfft(power.sum(axis=1))[: len(residuals)].round(9))


def period_penalty(minutes: int, tried: int) -> float:
    """[log-likelihood] The more periods there are, the better the best ones fit by chance."""
    return CHANGE_PENALTY + float(np.log((minutes - SHORTEST_PERIOD) / tried))


def mix(guesses: Floats, fits: Floats, penalties: Sequence[float]) -> Floats:
    """Weight the predictors' last `AHEAD` rows by their log-likelihoods of the past minutes."""
    scores = fits @ 0.5 ** (np.arange(fits.shape[1])[::-1] / LONG_HALF_LIFE) - penalties
    weights = np.exp(scores - scores.max())
    return np.tensordot(weights / weights.sum(), guesses[:, -AHEAD:], 1)


def normalised(rows: Floats) -> Floats:
    """Scale each row to add up to one."""
    return np.asarray(rows / rows.sum(axis=-1, keepdims=True))
