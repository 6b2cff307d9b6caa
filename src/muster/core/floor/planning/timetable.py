# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All robots' planned steps, and the order in which conflicting steps are taken.

This is an action dependency graph (Hönig et al. 2019). Times are estimates, and serve only to
order steps: of two that conflict, the one with the earlier start goes first, however late its
robot is. Since every dependency points to an earlier time, there is no cycle. Each plan ends at a
spot where its robot can stay for ever.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field

import numpy as np

from muster.core.floor.geometry import Floats
from muster.core.floor.graph import FloorGraph
from muster.core.floor.kernels import order, shapes
from muster.core.floor.kernels.arrays import Indices
from muster.core.floor.planning.step_store import StepStore, slots_of
from muster.core.floor.steps import Step, Way
from muster.core.floor.work import Work
from muster.core.types import RobotId

TIMES = ('starts', 'ends', 'leaves')


@dataclass
class Trial:
    """Changes of plans that are undone unless `is_kept` is set."""

    is_kept: bool = False
    replaced: dict[RobotId, list[Step]] = field(default_factory=dict)
    """The steps that each robot had after those that it holds."""


class Timetable:
    """Kept by the traffic controller. Only its methods may change a step that is in a plan."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self.plans: dict[RobotId, list[Step]] = {}
        """The steps that a robot holds come first."""
        self.versions: dict[RobotId, int] = {}
        """Grows with each change of a robot's plan."""
        self.apart_m, self.spacing_m = graph.config.apart_m, graph.config.spacing_m
        """As in `FloorConfig`, with the slack for uncertain positions."""
        self.blocks: dict[RobotId, list[Step]] = {}
        """Floor outside their plans on which robots may stay."""
        self.towed: set[RobotId] = set()
        """The followers of pairs. Their steps conflict with none, as their leaders' cover them.
        Replace a robot's plan whenever it enters or leaves this set."""
        self.store = StepStore(graph, work)
        self._graph, self._work = graph, work
        self._held: dict[RobotId, int] = {}
        self._trial: Trial | None = None

    # Changes

    def set_slack(self, metres: float) -> None:
        """Keep all steps so much further apart. Only held steps may be left in the plans."""
        config = self._graph.config
        self.apart_m, self.spacing_m = config.apart_m + metres, config.spacing_m + metres
        self.store.set_slack(metres)
        self.store.link([*itertools.chain(*self.plans.values(), *self.blocks.values())])

    def block(self, robot: RobotId, steps: list[Step]) -> None:
        """Replace a robot's entry in `blocks`."""
        self._remove(self.blocks.pop(robot, ()))
        if steps:
            self.blocks[robot] = steps
            self.store.add(steps)
            self.store.arrays.steps['ends'][slots_of(steps)] = math.inf
            self.store.link(steps)

    def replace(self, robot: RobotId, kept: int, steps: Sequence[Step] = ()) -> None:
        """Keep the first steps of a plan, and go on with others."""
        plan = self.plans.setdefault(robot, [])
        if self._trial is not None and robot not in self._trial.replaced:
            self._trial.replaced[robot] = plan[kept:]
            self.store.unlink(plan[kept:])
        elif kept == len(plan) > 0 and not steps:
            return
        else:
            self._remove(plan[kept:])
        if steps:
            self.store.add(steps, robot in self.towed)
        self._go_on(robot, kept, steps)

    @contextmanager
    def trial(self) -> Iterator[Trial]:
        """Try other times, and other steps after those that robots hold."""
        rows = self.store.arrays.steps[: len(self.store.steps)]
        times = [rows[name].copy() for name in TIMES]
        self._trial = trial = Trial()
        self._work.add(10.0 + 0.03 * len(rows))
        try:
            yield trial
        finally:
            self._trial = None
            for robot, steps in trial.replaced.items():
                if trial.is_kept:
                    self.store.release(steps)
                else:
                    self._remove(self.plans[robot][self.held(robot) :])
                    self._go_on(robot, self.held(robot), steps)
            for name, values in () if trial.is_kept else zip(TIMES, times, strict=True):
                self.store.arrays.steps[name][: len(values)] = values

    def advance(self, robot: RobotId, passed: int, at: complex, held: int) -> None:
        """A robot has finished some steps, has come to a point of the next, and holds so many."""
        plan, before = self.plans[robot], self._held[robot] - passed
        if passed:
            self._remove(plan[:passed])
            del plan[:passed]
            self._note_ends(robot)
        step = plan[0]
        if step.a != at:
            share = min(1.0, abs(step.b - at) / max(abs(step.b - step.a), 1e-9))
            step.seconds, step.turn_s = share * step.seconds, share * step.turn_s
            step.a, step.train = at, step.train and step.train.to(at)
            if at == step.b or step.train:
                self.store.reshape(step)
            else:
                row = self.store.arrays.steps[step.slot]
                row['a'], row['seconds'], row['turn_s'] = at, step.seconds, step.turn_s
        self._held[robot] = held
        for step in plan[max(0, min(before, held)) : max(before, held)]:
            step.is_held = self.store.arrays.steps['is_held'][step.slot] = held > before

    def split(self, step: Step, at: complex) -> None:
        """Divide a step in two. Both keep its place in the order of steps."""
        plan, share = self.plans[step.robot], abs(at - step.a) / abs(step.b - step.a)
        first = Step(step.robot, step.a, at, share * step.seconds, self.starts(step))
        first.turn_s, first.arc, first.clear_m = step.turn_s, step.arc, step.clear_m
        first.room_m, first.train = step.room_m, step.train
        step.train = step.train and step.train.to(at)
        step.a, step.seconds, step.turn_s = at, step.seconds - first.seconds, 0.0
        self._insert(plan.index(step), first, first.starts)
        self.store.reshape(step)

    def stand(self, robot: RobotId) -> None:
        """Put a step of no length before a plan, for a robot that has returned its first step."""
        step = self.plans[robot][0]
        first = Step(robot, step.a, step.a, room_m=step.room_m, is_held=True, train=step.train)
        first.clear_m = step.clear_m
        self._insert(0, first, self.ends(step))
        self._held[robot] += 1

    def set_stay(self, step: Step, stay_s: float | None) -> None:
        step.stay_s, self.store.arrays.steps['stay_s'][step.slot] = stay_s, stay_s or 0.0
        self.versions[step.robot] += 1

    def retime(self, now: float, late: Mapping[RobotId, float]) -> None:
        """Estimate the times again from the present, keeping the order of conflicting steps.

        Parameters
        ----------
        late : [s] that some robots will stand at the end of what they hold.
        """
        numbers = [self.store.number(robot) for robot in late]
        late_s = self.store.arrays.plans['late_s']
        late_s[:] = 0.0
        late_s[numbers] = list(late.values())
        now = float(now)  # For an integer, the kernel would be compiled again.
        self.store.run(order.retime, now, np.empty(len(late_s)), np.empty(len(late_s), np.int32))

    # Questions

    def held(self, robot: RobotId) -> int:
        """How many steps a robot holds."""
        return self._held[robot]

    def starts(self, step: Step) -> float:
        """The present estimate for a step of a plan."""
        return float(self.store.arrays.steps['starts'][step.slot])

    def ends(self, step: Step) -> float:
        """The present estimate for a step of a plan."""
        return float(self.store.arrays.steps['ends'][step.slot])

    def all_ends(self, slots: Indices) -> Floats:
        """The same for many steps."""
        return np.asarray(self.store.arrays.steps['ends'][slots])

    def conflicts(self, step: Step) -> list[Step]:
        """The steps of other robots that a step of a plan could touch."""
        arrays = self.store.arrays
        return self._steps(arrays.conflicts[step.slot, : arrays.steps['conflicts'][step.slot]])

    def ahead_of(self, step: Step, or_later: bool = False) -> list[Step]:
        """The steps that go before a step and are not held yet. If there are none, `or_later`
        asks for those of the next step of its plan that has some."""
        count = order.ahead(self.store.arrays, step.slot, or_later)
        return self._steps(self.store.arrays.found[:count]) if count else []

    def delays(self, last: Step) -> dict[RobotId, float]:
        """[s] for which a robot is expected to wait for each other one, up to one of its steps."""
        robots = self.store.robots
        waits_s = np.zeros(len(robots))
        self.store.run(order.delays, self.store.number(last.robot), last.slot, waits_s)
        return {robots[number]: float(waits_s[number]) for number in np.flatnonzero(waits_s)}

    def stranded(self) -> list[RobotId]:
        """The robots whose plans lead through the spot at which another plan now ends."""
        store, found = self.store, []
        if store.run(order.mark_stranded):
            found = [store.robots[n] for n in np.flatnonzero(store.arrays.plans['is_marked'])]
        for step in itertools.chain(*self.blocks.values()):
            found += (other.robot for other in self.conflicts(step) if not other.is_held)
        return found

    def first_met(self, robot: RobotId, way: Way, ignored: Iterable[RobotId]) -> RobotId:
        """The first other robot with a step that a way touches; empty if there is none."""
        store = self.store
        own, *numbers = map(store.number, (robot, *ignored))
        is_marked = store.arrays.plans['is_marked']
        is_marked[:] = False
        is_marked[numbers] = True
        number = store.run(order.first_met, way.shapes, own)
        return store.robots[number] if number >= 0 else ''

    def meetings(
        self,
        way: Way,
        steps: Sequence[Step],
        at_ends: bool = False,
        more_m: float = 0.0,
        escapable: int = 0,
    ) -> tuple[Indices, Indices]:
        """For each of some steps of plans, the last step of a way that touches it; and for each
        step of the way, the first of them that it touches. -1 stands for none.

        Parameters
        ----------
        at_ends : only a body that stays at the end of each step counts.
        escapable : so many of the first steps do not count where the way leads away from them.
        """
        found = np.empty(len(steps), np.int32), np.empty(len(way.shapes), np.int32)
        self.store.run(shapes.meetings, *way, slots_of(steps), at_ends, more_m, escapable, *found)
        self._work.add(10.0 + 0.3 * len(steps))
        return found

    def touched(
        self,
        way: Sequence[Step],
        steps: Sequence[Step],
        at_ends: bool = False,
        more_m: float = 0.0,
    ) -> list[Step]:
        """Those of some steps of plans that other steps touch."""
        if not (way and steps):
            return []
        last_steps, _ = self.meetings(Way.of(way), steps, at_ends, more_m)
        return [steps[index] for index in np.flatnonzero(last_steps >= 0).tolist()]

    # Rows

    def _steps(self, slots: Indices) -> list[Step]:
        return list(map(self.store.steps.__getitem__, slots.tolist()))

    def _remove(self, steps: Sequence[Step]) -> None:
        if steps:
            self.store.unlink(steps)
            self.store.release(steps)

    def _go_on(self, robot: RobotId, kept: int, steps: Collection[Step]) -> None:
        """Let steps that have slots follow the first ones of a plan."""
        plan, rows = self.plans[robot], self.store.arrays.steps
        plan[kept:] = steps
        held = sum(1 for _ in itertools.takewhile(lambda step: step.is_held, plan))
        self._held[robot] = held
        if plan:
            slots = slots_of(plan[max(0, kept - 1) :])
            before, after = slots[:-1], slots[1:]
            rows['next'][before] = after
            rows['leaves'][before] = np.maximum(rows['starts'][after], rows['ends'][before])
            rows['next'][slots[-1]], rows['leaves'][slots[-1]] = -1, math.inf
            self._work.add(25.0)
        if steps:
            self.store.link(plan[kept:])
        self._note_ends(robot)
        if not plan:
            del self.plans[robot], self._held[robot]

    def _insert(self, index: int, step: Step, leaves: float) -> None:
        plan = self.plans[step.robot]
        self.store.add([step], step.robot in self.towed)
        rows = self.store.arrays.steps
        rows['next'][step.slot], rows['leaves'][step.slot] = plan[index].slot, leaves
        if index:
            rows['next'][plan[index - 1].slot] = step.slot
        plan.insert(index, step)
        self.store.link([step])
        self._note_ends(step.robot)

    def _note_ends(self, robot: RobotId) -> None:
        plan, number = self.plans[robot], self.store.number(robot)
        row = self.store.arrays.plans[number]
        row['first'], row['last'] = (plan[0].slot, plan[-1].slot) if plan else (-1, -1)
        self.versions[robot] = self.versions.get(robot, 0) + 1
