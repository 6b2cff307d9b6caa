# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a scenario's `requests`: rows of the table of operations, and calls of the client."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

import msgspec

from muster.core.ledger.receipts import task_number
from muster.core.operations.table import OPERATIONS

CALLS: Mapping[str, list[Any]] = {
    'estop': [('robots', list[str], [])],
    'release_estop': [('robots', list[str], [])],
    'locate': [('robot', str), ('where', str | dict[str, Any]), ('yaw', float | None, None)],
    'confirm_pose': [('robot', str)],
    'get_up': [('robot', str)],
    'lift_limits': [('robot', str)],
    'apply_site': [('world', str), ('renames', dict[str, str], {})],
    'roll_back_site': [('version', int, 0)],
    'submit': [('kind', str)],
    'submit_mission': [('steps', list)],
    'amend': [('task_id', str)],
    'set_schedule': [('name', str), ('task', dict)],
}
"""Methods of the client, with the name, type and default of their arguments."""
OF_WORK = ('submit', 'submit_mission', 'amend', 'set_schedule')
"""These take further arguments, which the client checks."""


def is_call(operation: str, arguments: Mapping[str, Any]) -> bool:
    """Whether a method of the client is meant, and not a row of the same name."""
    is_row = operation in OPERATIONS and arguments.keys() & {'spec', 'schedule'}
    return operation in CALLS and not is_row


def check_request(operation: str, arguments: dict[str, Any], tasks: Collection[str]) -> None:
    """Raise ValueError, which begins with the wrong field."""
    if operation not in (known := sorted({*OPERATIONS, *CALLS})):
        raise ValueError(f'operation is {operation!r}, but operations are {", ".join(known)}')
    try:
        if is_call(operation, arguments):
            form = msgspec.defstruct(
                operation, CALLS[operation], forbid_unknown_fields=operation not in OF_WORK
            )
            msgspec.convert(arguments, form)
        else:
            OPERATIONS[operation].build('', **arguments)
    except msgspec.ValidationError as error:
        names = ', '.join(one[0] for one in CALLS[operation])
        names += ", and the options of the client's method" * (operation in OF_WORK)
        raise ValueError(f'arguments: {error}; {operation} takes {names}') from None
    except ValueError as error:
        raise ValueError(f'arguments: {error}') from None
    for field, task in named_tasks(arguments):
        if str(task) not in tasks and not task_number(str(task)):
            raise ValueError(f'arguments.{field} is {task!r}: give the name of a task, or its id')


def named_tasks(arguments: Mapping[str, Any]) -> list[tuple[str, Any]]:
    """Return the tasks that a request is about, each with its field."""
    listed = arguments.get('tasks')
    found = [(f'tasks[{n}]', x) for n, x in enumerate(listed)] if isinstance(listed, list) else []
    return found if arguments.get('task_id') is None else [('task_id', arguments['task_id'])]
