# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The distribution of waiting times, of which some had not ended when their run did.

If a task has not started when its run ends, only a lower bound of its wait is known. The figures
allow for that by the Kaplan-Meier method.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np

PERCENTILES = {'wait_p50_s': 0.5, 'wait_p95_s': 0.95}
MEAN = 'wait_mean_s'


class Figure(NamedTuple):
    """A statistic of the waits."""

    seconds: float
    is_lower_bound: bool
    """Too many tasks were still waiting to know it."""


@dataclass
class Waits:
    """Counts by whole milliseconds. Three significant digits keep those of any run small."""

    ended: dict[int, int] = field(default_factory=dict)
    censored: dict[int, int] = field(default_factory=dict)
    """The task had not started after so long."""

    @classmethod
    def of(cls, ended_s: Iterable[float], censored_s: Iterable[float] = ()) -> Waits:
        return cls(*(dict(Counter(map(_rounded, one))) for one in (ended_s, censored_s)))

    def __len__(self) -> int:
        return sum(self.ended.values()) + sum(self.censored.values())

    def add(self, other: Waits) -> None:
        for own, counts in ((self.ended, other.ended), (self.censored, other.censored)):
            for wait, count in counts.items():
                own[wait] = own.get(wait, 0) + count

    def figures(self) -> dict[str, Figure]:
        """The percentiles and the mean of the Kaplan-Meier estimate, by the name of the metric."""
        if not self:
            return {}
        from scipy.stats import CensoredData, ecdf  # slow to import

        ended, censored = (
            np.repeat(list(one), np.array([*one.values()], int)) / 1e3
            for one in (self.ended, self.censored)
        )
        survival = ecdf(CensoredData(ended, right=censored)).sf
        times, longer = survival.quantiles, survival.probabilities
        figures = {}
        for name, share in PERCENTILES.items():
            reached = times[longer <= 1 - share + 1e-9]
            figures[name] = Figure(float(reached.min(initial=times[-1])), not reached.size)
        area = times[0] + np.diff(times) @ longer[:-1]
        return figures | {MEAN: Figure(float(area), bool(longer[-1] > 1e-9))}


def _rounded(seconds: float) -> int:
    return round(1e3 * float(f'{max(seconds, 0.0):.3g}'))
