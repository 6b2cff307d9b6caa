# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds one robot's plan among the plans of all others: safe interval path planning (Phillips and
Likhachev 2011), through the robot's goals and on to a spot where it can stay."""

from __future__ import annotations

import heapq
import itertools
import math
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TypeAlias

import msgspec

from muster.core.floor.carrying.train import Train
from muster.core.floor.config import TRACK_M, WIDE_M
from muster.core.floor.geometry import Floats
from muster.core.floor.graph import Arc, FloorGraph, meets
from muster.core.floor.timetable import HEADWAY_S, Step, Timetable
from muster.core.types import RobotId

TURN_S = 0.9
"""[s] that a turn costs, times one minus the cosine of its angle."""
PUSH_S = 3.0
"""[s] that a move costs for each robot that has to make room for it."""
ONCOMING_S = 0.15
"""[s] that a move costs for each step planned against it: their delays would become its own."""
GREED = 1.25
"""Weight of the heuristic. Higher: quicker searches and longer routes."""
MOST_VISITS = 15_000


@dataclass(frozen=True)
class Query:
    """What to search for."""

    robot: RobotId
    level: str
    start: complex
    at: float
    """When the robot will be at the start."""
    heading: complex
    """Of its last step; 0 if it has none."""
    speed: float
    metres: Floats
    """By arc."""
    goals: Sequence[complex]
    to_goals: Sequence[Sequence[float]]
    """For each goal the metres to it, by spot."""
    stay_s: float
    rest_s: Callable[[int], float]
    """The cost of ending at a spot."""
    to_rest_s: Sequence[float]
    """By spot, an estimate of that cost and of the walk to it."""
    movable: Container[RobotId] = ()
    """Robots that can be asked to leave the ends of their plans."""
    by: float = math.inf
    """The time at which it must have reached its last goal."""
    obstacles: Sequence[complex] = ()
    """Points to keep away from. `metres` already excludes the arcs that pass them."""
    ends_at_goal: bool = False
    """The plan ends at the last goal, unless another robot is to pass there after the stay."""
    forbidden: Container[int] = ()
    """Spots at which the plan may not end."""
    links: Callable[[complex, bool], Sequence[int]] | None = None
    """The spots that the site's rules allow to join a point off the graph, as a start or a goal.
    For arcs, `metres` says what they allow."""
    room_m: float = TRACK_M
    """Around the robot's steps."""
    train: Train | None = None
    """The pair that the robot leads, at the start."""
    load_half_m: float = 0.0
    """Half the width of that pair's load."""
    clears: Sequence[Step] = ()
    """The route of another robot, which that pair is to leave."""


class Windows(msgspec.Struct, gc=False):
    """The intervals of time in which a move or a spot is free."""

    begins: list[float]
    ends: list[float]
    toll_s: float


class State(msgspec.Struct, gc=False):
    """A robot's arrival at a spot, in one interval of time."""

    spot: int
    stage: int
    arrives: float
    leaves: float
    """At the earliest."""
    must_leave: float
    cost: float
    heading: complex
    starts: float
    move: int
    parent: State | None
    node: int
    """The same for states that can go on in the same ways. For one robot, that is the spot."""
    train: Train | None = None


_Entry: TypeAlias = tuple[float, int, State, Arc | bool, float]
"""A bound on the cost, a tie-breaker and a state. Then an arc to follow and its duration; or False
to expand the state, or True to end the plan there."""
_ALWAYS = Windows([-math.inf], [math.inf], 0.0)


