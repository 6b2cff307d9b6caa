# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A round is a task with `any_order`. It consists of visits, which muster may put into any order.

A visit is one stop of a plain task. In a mission it begins with a step that has a stop, and takes
in the steps that follow from that one: those without a stop, those that use earlier results, and
all until the robot's hands are empty again.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

from msgspec.structs import replace

from muster.core.conditions import find_step
from muster.core.loads import HANDLING, open_picks
from muster.core.missions import from_step
from muster.core.types import HAND_OVER, Step, Stop, TaskSpec


def _step_ranges(steps: Sequence[Step]) -> list[range]:
    """Return the steps of each visit. Those before the first visit stay in front."""
    starts = [
        n
        for n, one in enumerate(steps)
        if one.stops and not (one.when or one.inputs or open_picks(steps, n))
    ]
    return [range(*ends) for ends in pairwise((*starts, len(steps)))]


def stops_of_visits(spec: TaskSpec) -> list[list[Stop]]:
    """Return the stops of each visit, in their present order."""
    if not spec.steps:
        return [[stop] for stop in spec.stops]
    return [[x for n in one for x in spec.steps[n].stops] for one in _step_ranges(spec.steps)]


def in_order(spec: TaskSpec, order: Sequence[int]) -> TaskSpec:
    """Return the ordinary task that makes the visits of a round in this order."""
    if not spec.steps:
        return replace(spec, stops=tuple(spec.stops[n] for n in order), any_order=False)
    visits = _step_ranges(spec.steps)
    front = spec.steps[: visits[0].start if visits else None]
    steps = (*front, *(spec.steps[n] for visit in order for n in visits[visit]))
    return from_step(replace(spec, steps=steps, any_order=False), 0)


def round_flaws(spec: TaskSpec) -> Iterator[str]:
    """Say why another order would change what a task means."""
    if spec.kind in (*HANDLING, HAND_OVER):
        yield f'any_order: the stops of {spec.kind} have a meaning by their order; leave it out'
    if spec.starts_with:
        yield 'any_order: a round cannot set out with other tasks; leave out one of the two'
    if spec.first_step or any(step.status for step in spec.steps):
        yield 'any_order: the mission has begun; amend its later steps instead'
    steps, visits = spec.steps, _step_ranges(spec.steps)
    if visits and (open_picks(steps, visits[0].start) or open_picks(steps, len(steps))):
        yield 'any_order: a load would stay in the hands; give each pick a drop'
    front = range(visits[0].start if visits else 0)
    for n, visit in ((n, one) for one in visits for n in one):
        step = steps[n]
        if step.restart_from:
            yield f'any_order: steps[{n}] has restart_from, but the numbers of steps will change'
        for name in _references(step):
            found = find_step(steps, name)
            if found is not None and (steps[found].name != name or found not in (*front, *visit)):
                yield (
                    f'any_order: steps[{n}] refers to the step {name}; refer to a step by its '
                    'name, and put the two next to each other'
                )


def _references(step: Step) -> Iterator[str]:
    yield from (str(one.step) for one in step.when)
    yield from (source.partition('.')[0] for source in step.inputs.values())
    yield from [step.into] * bool(step.into)
