# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes the fields of a task for type checkers, which cannot follow how they are derived."""

from __future__ import annotations

from pathlib import Path

from muster.client.models import WorkFields
from muster.core.task_fields import FIELDS

FILE = Path(__file__).resolve().parents[2] / 'src/muster/client/typed_fields.py'
TYPES = {
    'text': ('str', 'str'),
    'flag': ('bool', 'bool'),
    'count': ('int', 'int'),
    'amount': ('float', 'float'),
    'duration': ('float', 'float | str'),
    'moment': ('float', 'float | str | date | None'),
    'delay': ('float', 'float | str | None'),
    'names': ('list[str]', 'Sequence[str]'),
    'amounts': ('dict[str, float]', 'Mapping[str, float]'),
    'labels': ('dict[str, str]', 'Mapping[str, str] | None'),
    'roles': ('list[RoleModel]', 'Sequence[Mapping[str, Any]]'),
}
"""By kind: the type in a model, and as an argument of the client."""
TEMPLATE = '''# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A task's fields for type checkers. `python tools/reference` writes this file from `TaskSpec`."""

# ruff: noqa: RUF012

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, TypedDict

from muster.client.base_models import Model, RoleModel


class WorkFields(Model):
    """Stands for the class that `models` derives."""

{fields}


class Options(TypedDict, total=False):
    """Optional fields of a task or mission; `models.WorkOptions` describes them."""

{options}
'''


def typed_fields() -> str:
    """The text of `FILE`."""
    kinds = {one.key: one.kind for one in FIELDS.values()}
    fields, options = [], []
    for key, field in WorkFields.model_fields.items():
        held, given = TYPES[kinds.get(key) or 'delay']
        optional = ' | None' if field.default is None else ''
        fields.append(f'    {key}: {held}{optional} = {field.default!r}')
        options.append(f'    {key}: {given}')
    return TEMPLATE.format(fields='\n'.join(fields), options='\n'.join(options))