class Search:
    """Use once. Points off the graph get negative numbers."""

    def __init__(self, graph: FloorGraph, table: Timetable, query: Query) -> None:
        self.visits = 0
        """The work that it has done."""
        self._graph, self._table, self._query = graph, table, query
        self._extra: dict[int, complex] = {}
        self._extra_arcs: dict[int, list[Arc]] = {}
        self._windows: dict[object, Windows] = {}
        self._goals = [self._number(goal, is_start=False) for goal in query.goals]
        self._start = self._number(query.start, is_start=True)
        near = table.near(query.start, query.start, query.room_m)
        self._around = {x for x in near if x.is_held and (x.room_m > WIDE_M or x.train)}
        """Floor of large bodies that covers the start. It may take several moves to leave it."""
        stages = range(len(self._goals) + 1)
        self._closed: set[tuple[int, int, float]] = set()
        """The node, the stage and the end of the interval of each state that was expanded."""
        self._finished: list[set[int]] = [set() for _ in stages]
        """By stage, the spots that were expanded and have no other interval."""
        self._estimates: list[dict[int, float]] = [{} for _ in stages]
        self._later = [0.0] * (len(self._goals) + 1)
        """By stage, an estimate of the cost after its goal."""
        self._later_m = [0.0] * len(self._goals)
        """By stage, the metres from its goal to the last."""
        for stage in reversed(range(len(self._goals) - 1)):
            if (spot := self._goals[stage]) >= 0:
                self._later_m[stage] = query.to_goals[stage + 1][spot] + self._later_m[stage + 1]
        for stage in reversed(range(len(self._goals))):
            self._later[stage] = self._estimate(self._goals[stage], stage + 1)

    def run(self, most_visits: int = MOST_VISITS) -> list[Step] | None:
        """The cheapest plan that it finds, which is empty if the robot is to stay."""
        query, order = self._query, itertools.count()
        start = self._start
        first = self._state(
            None, start, query.at, query.at, self._must_leave(), 0.0, query.heading
        )
        queue: list[_Entry] = [(0.0, 0, first, False, 0.0)]
        closed, finished, push = self._closed, self._finished, heapq.heappush
        while queue and self.visits < most_visits:
            bound, _, state, arc, seconds = heapq.heappop(queue)
            self.visits += 1
            if arc is True:
                return self._steps(state)
            if arc is not False:  # a move is examined only when it is the most promising
                for reached in self._follow(state, arc, seconds):
                    bound = reached.cost + self._estimate(reached.spot, reached.stage)
                    push(queue, (bound, -next(order), reached, False, 0.0))
                continue
            spot, stage = state.spot, state.stage
            if (state.node, stage, state.must_leave) in closed:
                continue
            closed.add((state.node, stage, state.must_leave))
            if stage < len(self._goals) and spot >= 0:
                metres = query.to_goals[stage][spot] + self._later_m[stage]
                if state.leaves + metres / query.speed > query.by:
                    continue
            if self._at_spot(spot).begins == _ALWAYS.begins:
                finished[stage].add(state.node)
            if stage == len(self._goals):
                if query.ends_at_goal and spot == self._goals[-1] and state.must_leave == math.inf:
                    return self._steps(state)
                if (bound := state.cost + self._rest_s(state)) < math.inf:
                    push(queue, (bound, -next(order), state, True, 0.0))
            for arc, seconds, estimate in self._onward(state):
                if (bound := state.cost + seconds + estimate) < math.inf:
                    push(queue, (bound, -next(order), state, arc, seconds))
        return None

    def _onward(self, state: State) -> list[tuple[Arc, float, float]]:
        """The arcs from a state, each with its duration and the estimate at its end."""
        stage, query, found = state.stage, self._query, []
        finished, estimates = self._finished[stage], self._estimates[stage]
        speed, metres_of, back = query.speed, query.metres.item, state.heading.conjugate()
        for arc in self._arcs(state.spot):
            to, move, number, heading = arc
            if to in finished:
                continue
            if (estimate := estimates.get(to)) is None:
                estimate = estimates[to] = self._estimate(to, stage)
            if move >= 0:
                metres: float = metres_of(number)
            else:
                metres = abs(self._point(to) - self._point(state.spot))
            turn = 1.0 - (heading * back).real if back else 0.0
            seconds = metres / speed + TURN_S * (turn + math.sqrt(abs(turn)) / 3)
            found.append((arc, seconds, estimate))
        return found

    def _follow(self, state: State, arc: Arc, seconds: float) -> list[State]:
        """The earliest arrival in each interval in which a move is free, if it is a new state."""
        there = self._at_end(arc)
        if self._leads_to_nothing_new(state, arc.to, there, seconds):
            return []
        windows, found = self._on_arc(state, arc), []
        for begins, ends in zip(windows.begins, windows.ends, strict=True):
            starts = begins if begins > state.leaves else state.leaves
            if starts > state.must_leave:
                break
            if (arrives := starts + seconds) <= ends:
                index = bisect_right(there.begins, arrives) - 1
                until = (
                    there.ends[index] if index >= 0 and there.ends[index] >= arrives else arrives
                )
                cost = state.cost + arrives - state.leaves + windows.toll_s
                reached = self._state(
                    state, arc.to, starts, arrives, until, cost, arc.heading, arc.move
                )
                if (reached.node, reached.stage, until) not in self._closed:
                    found.append(reached)
        return found

    def _leads_to_nothing_new(
        self, state: State, spot: int, there: Windows, seconds: float
    ) -> bool:
        """Whether every interval of a spot in which the robot could arrive is closed already.
        That is so for most moves, and saves looking at the steps that conflict with them."""
        stage = state.stage
        if state.parent is None or (stage < len(self._goals) and spot == self._goals[stage]):
            return False
        earliest, latest = state.leaves + seconds, state.must_leave + seconds
        for index in range(bisect_left(there.ends, earliest), bisect_right(there.begins, latest)):
            if (spot, stage, there.ends[index]) not in self._closed:
                return False
        return True

    def _state(
        self,
        parent: State | None,
        spot: int,
        starts: float,
        arrives: float,
        until: float,
        cost: float,
        heading: complex,
        move: int = -1,
    ) -> State:
        stage, leaves, last = parent.stage if parent else 0, arrives, len(self._goals) - 1
        while stage <= last and spot == self._goals[stage]:
            if stage == last:
                if arrives + self._query.stay_s > until:
                    break
                leaves += self._query.stay_s
            stage += 1
        return self._placed(
            State(spot, stage, arrives, leaves, until, cost, heading, starts, move, parent, spot)
        )

    def _placed(self, state: State) -> State:
        """A new state, with all that says where the body is."""
        return state

    def _estimate(self, spot: int, stage: int) -> float:
        query = self._query
        if spot < 0:
            if stage < len(self._goals) and spot == self._goals[stage]:
                return self._later[stage]
            links = self._links(self._extra[spot], is_start=True)
            return min((self._estimate(one, stage) for one in links), default=0.0)
        if stage == len(self._goals):
            return query.to_rest_s[spot]
        return GREED * query.to_goals[stage][spot] / query.speed + self._later[stage]

    def _rest_s(self, state: State) -> float:
        if state.must_leave < math.inf or state.spot in self._query.forbidden:
            return math.inf
        return self._query.rest_s(state.spot) + self._at_spot(state.spot).toll_s

    def _must_leave(self) -> float:
        """Until when the robot can stay at its start. What others hold is no reason to leave."""
        query, users = self._query, self._start_users()
        windows = self._free((step, at_end) for step, at_end in users.items() if not step.is_held)
        return next((end for end in windows.ends if end >= query.at - HEADWAY_S), -math.inf)

    def _start_users(self) -> Mapping[Step, bool]:
        start = self._start
        return self._users(start, start, start + self._graph.moves if start >= 0 else -1)

    def _at_end(self, arc: Arc) -> Windows:
        return self._at_spot(arc.to)

    def _at_spot(self, spot: int) -> Windows:
        if (windows := self._windows.get((spot,))) is None:
            users = self._users(spot, spot, spot + self._graph.moves if spot >= 0 else -1)
            kept = (x for x in users.items() if x[0] not in self._around)
            windows = self._windows[spot,] = self._free(kept)
        return windows

    def _on_arc(self, state: State, arc: Arc) -> Windows:
        key = (state.spot, arc.to)
        if state.parent is not None and (windows := self._windows.get(key)) is not None:
            return windows
        users = self._users(state.spot, arc.to, arc.move)
        # A robot that stands too near to another may step away.
        if near := (users if state.parent is None else self._around):
            step = Step(
                '', self._point(state.spot), self._point(arc.to), room_m=self._query.room_m
            )
            left = {x for x in near if self._table.is_escape(step, x)}
            users = {x: at_end for x, at_end in users.items() if x not in left}
        windows = self._free(users.items(), arc.heading)
        if state.parent is not None:
            self._windows[key] = windows
        return windows

    def _users(self, spot: int, to: int, key: int) -> Mapping[Step, bool]:
        if key >= 0 and self._query.room_m == TRACK_M:
            return self._table.at(key)
        return self._table.near(self._point(spot), self._point(to), self._query.room_m)

    def _free(self, users: Iterable[tuple[Step, bool]], heading: complex = 0) -> Windows:
        me, movable, busy, toll_s = self._query.robot, self._query.movable, [], 0.0
        against = -heading.conjugate()
        for step, at_end in users:
            if step.robot == me:
                continue
            until = step.leaves if at_end else step.ends
            if until == math.inf and step.robot in movable:
                until, toll_s = step.ends, toll_s + PUSH_S
            if against and ((step.b - step.a) * against).real > 0.5:
                toll_s += ONCOMING_S
            busy.append((-math.inf if step.is_held else step.starts, until))
        if not busy:
            return _ALWAYS
        busy.sort()
        begins, ends, free_from = [], [], -math.inf
        for starts, until in busy:
            if starts - HEADWAY_S > free_from:
                begins.append(free_from)
                ends.append(starts - HEADWAY_S)
            if until + HEADWAY_S > free_from:
                free_from = until + HEADWAY_S
        if free_from < math.inf:
            begins.append(free_from)
            ends.append(math.inf)
        return Windows(begins, ends, toll_s)

    def _arcs(self, spot: int) -> Sequence[Arc]:
        arcs = self._graph.arcs(spot) if spot >= 0 else ()
        return (*arcs, *self._extra_arcs[spot]) if spot in self._extra_arcs else arcs

    def _links(self, point: complex, is_start: bool) -> Sequence[int]:
        links = self._query.links
        return links(point, is_start) if links else self._graph.links(point, self._query.level)

    def _point(self, spot: int) -> complex:
        return self._graph.spots[spot] if spot >= 0 else self._extra[spot]

    def _number(self, point: complex, is_start: bool) -> int:
        """The number of a spot. A point off the graph is joined to the spots around it."""
        if (spot := self._graph.spot_at.get(point)) is not None:
            return spot
        if known := [number for number, at in self._extra.items() if at == point]:
            return known[0]
        number = -1 - len(self._extra)
        self._extra[number], self._extra_arcs[number] = point, []
        for spot in self._links(point, is_start=True):
            heading = (self._graph.spots[spot] - point) / abs(self._graph.spots[spot] - point)
            if not any(meets(point, self._graph.spots[spot], at) for at in self._query.obstacles):
                self._extra_arcs[number].append(Arc(spot, -1, -1, heading))
        for spot in () if is_start else self._links(point, is_start=False):
            heading = (self._graph.spots[spot] - point) / abs(self._graph.spots[spot] - point)
            self._extra_arcs.setdefault(spot, []).append(Arc(number, -1, -1, -heading))
        return number

    def _steps(self, state: State) -> list[Step]:
        steps, robot = [], self._query.robot
        while (before := state.parent) is not None:
            a, b = self._point(before.spot), self._point(state.spot)
            step = Step(robot, a, b, state.arrives - state.starts, state.starts, state.move)
            step.room_m = self._query.room_m
            if before.stage < state.stage == len(self._goals):
                step.stay_s = self._query.stay_s
            steps.append(step)
            state = before
        return steps[::-1]
