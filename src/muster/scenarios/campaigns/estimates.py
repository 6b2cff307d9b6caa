# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sums up the runs of one configuration: each metric with a confidence interval over the seeds."""

from __future__ import annotations

import functools
import math
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from scipy.special import stdtrit

from muster.core.shift.bottleneck import Resource
from muster.scenarios.campaigns.campaign_file import METRICS, SHARES
from muster.scenarios.campaigns.measuring import Details
from muster.scenarios.campaigns.waits import Waits

Values = Sequence[float | None]
"""In the order of `METRICS`."""
DIFFERENCE = 'difference'
SIGNED = ('backlog_per_hour', DIFFERENCE)


@dataclass(frozen=True)
class Estimate:
    """A value and its 95 % confidence interval (Student's t); one sample has none."""

    mean: float
    low: float | None = None
    high: float | None = None
    """Infinite if the value is only a lower bound."""


@dataclass
class Summary:
    """Several runs, in memory that does not grow with their number."""

    runs: int = 0
    detailed: int = 0
    """Those with details, which release 0.2.0 did not store."""
    waits: Waits = field(default_factory=Waits)
    task_s: float = 0.0
    """The longest mean of a run."""
    _moments: dict[str, tuple[int, float, float]] = field(default_factory=dict)
    """Count, mean and sum of squared deviations (Welford)."""
    _doing: defaultdict[str, float] = field(default_factory=lambda: defaultdict(float))
    _use: defaultdict[Resource, float] = field(default_factory=lambda: defaultdict(float))
    _waiting: defaultdict[Resource, float] = field(default_factory=lambda: defaultdict(float))

    def add(self, values: Values, details: Details | None = None) -> None:
        self.runs += 1
        for name, value in zip(METRICS, values, strict=False):
            if value is not None:
                n, mean, squares = self._moments.get(name, (0, 0.0, 0.0))
                moved = mean + (value - mean) / (n + 1)
                self._moments[name] = n + 1, moved, squares + (value - mean) * (value - moved)
        if details is None:
            return
        self.detailed += 1
        self.waits.add(details.waits)
        self.task_s = max(self.task_s, details.task_s)
        for name, share in details.doing.items():
            self._doing[name] += share
        for sums, shares in ((self._use, details.use), (self._waiting, details.waiting)):
            for resource, share in shares:
                sums[resource] += share

    @property
    def doing(self) -> dict[str, float]:
        return {one: total / self.detailed for one, total in self._doing.items()}

    @property
    def use(self) -> dict[Resource, float]:
        return {one: total / self.detailed for one, total in self._use.items()}

    @property
    def waiting(self) -> dict[Resource, float]:
        return {one: total / self.detailed for one, total in self._waiting.items()}

    def estimates(self) -> dict[str, Estimate]:
        """Of each metric that any run has.

        Waiting is estimated from the tasks of all runs together, since the mean of short runs'
        percentiles is too low. The runs' scatter around that gives the interval (sectioning).
        """
        pooled, found = self.waits.figures(), {}
        for name, (n, mean, squares) in self._moments.items():
            centre, is_lower_bound = pooled.get(name, (mean, False))
            one = _estimate(name, n, centre, squares + n * (mean - centre) ** 2)
            if is_lower_bound:
                one = Estimate(centre, one.low, math.inf)
            elif name in pooled and one.high is not None and centre:
                # Waits are skewed: runs that happen to be calm also agree with each other. So the
                # upper end is taken on a logarithmic scale, up to twice as far.
                half = (one.high - centre) / centre
                one = Estimate(centre, one.low, centre * min(math.exp(min(half, 9)), 1 + 2 * half))
            found[name] = one
        return found


def estimates(samples: Iterable[Values]) -> tuple[int, dict[str, Estimate]]:
    """The number of samples, and the mean of each metric that has any."""
    summary = Summary()
    for sample in samples:
        summary.add(sample)
    return summary.runs, summary.estimates()


def mean_difference(differences: Sequence[float]) -> Estimate:
    """Return the mean of paired differences, with its confidence interval."""
    mean = sum(differences) / len(differences)
    squares = sum((one - mean) ** 2 for one in differences)
    return _estimate(DIFFERENCE, len(differences), mean, squares)


def _estimate(name: str, n: int, mean: float, squares: float) -> Estimate:
    if n < 2:
        return Estimate(mean)
    half = _quantile(n) * math.sqrt(max(squares, 0.0) / (n - 1) / n)
    least, most = -math.inf if name in SIGNED else 0.0, 1.0 if name in SHARES else math.inf
    return Estimate(mean, max(mean - half, least), min(mean + half, most))


@functools.lru_cache
def _quantile(n: int) -> float:
    return float(stdtrit(n - 1, 0.975))
