# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells robots when to begin a task that leads into a deep dead end.

Robots that set out at once would stand before the dead end for the round trips of all those ahead.
The controller estimates each one's turn instead, and lets it begin shortly before that.
Nothing but waiting times depends on these estimates.

A place is *deep in a dead end* if it is at least 6 m from any waiting spot, and one lane is the
only access. The controller estimates the turn of every task with a stop at such a place, in the
order of all queues, and lets its robot begin 45 s early. Until then the task stays `AWARDED`, and
the robot shows `waiting for its turn at PLACE`. It can charge and make room, and it does those of
its other tasks that end in time.

- Missions, hand-overs, tasks for several robots, and tasks with tools, a deadline or a priority of
  200 or more begin at once. They queue on the floor.
- Only robots with a stop at the same place count as being ahead.
- A robot that has set out loses its turn when the monitor finds it blocked, or after 90 s without
  progress.
"""

from __future__ import annotations

import bisect
import math
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from muster.core.allocation.priority import HIGH_PRIORITY
from muster.core.floor.dead_ends import DeadEnds
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Intent, Turn
from muster.core.floor.walker import Walker
from muster.core.floor.work import Work
from muster.core.queues import MOST_OVERTAKEN, Rank, Urgency, rank
from muster.core.types import RobotId

EARLY_S = 45.0
"""[s] of waiting that a robot sets out for. It keeps the dead end busy if an estimate is wrong."""
MOUTH_M = 1.5
"""[m] from the open end of a dead end within which a robot has as good as left it."""
STARTING_S = 3.0
"""[s] for which a robot that has begun keeps its turn, although its body reports no goal yet."""
AT_PLACE_M = 1.0
"""[m] from a place within which a robot works there."""


class _Visit(NamedTuple):
    """One robot's use of the dead end of a place. Times are seconds from now."""

    place: complex
    arrives_s: float
    lasts_s: float
    is_inside: bool


