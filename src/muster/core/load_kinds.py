# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which speed limit a load has, and on which legs of a task a robot carries it.

A load is of a kind if its name matches one of the kind's patterns, or if its task names the kind.
The lowest limit of all loads in the hands holds until the hands are empty.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

import msgspec

from muster.core.loads import (
    CARRY,
    CARRY_TOGETHER,
    DROP,
    HANDLING,
    PICK,
    TO_ROBOT,
    named_load,
    open_picks,
    takes_from_hands,
)
from muster.core.stations import steps_of
from muster.core.types import TaskSpec

TOP_OVER_MEAN = 0.6 / 0.55
"""The top speed of a walk, divided by its mean speed with turns and stops."""


class LoadKind(msgspec.Struct, frozen=True):
    """An entry of the team file's `load_kinds`."""

    max_speed: float
    """[m/s]"""
    loads: tuple[str, ...] = ()
    """Patterns for the names of its loads."""


LoadKinds = Mapping[str, LoadKind]


def speed_with(kinds: LoadKinds, names: Iterable[str], stated: str = '') -> float:
    """[m/s] allowed with loads of these names, whose task has stated a kind; inf if any."""
    names = [*filter(None, names)]
    limits = (
        kind.max_speed
        for key, kind in kinds.items()
        if key == stated or any(fnmatchcase(name, one) for name in names for one in kind.loads)
    )
    return min(limits, default=math.inf)


def speeds_after_steps(kinds: LoadKinds, spec: TaskSpec) -> Iterator[tuple[float, float]]:
    """Yield for each step the limit [m/s] between its stops, and the limit when it has ended."""
    steps, held = steps_of(spec), math.inf
    is_custom = not any(one.kind in HANDLING or one.transfer for one in steps)
    for index, step in enumerate(steps):
        own = min(held, speed_with(kinds, [named_load(step.parameters)], spec.load_kind))
        within = own if is_custom or step.kind in (CARRY, CARRY_TOGETHER) else held
        if is_custom or step.kind == PICK or step.transfer == TO_ROBOT:
            held = own  # A user's skill may take the load up at any stop.
        elif takes_from_hands(step) or (step.kind == DROP and not open_picks(steps, index + 1)):
            held = math.inf
        yield within, held


def leg_speeds(kinds: LoadKinds, spec: TaskSpec) -> tuple[float, ...]:
    """[m/s] allowed from each of a task's stops to the next; empty if no load limits it."""
    found, before = list[float](), math.inf
    pairs = zip(steps_of(spec), speeds_after_steps(kinds, spec), strict=True) if kinds else ()
    for index, (step, (within, after)) in enumerate(pairs):
        if index >= spec.first_step:
            found += (within if number else before for number in range(len(step.stops)))
        before = after
    return tuple(found[1:]) if any(map(math.isfinite, found[1:])) else ()
