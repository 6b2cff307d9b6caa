# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One step of a plan, and its form for the kernels."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import NamedTuple

import numpy as np

from muster.core.floor.carrying.train import Train
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Floats, Points, Segment
from muster.core.floor.kernels.arrays import NO_LEGS, STEP, Rows
from muster.core.types import RobotId

_UNPLANNED = (0,) * 16
_END = (complex(math.nan), complex(math.nan))


@dataclass(eq=False, slots=True)
class Step:
    """One robot's walk along one segment. Its times are those of the search that found it: the
    timetable has the present estimates."""

    robot: RobotId
    a: complex
    b: complex
    seconds: float = 0.0
    starts: float = -math.inf
    ends: float = -math.inf
    turn_s: float = 0.0
    """For the turn at its start. That takes no time of its own while the robot waits."""
    arc: int = -1
    """Its number in the graph; negative for a segment off the graph."""
    clear_m: float = 0.0
    """The least distance to anything solid, as far as that is known."""
    room_m: float = TRACK_M
    is_held: bool = False
    is_planned: bool = True
    """False for floor that a robot has got in another way: along its skill's path, or behind a
    partner."""
    stay_s: float | None = None
    """The expected stay at its end, if that is the robot's last goal."""
    not_before: float = -math.inf
    """The time until which its robot waits at its start, so that it does not wait on a lane."""
    train: Train | None = None
    """The pair that its robot leads, at its start."""
    slot: int = -1
    """Its row in the timetable."""

    @property
    def sweep(self) -> tuple[Segment, ...]:
        """Segments that cover the body during the step."""
        return ((self.a, self.b),) if self.train is None else outline(self.train, self.b).sweep


class Outline(NamedTuple):
    """The segments that cover a pair during a step, and at its end."""

    sweep: tuple[Segment, ...]
    rest: tuple[Segment, ...]
    legs: tuple[Segment, ...]
    """All of them, those at its start, and a mark for their end."""


@lru_cache(1024)
def outline(train: Train, point: complex) -> Outline:
    """The outline of a pair whose leader walks to a point."""
    sweep, rest = train.sweep(point), train.to(point).outline
    return Outline(sweep, rest, (*sweep, *rest, *train.outline, _END))


class Way(NamedTuple):
    """Steps that are in no timetable."""

    shapes: Rows
    legs: Points

    @classmethod
    def of(cls, steps: Sequence[Step]) -> Way:
        legs: list[Segment] = []
        shapes = [shape_of(step, legs, 0) + _UNPLANNED for step in steps]
        return cls(np.array(shapes, dtype=STEP), np.array(legs) if legs else NO_LEGS)

    @classmethod
    def along(cls, a: Points, b: Points, room_m: float, clear_m: Floats | float = 0.0) -> Way:
        """The steps of one robot between two rows of points."""
        shapes = np.empty(len(a), dtype=STEP)
        shapes['a'], shapes['b'], shapes['room_m'], shapes['clear_m'] = a, b, room_m, clear_m
        shapes['first_leg'], shapes['sweeps'], shapes['rests'] = -1, 1, 1
        return cls(shapes, NO_LEGS)


def shape_of(step: Step, legs: list[Segment], first: int) -> tuple[object, ...]:
    """The first fields of a `STEP`. A pair's legs are added to a list that is stored from `first`
    on."""
    if step.train is None:
        return step.a, step.b, step.room_m, step.clear_m, -1, 1, 1, 0j, 0j
    covered, first = outline(step.train, step.b), first + len(legs)
    legs += covered.legs
    return step.a, step.b, step.room_m, 0.0, first, len(covered.sweep), len(covered.rest), 0j, 0j
