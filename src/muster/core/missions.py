# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules about a mission's steps that the ledger, the planner and the robots share.

Steps of missions have these further rules.

- Pauses and gaps in the radio do not count towards a skill's `timeout_s`. A `confirm` step that
  times out is not retried.
- Vehicles take only steps with `stops`, `parameters`, `duration_s` and `restart_from`, and a
  timeout on `confirm`.
"""

from __future__ import annotations

from collections.abc import Sequence

import msgspec
from msgspec.structs import replace

from muster.core.loads import CARRY, TRANSFERS, open_picks
from muster.core.loads import DROP as DROP
from muster.core.loads import PICK as PICK
from muster.core.types import CONFIRM, MEET, Progress, Step, StepStatus, Stop, TaskSpec

GO_TO, CHARGE = 'go_to', 'charge'
"""Kinds of tasks that bodies have to know to walk by themselves, and to use docks."""
CLEANUP_OF = 'cleanup_of'
"""The label of a clean-up task that names its mission."""
REVIVES = 'revives'
"""The label of a task that names the ended one whose work it goes on with."""
STEP_ERROR = 'step_error'
"""The value that says why a step has failed."""
RULES = (
    'name',
    'once',
    'optional',
    'retries',
    'when',
    'inputs',
    'station',
    'command',
    'task',
    'into',
    'transfer',
    'may_stay',
)
"""The fields of a step that `has_rules` looks for."""


def restart_point(steps: Sequence[Step], index: int) -> int:
    """The step at which a new attempt begins if the last one ended during `steps[index]`.

    That is the step itself, unless it names another. But a new robot holds no parcel and stands
    elsewhere, so it goes back to the `pick` of a parcel that was not dropped yet, and from a step
    without stops to the one before.
    """
    if steps[index].restart_from:
        return min(steps[index].restart_from - 1, index)
    if picks := open_picks(steps, index):
        return restart_point(steps, picks[0])
    return index if steps[index].stops or not index else restart_point(steps, index - 1)


def with_deliveries_done(steps: Sequence[Step], index: int) -> tuple[Step, ...]:
    """Mark what a takeover at `steps[index]` must not repeat, because its load was delivered."""
    if steps[index].restart_from:
        first = restart_point(steps, index)
        redone = (
            replace(x, is_handed_over=False, status='') if x.is_handed_over else x
            for x in steps[first:]
        )
        return (*steps[:first], *redone)
    held, again = open_picks(steps, index), range(restart_point(steps, index), index)
    moves = [n for n in again if steps[n].kind in (PICK, DROP, CARRY) and n not in held]
    made = (n for n in moves if steps[n].status in ('', StepStatus.DONE))
    last = max((n for n in made if not open_picks(steps, n + 1)), default=-1)
    needs_robot = held or steps[index].transfer in TRANSFERS
    if (steps[index].command or steps[index].task) and not needs_robot:
        last = index  # The ledger performs it, so nobody need stand where the last robot waited.
    done = {*moves, *range(again.start, last)}
    return tuple(
        replace(one, status=one.status or StepStatus.DONE)
        if n in done or one.is_handed_over
        else one
        for n, one in enumerate(steps)
    )


def replayed_step(steps: Sequence[Step], index: int) -> Step:
    """Return what a robot does at a step that has ended: nothing, or a walk to its last stop if
    the next work is done on the spot."""
    step = steps[index]
    for later in steps[index + 1 :] if step.stops and step.status == StepStatus.DONE else ():
        if later.stops and later.status != StepStatus.SKIPPED:
            break
        needs_robot = later.is_skill or later.kind == CONFIRM or later.transfer in TRANSFERS
        if later.status not in StepStatus.FINAL and needs_robot:
            return Step(kind=GO_TO, stops=step.stops[-1:])
    return Step(kind=step.kind, status=step.status)


def first_open_step(steps: Sequence[Step], first: int) -> int:
    """Return the first step from `first` on at which a robot has something to do, or the last."""
    while first < len(steps) - 1 and replayed_step(steps, first).status in StepStatus.FINAL:
        first += 1
    return first


def has_rules(spec: TaskSpec) -> bool:
    """Whether the team's ledger must decide what a robot does at the steps of a task."""
    return any(
        step.status or (step.timeout_s and step.is_skill) or any(getattr(step, x) for x in RULES)
        for step in (*spec.steps, *spec.on_cancel, *spec.on_failure)
    )


def as_asked(step: Step) -> Step:
    """Return a step without what the ledger has added to it."""
    return replace(step, status='', is_handed_over=False, stops=asked_stops(step.stops))


def asked_stops(stops: Sequence[Stop]) -> tuple[Stop, ...]:
    """Return stops that name their groups in place of the stations that were chosen."""
    return tuple(Stop(place=one.group) if one.group else one for one in stops)


def common_steps(old: Sequence[Step], new: Sequence[Step]) -> int:
    """Return the number of leading steps that an amendment leaves as they are."""
    pairs = list(zip(old, new, strict=False))
    return next((n for n, (a, b) in enumerate(pairs) if as_asked(a) != as_asked(b)), len(pairs))


def with_kept_steps(old: TaskSpec, new: TaskSpec) -> TaskSpec:
    """Return an amended mission whose unchanged leading steps keep their statuses and stations."""
    same = common_steps(old.steps, new.steps)
    return replace(new, steps=(*old.steps[:same], *new.steps[same:]))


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
        retries=mission.retries,
        first_step=index,
        once=step.once,
        keeps_load=step.optional or step.retries > 0,
    )


def is_later(progress: Progress, known: Progress | None) -> bool:
    """Whether a report of progress follows the known one."""
    return known is None or progress.key > known.key


def is_same_step(progress: Progress, known: Progress | None) -> bool:
    """Both are of one step in one attempt."""
    return known is not None and progress.key == known.key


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
