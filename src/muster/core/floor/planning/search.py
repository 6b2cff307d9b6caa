# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds one robot's plan among the plans of all others: through its goals, and on to a spot where
it can stay. The search itself is `kernels.intervals`."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import lru_cache, partial

from muster.core.floor.carrying.positions import Positions
from muster.core.floor.carrying.train import Train
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Floats
from muster.core.floor.graph import FloorGraph, meets
from muster.core.floor.kernels import intervals
from muster.core.floor.kernels.arrays import NO_BODIES, Bodies, new_scratch
from muster.core.floor.planning.arc_costs import Costs
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.spots import Ints
from muster.core.floor.steps import Step, Way
from muster.core.floor.work import SEARCH_S, UNIT_S, Work
from muster.core.types import RobotId

PLAIN_SHARE = 0.05
"""Of its usual work, after which a search is given up while the kernels are not compiled."""
SEARCH_US, STEP_US = 70.0, 3.0
"""[µs] of work around each search, and for each step that it finds."""
Fields = tuple[Floats, intervals.ToGoals, Floats, Floats]


@dataclass(frozen=True)
class Query:
    """What to search for."""

    robot: RobotId
    start: complex
    at: float
    """When the robot will be at the start."""
    heading: complex
    """Of its last step; 0 if it has none."""
    speed: float
    costs: Costs
    links: Callable[[complex, bool], Sequence[int]]
    """The spots that the site's rules allow to join a point off the graph, as a start or a goal.
    For arcs, `costs` says what they allow."""
    rest_s: Floats
    """By spot, the cost of ending there."""
    to_rest_s: Floats
    """By spot, an estimate of that cost and of the walk to it."""
    off_graph_s: float = math.inf
    """The cost of ending at a point off the graph."""
    forbidden: Ints | None = None
    """Spots at which the plan may not end."""
    goals: Sequence[complex] = ()
    to_goals: Sequence[Floats] = ()
    """For each goal the metres to it, by spot."""
    stay_s: float = 0.0
    greed: float = 1.4
    """The weight of the heuristic. A higher one gives quicker searches and longer routes."""
    movable: Collection[RobotId] = ()
    """Robots that can be asked to leave the ends of their plans."""
    by: float = math.inf
    """The time at which it must have reached its last goal."""
    obstacles: Sequence[complex] = ()
    """Points to keep away from. `costs` already excludes the arcs that pass them."""
    ends_at_goal: bool = False
    """The plan ends at the last goal, unless another robot is to pass there after the stay."""
    room_m: float = TRACK_M
    """Around the robot's steps."""
    train: Train | None = None
    """The pair that the robot leads, at the start."""
    load_half_m: float = 0.0
    """Half the width of that pair's load."""
    clears: Sequence[Step] = ()
    """The route of another robot, which that pair is to leave."""
    delay_s: Callable[[complex, complex], float] = lambda a, b: 0.0
    """[s] that people add to a walk between the graph and a point off it. For arcs, `costs`
    includes that."""

    def exits(self, graph: FloorGraph, point: complex) -> list[int]:
        """The spots to which the robot can walk from a point off the graph."""
        ends = ((spot, graph.spots[spot]) for spot in self.links(point, True))
        return [n for n, end in ends if not any(meets(point, end, at) for at in self.obstacles)]


