# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the rules of a mission's steps. File readers and the leader use the same checks."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Iterator, Sequence

from muster.core.conditions import COMPARISONS, comparisons_of, find_step
from muster.core.loads import (
    CARRY,
    DROP,
    FIRST_PICKED,
    PICK,
    TO_ROBOT,
    TRANSFERS,
    delivered_by,
    named_load,
    with_default_transfers,
)
from muster.core.types import (
    COMMAND,
    FOLLOW_UP,
    MISSION,
    WAITS,
    Step,
    StepCondition,
    StepStatus,
    Stop,
    TaskSpec,
)

NESTED_FOLLOW_UPS = 'task: a follow-up cannot have follow-ups; move them into this mission'
_NAME = re.compile(r'(?!step_\d+$)[A-Za-z_][A-Za-z0-9_-]{0,31}')


def rule_flaws(steps: Sequence[Step], field: str = 'steps') -> Iterator[str]:
    """Say what is wrong with the steps. Each message begins with the path of its field."""
    for index, step in enumerate(steps):
        flaws = (*_reference_flaws(step, steps[:index]), *_combination_flaws(step))
        yield from (f'{field}[{index}].{flaw}' for flaw in flaws)


def load_warnings(steps: Sequence[Step]) -> Iterator[str]:
    """Name the steps that move other loads than their author probably means. A user's own skills
    may give them another meaning, so these are not refused."""
    lying: Counter[Stop] = Counter()
    takes: dict[Stop, int] = {}
    dropped, steps = 0, with_default_transfers(TaskSpec(kind=MISSION, steps=tuple(steps))).steps
    for index, step in enumerate(steps):
        if step.command or step.when:  # A machine may join loads, and conditions may part them.
            lying.clear()
            dropped = 0
        elif step.kind == DROP and step.stops:
            count = len(delivered_by(steps, index))
            if dropped > 1 and not count:
                yield (
                    f'steps[{index}]: the drop before it sets all {dropped} loads down; name each '
                    'load with the parameter `parcel`'
                )
            lying[step.stops[0]] += 0 if step.into else count
            dropped = count
        elif step.kind in (PICK, CARRY) and step.stops and lying[step.stops[0]]:
            lying[step.stops[0]] -= 1
            if not named_load(step.parameters):
                takes[step.stops[0]] = index
    for index in (index for stop, index in takes.items() if lying[stop]):
        yield (
            f'steps[{index}]: it takes only one of the loads that the mission leaves there; to '
            'move a kit, drop its parts `into` a container'
        )


def transfer_notes(steps: Sequence[Step]) -> Iterator[str]:
    """Name each `dispense` whose mission does not show whether the robot gets a load."""
    spec = TaskSpec(kind=MISSION, steps=tuple(steps))
    read, by_name = (with_default_transfers(spec, spares).steps for spares in (True, False))
    for index, step in enumerate(steps):
        later = read[index + 1 :]
        if step.transfer or by_name[index].transfer != TO_ROBOT:
            continue
        if not read[index].transfer:
            yield (
                f'steps[{index}]: this dispense fills the load that the mission has left there; '
                'write `transfer: to_robot` if it puts one on the robot'
            )
        elif not any(one.transfer in TRANSFERS for one in later):
            yield (
                f'steps[{index}]: the robot waits for a load from this dispense; write '
                '`transfer: none` if it gets none'
            )


def _reference_flaws(step: Step, earlier: Sequence[Step]) -> Iterator[str]:
    if step.name and not _NAME.fullmatch(step.name):
        yield 'name: use up to 32 letters, digits, "_" and "-", a letter first, and not step_N'
    elif step.name and find_step(earlier, step.name) is not None:
        yield f'name: an earlier step is called {step.name!r} too; choose another'
    if step.transfer in TRANSFERS and not any(one.stops for one in earlier):
        yield f'transfer: the robot must stand at {step.station}; put a go_to before this step'
    for condition in step.when:
        if find_step(earlier, condition.step) is None:
            yield f'when: {_no_such_step(condition.step, earlier)}'
        yield from (f'when: {flaw}' for flaw in _condition_flaws(condition))
    for parameter, reference in step.inputs.items():
        name, *path = reference.split('.')
        if not (path and all(path)):
            yield f'inputs.{parameter}: {reference[:64]!r} names no value; write STEP.VALUE'
        elif find_step(earlier, name) is None:
            yield f'inputs.{parameter}: {_no_such_step(name, earlier)}'


