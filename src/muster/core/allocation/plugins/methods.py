# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Four standard methods of allocation, written against the same interface as a user's."""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial

import numpy as np

from muster.core.allocation.consensus_bundle import BundleConfig, BundleConsensus, Price
from muster.core.allocation.plugins.round import Round
from muster.core.allocation.problem import Floats
from muster.core.allocation.search.assignment import assign
from muster.core.types import RobotId, TaskId

WORTH = 1e12
"""[cost units] of any task in CBBA, which maximises scores."""


class Nearest:
    """Matches idle robots and tasks, the nearest pair first."""

    def assign(self, round: Round) -> dict[TaskId, RobotId]:
        is_idle = np.array([[robot.is_idle] for robot in round.robots])
        if not is_idle.any():
            return {}
        metres = np.where(is_idle & np.isfinite(round.costs), round.distances, np.inf)
        found = {}
        while (pair := _least(metres)) is not None:
            row, column = pair
            found[round.tasks[column].id] = round.robots[row].name
            metres[row] = metres[:, column] = np.inf
        return found


class Hungarian:
    """Gives one task to each robot that has none queued, at the least sum of costs."""

    def assign(self, round: Round) -> dict[TaskId, RobotId]:
        has_queue = np.array([[bool(robot.queue)] for robot in round.robots])
        if has_queue.all():
            return {}
        pairs = zip(round.tasks, assign(np.where(has_queue, np.inf, round.costs)), strict=True)
        return {task.id: round.robots[row].name for task, row in pairs if row >= 0}


class SequentialSingleItem:
    """Awards the lowest of all bids, and has its winner bid anew, until no bid is left."""

    def assign(self, round: Round) -> dict[TaskId, RobotId]:
        bids, sold, found = round.costs.copy(), [], {}
        while (pair := _least(bids)) is not None:
            row, column = pair
            winner = found[round.tasks[column].id] = round.robots[row].name
            sold.append(column)
            bids[row] = round.costs_after(winner, [x for x in found if found[x] == winner])
            bids[:, sold] = np.inf
        return found


class Cbba:
    """Runs the leaderless mode's bundle consensus for each robot, on a perfect network."""

    def assign(self, round: Round) -> dict[TaskId, RobotId]:
        names, config, now = [robot.name for robot in round.robots], BundleConfig(), 0.0
        agents = [
            BundleConsensus(x, names, config, partial(_prices, round, x), 0, now) for x in names
        ]
        for agent in agents:
            agent.offer([task.id for task in round.tasks], now)
        while not all(agent.is_settled(now) for agent in agents):
            now += config.round_s
            said = [(agent.me, message) for agent in agents for message in agent.tick(now)]
            while said:
                sender, message = said.pop(0)
                said += [(x.me, reply) for x in agents for reply in x.step(sender, message, now)]
        return {task: agent.me for agent in agents for task in agent.chosen}


def _prices(
    round: Round, robot: RobotId, bundle: Sequence[TaskId], asked: Sequence[TaskId]
) -> list[Price | None]:
    costs = dict(zip((x.id for x in round.tasks), round.costs_after(robot, bundle), strict=True))
    return [
        Price(float(WORTH - costs[x]), len(bundle)) if costs[x] < math.inf else None for x in asked
    ]


def _least(table: Floats) -> tuple[int, int] | None:
    row, column = divmod(int(table.argmin()), table.shape[1])
    return (row, column) if table[row, column] < math.inf else None
