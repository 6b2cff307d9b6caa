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
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import lru_cache, partial

from muster.core.floor.carrying.train import Train
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Segment, between, is_near, leads_away
from muster.core.floor.graph import TOLERANCE_M, FloorGraph
from muster.core.types import RobotId

HEADWAY_S = 0.3
"""[s] from the end of a step to the start of one that waits for it."""


@dataclass(eq=False, slots=True)
class Step:
    """One robot's walk along one segment."""

    robot: RobotId
    a: complex
    b: complex
    seconds: float = 0.0
    starts: float = -math.inf
    move: int = -1
    """Its number in the graph; negative for a segment off the graph."""
    room_m: float = TRACK_M
    is_held: bool = False
    stay_s: float | None = None
    """The expected stay at its end, if that is the robot's last goal."""
    not_before: float = -math.inf
    """The time until which its robot waits at its start, so that it does not wait on a lane."""
    ends: float = 0.0
    leaves: float = math.inf
    """When the robot leaves its end."""
    keys: Mapping[int, bool] = field(default_factory=dict)
    conflicts: dict[Step, None] = field(default_factory=dict)
    """Steps of other robots, as an ordered set."""
    train: Train | None = None
    """The pair that its robot leads, at its start."""

    @property
    def sweep(self) -> tuple[Segment, ...]:
        """Segments that cover the body during the step."""
        return ((self.a, self.b),) if self.train is None else _sweep(self.train, self.b)

    @property
    def rest(self) -> tuple[Segment, ...]:
        """The same at its end."""
        return ((self.b, self.b),) if self.train is None else _rest(self.train, self.b)


_sweep = lru_cache(1024)(Train.sweep)


@lru_cache(1024)
def _rest(train: Train, point: complex) -> tuple[Segment, ...]:
    return train.to(point).outline


