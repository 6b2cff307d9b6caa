# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the order of each new round, a slice at a time, so that the leader stays responsive."""

from __future__ import annotations

import math
from collections.abc import Generator, Iterator, Sequence
from itertools import islice

import numpy as np

from muster.core.ledger.commands import OrderRound
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.ledger.task_index import ROUND
from muster.core.rounds import stops_of_visits
from muster.core.site.roadmap import Roadmap
from muster.core.site.shortest_round import shortest_round
from muster.core.types import Pose2D, RobotId, TaskId

SLICE_US = 8000
"""[µs] of search in one slice. It is estimated and not timed, so that simulations repeat."""
MOST_PER_SLICE = 32


class RoundPlanner:
    """Kept by the team's leader for one term."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._searches: dict[tuple[TaskId, int], Iterator[OrderRound | int]] = {}

    def due(self, roadmap: Roadmap) -> Iterator[OrderRound]:
        """Search for one slice, and yield the orders that are known."""
        tasks, before, spent = self._ledger.index.marked(ROUND, MOST_PER_SLICE), self._searches, 0
        self._searches = {
            (x.id, x.attempt): before.get((x.id, x.attempt)) or self._search(x, roadmap)
            for x in tasks
        }
        for search in self._searches.values():
            while spent < SLICE_US:
                if isinstance(found := next(search), OrderRound):
                    yield found
                    break
                spent += found

    def _search(self, task: Task, roadmap: Roadmap) -> Iterator[OrderRound | int]:
        """Yield the microseconds of each step, and from then on the result."""
        visits = stops_of_visits(task.spec)
        ends = [roadmap.pose_of(visit[end]) for end in (0, -1) for visit in visits]
        order: Sequence[int] = range(len(visits))
        if len(visits) > 1 and len(poses := [x for x in ends if x is not None]) == len(ends):
            starts = list(starts_for(self._ledger, task.spec.robot))
            order = yield from _shortest(poses, starts, roadmap)
        while True:
            yield OrderRound(task.id, task.attempt, tuple(order))


def starts_for(ledger: Ledger, named: RobotId) -> Iterator[Pose2D]:
    """Yield where the robots stand that may get a task, which may name its robot."""
    holds = [(k, x) for k, x in ledger.floor.items() if k == named or not named]
    free = [(k, x) for k, x in holds if k not in ledger.vehicles and not ledger.held_by(k)]
    for _, hold in islice(free or holds, MOST_PER_SLICE):
        at, level = hold.strips[-1].line[0], hold.strips[-1].level
        if math.isfinite(abs(at)):
            yield Pose2D(at.real, at.imag, 0.0, level)


def _shortest(
    ends: Sequence[Pose2D], starts: Sequence[Pose2D], roadmap: Roadmap
) -> Generator[int, None, list[int]]:
    """`ends` has where each visit begins, and then where each ends. Any start may be taken."""
    count, poses = len(ends) // 2, list(dict.fromkeys((*ends, *starts)))
    pending = iter(poses)
    while not roadmap.precompute(pending):
        yield SLICE_US
    metres, index = roadmap.matrix(poses), {pose: n for n, pose in enumerate(poses)}
    to_visits = metres[:, [index[one] for one in ends[:count]]]
    costs = np.zeros((count + 1, count + 1))
    costs[1:, 1:] = to_visits[[index[one] for one in ends[count:]]]
    if starts:
        costs[0, 1:] = to_visits[[index[one] for one in starts]].min(axis=0)
    search = shortest_round(costs)
    while True:
        yield 50 + count * count // 50
        try:
            next(search)
        except StopIteration as done:
            return [node - 1 for node in done.value]
