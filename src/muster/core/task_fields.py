# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fields that users state for a task, as `TaskSpec` declares them.

The client's models, the HTTP API, the command line, order lists, scenarios, campaigns, amendments
and the leader's check of limits are derived from this table.
"""

from __future__ import annotations

import typing
from collections.abc import Iterator
from typing import Any

import msgspec

from muster.core.asked import Asked, Kind, Section
from muster.core.types import Role, Step, Stop, TaskSpec

MOST_COUNT = 255
MOST_AMOUNT = 1e12
"""More is a mistake, such as a time in milliseconds."""
_KINDS: dict[Any, Kind] = {
    str: 'text',
    bool: 'flag',
    int: 'count',
    float: 'amount',
    tuple[str, ...]: 'names',
    dict[str, float]: 'amounts',
    dict[str, str]: 'labels',
    tuple[Stop, ...]: 'stops',
    tuple[Role, ...]: 'roles',
    tuple[Step, ...]: 'steps',
}


class TaskField(Asked, frozen=True, kw_only=True):
    """All that a form needs of one field. Numbers have their `most`, and all have their `kind`."""

    name: str
    """In `TaskSpec`."""
    key: str
    """In the client, the HTTP API and mission files."""
    default: Any


def _declared() -> Iterator[TaskField]:
    blank = TaskSpec(kind='')
    for name, hint in typing.get_type_hints(TaskSpec, include_extras=True).items():
        if typing.get_origin(hint) is not typing.Annotated:
            continue
        stored, asked = typing.get_args(hint)
        kind = asked.kind or ('duration' if asked.unit == 's' else _KINDS[stored])
        most = asked.most or {int: MOST_COUNT, float: MOST_AMOUNT}.get(stored, 0)
        facts: dict[str, Any] = msgspec.structs.asdict(asked) | {'kind': kind, 'most': most}
        yield TaskField(
            **facts,
            name=name,
            key=name.removesuffix('_s') if kind == 'moment' else name,
            default=getattr(blank, name),
        )


FIELDS = {
    one.name: one
    for one in sorted(_declared(), key=lambda one: typing.get_args(Section).index(one.section))
}
"""By name, in the order of a form."""
SETTINGS = tuple(one for one in FIELDS.values() if one.section not in ('work', 'origin'))
"""Those that people may set on any task or mission."""


def names_of(kind: Kind) -> tuple[str, ...]:
    """Return the names of the fields of one kind."""
    return tuple(name for name, one in FIELDS.items() if one.kind == kind)


STEP_LISTS = names_of('steps')
MOMENTS = tuple(FIELDS[name].key for name in names_of('moment'))
"""Their keys. With `_s` they are names of `TaskSpec`, and with `_in_s` they count from now."""
