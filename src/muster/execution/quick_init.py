# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A faster `__init__` for the frozen dataclasses that are made in every control period."""

from __future__ import annotations

import dataclasses
import functools
from typing import Any, TypeVar

Class = TypeVar('Class', bound=type[Any])


def quick_init(kind: Class) -> Class:
    """Have a frozen dataclass set all its fields in one assignment, with the same signature.

    The standard `__init__` calls `object.__setattr__` for each field. Like `dataclasses`, this
    generates source, because that is the only way to get real parameters.
    """
    fields, standard = dataclasses.fields(kind), kind.__init__
    if hasattr(kind, '__post_init__') or any(one.kw_only or not one.init for one in fields):
        raise TypeError(f'{kind.__name__} needs the standard __init__: remove quick_init')
    scope: dict[str, Any] = {'_set': object.__setattr__}
    items = []
    for field, default in zip(fields, _defaults(standard, len(fields)), strict=True):
        name = value = field.name
        if field.default_factory is not dataclasses.MISSING:
            scope |= {f'_new_{name}': field.default_factory, '_absent': default}
            value = f'_new_{name}() if {name} is _absent else {name}'
        items.append(f'{name!r}: {value}')
    names = ', '.join(field.name for field in fields)
    exec(f'def quick(self, {names}): _set(self, "__dict__", {{{", ".join(items)}}})', scope)
    scope['quick'].__defaults__ = standard.__defaults__
    kind.__init__ = functools.update_wrapper(scope['quick'], standard)
    return kind


def _defaults(function: Any, count: int) -> list[object]:
    """The default of each of a function's last parameters; None for one that is required."""
    return [*[None] * count, *(function.__defaults__ or ())][-count:]
