# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an allocator is given: robots, tasks, and the costs that muster's own bids use."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Protocol, runtime_checkable

import numpy as np

from muster.core.allocation.costs import Reason
from muster.core.allocation.evaluation import cheapest_insertion
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.messages import RobotModel
from muster.core.allocation.problem import Floats
from muster.core.allocation.search.quotes import quotes
from muster.core.types import Pose2D, RobotId, TaskId, TaskSpec

IDLE_S = 1.0


@dataclass(frozen=True)
class Robot:
    """A robot that may be given work."""

    name: RobotId
    pose: Pose2D
    free_in_s: float
    battery: float
    """Where, when and with what charge [0..1] it will end what it is doing."""
    queue: tuple[TaskId, ...]
    """The tasks that it holds and has not begun."""
    is_idle: bool
    """It holds no task, and could begin one at once."""


@dataclass(frozen=True)
class Task:
    """A task that waits for one robot."""

    id: TaskId
    spec: TaskSpec
    waited_s: float


class Round:
    """One question to an allocator. Its tasks have the same rank, and come oldest first.

    Arrays have a row for each of `robots`, and a column for each of `tasks`.
    """

    def __init__(
        self,
        stated: Formulation,
        models: Sequence[RobotModel],
        tasks: Sequence[Task],
        at_work: Collection[RobotId],
    ) -> None:
        self.tasks = tuple(tasks)
        self.robots = tuple(
            Robot(
                name=one.robot,
                pose=one.outlook.pose,
                free_in_s=float(ready),
                battery=one.outlook.battery,
                queue=stated.names(route),
                is_idle=not (route or one.robot in at_work or ready >= IDLE_S),
            )
            for one, ready, route in zip(models, stated.problem.ready, stated.routes, strict=True)
        )
        self._stated = stated
        self._slots = {task.id: stated.slots_of(task.id)[0] for task in tasks}

    @cached_property
    def costs(self) -> Floats:
        """[weighted seconds] that each task adds to each schedule; ``inf`` where it cannot go."""
        return np.array([self.costs_after(robot.name, ()) for robot in self.robots])

    @cached_property
    def distances(self) -> Floats:
        """[m] along the roadmap from each robot's `pose` to each task's first stop."""
        problem = self._stated.problem
        return problem.distance[np.ix_(problem.start, problem.entry[list(self._slots.values())])]

    def costs_after(self, robot: RobotId, won: Sequence[TaskId]) -> Floats:
        """A robot's row of `costs` once it has also been given some of the tasks."""
        stated, route = self._stated, self.route_with(robot, won)
        problem, row, tab = stated.problem, stated.robots.index(robot), stated.tab
        slots = [slot for task, slot in self._slots.items() if task not in won]
        if len(tab.tied):
            costs = [cheapest_insertion(problem, row, route, x, tab=tab).cost for x in slots]
        else:
            costs = [one.cost for one in quotes(problem, row, route, slots, tab=tab)]
        by_slot = dict(zip(slots, costs, strict=True))
        return np.array([by_slot.get(slot, np.inf) for slot in self._slots.values()])

    def route_with(self, robot: RobotId, won: Sequence[TaskId]) -> tuple[int, ...]:
        """A robot's route in the problem, with each task that still fits at its cheapest place."""
        stated = self._stated
        row = stated.robots.index(robot)
        route = list(stated.routes[row])
        for slot in map(self._slots.__getitem__, won):
            found = cheapest_insertion(stated.problem, row, route, slot, tab=stated.tab)
            if found.reason == Reason.NONE:
                route.insert(found.position, slot)
        return tuple(route)


@runtime_checkable
class Allocator(Protocol):
    """What users write."""

    def assign(self, round: Round, /) -> Mapping[TaskId, RobotId]:
        """The robot for each task. Tasks that are left out are offered again."""
        ...
