# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evaluates the conditions and inputs of a step against the results of earlier steps.

A condition is data: one value, one comparison and one operand. No text is ever executed.
"""

from __future__ import annotations

import operator
from collections.abc import Sequence
from typing import Any

from muster.core.types import MusterError, Step, StepCondition, StepStatus, TaskResult

ORDERINGS = {
    'above': operator.gt,
    'below': operator.lt,
    'at_least': operator.ge,
    'at_most': operator.le,
}
COMPARISONS = ('equals', 'not_equals', *ORDERINGS, 'one_of', 'exists')


class MissingValueError(MusterError):
    """An earlier step did not return the value that a later one needs, or one of another type."""


def result_key(step: Step, index: int) -> str:
    """Return the name under which a mission's result has the values of a step."""
    return step.name or f'step_{index + 1}'


def find_step(steps: Sequence[Step], reference: int | str) -> int | None:
    """Return the index of a step that is given as `gauge`, `step_2` or `2`."""
    for index, step in enumerate(steps):
        if str(reference) in (result_key(step, index), f'step_{index + 1}', str(index + 1)):
            return index
    return None


def comparisons_of(condition: StepCondition) -> dict[str, Any]:
    """Return the operand of each comparison that a condition states."""
    operands = {name: getattr(condition, name) for name in COMPARISONS}
    return {name: operand for name, operand in operands.items() if operand is not None}


def holds(condition: StepCondition, steps: Sequence[Step], result: TaskResult | None) -> bool:
    """Evaluate a condition. A step that was skipped or has failed has no values to compare.

    Raises MissingValueError, because a misspelt name must not pass for a harmless reading.
    """
    status = steps[_index(steps, condition.step)].status or StepStatus.DONE
    if condition.status:
        return status == condition.status
    if status != StepStatus.DONE:
        return condition.exists is False
    reference = f'{condition.step}.{condition.value}'
    try:
        value = value_of(reference, steps, result)
    except MissingValueError:
        if condition.exists is None:
            raise
        return not condition.exists
    return all(_compare(reference, value, *one) for one in comparisons_of(condition).items())


def value_of(reference: str, steps: Sequence[Step], result: TaskResult | None) -> Any:
    """Look up a value such as `gauge.readings.0.bar`, or raise MissingValueError."""
    name, *path = reference.split('.')
    index = _index(steps, name)
    value = (result.values if result else {}).get(result_key(steps[index], index), {})
    for part in path:
        members = {str(n): x for n, x in enumerate(value)} if isinstance(value, list) else value
        members = members if isinstance(members, dict) else {}
        if (value := members.get(part)) is None:
            known = ', '.join([key for key, one in members.items() if one is not None][:8])
            raise MissingValueError(f'there is no value {reference}; found: {known or "none"}')
    return value


def values_needed(steps: Sequence[Step], index: int) -> list[str]:
    """Return the values of a step without which a later one fails."""
    references = []
    for step in steps[index + 1 :]:
        references += [f'{x.step}.{x.value}' for x in step.when if x.value and x.exists is None]
        references += step.inputs.values()
    parts = (one.partition('.') for one in references)
    return sorted({path for name, _, path in parts if path and find_step(steps, name) == index})


def _index(steps: Sequence[Step], reference: str) -> int:
    if (index := find_step(steps, reference)) is None:
        raise MissingValueError(f'there is no step {reference}')
    return index


def _compare(reference: str, value: Any, comparison: str, operand: Any) -> bool:
    if comparison == 'exists':
        return bool(operand)
    operands = operand if comparison == 'one_of' else (operand,)
    alike = [one for one in operands if _type_name(one) == _type_name(value)]
    if not alike:
        raise MissingValueError(
            f'{reference} is {_type_name(value)}, but `{comparison}` compares it with '
            f'{_type_name(operands[0])}; correct the condition'
        )
    if comparison in ORDERINGS:
        return bool(ORDERINGS[comparison](value, operand))
    return (value in alike) != (comparison == 'not_equals')


def _type_name(value: Any) -> str:
    names = {bool: 'a Boolean', int: 'a number', float: 'a number', str: 'text'}
    return names.get(type(value), 'a collection')