class Timetable:
    """Kept by the traffic controller."""

    def __init__(self, graph: FloorGraph) -> None:
        self.plans: dict[RobotId, list[Step]] = {}
        """The steps that a robot holds come first."""
        self._graph = graph
        self.apart_m, self.spacing_m = graph.config.apart_m, graph.config.spacing_m
        """As in `FloorConfig`, with the slack for uncertain positions."""
        self._slack_m = 0.0
        self.blocks: dict[RobotId, list[Step]] = {}
        """Floor outside their plans on which robots may stay."""
        self.towed: set[RobotId] = set()
        """The followers of pairs. Their steps conflict with none, as their leaders' cover them.
        Replace a robot's plan whenever it enters or leaves this set."""
        self._users: dict[int, dict[Step, bool]] = defaultdict(dict)

    def set_slack(self, metres: float) -> None:
        """Keep all steps so much further apart. Only held steps may be left in the plans."""
        config, self._slack_m = self._graph.config, metres
        self.apart_m, self.spacing_m = config.apart_m + metres, config.spacing_m + metres
        for plan in self._all():
            for step in plan:
                self._unlink(step)
                self._link(step)

    def block(self, robot: RobotId, steps: list[Step]) -> None:
        """Replace a robot's entry in `blocks`."""
        for step in self.blocks.pop(robot, ()):
            self._unlink(step)
        for step in steps:
            step.ends = math.inf
            self._link(step)
        if steps:
            self.blocks[robot] = steps

    def _all(self) -> Iterable[list[Step]]:
        if not (self.blocks or self.towed):
            return self.plans.values()
        plans = (plan for robot, plan in self.plans.items() if robot not in self.towed)
        return (*plans, *self.blocks.values())

    def at(self, key: int) -> Mapping[Step, bool]:
        """The steps that conflict with a move or spot, each with whether its end does."""
        return self._users[key]

    def near(self, a: complex, b: complex, room_m: float = TRACK_M) -> dict[Step, bool]:
        """The same for any segment."""
        found: dict[Step, bool] = {}
        base_m = self.apart_m + room_m + TOLERANCE_M
        twice, bound = a + b, abs(b - a) + 2 * base_m
        for plan in self._all():
            for step in plan:
                c, d = step.a, step.b
                if step.train is not None:
                    body_m = step.train.span_m + 1.0 + step.room_m
                    if abs(twice - c - d) < bound + abs(d - c) + 2 * body_m:
                        self._note_pair(found, Step('', a, b, room_m=room_m), step)
                elif abs(twice - c - d) < bound + abs(d - c) + 2 * step.room_m and self.meet(
                    (a, b), room_m, (c, d), step.room_m, TOLERANCE_M
                ):
                    found[step] = is_near(a, b, d, d, base_m + step.room_m)
        return found

    def near_step(self, step: Step) -> dict[Step, bool]:
        """The same for any step, also of a pair."""
        if step.train is None:
            return self.near(step.a, step.b, step.room_m)
        found: dict[Step, bool] = {}
        reach_m = abs(step.b - step.a) + step.train.span_m + 1.0 + step.room_m + self.apart_m
        for plan in self._all():
            for other in plan:
                body_m = 0.0 if other.train is None else other.train.span_m + 1.0
                if (
                    abs(other.a - step.a)
                    < reach_m + abs(other.b - other.a) + other.room_m + body_m
                ):
                    self._note_pair(found, step, other)
        return found

    def _note_pair(self, found: dict[Step, bool], step: Step, other: Step) -> None:
        if self.touch(step, other, TOLERANCE_M):
            found[other] = self.passes_end(step, other, TOLERANCE_M)

    def meet(
        self, one: Segment, one_m: float, other: Segment, other_m: float, more_m: float = 0.0
    ) -> bool:
        """Whether bodies on two segments, each with its room [m], could come within `more_m`."""
        if not is_near(*one, *other, self.apart_m + one_m + other_m + more_m):
            return False
        slack_m = self._slack_m
        return not self._graph.walls.separate(one, one_m + slack_m, other, other_m + slack_m)

    def touch(self, step: Step, other: Step, more_m: float = 0.0) -> bool:
        """Whether bodies on two steps could touch."""
        pairs = itertools.product(step.sweep, other.sweep)
        return any(self.meet(x, step.room_m, y, other.room_m, more_m) for x, y in pairs)

    def passes_end(self, step: Step, end: Step, more_m: float = 0.0) -> bool:
        """Whether a body on a step could touch one that stays at the end of another."""
        if step.train is None and end.train is None:
            return self.meet((step.a, step.b), step.room_m, (end.b, end.b), end.room_m, more_m)
        pairs = itertools.product(step.sweep, end.rest)
        return any(self.meet(x, step.room_m, y, end.room_m, more_m) for x, y in pairs)

    def keys_of(self, step: Step, room_m: float = TRACK_M) -> Mapping[int, bool]:
        """The moves and spots on which a body with some room conflicts with a step."""
        both_m = step.room_m + (room_m - TRACK_M)
        contacts = partial(self._graph.contacts, room_m=both_m, slack_m=self._slack_m)
        if step.train is None:
            return contacts(step.a, step.b)
        keys = {key: False for leg in step.sweep for key in contacts(*leg)}
        return keys | {key: True for leg in step.rest for key in contacts(*leg)}

    def held(self, robot: RobotId) -> int:
        """How many steps a robot holds."""
        return sum(step.is_held for step in self.plans[robot])

    def replace(self, robot: RobotId, kept: int, steps: Iterable[Step] = ()) -> None:
        """Keep the first steps of a plan, and go on with others."""
        plan = self.plans.setdefault(robot, [])
        for step in plan[kept:]:
            self._unlink(step)
        del plan[kept:]
        for step in steps:
            self._link(step)
            if plan:
                plan[-1].leaves = max(step.starts, plan[-1].ends)
            plan.append(step)
        if plan:
            plan[-1].leaves = math.inf
        else:
            del self.plans[robot]

    def advance(self, robot: RobotId, passed: int, at: complex) -> None:
        """A robot has finished some steps, and has come to a point of the next."""
        plan = self.plans[robot]
        for step in plan[:passed]:
            self._unlink(step)
        del plan[:passed]
        step = plan[0]
        if step.a == at:
            return
        step.seconds *= min(1.0, abs(step.b - at) / max(abs(step.b - step.a), 1e-9))
        step.a, step.train = at, step.train and step.train.to(at)
        if at == step.b or step.train:
            self._unlink(step)
            step.move = -1
            self._link(step)

    def split(self, step: Step, at: complex) -> None:
        """Divide a step in two. Both keep its place in the order of steps."""
        plan, share = self.plans[step.robot], abs(at - step.a) / abs(step.b - step.a)
        first = Step(step.robot, step.a, at, share * step.seconds, step.starts, -1, step.room_m)
        first.leaves, first.train = step.starts, step.train
        step.train = step.train and step.train.to(at)
        self._unlink(step)
        step.a, step.move, step.seconds = at, -1, step.seconds - first.seconds
        plan.insert(plan.index(step), first)
        self._link(first)
        self._link(step)

    def stand(self, robot: RobotId) -> None:
        """Put a step of no length before a plan, for a robot that has returned its first step."""
        plan = self.plans[robot]
        first = plan[0]
        plan.insert(0, Step(robot, first.a, first.a, room_m=first.room_m, train=first.train))
        plan[0].is_held, plan[0].leaves = True, first.ends
        self._link(plan[0])

    def retime(self, now: float, late: Mapping[RobotId, float]) -> None:
        """Estimate the times again from the present, keeping the order of conflicting steps.

        Parameters
        ----------
        late : [s] that some robots will stand at the end of what they hold.
        """
        ready: dict[RobotId, float] = {}
        last: dict[RobotId, Step] = {}
        waiting: list[Step] = []
        for robot, plan in self.plans.items():
            at = now
            for step in plan:
                if step.is_held:
                    step.starts = at  # its place in the order, in case the robot returns it
                    step.ends = step.leaves = at = at + step.seconds
                    last[robot] = step
                else:
                    step.ends = -math.inf
                    waiting.append(step)
            ready[robot] = at + (last[robot].stay_s or 0.0) + late.get(robot, 0.0)
        waiting.sort(key=lambda step: step.starts)
        for step in waiting:
            starts = max(ready[step.robot], step.not_before)
            for other in step.conflicts:
                if math.inf > other.ends + HEADWAY_S > starts:
                    starts = other.ends + HEADWAY_S
            last[step.robot].leaves = step.starts = starts
            last[step.robot], step.ends = step, starts + step.seconds
            ready[step.robot] = step.ends + (step.stay_s or 0.0)
        for step in last.values():
            step.leaves = math.inf

    def times(self) -> list[tuple[Step, float, float, float]]:
        """All estimates, for `restore`."""
        return [(x, x.starts, x.ends, x.leaves) for plan in self.plans.values() for x in plan]

    def restore(self, times: Iterable[tuple[Step, float, float, float]]) -> None:
        """Go back to earlier estimates of the same steps."""
        for step, starts, ends, leaves in times:
            step.starts, step.ends, step.leaves = starts, ends, leaves

    def ahead_of(self, step: Step) -> Iterator[Step]:
        """The steps that go before a step and are not held yet."""
        return (x for x in step.conflicts if not x.is_held and x.starts < step.starts)

    def stranded(self) -> Iterator[RobotId]:
        """The robots whose plans lead through the spot at which another plan now ends."""
        for plan in self.plans.values():
            end = plan[-1]
            for step in end.conflicts:
                is_later = not step.is_held and (end.is_held or step.starts > end.starts)
                if is_later and self.passes_end(step, end):
                    yield step.robot
        for steps in self.blocks.values():
            yield from (x.robot for step in steps for x in step.conflicts if not x.is_held)

    def _link(self, step: Step) -> None:
        step.ends = max(step.ends, step.starts + step.seconds)
        if step.robot in self.towed and step.ends < math.inf:
            step.keys = {}
            return
        is_usual = step.move >= 0 and step.room_m == TRACK_M and step.train is None
        others = self.at(step.move) if is_usual else self.near_step(step)
        for other in others:
            if other.robot != step.robot and not self.is_escape(step, other):
                step.conflicts[other] = other.conflicts[step] = None
        step.keys = self.keys_of(step)
        for key, at_end in step.keys.items():
            self._users[key][step] = at_end

    def is_escape(self, step: Step, other: Step) -> bool:
        """Whether a step leads away from a held one that is too near to its start."""
        if step.is_held or not other.is_held:
            return False
        reach_m, legs = self.apart_m + step.room_m + other.room_m + TOLERANCE_M, other.sweep
        if step.train is not None:
            before_m, during_m = (
                min(between(*x, *y) for x in own for y in legs)
                for own in (step.train.outline, step.sweep)
            )
            return before_m < reach_m and during_m > before_m - TOLERANCE_M
        near = [leg for leg in legs if is_near(step.a, step.b, *leg, reach_m)]
        return bool(near) and all(
            is_near(step.a, step.a, *leg, reach_m) and leads_away(step.a, step.b, *leg)
            for leg in near
        )

    def _unlink(self, step: Step) -> None:
        for other in step.conflicts:
            del other.conflicts[step]
        step.conflicts.clear()
        for key in step.keys:
            del self._users[key][step]