class Admission:
    """Kept by the traffic controller. A later controller works everything out again."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self.turns: dict[RobotId, Turn] = {}
        """The answers to the robots that have an intent."""
        self._graph, self._work = graph, work
        self._dead_ends = DeadEnds(graph)
        self._admitted: dict[RobotId, tuple[Intent, float]] = {}
        """The intents that may begin, and until when each counts if it is not repeated."""
        self._passed: dict[int, tuple[float, set[tuple[RobotId, float]]]] = {}
        """By task that waits: since when, and the later requests that have gone before it."""

    def update(self, walkers: Collection[Walker], now: float) -> None:
        """Answer the intents in the order of `muster.core.queues`, by the age of their tasks.

        Raises
        ------
        SliceSpentError
            before it has changed anything, if it needs further rounds.
        """
        heard = [one for one in walkers if not one.is_silent]
        if stops := [at for x in heard if x.intent for at in self._graph.line(x.intent.stops)]:
            self._dead_ends.learn((*stops, *(at for x in heard for at in x.goals)), self._work)
        before, self._admitted, self.turns = self._admitted, {}, {}
        waiting: list[tuple[Walker, Intent]] = []
        for walker in heard:
            intent, (admitted, until) = walker.intent, before.get(walker.name, (None, now))
            if intent is None:
                if admitted is not None and now < until and not walker.goals:
                    self._admitted[walker.name] = admitted, until
            elif admitted is not None and admitted.task == intent.task:
                self._answer(walker, intent, 0, now)
            else:
                waiting.append((walker, intent))
        self._passed = {x.task: self._passed.get(x.task, (now, set())) for _, x in waiting}
        if not waiting:
            return
        places = {at for _, intent in waiting for at in self._graph.line(intent.stops)}
        busy: defaultdict[complex, list[tuple[float, float]]] = defaultdict(list)
        under_way = sorted(heard, key=lambda x: (not x.goals or bool(x.intent), x.rank))
        for one in under_way:
            if one.urgency.priority >= HIGH_PRIORITY or one.urgency.deadline_s:  # it never asked
                later = (x for _, x in waiting if self._passed[x.task][0] < one.trip.since)
                self._note_passed(later, one.goals, (one.name, one.trip.since))
        visits = [visit for one in under_way for visit in self._under_way(one, places, now)]
        for visit in sorted(visits, key=lambda one: not one.is_inside):
            _book(busy[visit.place], visit)
        for walker, intent in sorted(waiting, key=lambda x: self._rank(x[1])):
            wanted = self._visits(walker, self._graph.line(intent.stops), intent.stay_s)
            waits = (_book(busy[x.place], x) for x in wanted if not x.is_inside)
            seconds = math.ceil(max(0.0, max(waits, default=0.0) - EARLY_S))
            if len(self._passed[intent.task][1]) >= MOST_OVERTAKEN:
                seconds = 0  # Otherwise those that never ask could keep it waiting for ever.
            self._answer(walker, intent, min(seconds, 10**9), now)
            if not seconds:
                older = (x for _, x in waiting if x.task < intent.task)
                self._note_passed(older, self._graph.line(intent.stops), (walker.name, now))

    def _rank(self, intent: Intent) -> Rank:
        return rank(Urgency(intent.priority), intent.task, len(self._passed[intent.task][1]))

    def _note_passed(
        self, intents: Iterable[Intent], goals: Sequence[complex], by: tuple[RobotId, float]
    ) -> None:
        """Count a request against those intents that lead into the same dead end."""
        deep = {at for at in goals if self._dead_ends.at(at)}
        for intent in intents:
            if not deep.isdisjoint(self._graph.line(intent.stops)):
                self._passed[intent.task][1].add(by)

    def _answer(self, walker: Walker, intent: Intent, in_s: int, now: float) -> None:
        self.turns[walker.name] = Turn(intent.task, in_s)
        if not in_s:
            self._admitted[walker.name] = intent, now + STARTING_S

    def _under_way(self, walker: Walker, places: set[complex], now: float) -> Iterator[_Visit]:
        """The visits of a robot that has set out or may, and its walk out of a dead end."""
        here, request = walker.line[0], walker.request
        goals, stay_s = walker.goals, request.stay_s
        if walker.name in self._admitted:
            intent, _ = self._admitted[walker.name]
            goals, stay_s = self._graph.line(intent.stops), intent.stay_s
        if not walker.is_stuck:  # Otherwise it would keep the others from the dead end.
            yield from self._visits(walker, goals, stay_s)
        for place in places.difference(goals):
            if (end := self._dead_ends.at(place)) is None:
                continue
            metres = float(end.metres[self._graph.nearest_spot(here)])
            out_s = (end.depth_m - metres) / request.speed
            is_leaving = not walker.is_stuck and (walker.goals or walker.makes_room)
            if request.is_working and metres < AT_PLACE_M:
                work_s = max(0.0, request.stay_s - (now - walker.trip.since))
                yield _Visit(place, 0.0, work_s + out_s, True)
            elif is_leaving and metres < end.depth_m - MOUTH_M:
                yield _Visit(place, 0.0, out_s, True)

    def _visits(self, walker: Walker, goals: Sequence[complex], stay_s: float) -> Iterator[_Visit]:
        """The dead ends that a robot would use on its way through some goals, without waits."""
        at, speed, walked_m = walker.line[0], walker.request.speed, 0.0
        for number, goal in enumerate(goals, 1):
            end, metres = self._dead_ends.at(goal), abs(goal - at)
            if end is not None:
                by_lanes = float(end.metres[self._graph.nearest_spot(at)])
                metres = by_lanes if math.isfinite(by_lanes) else metres
                inside_m = min(metres, end.depth_m)
                yield _Visit(
                    goal,
                    (walked_m + metres - inside_m) / speed,
                    (inside_m + end.depth_m) / speed + stay_s * (number == len(goals)),
                    number == 1 and metres < end.depth_m / 2,
                )
            at, walked_m = goal, walked_m + metres


def _book(busy: list[tuple[float, float]], visit: _Visit) -> float:
    """Put a visit into the first gap that it fits, and return how long it waits for that [s]."""
    begins_s = visit.arrives_s
    for first_s, last_s in busy:
        if begins_s + visit.lasts_s <= first_s:
            break
        begins_s = max(begins_s, last_s)
    bisect.insort(busy, (begins_s, begins_s + visit.lasts_s))
    return begins_s - visit.arrives_s
