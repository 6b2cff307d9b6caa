# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of operations, from its rows."""

from __future__ import annotations

from muster.core.operations.row import Operation
from muster.core.operations.table import OPERATIONS
from muster.core.refusals import MEANINGS
from muster.ros.base.requests import FORMS

WRITTEN_ROUTES = {
    'submit': 'POST /tasks',
    'amend': 'PATCH /tasks/{task_id}',
    'set_schedule': 'PUT /schedules/{name}',
    'apply_site': 'POST /site',
}
"""Routes of `muster.api.routes` that no row names."""


def describe_operations() -> str:
    """Each operation with its arguments, its role and its form on every interface."""
    head = ['| operation | arguments | role | route | command | ROS constant |', '|---' * 6 + '|']
    return '\n'.join([*head, *map(_line, OPERATIONS.values())])


def _line(row: Operation) -> str:
    route = f'{row.http.method} {row.http.path}' if row.http else WRITTEN_ROUTES.get(row.name)
    cells = (
        f'`{row.name}`',
        ', '.join(f'`{one.name}`' if one.required else f'(`{one.name}`)' for one in row.fields),
        row.role.value if row.role else 'none',
        f'`{route}`' if route else '',
        f'`{row.cli.words}`' if row.cli else '',
        f'`{FORMS[row.name].constant if row.name in FORMS else "TAGGED"}`',
    )
    return f'| {" | ".join(cells)} |'


def describe_refusals() -> str:
    """Each code of a refusal, with its meaning."""
    rows = (f'| `{code}` | {meaning} |' for code, meaning in MEANINGS.items())
    return '\n'.join(['| code | meaning |', '|---|---|', *rows])
