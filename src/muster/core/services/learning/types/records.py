# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One task as the model sees it: its legs, its load and its work, at the stated values."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import msgspec

from muster.core.formats import MODEL_STORE
from muster.core.services.learning.types import model
from muster.core.services.learning.types.model import Values, key
from muster.core.types import Pose2D, TaskSpec

AREA_M = 10.0
"""[m] side of the squares into which a site is divided."""
LOAD_KG, MAX_LOAD = 10.0, 3.0
"""The unit of load, and the most units that are told apart."""
BASE_S = 1.0
"""[s] added to work before its factor applies, so that work stated as 0 can be learned. The factor
thus also covers what every task of a skill costs: starting, stopping and settling."""
SIDESTEP_M = 0.5
"""[m] up to which a robot does not turn towards its goal."""


class Term(NamedTuple):
    amount: float
    exponents: dict[str, float]
    """Of the factors, by key."""
    rate: str = ''
    """Key of a value that multiplies it as it is: never negative, and 0 until it is learned."""

    def value(self, values: Values) -> float:
        logarithm = sum(values.get(name, 0.0) * x for name, x in self.exponents.items())
        rate = values.get(self.rate, 0.0) if self.rate else 1.0
        return self.amount * rate * math.exp(logarithm)


class Sample(NamedTuple):
    terms: Sequence[Term]
    measured: float
    """More than 0, as is the sum of the terms."""


def area_of(pose: Pose2D) -> str:
    """The key of the square that a pose is in, named by its corner."""
    x, y = (AREA_M * (value // AREA_M) for value in (pose.x, pose.y))
    return key('', model.AREA, f'{x + 0.0:g},{y + 0.0:g}@{pose.level}'.removesuffix('@'))


def turns(start: Pose2D, goal: Pose2D) -> tuple[float, float]:
    """[rad] to face the goal, and there to take its heading."""
    if math.hypot(goal.x - start.x, goal.y - start.y) <= SIDESTEP_M:
        return 0.0, 0.0
    bearing = math.atan2(goal.y - start.y, goal.x - start.x)
    out, into = (abs(math.remainder(one.yaw - bearing, math.tau)) for one in (start, goal))
    return out, into


def load_of(spec: TaskSpec) -> float:
    """What a task carries between its stops, in units of load."""
    return min(spec.quantities.get('payload_kg', 0.0) / LOAD_KG, MAX_LOAD)


@dataclass(frozen=True)
class Job:
    """What is known of a task before it begins."""

    skill: str
    poses: tuple[Pose2D, ...]
    """The start, then the stops."""
    legs_s: tuple[float, ...]
    """[s] stated for the walk between each two of them."""
    work_s: float = 0.0
    is_given: bool = False
    """The task itself states `work_s`."""
    load: float = 0.0
    walking_w: float = 0.0
    working_w: float = 0.0
    speed: float = 1.0
    """[m/s] that `legs_s` assume."""

    @property
    def is_sound(self) -> bool:
        """Its numbers can be computed with. Those from a damaged file may not."""
        amounts = (*self.legs_s, self.work_s, self.load, self.walking_w, self.working_w)
        return (
            len(self.poses) == len(self.legs_s) + 1
            and all(0 <= one < 1e9 for one in amounts)
            and self.load <= MAX_LOAD
            and self.speed >= 1e-3
            and all(math.isfinite(one.x + one.y + one.yaw) for one in self.poses)
        )

    def terms(self, kind: str) -> list[Term]:
        """[s] of walking and turning, each leg half in the area of either end; last, of work."""
        terms = []
        for leg, seconds in enumerate(self.legs_s):
            walking = {key(kind, model.WALK): 1.0, key(kind, model.LOAD): self.load * (leg > 0)}
            ends = self.poses[leg : leg + 2]
            for pose, turn, rate in zip(ends, turns(*ends), model.TURNS, strict=True):
                factors = {**walking, area_of(pose): 1.0}
                terms.append(Term(seconds / 2, factors))
                terms.append(Term(turn / self.speed, factors, key(kind, rate)))
        work = key(kind, model.GIVEN if self.is_given else model.SKILL, self.skill)
        return [*terms, Term(self.work_s + BASE_S, {work: 1.0})]

    def seconds(self, kind: str, values: Values) -> float:
        """[s] that a robot of a kind takes by a model."""
        return max(sum(term.value(values) for term in self.terms(kind)) - BASE_S, 0.0)


@dataclass(frozen=True)
class Record:
    """A finished task. It never leaves its robot."""

    job: Job
    seconds: float
    joules: float = 0.0
    """0 if the battery's gauge could not tell."""

    def error(self, kind: str, values: Values) -> float:
        """Relative error of a model's duration."""
        return abs(self.job.seconds(kind, values) - self.seconds) / self.seconds

    def time_sample(self, kind: str) -> Sample:
        return Sample(self.job.terms(kind), self.seconds + BASE_S)

    def energy_sample(self, kind: str, time: Sample, values: Values) -> Sample | None:
        """`time` is its `time_sample`, which the model divides between walking and work."""
        if not self.joules > 0:
            return None
        *walking, working = (term.value(values) for term in time.terms)
        walk_s, work_s = sum(walking), max(working - BASE_S, 0.0)
        walk_j, work_j = walk_s * self.job.walking_w, work_s * self.job.working_w
        if walk_j + work_j <= 0:
            return None
        scale = self.seconds / (walk_s + work_s)
        terms = (
            Term(scale * walk_j, {key(kind, model.WALK_POWER): 1.0}),
            Term(scale * work_j, {key(kind, model.SKILL_POWER, self.job.skill): 1.0}),
        )
        return Sample(terms, self.joules)


class Memory(msgspec.Struct, frozen=True):
    """What a robot keeps on its own disk, to have its correction again after a restart."""

    kind: str
    resets: int
    records: tuple[Record, ...]
    format_version: int = MODEL_STORE.version

    @property
    def is_sound(self) -> bool:
        """A robot can have written it."""
        return self.resets >= 0 and all(
            one.job.is_sound and one.seconds > 0 for one in self.records
        )
