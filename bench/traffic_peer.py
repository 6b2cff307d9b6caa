# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""PIBT with Hungarian assignment and congestion guidance, on the same floor and the same tasks.

Agents move in lockstep on cells of 1.2 m at 0.6 m/s, and neither turn nor accelerate. The motion
is PIBT (Okumura 2022) with the swap rule of LaCAM* (2023) at dead ends. Edges that the routes of
others use head-on cost more (after Chen 2024). Two tasks per agent are open. They are matched to
agents anew at every step, until their pick is reached.
"""

from __future__ import annotations

import heapq
import math
import random
import statistics
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from scipy.optimize import linear_sum_assignment
from scipy.sparse.csgraph import shortest_path
from traffic_turns import Retiming

from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World

CELL_M, STEP_S = 1.2, 2.0
HEAD_ON_COST = 0.6
"""[cells] that an edge gains for each route that uses it in the other direction."""
Table = Sequence[float]
"""The cost from each cell to a goal."""


class PeerRates(NamedTuple):
    """Tasks per hour."""

    plain: float
    turning: float
    """The upper estimate of `traffic_turns`."""
    spaced: float
    """The lower one."""


class Grid:
    """The cells whose centres are free, by number."""

    def __init__(self, world: World) -> None:
        x_min, y_min, x_max, y_max = world.bounds
        counts = round((x_max - x_min) / CELL_M), round((y_max - y_min) / CELL_M)
        cells = np.argwhere(np.ones(counts))
        centres = (cells + 0.5) * CELL_M + (x_min, y_min)
        is_free = floor_of(world).clearance(centres) > -1e-9
        self._centres = centres[is_free]
        self.points = [complex(x, y) for x, y in self._centres.tolist()]
        numbers = {(x, y): n for n, (x, y) in enumerate(cells[is_free].tolist())}
        self.next = [
            [
                numbers[to]
                for to in ((x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1))
                if to in numbers
            ]
            for x, y in numbers
        ]
        edges = np.zeros((len(numbers),) * 2)
        for number, near in enumerate(self.next):
            edges[number, near] = 1
        self.distance: list[list[float]] = shortest_path(edges, unweighted=True).tolist()

    def nearest(self, x: float, y: float, taken: Sequence[int] = ()) -> int:
        metres = np.hypot(*(self._centres - (x, y)).T).round(9)
        metres[list(taken)] = math.inf
        return int(metres.argmin())

    def table(self, goal: int, flow: Counter[tuple[int, int]]) -> Table:
        """Costs to a goal, by Dijkstra, with the edges against the flow dearer."""
        table, queue = [math.inf] * len(self.next), [(0.0, goal)]
        while queue:
            cost, cell = heapq.heappop(queue)
            if table[cell] == math.inf:
                table[cell] = cost
                for before in self.next[cell]:
                    heapq.heappush(queue, (cost + 1 + HEAD_ON_COST * flow[cell, before], before))
        return table


class Step:
    """One step of PIBT for all agents."""

    def __init__(
        self, grid: Grid, at: Sequence[int], tables: Sequence[Table], dice: random.Random
    ) -> None:
        self._next, self._at, self._tables, self._dice = grid.next, at, tables, dice
        self._standing = {cell: agent for agent, cell in enumerate(at)}
        self._taken: set[int] = set()
        self._to: dict[int, int] = {}

    def moves(self, order: Sequence[int]) -> list[int]:
        """The next cell of each agent; those earlier in the order choose first."""
        for agent in order:
            if agent not in self._to:
                self._plan(agent)
        if len(set(self._to.values())) < len(self._at):
            raise RuntimeError('the peer has put two agents on one cell')
        return [self._to[agent] for agent in range(len(self._at))]

    def _plan(self, agent: int) -> bool:
        here, table = self._at[agent], self._tables[agent]
        options = sorted(
            (*self._next[here], here),
            key=lambda cell: (table[cell], cell in self._standing, self._dice.random()),
        )
        pulled = self._swap_partner(agent, options[0])
        for rank, cell in enumerate(options if pulled is None else options[::-1]):
            other = self._standing.get(cell, agent)
            if cell in self._taken or (other != agent and self._to.get(other) == here):
                continue
            self._move(agent, cell)
            if other not in self._to and not self._plan(other):
                continue
            is_free = pulled not in self._to and here not in self._taken
            if rank == 0 and pulled is not None and is_free:
                self._move(pulled, here)
            return True
        self._move(agent, here)
        return False

    def _move(self, agent: int, cell: int) -> None:
        self._to[agent] = cell
        self._taken.add(cell)

    def _swap_partner(self, agent: int, best: int) -> int | None:
        """The agent that this one must lead out of a dead end, to change places with it."""
        here = self._at[agent]
        if best == here:
            return None
        ahead = self._standing.get(best)
        pairs = [(agent, ahead, ahead)] if ahead is not None and ahead not in self._to else []
        behind = (self._standing.get(cell) for cell in self._next[here] if cell != best)
        pairs += [(other, agent, other) for other in behind if other is not None]
        for pusher, puller, partner in pairs:
            pushes = self._tables[pusher][best] < self._tables[pusher][here]
            pulls = self._tables[puller][here] < self._tables[puller][best]
            if pushes and pulls and self._exits(here, best) == 0 and self._exits(best, here) > 1:
                return partner
        return None

    def _exits(self, back: int, front: int) -> int:
        """How many ways lead on where the corridor from one cell through the next ends."""
        for _ in self._next:
            onward = [cell for cell in self._next[front] if cell != back]
            if len(onward) != 1:
                return len(onward)
            back, front = front, onward[0]
        return 1


class Pool:
    """The open tasks, and the cells that each agent has still to visit."""

    def __init__(self, grid: Grid, stops: Sequence[Sequence[int]], agents: int, seed: int) -> None:
        self._distance, self._stops, self._dice = grid.distance, stops, random.Random(seed)
        self._open = [self._draw() for _ in range(2 * agents)]
        self.goals: list[list[int]] = [[] for _ in range(agents)]

    def assign(self, at: Sequence[int]) -> None:
        """Match tasks by the distance to their pick. A loaded agent bids from its drop, with less
        weight the farther that is."""
        distance = self._distance
        for agent, goals in enumerate(self.goals):
            if len(goals) == 2:
                self._open.append(goals)
                self.goals[agent] = []
        mean = max(1e-9, statistics.fmean(distance[pick][drop] for pick, drop in self._open))
        costs = []
        for here, goals in zip(at, self.goals, strict=True):
            start = goals[0] if goals else here
            weight = math.exp(-2 * distance[here][start] / mean)
            costs.append([weight * distance[start][pick] for pick, _ in self._open])
        pairs = zip(*linear_sum_assignment(costs), strict=True)
        for agent, task in [(one, self._open[n]) for one, n in pairs if not self.goals[one]]:
            self._open.remove(task)
            self.goals[agent] = task

    def arrive(self, at: Sequence[int]) -> tuple[list[int], int]:
        """The agents that stand on their goal, and how many of them have finished a task."""
        there = [agent for agent, goals in enumerate(self.goals) if goals[0] == at[agent]]
        for agent in there:
            self.goals[agent] = self.goals[agent][1:]
        done = sum(not self.goals[agent] for agent in there)
        self._open += [self._draw() for _ in range(done)]
        return there, done

    def _draw(self) -> list[int]:
        return [self._dice.choice(cells) for cells in self._stops]


def peer_tasks_per_hour(
    world: World,
    starts: Sequence[Sequence[float]],
    stops: tuple[Sequence[str], Sequence[str]],
    seconds: float,
    seed: int,
    warm_up_s: float = 0.0,
    retiming: Retiming | None = None,
) -> float:
    """The peer's throughput in the `seconds` that follow a warm-up."""
    grid, dice = Grid(world), random.Random(seed)
    at: list[int] = []
    for x, y, _ in starts:
        at.append(grid.nearest(x, y, at))
    places = [[world.places[name] for name in names] for names in stops]
    pool = Pool(grid, [[grid.nearest(p.x, p.y) for p in some] for some in places], len(at), seed)
    ages, done = [dice.random() for _ in at], 0
    flow: Counter[tuple[int, int]] = Counter()
    guides: list[tuple[int, Table, list[tuple[int, int]]]] = [(-1, (), []) for _ in at]
    clock = retiming or Retiming(len(at), STEP_S)

    def arrive() -> tuple[list[int], int]:
        there, finished = pool.arrive(at)
        for agent in there:
            if not pool.goals[agent]:
                clock.finish_task(agent)
        return there, finished

    for step in range(1, round((warm_up_s + seconds) / STEP_S) + 1):
        for _ in range(3):  # a pick may be under the agent
            pool.assign(at)
            there, finished = arrive()
            done += finished * ((step - 1) * STEP_S > warm_up_s)
            if not there:
                break
        else:
            pool.assign(at)
        for agent, (old_goal, table, old_route) in enumerate(guides):
            flow.subtract(old_route)
            goal, cell, route = pool.goals[agent][0], at[agent], []
            table = table if goal == old_goal else grid.table(goal, flow)
            while cell != goal:
                route.append((cell, cell := min(grid.next[cell], key=table.__getitem__)))
            flow.update(route)
            guides[agent] = (goal, table, route)
        order = sorted(range(len(at)), key=lambda agent: -ages[agent])
        before, at = at, Step(grid, at, [table for _, table, _ in guides], dice).moves(order)
        clock.step([grid.points[cell] for cell in before], [grid.points[cell] for cell in at])
        there, finished = arrive()
        done += finished * (step * STEP_S > warm_up_s)
        ages = [age % 1 if agent in there else age + 1 for agent, age in enumerate(ages)]
    return done * 3600 / seconds


def peer_rates(
    world: World,
    starts: Sequence[Sequence[float]],
    stops: tuple[Sequence[str], Sequence[str]],
    seconds: float,
    seed: int,
    warm_up_s: float = 0.0,
) -> PeerRates:
    """The same, and what is left of it when the agents turn and stop."""
    retiming = Retiming(len(starts), STEP_S)
    rate = peer_tasks_per_hour(world, starts, stops, seconds, seed, warm_up_s, retiming)
    return PeerRates(rate, *(share * rate for share in retiming.shares))
