# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The arrays of a timetable: their rows, their growth, and the calls of kernels on them."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.geometry import Segment
from muster.core.floor.graph import FloorGraph
from muster.core.floor.kernels import order
from muster.core.floor.kernels.arrays import MOST_QUESTIONS, WALL_ANSWERS, Indices, new_table
from muster.core.floor.steps import Step, shape_of
from muster.core.floor.work import Work
from muster.core.types import RobotId

CALL_US, STEP_US, QUESTION_US = 8.0, 4.0, 12.0
"""[µs] of work for the call of a kernel, for storing a step, and for a question about a wall."""
T = TypeVar('T')


class StepStore:
    """Holds the steps of all plans, each in one slot."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self.arrays = new_table()
        self.steps: list[Step] = []
        """By slot. A free slot keeps its last step."""
        self.robots: list[RobotId] = []
        """By their number in the arrays."""
        self._graph, self._work = graph, work
        self._state = self.arrays.state[0]
        self._numbers: dict[RobotId, int] = {}
        self._free: list[int] = []
        self._legs = self._answers = 0
        self.set_slack(0.0)

    def set_slack(self, metres: float) -> None:
        self._slack_m, self._state['apart_m'] = metres, self._graph.config.apart_m + metres
        self.arrays.walls[:], self._answers = 0, 0

    def number(self, robot: RobotId) -> int:
        """The row of a robot in `arrays.plans`."""
        if robot not in self._numbers:
            self._numbers[robot] = len(self.robots)
            self.robots.append(robot)
            self.arrays = self.arrays._replace(plans=_grown(self.arrays.plans, len(self.robots)))
            self.arrays.plans['first'][-1] = -1
        return self._numbers[robot]

    def add(self, steps: Sequence[Step], is_towed: bool = False) -> None:
        """Give the steps of one robot their slots. `link` must follow."""
        for step in steps:
            if self._free:
                step.slot = self._free.pop()
                self.steps[step.slot] = step
            else:
                step.slot = len(self.steps)
                self.steps.append(step)
        if len(self.steps) > len(self.arrays.steps):
            count, old = 2 * len(self.steps), self.arrays
            self.arrays = old._replace(
                steps=_grown(old.steps, count),
                conflicts=_grown(old.conflicts, count),
                found=_grown(old.found, count),
            )
        self.arrays.steps['first_leg'][slots_of(steps)] = -1
        robot, rows = self.number(steps[0].robot), []
        for step, shape in zip(steps, self._shapes(steps), strict=True):
            ends = max(step.ends, step.starts + step.seconds)
            times = step.seconds, step.turn_s, step.stay_s or 0.0, step.not_before, step.starts
            rows.append(
                (*shape, robot, step.is_held, is_towed, *times, ends, math.inf, -1, -1, 0, 0, 0, 0)
            )
        self.arrays.steps[slots_of(steps)] = rows
        self._work.add(STEP_US * len(steps))

    def reshape(self, step: Step) -> None:
        """Store a step's new start, and find its conflicts again."""
        (shape,) = self._shapes([step])
        row = self.arrays.steps[step.slot]
        row['a'], row['first_leg'], row['sweeps'], row['rests'] = step.a, *shape[4:7]
        row['seconds'], row['turn_s'] = step.seconds, step.turn_s
        self.link([step])

    def link(self, steps: Sequence[Step]) -> None:
        slots = slots_of(steps)
        while not self.run(order.link, slots):
            old = self.arrays.conflicts
            self.arrays = self.arrays._replace(conflicts=np.hstack((old, old)))

    def unlink(self, steps: Sequence[Step]) -> None:
        self.run(order.unlink, slots_of(steps))

    def release(self, steps: Sequence[Step]) -> None:
        """Free the slots of steps that are not linked."""
        self._free += (step.slot for step in steps)

    def run(self, kernel: Callable[..., T], *arguments: Any) -> T:
        """Call a kernel on the arrays, until no wall is found that it has not known of."""
        while True:
            result = kernel(self.arrays, *arguments)
            if self.settle():
                return result

    def settle(self) -> bool:
        """Count the work of the last kernel, and answer its questions about walls. Returns
        whether its result stands."""
        _, count, units = self._state.item()
        self._work.seconds += units * self._work.unit_s + 1e-6 * (CALL_US + QUESTION_US * count)
        self._state['work'] = 0
        if not count:
            return True
        walls, slack_m, stands = self._graph.walls, self._slack_m, count < MOST_QUESTIONS
        for a, b, room_m, c, d, other_m, at in self.arrays.questions[:count].tolist():
            if walls.separate((a, b), room_m + slack_m, (c, d), other_m + slack_m):
                self.arrays.walls[at] += 1
                stands = False
        self._state['questions'], self._answers = 0, self._answers + count
        if self._answers > WALL_ANSWERS * (0.4 if stands else 0.9):
            self.set_slack(slack_m)
        return bool(stands)

    def _shapes(self, steps: Sequence[Step]) -> list[tuple[object, ...]]:
        legs: list[Segment] = []
        shapes = [shape_of(step, legs, self._legs) for step in steps]
        if self._legs + len(legs) > len(self.arrays.legs):
            self._compact_legs(len(legs))
            return self._shapes(steps)
        if legs:
            self.arrays.legs[self._legs : self._legs + len(legs)] = legs
            self._legs += len(legs)
            self._work.add(100.0 * len(steps))
        return shapes

    def _compact_legs(self, more: int) -> None:
        """Keep only the legs of steps that have a slot, with room for as many again."""
        firsts, old = self.arrays.steps['first_leg'], self.arrays.legs
        firsts[self._free] = -1
        ends, kept, self._legs = np.flatnonzero(np.isnan(old[:, 0])), [], 0
        for slot in np.flatnonzero(firsts[: len(self.steps)] >= 0):
            kept.append(old[firsts[slot] : ends[ends.searchsorted(firsts[slot])] + 1])
            firsts[slot], self._legs = self._legs, self._legs + len(kept[-1])
        spare = np.zeros((self._legs + 2 * more + 256, 2), np.complex128)
        self.arrays = self.arrays._replace(legs=np.concatenate((*kept, spare)))


def slots_of(steps: Sequence[Step]) -> Indices:
    return np.array([step.slot for step in steps], dtype=np.int32)


def _grown(array: NDArray[Any], rows: int) -> NDArray[Any]:
    grown = np.zeros((rows, *array.shape[1:]), array.dtype)
    grown[: len(array)] = array
    return grown