def _no_such_step(name: str, earlier: Sequence[Step]) -> str:
    names = ', '.join(one.name for one in earlier if one.name)
    remedy = f'use one of {names}' if names else 'give an earlier step that `name`'
    return f'no earlier step is called {name[:64]!r}; {remedy}'


def _condition_flaws(condition: StepCondition) -> Iterator[str]:
    comparisons = comparisons_of(condition)
    if condition.status:
        if condition.status not in StepStatus.FINAL:
            yield f'status is {condition.status[:32]!r}; use one of {", ".join(StepStatus.FINAL)}'
        if comparisons or condition.value:
            yield 'a condition has either a status or a value; make two conditions of it'
    elif not (condition.value and comparisons):
        yield f'give a `status`, or a `value` and one of {", ".join(COMPARISONS)}'
    if condition.one_of == ():
        yield 'one_of is empty, so it never holds; list the values'
    if any(isinstance(one, float) and not math.isfinite(one) for one in comparisons.values()):
        yield 'compare with a finite number'


def _combination_flaws(step: Step) -> Iterator[str]:
    if not 0 <= step.retries <= 255:
        yield f'retries: {step.retries}, but must be within 0 to 255'
    if step.retries and (step.once or not step.is_skill):
        yield 'retries: only a skill that is not marked `once` can be retried; remove it'
    if step.once and step.kind in (PICK, DROP, CARRY, *WAITS):
        yield f'once: a takeover must be able to finish a {step.kind}; remove it'
    if step.optional and step.kind in (DROP, CARRY):
        yield 'optional: a load must reach its destination; make only the pick optional'
    if step.into and not (step.kind in (DROP, CARRY) and step.stops):
        yield f'into: only a {DROP} or {CARRY} with a stop fills a container; put it on that step'
    if step.transfer == FIRST_PICKED:
        if step.kind != DROP or named_load(step.parameters):
            yield f'transfer: only a {DROP} without a parcel can be {FIRST_PICKED}; remove it'
    elif step.transfer not in ('', *TRANSFERS, 'none'):
        yield f'transfer: {step.transfer[:32]!r}; use to_robot, from_robot, {FIRST_PICKED} or none'
    elif step.transfer and not step.command:
        yield f'transfer: only a {COMMAND} step has one; put it on that step'
    if step.may_stay and not step.command:
        yield f'may_stay: only a {COMMAND} step sends its robot away; put it on that step'
    if step.command and step.kind != COMMAND:
        yield f'command: only a step of the kind {COMMAND} has one; put such a step before this'
    if step.kind == COMMAND and bool(step.command) != bool(step.station):
        yield f'kind: a {COMMAND} step needs both `station` and `command`'
    if step.task is not None and step.kind != FOLLOW_UP:
        yield f'task: only a step of the kind {FOLLOW_UP} has one; put such a step after this'
    if (step.command or step.task) and step.stops:
        yield f'stops: a {step.kind} step takes none; put a go_to before it'
    if task := step.task:
        if task.predecessors or task.starts_with:
            yield 'task: a follow-up cannot depend on other tasks; make a mission of them'
        if has_follow_ups(task):
            yield NESTED_FOLLOW_UPS


def has_follow_ups(spec: TaskSpec) -> bool:
    """Whether a step of a mission or of its clean-up creates a task."""
    return any(one.task for one in (*spec.steps, *spec.on_cancel, *spec.on_failure))
