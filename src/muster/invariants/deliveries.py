# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I17: done means done, judged by where a simulator's loads have truly lain."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

import msgspec

from muster.core.ledger.task import Task
from muster.core.loads import LIES_AT_M, delivered_by, is_needless_drop, named_load
from muster.core.missions import CLEANUP_OF, REVIVES, as_asked
from muster.core.types import Pose2D, RobotId, Step, TaskId, TaskState, separation
from muster.invariants.verdict import Offence, Verdict

LATE_S = 1.0
"""[s] by which the times of the frames and of the ledger may differ."""
STILL_M = 0.2


class LoadState(msgspec.Struct, frozen=True):
    """Where a load truly is."""

    pose: Pose2D
    carriers: tuple[RobotId, ...] = ()
    half_m: float = 0.0
    """From the middle of a load for two robots to its ends."""

    def is_at(self, spot: Pose2D, error_m: float = 0.0) -> bool:
        return separation(self.pose, spot) <= LIES_AT_M + self.half_m + error_m


class LoadFrame(msgspec.Struct, frozen=True):
    """All loads on the site at one simulated time [s], by name."""

    time_s: float
    loads: dict[str, LoadState]


@dataclass(eq=False)
class _Rest:
    """A time for which a load lay on one spot."""

    name: str
    load: LoadState
    since: float
    until: float = math.inf


def ordered_load(step: Step) -> str:
    """Return the load that a step names; empty if it names none, or takes it from a result."""
    return '' if (name := named_load(step.parameters)).startswith('$') else name


def own_loads(
    name: str, source: Pose2D | None, came: Iterable[tuple[str, LoadState]], error_m: float = 0.0
) -> set[str]:
    """Return the loads of which a delivery must bring one. Simulations and records share this.

    `name` is that of the order, if robots can recognise it. `came` says where loads have lain.
    """
    near = (one for one, load in came if source is None or load.is_at(source, error_m))
    return {name} if name else set(near)


class DeliveryLog:
    """Collects the frames of a run, and judges its tasks by them."""

    def __init__(self) -> None:
        self._rests: list[_Rest] = []
        self._open: dict[str, _Rest] = {}
        self._carried: dict[str, LoadState] = {}

    def add(self, frame: LoadFrame) -> None:
        """Take the next frame."""
        lying = {name: one for name, one in frame.loads.items() if not one.carriers}
        for name in sorted(self._carried.keys() - (frame.loads.keys() - lying.keys())):
            # A person may have taken it from the hands.
            self._rests.append(_Rest(name, self._carried[name], frame.time_s, frame.time_s))
        self._carried = {name: one for name, one in frame.loads.items() if one.carriers}
        for name, rest in list(self._open.items()):
            if name not in lying or separation(lying[name].pose, rest.load.pose) > STILL_M:
                self._open.pop(name).until = frame.time_s
        for name in sorted(lying.keys() - self._open.keys()):
            self._open[name] = _Rest(name, lying[name], frame.time_s)
            self._rests.append(self._open[name])

    def judge(
        self, tasks: Iterable[Task], places: Mapping[str, Pose2D], knows_names: bool = True
    ) -> Verdict:
        """Check the tasks that are done. A named load must have lain at its goal. Any other
        delivery needs an arrival from its source that no other delivery has used."""
        offences, checked, used = [], 0, set[_Rest]()
        tasks, began_at = sorted(tasks, key=lambda one: one.submitted_at), dict[TaskId, float]()
        for task in tasks:  # The work of a revived task has begun with the one that it revives.
            began_at[task.id] = began_at.get(task.spec.labels.get(REVIVES, ''), task.submitted_at)
        done = (task for task in tasks if task.state is TaskState.DONE)
        for task in sorted(done, key=lambda one: one.ended_at):
            start, end = began_at[task.id] - LATE_S, task.ended_at + LATE_S
            rests = [one for one in self._rests if one.until >= start and one.since <= end]
            if not any(step.is_handed_over for step in task.spec.steps):
                rests = [one for one in rests if not one.load.carriers]
            for name, source, goal in _deliveries(task, places):
                checked += 1
                name = name if knows_names else ''
                if not _claim(rests, name, source, goal, used):
                    what, where = name or 'its load', f'({goal.x:.1f}, {goal.y:.1f})'
                    offences.append(Offence(f'{task.id} is done, but {what} never lay at {where}'))
        return Verdict(
            invariant='I17',
            promise='done means done',
            checked=checked,
            evidence=f'{checked} deliveries compared with the true positions of their loads',
            offences=tuple(offences),
        )


def _claim(
    rests: list[_Rest], name: str, source: Pose2D | None, goal: Pose2D, used: set[_Rest]
) -> bool:
    """Find a delivery's load at its goal. Each arrival serves one delivery without a name."""
    came: list[tuple[str, LoadState]] = []
    for rest in rests:
        own = (rest.name, rest.load)
        if rest.load.is_at(goal):
            origins = [own] if source == goal else came
            if rest.name in own_loads(name, source, origins) and (name or rest not in used):
                used.update(() if name else (rest,))
                return True
            came = [one for one in came if one[0] != rest.name]
        came.append(own)
    return False


def _deliveries(
    task: Task, places: Mapping[str, Pose2D]
) -> Iterator[tuple[str, Pose2D | None, Pose2D]]:
    """Yield the load's name, the source and the goal of each delivery whose goal is known."""
    spec = task.spec
    steps = spec.steps or (Step(kind=spec.kind, stops=spec.stops, parameters=spec.parameters),)
    poses = [[places.get(x.place) if x.place else x.pose for x in one.stops] for one in steps]
    for index, stops in enumerate(poses):
        if not stops or (goal := stops[-1]) is None:
            continue
        asked = [as_asked(one) if one.is_handed_over else one for one in steps]
        for pick in delivered_by(asked if is_needless_drop(steps, index) else steps, index):
            source = None if CLEANUP_OF in spec.labels else next(iter(poses[pick]), None)
            yield ordered_load(steps[pick]), source, goal
