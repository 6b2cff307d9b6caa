# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""PIBT of `pymapf` on the same floor and tasks: in lockstep on cells of 1.2 m, without turning.

A free agent takes the open task that it would finish soonest. Two tasks per agent are open.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from typing import Any

CELL_M, STEP_S = 1.2, 2.0
Cell = tuple[int, int]


def pibt_tasks_per_hour(
    floor: dict[str, Any],
    starts: Sequence[Sequence[float]],
    stops: tuple[Sequence[str], Sequence[str]],
    seconds: float,
    seed: int,
) -> float:
    """ImportError without `pymapf`."""
    from pymapf.algorithms.pibt import pibt_step
    from pymapf.algorithms.search import distance_table
    from pymapf.core.grid import GridMap

    grid = GridMap(_occupancy(floor))
    cells = {name: _cell(at['x'], at['y']) for name, at in floor['places'].items()}
    tables = {cells[name]: distance_table(grid, cells[name]) for names in stops for name in names}
    tasks, dice = random.Random(seed), random.Random(seed)
    at = {agent: _cell(x, y) for agent, (x, y, _) in enumerate(starts)}

    def draw() -> list[Cell]:
        return [cells[tasks.choice(names)] for names in stops]

    pool = [draw() for _ in range(2 * len(at))]
    goals: dict[int, list[Cell]] = {agent: [] for agent in at}
    ages, done = {agent: dice.random() for agent in at}, 0
    for _ in range(round(seconds / STEP_S)):
        for agent in (one for one in at if not goals[one]):
            steps = [tables[pick][at[agent]] + tables[drop][pick] for pick, drop in pool]
            goals[agent] = pool.pop(steps.index(min(steps)))
        nexts = {agent: goals[agent][0] for agent in at}

        def distance(agent: int, cell: Cell, nexts: dict[int, Cell] = nexts) -> float:
            return float(tables[nexts[agent]][cell])

        at = pibt_step(grid, list(at), at, nexts, ages, distance, rng=dice) or at
        for agent in at:
            ages[agent] += 1
            if at[agent] == goals[agent][0]:
                goals[agent].pop(0)
                ages[agent] %= 1
                if not goals[agent]:
                    done += 1
                    pool.append(draw())
    return done * 3600 / seconds


def _cell(x: float, y: float) -> Cell:
    return int(y / CELL_M), int(x / CELL_M)


def _occupancy(floor: dict[str, Any]) -> list[list[bool]]:
    def is_solid(x: float, y: float) -> bool:
        return any(
            abs(x - box['center'][0]) < box['size'][0] / 2
            and abs(y - box['center'][1]) < box['size'][1] / 2
            for box in floor['boxes']
        )

    columns, rows = (round(metres / CELL_M) for metres in floor['bounds'][2:])
    return [
        [is_solid((column + 0.5) * CELL_M, (row + 0.5) * CELL_M) for column in range(columns)]
        for row in range(rows)
    ]