class Search:
    """Runs searches on one graph, one after the other."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self.was_cut = False
        """The last search was given up, so there may be a plan although it found none."""
        self._graph, self._work = graph, work
        self._count = 0
        self._scratch = new_scratch(len(graph.spots), 2 * graph.moves)
        self._positions = lru_cache(8)(partial(Positions, graph, work))

    def run(self, table: Timetable, query: Query, share: float = 1.0) -> list[Step] | None:
        """The cheapest plan that it finds, which is empty if the robot is to stay.

        Parameters
        ----------
        share : of the usual work, after which it gives up.

        Raises
        ------
        SliceSpentError
            if it has to work out more positions of a pair than this round has time for.
        """
        store, scratch, rest_s = table.store, self._scratch, query.rest_s
        robot, *movable = map(store.number, (query.robot, *query.movable))
        store.arrays.plans['is_movable'] = False
        store.arrays.plans['is_movable'][movable] = True
        extra, start, links = self._join(query)
        if query.forbidden is not None and len(query.forbidden):
            rest_s = rest_s.copy()
            rest_s[query.forbidden] = math.inf
        first, second, third, *_ = *query.to_goals, rest_s, rest_s, rest_s
        costs = query.costs.metres, (first, second, third), rest_s, query.to_rest_s
        most = SEARCH_S / UNIT_S * share * (1.0 if self._work.unit_s == UNIT_S else PLAIN_SHARE)
        fields = (
            *(robot, start, len(query.goals), links, query.ends_at_goal, query.train is not None),
            *(query.at, query.heading, query.speed, query.greed, query.room_m, query.stay_s),
            *(query.by, query.off_graph_s, int(most), 0, 0, 0, 0, 0.0, 0, 0),
        )
        while True:
            self._count += 1
            self._work.add(SEARCH_US)
            scratch.query[0] = (self._count, *fields)
            last = self._solve(table, query, extra, costs)
            if store.settle():
                break
            self._work.stop_if_spent()
        self.was_cut = last < 0 and bool(scratch.query['queued'][0])
        return self._steps(query, extra, last) if last >= 0 else None

    def _solve(self, table: Timetable, query: Query, extra: list[complex], costs: Fields) -> int:
        network, arrays, scratch = self._graph.network, table.store.arrays, self._scratch
        if query.train is None:
            return intervals.search(network, arrays, scratch, NO_BODIES, *costs)
        positions = self._positions(query.train, query.load_half_m, tuple(extra))
        clears, asked = Way.of(query.clears), scratch.query[0]
        while True:
            known = Bodies(positions.rows, positions.legs, *clears)
            last = intervals.search(network, arrays, scratch, known, *costs)
            if last >= intervals.NO_PLAN or positions.is_full:
                return last
            body = int(asked['body'])
            if last == intervals.NEEDS_BODY:
                positions.add(body, int(asked['spot']))
            else:
                positions.measure(body)
            if self._work.is_spent and positions.has_grown():
                table.store.settle()
                self._work.stop_if_spent()

    def _join(self, query: Query) -> tuple[list[complex], int, int]:
        """Number the goals and the start, and join those off the graph to the spots around them.
        Returns these points, the start's number, and the number of links."""
        graph, scratch, count = self._graph, self._scratch, len(self._graph.spots)
        extra: list[complex] = []
        numbers, links = [], list[tuple[int, int]]()
        for index, point in enumerate((*query.goals, query.start)):
            number = graph.spot_at.get(point)
            if number is None and point not in extra:
                own = count + len(extra)
                extra.append(point)
                links += ((own, spot) for spot in query.exits(graph, point))
                if index < len(query.goals):
                    links += ((spot, own) for spot in query.links(point, False))
            numbers.append(count + extra.index(point) if number is None else number)
        scratch.stages['goal'][: len(query.goals)] = numbers[:-1]
        if extra:
            scratch.points[: len(extra)] = extra
        for row, link in enumerate(links):
            a, b = (graph.spots[x] if x < count else extra[x - count] for x in link)
            scratch.links[row] = (*link, query.delay_s(a, b))
        return extra, numbers[-1], len(links)

    def _steps(self, query: Query, extra: list[complex], last: int) -> list[Step]:
        graph, states, chain = self._graph, self._scratch.states, [last]
        parents, count = states['parent'], len(graph.spots)
        while chain[-1]:
            chain.append(parents.item(chain[-1]))
        (_, before, *_), *rows = states[chain[::-1]].tolist()
        steps, a, train = [], query.start, query.train
        for spot, stage, _, _, arc, _, starts, walk_s, turn_s, arrives, *_ in rows:
            b = graph.spots[spot] if spot < count else extra[spot - count]
            clear_m = graph.network.clear_m.item(arc // 2) if arc >= 0 else 0.0
            step = Step(query.robot, a, b, walk_s, starts, arrives, turn_s, arc, clear_m)
            step.room_m, step.train, train = query.room_m, train, train and train.to(b)
            if before < stage == len(query.goals):
                step.stay_s = query.stay_s
            steps.append(step)
            a, before = b, stage
        self._work.add(STEP_US * len(steps))
        return steps
