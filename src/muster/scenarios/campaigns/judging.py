# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says whether a team keeps up with its work, whether its runs were long enough to tell, and
whether it meets the goal.

A run must last several times as long as a task takes with its wait, and as the queue takes to
settle. That time grows steeply as the load nears the capacity.

With arrival rates, a team that keeps up completes whatever happens to arrive. A goal for
`tasks_per_hour` is therefore judged by capacity, and by the share of tasks left undone. If the
goal limits neither waiting, deadlines nor `undone`, an overloaded team may meet it, so you can
measure capacity by offering too much work.

An order list is judged as it was played. The smallest team is the one with the fewest robots, then
docks, then squads.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from muster.scenarios.campaigns.campaign_file import Configuration, Goal, Plan
from muster.scenarios.campaigns.estimates import Estimate, Summary

THROUGHPUT, CAPACITY = 'tasks_per_hour', 'capacity_per_hour'
FEWEST_TASKS = 60
"""If none of so many tasks is late, fewer than 5 % are, with 95 % confidence."""
SETTLINGS = 5
"""A run must last so many times as long as its queue takes to forget that it began empty."""
BUSY = 0.7
"""Of its capacity, a team must have used this much for overload to be observed."""
GROWTH = 0.05
"""Share of the arrivals by which a backlog must grow to count as growing."""
KEPT_UP = 0.99
"""Share of the throughput of a goal for which tasks must have been done."""


class Verdict(str, enum.Enum):
    """The values are those of results.csv and `--json`."""

    NONE = ''
    """There is no goal, and nothing to warn of."""
    MEETS = 'meets'
    MISSES = 'misses'
    OVERLOADED = 'overloaded'
    OPEN = 'open'
    """More seeds would tell."""
    TOO_SHORT = 'too_short'
    INCOMPLETE = 'incomplete'
    """Runs are missing, or have failed."""
    NOT_TRIED = 'not_tried'
    """By a search."""

    @property
    def is_undecided(self) -> bool:
        return self in (Verdict.OPEN, Verdict.TOO_SHORT, Verdict.INCOMPLETE)


class Judgement(NamedTuple):
    """Of one configuration."""

    verdict: Verdict
    is_overloaded: bool = False
    """It may meet its goal nevertheless, if that is about throughput or an order list."""
    load: float | None = None
    """The mean rate of arrivals over its capacity."""
    needed_s: float = 0.0
    """The `duration_s` that runs which are too short would need, roughly; 0 if it is `drain_s`
    that is too short."""
    missed: tuple[str, ...] = ()
    """The metrics with which it certainly misses the goal."""


def judge(
    plan: Plan,
    configuration: Configuration,
    summary: Summary,
    found: Mapping[str, Estimate],
    is_complete: bool,
) -> Judgement:
    """`found` are the estimates of the summary; `is_complete` says that no seed lacks a result."""
    goal, offered = plan.campaign.goal, plan.offered_per_hour(configuration)
    has_rates = bool(plan.campaign.workload.rates and summary.detailed)
    capacity = found.get(CAPACITY)
    load = offered / capacity.mean if offered and capacity and capacity.mean else None
    limits = list(_limits(goal, offered if has_rates and not plan.orders else 0.0)) if goal else []
    missed = tuple(dict.fromkeys(one.metric for one in limits if one.is_missed(found)))
    is_stream = has_rates or len(plan.orders) >= FEWEST_TASKS  # a few orders are only a burst
    is_overloaded = is_stream and _is_overloaded(summary, found, offered)
    must_keep_up = has_rates and not (goal and goal.allows_overload)
    least_s, needed_s = _needed_s(plan, summary, found, offered, must_keep_up and has_rates)
    is_short = has_rates and least_s > plan.campaign.duration_s
    may_be_short = has_rates and needed_s > plan.campaign.duration_s
    is_cut_off = any(x.metric in found and found[x.metric].high == math.inf for x in limits)
    if is_overloaded and (must_keep_up or goal is None):
        verdict = Verdict.OVERLOADED
    elif missed:
        verdict = Verdict.MISSES
    elif not is_complete:
        verdict = Verdict.INCOMPLETE
    elif is_short or is_cut_off or (may_be_short and summary.runs >= plan.most_seeds):
        verdict = Verdict.TOO_SHORT
    elif goal is None:
        verdict = Verdict.NONE
    elif not may_be_short and summary.runs > 1 and all(one.is_met(found) for one in limits):
        verdict = Verdict.MEETS
    else:
        verdict = Verdict.OPEN
    needed_s *= verdict is Verdict.TOO_SHORT and may_be_short
    return Judgement(verdict, is_overloaded, load, needed_s, missed)


