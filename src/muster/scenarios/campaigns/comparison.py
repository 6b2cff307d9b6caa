# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares the values of each axis seed by seed.

Runs with the same seed and load get the same orders. Their difference therefore scatters far less
than the runs do, and shows an effect that two overlapping confidence intervals would hide.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from statistics import fmean
from typing import NamedTuple

from muster.scenarios.campaigns.campaign_file import Plan, label
from muster.scenarios.campaigns.estimates import Estimate, mean_difference
from muster.scenarios.campaigns.store import Store


class Comparison(NamedTuple):
    """By how much [s] one value of an axis lengthens the time from order to done."""

    axis: str
    value: str
    baseline: str
    difference: Estimate
    seeds: int
    quicker_seeds: int

    def __str__(self) -> str:
        one = self.difference
        interval = '' if one.low is None else f' (95 %: {one.low:+.1f} to {one.high:+.1f} s)'
        return (
            f'{self.axis} {self.value} against {self.baseline}: {one.mean:+.1f} s from order to '
            f'done{interval}, quicker on {self.quicker_seeds} of {self.seeds} seeds'
        )


def comparisons(plan: Plan, store: Store) -> Iterator[Comparison]:
    """Compare each value with the first of its axis, over the runs that differ only in that."""
    for axis, (first, *others) in plan.campaign.axes.items():
        for value in others:
            by_seed = defaultdict(list)
            for configuration in plan.configurations({axis: value}):
                own = store.order_times(plan.key(configuration))
                base = store.order_times(plan.key(configuration | {axis: first})) if own else {}
                for seed in own.keys() & base.keys():
                    by_seed[seed].append(own[seed] - base[seed])
            if found := [fmean(one) for one in by_seed.values()]:
                counts = len(found), sum(one < 0 for one in found)
                yield Comparison(axis, label(value), label(first), mean_difference(found), *counts)
