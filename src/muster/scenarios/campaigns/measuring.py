# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The metrics of one run, from the times of its tasks and from what its robots were doing."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np

from muster.core.shift.bottleneck import DOCKS, ROBOTS, Resource
from muster.scenarios.campaigns.campaign_file import ORDER_TIME, Plan
from muster.scenarios.campaigns.waits import Waits

WORK, CHARGING, DOWN, EMPTY = 'work', 'charging', 'down', 'empty'
"""What a robot that is not idle does, with its waits. `EMPTY` is that of its battery."""
MOST_RESOURCES = 12
"""Of one kind, for which a run stores the use and the waiting."""
BACKLOG_SAMPLES = 200


@dataclass
class Usage:
    """[s] in the measured time, summed over the robots."""

    robots_s: defaultdict[str, float] = field(default_factory=lambda: defaultdict(float))
    occupied_s: defaultdict[Resource, float] = field(default_factory=lambda: defaultdict(float))
    """For docks, the mean of all of them."""
    waited_s: defaultdict[Resource, float] = field(default_factory=lambda: defaultdict(float))


class Times(NamedTuple):
    """[s] of one task; None: never."""

    arrived: float
    started: float | None = None
    done: float | None = None
    deadline_s: float = 0.0
    """After its arrival; 0 for none."""


@dataclass(frozen=True)
class Details:
    """What the analysis needs of a run besides its metrics."""

    waits: Waits
    task_s: float = 0.0
    """Mean time from the start of a task to its end."""
    doing: dict[str, float] = field(default_factory=dict)
    """Shares of the robots' time."""
    waiting: list[tuple[Resource, float]] = field(default_factory=list)
    """Likewise."""
    use: list[tuple[Resource, float]] = field(default_factory=list)
    """Shares of the time in which each was occupied; empty if the engine does not show that."""


@dataclass(frozen=True)
class Record:
    """All that was seen of a run."""

    tasks: Sequence[Times]
    """Those that arrived, on the scenario's clock."""
    undone: float
    """Share of all tasks."""
    end: float
    robots: int
    spent_j: float
    unsent_deadlines: int = 0
    """Of tasks that had not arrived when the run ended."""
    is_broken: bool = False
    ended_early: bool = False
    """Its backlog was hopeless. It has no steady state, so it is measured from its start."""
    usage: Usage | None = None
    """None: only the times of the tasks tell what the robots did."""


def measure(plan: Plan, record: Record) -> tuple[dict[str, float], Details]:
    """The metrics that are defined, and the details."""
    begin, end = 0.0 if record.ended_early else plan.warmup_s, _end_of_measuring(plan, record)
    span_s = max(end - begin, 1.0)
    counted = [one for one in record.tasks if one.arrived >= begin]
    waits = Waits.of(
        (one.started - one.arrived for one in counted if one.started is not None),
        (record.end - one.arrived for one in counted if one.started is None),
    )
    spans = [(x.started, x.done) for x in record.tasks if x.started is not None and x.done]
    inside = [max(min(last, end) - max(first, begin), 0.0) for first, last in spans]
    # A task counts in part if it began or ended outside, or short runs would have coarse rates.
    done = sum(
        part / (last - first) if last > first else begin <= last <= end
        for part, (first, last) in zip(inside, spans, strict=True)
    )
    due = record.unsent_deadlines + sum(bool(one.deadline_s) for one in counted)
    met = sum(
        bool(x.done and x.deadline_s and x.done - x.arrived <= x.deadline_s) for x in counted
    )
    usage = record.usage or Usage(defaultdict(float, {WORK: sum(inside)}))
    robots_s = record.robots * span_s
    doing = {name: min(seconds / robots_s, 1.0) for name, seconds in usage.robots_s.items()}
    use = {one: min(seconds / span_s, 1.0) for one, seconds in usage.occupied_s.items()}
    metrics = {
        'tasks_per_hour': 3600 * done / span_s,
        **{name: one.seconds for name, one in waits.figures().items()},
        'missed_deadlines': 1 - met / due if due else 0.0,
        'undone': record.undone,
        'broken_invariants': float(record.is_broken),
        'robot_use': min(sum(doing.values()), 1.0),
    }
    if counted:
        metrics[ORDER_TIME] = sum((x.done or record.end) - x.arrived for x in counted) / len(
            counted
        )
    if spans:
        metrics['energy_per_task_j'] = record.spent_j / len(spans)
    if (fullest := _fullest(doing, use)) and done:
        metrics['capacity_per_hour'] = metrics['tasks_per_hour'] / fullest
    last_arrival = max((one.arrived for one in counted), default=0.0)
    if (until := last_arrival if plan.orders else end) > begin:
        metrics['backlog_per_hour'] = _backlog_growth(record.tasks, begin, until)
    if record.usage is not None:
        use[Resource(ROBOTS)] = metrics['robot_use']
    waiting = {one: seconds / robots_s for one, seconds in usage.waited_s.items()}
    task_s = sum(last - first for first, last in spans) / max(len(spans), 1)
    return metrics, Details(waits, task_s, doing, _largest(waiting), _largest(use))


def _end_of_measuring(plan: Plan, record: Record) -> float:
    """Rates are measured while tasks arrive, and an order list until it is done."""
    least_s = plan.campaign.duration_s if plan.campaign.workload.rates else 0.0
    if record.is_broken or record.ended_early:
        least_s = min(least_s, record.end)
    if not plan.orders:
        return least_s
    return max([least_s, *(one.done or record.end for one in record.tasks)])


def _fullest(doing: Mapping[str, float], use: Mapping[Resource, float]) -> float:
    """The use of what would be full first if more work came (the bottleneck law of Denning and
    Buzen). Robots can give to work only the time in which they neither charge nor are down."""
    work = doing.get(WORK, 0.0)
    available = max(1 - sum(doing.values()) + work, work)
    shared = (share for one, share in use.items() if one.kind != DOCKS)
    return max([work and work / available, *shared])


def _backlog_growth(tasks: Sequence[Times], begin: float, end: float) -> float:
    """Per hour: the slope of the number of tasks that have arrived and not started."""
    moments = np.linspace(begin, end, BACKLOG_SAMPLES)
    arrived = sorted(one.arrived for one in tasks)
    started = sorted(one.started for one in tasks if one.started is not None)
    backlog = np.searchsorted(arrived, moments) - np.searchsorted(started, moments)
    moments -= moments.mean()
    return float(3600 * (moments @ (backlog - backlog.mean())) / (moments @ moments))


def _largest(shares: Mapping[Resource, float]) -> list[tuple[Resource, float]]:
    """The largest of each kind."""
    kept: list[tuple[Resource, float]] = []
    counts: Counter[str] = Counter()
    for one, share in sorted(shares.items(), key=lambda item: (-item[1], item[0])):
        counts[one.kind] += 1
        if counts[one.kind] <= MOST_RESOURCES:
            kept.append((one, round(share, 4)))
    return kept
