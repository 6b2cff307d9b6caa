# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the arguments of any row of the table of operations, from their names and types."""

from __future__ import annotations

import random
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec
from msgspec import inspect

from muster.core.operations.row import Operation
from muster.core.types import TaskSpec

AMENDED = ('priority', 'stops', 'duration_s')


@dataclass(frozen=True)
class Subjects:
    """What requests can name."""

    robots: Sequence[str]
    squads: Sequence[str]
    lanes: Sequence[tuple[str, str]]
    draw_task: Callable[[], TaskSpec]
    team_time: float


def draw_arguments(rng: random.Random, row: Operation, subjects: Subjects) -> dict[str, Any]:
    """The JSON form of a request's arguments. The team may refuse them, which is a test too."""
    a, b = rng.choice(subjects.lanes)
    by_name: Mapping[str, Any] = {
        'robot': rng.choice(subjects.robots),
        'name': rng.choice(subjects.robots),
        'squad': rng.choice(('', *subjects.squads)),
        'task_id': rng.randrange(1000),
        'a': a,
        'b': b,
        'fields': [rng.choice(AMENDED)],
        'every_s': rng.choice((45.0, 600.0)),
        'to': subjects.team_time + rng.choice((-120.0, 600.0)),
    }

    def fields(of: Sequence[inspect.Field], is_row: bool = False) -> dict[str, Any]:
        wanted = (x for x in of if x.required or x.name in by_name)
        return {
            one.encode_name: by_name[one.name] if one.name in by_name else value(one.type)
            for one in wanted
            if not is_row or one.name in row.arguments
        }

    def value(kind: inspect.Type) -> Any:
        match kind:
            case inspect.Metadata(type=inner):
                return value(inner)
            case inspect.StructType(cls=cls) if cls is TaskSpec:
                return msgspec.to_builtins(subjects.draw_task())
            case inspect.StructType(array_like=True):
                return [value(one.type) for one in kind.fields if one.required]
            case inspect.StructType():
                return fields(kind.fields)
            case inspect.UnionType(types=types):
                return value(rng.choice(types))
            case inspect.LiteralType(values=values):
                return rng.choice(values)
            case inspect.EnumType(cls=cls):
                return rng.choice(list(cls)).value
            case inspect.VarTupleType(item_type=item) | inspect.ListType(item_type=item):
                return [value(item)]
            case inspect.TupleType(item_types=items):
                return list(map(value, items))
            case inspect.DictType():
                return {}
            case inspect.BoolType():
                return rng.random() < 0.5
            case inspect.IntType() | inspect.FloatType():
                return rng.randint(1, 9)
            case inspect.StrType():
                return rng.choice(subjects.robots)
        return None

    request = inspect.type_info(row.request)
    assert isinstance(request, inspect.StructType)
    drawn = fields(request.fields, is_row=True)
    if 'fields' in drawn:  # An amendment may hold only the values that it names.
        spec = {'priority': 200, 'duration_s': 3.0, 'stops': [{'place': b}]}
        drawn['spec'] = {'kind': '', **{name: spec[name] for name in drawn['fields']}}
    return drawn
