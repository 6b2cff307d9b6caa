# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules about a mission's steps that the ledger, the planner and the robots share."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from muster.core.loads import DROP as DROP
from muster.core.loads import PICK as PICK
from muster.core.loads import open_pick as open_pick
from muster.core.types import MEET, Progress, Step, TaskSpec

GO_TO, CHARGE = 'go_to', 'charge'
"""Kinds of tasks that bodies have to know to walk by themselves, and to use docks."""
CLEANUP_OF = 'cleanup_of'
"""The label of a clean-up task that names its mission."""


def restart_point(steps: Sequence[Step], index: int) -> int:
    """The step at which a new attempt begins if the last one ended during `steps[index]`.

    That is the step itself, unless it names another. But a new robot holds no parcel and stands
    elsewhere, so it goes back to the `pick` of a parcel that was not dropped yet, and from a step
    without stops to the one before.
    """
    if steps[index].restart_from:
        return min(steps[index].restart_from - 1, index)
    if (picked := open_pick(steps, index)) is not None:
        return restart_point(steps, picked)
    return index if steps[index].stops or not index else restart_point(steps, index - 1)


def from_step(spec: TaskSpec, first: int) -> TaskSpec:
    """A mission as it is planned from one step on; any other task as it is."""
    if not spec.steps:
        return spec
    stops = tuple(stop for step in spec.steps[first:] for stop in step.stops)
    return msgspec.structs.replace(spec, first_step=first, stops=stops)


def step_spec(mission: TaskSpec, step: Step, index: int) -> TaskSpec:
    """One step as a task for the body."""
    return TaskSpec(
        kind=step.kind,
        stops=step.stops,
        parameters=step.parameters,
        duration_s=step.duration_s,
        priority=mission.priority,
        requester=mission.requester,
        first_step=index,
    )


def is_later(progress: Progress, known: Progress | None) -> bool:
    """Attempt numbers grow over all squads, so any two reports of progress have an order."""
    return known is None or (progress.attempt, progress.step) > (known.attempt, known.step)


def is_same_step(progress: Progress, known: Progress | None) -> bool:
    """Both are of one step in one attempt."""
    return known is not None and (progress.attempt, progress.step) == (known.attempt, known.step)


def step_in_words(steps: Sequence[Step], index: int) -> str:
    """As in `step 2 of 4 (pick)`."""
    return f'step {index + 1} of {len(steps)} ({steps[index].kind})'


def timeout_in_words(step: Step) -> str:
    """Why a mission fails that has waited at a step for too long."""
    what = 'its partner did not come' if step.kind == MEET else 'not confirmed'
    return f'{what} within {step.timeout_s:g} s'


def needs_hands(spec: TaskSpec) -> bool:
    """Whether a task is a loader's or an unloader's mission, which no vehicle can do."""
    kinds = {step.kind for step in spec.steps}
    return MEET in kinds and PICK in kinds
