# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the order of service to a robot that has one task after another at the same station.

Such a robot never leaves, and so never queues. Each of its tasks counts as an overtake, and it
learns who waits, so that it can step back for more urgent work.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from muster.core.floor.graph import FloorGraph
from muster.core.floor.walker import Walker
from muster.core.queues import MOST_OVERTAKEN, STARVING, Urgency

QUEUES_M = 8.0
"""[m] from a station within which a robot that still walks is in its queue."""


def note_next_task(graph: FloorGraph, walker: Walker, team: Iterable[Walker], now: float) -> None:
    """A robot has begun a task where it stands."""
    for other in _waiting_for(graph, walker, team):
        other.overtaken_by.add((walker.name, now))


def contender(graph: FloorGraph, walker: Walker, team: Iterable[Walker]) -> Urgency | None:
    """The claim of the first robot that waits for the spot on which another stands."""
    if walker.goals:
        return None
    first = min(_waiting_for(graph, walker, team), key=lambda one: one.rank, default=None)
    if first is None:
        return None
    return STARVING if len(first.overtaken_by) >= MOST_OVERTAKEN else first.urgency


def _waiting_for(graph: FloorGraph, walker: Walker, team: Iterable[Walker]) -> Iterator[Walker]:
    if walker.goals:
        return
    here = graph.line(walker.request.held)[0]
    for other in team:
        if other.is_silent or not other.stops:
            continue
        if abs(other.stops[0] - here) < graph.config.spacing_m:
            at, *ahead = graph.line(other.request.held)
            if (not ahead and other.waits_for == walker.name) or abs(at - here) < QUEUES_M:
                yield other
