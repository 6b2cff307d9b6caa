# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of a run in virtual time, and the figures that are added up over many."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, TypeVar

import msgspec

from muster.simulation.faults import Fault

OnProgress = Callable[[int, Any], None]
"""Called after every run with the number of runs so far and its result."""
Total = TypeVar('Total', bound=msgspec.Struct)


class Totals(msgspec.Struct, frozen=True, kw_only=True):
    """The figures that are added up over many runs."""

    events: int = 0
    executions: int = 0
    handovers: int = 0
    elections: int = 0
    charges: int = 0
    """Visits to docks."""
    dock_waits: int = 0
    """Those for which a robot had to wait until others had left."""
    passages: int = 0
    """Ways through, or into, parts of the roadmap with room for one robot."""
    tasks: dict[str, int] = {}
    """Number of tasks by state, at the end."""
    bites: dict[str, int] = {}
    """What the faults did."""
    exemptions: dict[str, int] = {}
    """How often each `Exemption` applied."""
    situations: dict[str, int] = {}
    """The number of shifts that reached each `Situation`."""
    worst_wait_s: float = 0.0
    """Longest that a task stood still while the team could have moved it."""
    unchecked: tuple[str, ...] = ()
    """The invariants that a run did not check, or only in part."""


class RunResult(Totals, frozen=True, kw_only=True):
    """What a run came to."""

    seed: int
    robots: int
    seconds: float
    faults: tuple[Fault, ...]
    violation: str
    """Empty when every promise held."""
    trace: tuple[str, ...]
    squads: int = 1
    sent_per_robot_s: float = 0.0
    """Envelopes, over the whole run."""
    has_jobs: bool = False
    """It had missions and a schedule."""


class CampaignResult(Totals, frozen=True, kw_only=True):
    """What many runs came to."""

    runs: int = 0
    failure: RunResult | None = None
    """The first failing run by seed, shrunk; None when every promise held in every run."""
    missed: tuple[str, ...] = ()
    """The situations that a sweep had to reach, and did not."""
    pairs: dict[str, int] = {}
    """Of shifts: the number of runs in which each possible pair of features took effect."""


def sum_up(
    results: Iterable[RunResult], on_progress: OnProgress = lambda done, result: None
) -> CampaignResult:
    """What runs of a team have come to, up to the first that failed."""
    return add_to(CampaignResult(), results, on_progress)


def add_to(total: Total, results: Iterable[Any], on_progress: OnProgress) -> Total:
    """Add the fields that runs share with a total, and count them, up to the first `failure`."""
    for done, result in enumerate(results, start=1):
        names = (name for name in total.__struct_fields__ if hasattr(result, name))
        sums = {name: _added(getattr(total, name), getattr(result, name)) for name in names}
        total = msgspec.structs.replace(total, runs=done, **sums)
        on_progress(done, result)
        if result.violation:
            return msgspec.structs.replace(total, failure=result)
    return total


def _added(total: Any, more: Any) -> Any:
    """Counts are summed, lists of names are joined, and of times the longest is kept."""
    match total:
        case dict():
            return {name: total.get(name, 0) + more.get(name, 0) for name in sorted(total | more)}
        case tuple():
            return tuple(dict.fromkeys((*total, *more)))
        case float():
            return max(total, float(more))
    return total + more
