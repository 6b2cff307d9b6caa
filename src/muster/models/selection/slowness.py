# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How slow a computer is at present, told from how long calls took."""

from __future__ import annotations

from muster.models.selection.recent import RecentQuantile


class Slowness:
    """A quantile of the last calls' times, each divided by what such a call takes on a computer
    that does nothing else.

    So what one model's calls tell serves to foresee those of another: contention, heat and a
    weak battery slow all of them down. A quantile and not a mean, because a control loop is
    hurt by its slowest calls.

    Parameters
    ----------
    calls : that are remembered.
    quantile : (0..1) of them that are not slower than `factor`.
    """

    def __init__(self, calls: int = 100, quantile: float = 0.95) -> None:
        self._ratios = RecentQuantile(calls, quantile, first=1.0)

    def add(self, took_s: float, typical_s: float) -> None:
        """A call has ended, or been given up after this time."""
        self._ratios.add(took_s / typical_s)

    @property
    def factor(self) -> float:
        """1 on a computer that does nothing else, and until calls have told otherwise."""
        return self._ratios.value