class _Limit(NamedTuple):
    metric: str
    least: float = -math.inf
    most: float = math.inf

    def is_met(self, found: Mapping[str, Estimate]) -> bool:
        one = found.get(self.metric)
        if one is None or one.low is None or one.high is None:
            return False
        return self.least <= one.low and one.high <= self.most

    def is_missed(self, found: Mapping[str, Estimate]) -> bool:
        one = found.get(self.metric)
        if one is not None and self == _NOTHING_BROKEN:
            return one.mean > 0  # a fact, and no estimate
        if one is None or one.low is None or one.high is None:
            return False
        return one.high < self.least or self.most < one.low


_NOTHING_BROKEN = _Limit('broken_invariants', most=0.0)


def _limits(goal: Goal, offered: float) -> Iterator[_Limit]:
    """With random arrivals at the rate `offered`, the throughput of a team that keeps up is their
    noise. It then meets a throughput if it has that capacity and leaves no tasks undone."""
    for name, least in goal.at_least.items():
        if name == THROUGHPUT and offered:
            yield _Limit(CAPACITY, least)
            yield _Limit('undone', most=1 - KEPT_UP * min(least / offered, 1.0))
        else:
            yield _Limit(name, least)
    for name, most in ({'broken_invariants': 0.0} | goal.at_most).items():
        yield _Limit(name, most=most)


def _is_overloaded(summary: Summary, found: Mapping[str, Estimate], offered: float) -> bool:
    """Its capacity is below the mean rate of arrivals, which short runs show whatever arrived in
    them. Or its backlog grows, and tasks never start."""
    capacity, growth = found.get(CAPACITY), found.get('backlog_per_hour')
    if not offered or growth is None or growth.low is None:
        return False
    if capacity is not None and capacity.high is not None and capacity.high < offered:
        return found[THROUGHPUT].mean >= BUSY * capacity.mean
    return growth.low > 0 and growth.mean >= GROWTH * offered and bool(summary.waits.censored)


def _needed_s(
    plan: Plan, summary: Summary, found: Mapping[str, Estimate], offered: float, has_queue: bool
) -> tuple[float, float]:
    """[s] that a run must last in any case, and unless more seeds show otherwise."""
    least_s = needed_s = SETTLINGS * summary.task_s
    if has_queue and (wait := found.get('wait_mean_s')):
        capacity = found.get(CAPACITY)
        load = offered / capacity.mean if capacity and capacity.mean else math.inf
        high_s = wait.high if wait.high is not None and wait.high < math.inf else wait.mean
        least_s, needed_s = (
            SETTLINGS * max(summary.task_s + wait.mean, _settling_s(offered / 3600, load, one))
            for one in (wait.mean, high_s)
        )
    if offered and summary.runs and len(summary.waits) < FEWEST_TASKS:
        enough_s = plan.warmup_s + 3600 * FEWEST_TASKS / offered / summary.runs
        needed_s = max(needed_s, 1.5 * enough_s, 1.5 * plan.campaign.duration_s)
    return least_s, needed_s


def _settling_s(per_s: float, load: float, wait_s: float) -> float:
    """[s] after which a queue has forgotten that it began empty.

    In heavy traffic, that takes about 2 / (1 - load)^2 arrivals, which is at most 8 times the
    square of the queue's mean length. The second bound serves large teams, in which few tasks
    wait, and those that are always busy but work more efficiently as their backlog grows.
    """
    by_load = 2 / (1 - load) ** 2 if load < 1 else math.inf
    return min(by_load, 8 * (wait_s * per_s) ** 2) / per_s
