# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives the tasks of scenarios and campaigns the fields that `TaskSpec` declares."""

from __future__ import annotations

from collections.abc import Callable
from typing import Annotated, Any, TypeVar

from pydantic import BaseModel, Field, create_model

from muster.core.task_fields import FIELDS, SETTINGS, TaskField

Model = TypeVar('Model', bound=BaseModel)
Amounts = dict[str, Annotated[float, Field(gt=0, allow_inf_nan=False)]]
"""How much of what, such as payload_kg: 8."""
PLAIN = tuple(
    one.name for one in SETTINGS if one.kind not in ('moment', 'roles') and one.refers_to != 'task'
)
"""The fields that a scenario states as the ledger holds them. Its times count from an arrival,
and it knows other tasks by its own names."""


def with_task_fields(*names: str) -> Callable[[type[Model]], type[Model]]:
    """Add these fields to a model. Type checkers know them only on the `TaskSpec` made of it."""
    fields: dict[str, Any] = {name: _model_field(FIELDS[name]) for name in names}
    return lambda model: create_model(
        model.__name__,
        __base__=model,
        __module__=model.__module__,
        __doc__=model.__doc__,
        **fields,
    )


def _model_field(field: TaskField) -> tuple[Any, Any]:
    others = {'names': tuple[str, ...], 'amounts': Amounts, 'labels': dict[str, str]}
    kind: Any = others.get(field.kind or '', type(field.default))
    if field.most:
        kind = Annotated[kind, Field(ge=field.least, le=field.most)]
    text = f'[{field.unit}] {field.help}' if field.unit else field.help
    if isinstance(field.default, dict):  # Pydantic would copy a default, which is slower.
        return kind, Field(default_factory=dict, description=text)
    return kind, Field(field.default, description=text)
