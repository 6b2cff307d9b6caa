# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Means with confidence intervals, and the smallest team that meets a goal."""

from __future__ import annotations

import functools
import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from scipy.special import stdtrit

from muster.scenarios.campaigns.campaign_file import METRICS, SHARES, Configuration, Goal, Plan
from muster.scenarios.campaigns.store import Store, Values

SIZE_AXES = ('robots', 'docks', 'squads')
"""What makes a team small, the most important first."""


@dataclass(frozen=True)
class Estimate:
    """A mean and its 95 % confidence interval (Student's t); one sample has none."""

    mean: float
    low: float | None = None
    high: float | None = None


@dataclass(frozen=True)
class Row:
    """One configuration over its seeds."""

    configuration: Configuration
    runs: int
    """That were measured."""
    estimates: dict[str, Estimate]
    meets_goal: bool | None
    """None without a goal."""
    may_meet_goal: bool = False
    """Its means do, or it has no result yet."""


@dataclass(frozen=True)
class Answer:
    """The smallest team for one combination of the other axes."""

    given: Configuration
    team: Row | None
    """None: no team meets the goal."""
    undecided: Row | None
    """The smallest team below that one which more runs may show to meet it."""


def estimates(samples: Iterable[Values]) -> tuple[int, dict[str, Estimate]]:
    """The number of samples, and an estimate of each metric that has any; in constant memory."""
    sums = dict.fromkeys(METRICS, (0, 0.0, 0.0))
    count = 0
    for sample in samples:
        count += 1
        for name, value in zip(METRICS, sample, strict=True):
            if value is not None:
                n, mean, squares = sums[name]
                moved = mean + (value - mean) / (n + 1)
                sums[name] = n + 1, moved, squares + (value - mean) * (value - moved)
    return count, {name: _estimate(name, *one) for name, one in sums.items() if one[0]}


def _estimate(name: str, n: int, mean: float, squares: float) -> Estimate:
    if n < 2:
        return Estimate(mean)
    half = _quantile(n) * math.sqrt(max(squares, 0.0) / (n - 1) / n)
    most = 1.0 if name in SHARES else math.inf
    return Estimate(mean, max(mean - half, 0.0), min(mean + half, most))


@functools.lru_cache
def _quantile(n: int) -> float:
    return float(stdtrit(n - 1, 0.975))


def rows(plan: Plan, store: Store, given: Configuration | None = None) -> Iterator[Row]:
    """One for each configuration, or for each with some given values."""
    goal = plan.campaign.goal
    for configuration in plan.configurations(given):
        runs, found = estimates(store.of_configuration(plan.key(configuration)))
        if goal is None:
            yield Row(configuration, runs, found, None)
            continue
        meets = runs == plan.campaign.seeds and _meets(goal, found)
        means = {name: Estimate(one.mean) for name, one in found.items()}
        yield Row(configuration, runs, found, meets, not runs or _meets(goal, means))


def _meets(goal: Goal, found: dict[str, Estimate]) -> bool:
    """With the whole interval, and with no invariant broken unless the goal allows it."""
    at_most = {'broken_invariants': 0.0} | goal.at_most
    lows = {name: one.mean if one.low is None else one.low for name, one in found.items()}
    highs = {name: one.mean if one.high is None else one.high for name, one in found.items()}
    return all(
        lows.get(name, -math.inf) >= least for name, least in goal.at_least.items()
    ) and all(highs.get(name, math.inf) <= most for name, most in at_most.items())


def smallest_teams(plan: Plan, store: Store) -> Iterator[Answer]:
    """For each combination of the other axes, the fewest robots, then docks, then squads that meet
    the goal. None without a goal."""
    if plan.campaign.goal is None:
        return
    for given in plan.combinations([one for one in plan.campaign.axes if one not in SIZE_AXES]):
        team = undecided = None
        for row in rows(plan, store, given):
            if row.meets_goal:
                team = min(team or row, row, key=_size)
            elif row.may_meet_goal:
                undecided = min(undecided or row, row, key=_size)
        if team and undecided and _size(team) < _size(undecided):
            undecided = None
        yield Answer(given, team, undecided)


def team_of(row: Row) -> Configuration:
    """The values that make up its size."""
    return {axis: row.configuration[axis] for axis in SIZE_AXES if axis in row.configuration}


def _size(row: Row) -> list[float]:
    return [math.inf if one is None else float(one) for one in team_of(row).values()]
