# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Copies the fields that a value and a ROS message have under the same name.

Outbound, each is brought into the exact type and range of its field: a peer's mistake in the
ledger must not stop this robot from publishing, and the generated code aborts the process over an
int where a float belongs. A message's `..._at_s` is the value's `..._at`.
"""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypeVar

import msgspec
from muster_msgs import msg as ros

Message = TypeVar('Message')
Value = TypeVar('Value', bound=msgspec.Struct)
_Copy = tuple[str, str, Callable[[Any], Any]]
"""The name to write, the name to read, and the conversion."""


def text_to_msg(value: str) -> str:
    """A string that CDR can carry: valid Unicode without NUL."""
    return value.encode('utf-8', 'replace').decode().replace('\0', '\ufffd')


def amounts_from_msg(messages: Iterable[ros.Quantity]) -> dict[str, float]:
    """Amounts by name; of several with one name the greatest, or what is no number."""
    amounts: dict[str, float] = {}
    for one in messages:
        known = amounts.get(one.name)
        if known is None or one.value > known or math.isnan(one.value):
            amounts[one.name] = one.value
    return amounts


def amounts_to_msg(amounts: Mapping[str, float]) -> list[ros.Quantity]:
    return [
        ros.Quantity(name=text_to_msg(name), value=float(value)) for name, value in amounts.items()
    ]


def _unsigned(bits: int) -> Callable[[int], int]:
    most = 2**bits - 1
    return lambda value: int(min(max(value, 0), most))


_OUTBOUND: dict[str, Callable[[Any], Any]] = {
    'string': text_to_msg,
    'boolean': bool,
    'double': float,
    **{f'uint{bits}': _unsigned(bits) for bits in (8, 16, 32, 64)},
    'sequence<string>': lambda values: [text_to_msg(one) for one in values],
    'sequence<muster_msgs/Quantity>': amounts_to_msg,
}
_INBOUND: dict[str, Callable[[Any], Any]] = {
    'string': str,
    'boolean': bool,
    'double': float,
    **{f'uint{bits}': int for bits in (8, 16, 32, 64)},
    'sequence<string>': tuple,
    'sequence<muster_msgs/Quantity>': amounts_from_msg,
}


def fitted(field_type: str, value: object) -> Any:
    """One value as a field of this type, such as `uint32`, can hold it."""
    return _OUTBOUND[field_type](value)


def to_msg(kind: Callable[..., Message], value: object, /, **given: Any) -> Message:
    """Make a message of a value. Each field that the value lacks, or that is a message itself,
    must be `given`."""
    copies = _outbound(kind, *given)
    return kind(**{name: fit(getattr(value, source)) for name, source, fit in copies}, **given)


def from_msg(kind: type[Value], message: Any, /, **given: Any) -> Value:
    """Make a value of a message. Fields that neither it has nor are `given` keep their default."""
    copies = _inbound(kind, message.__class__, *given)
    return kind(**{name: read(getattr(message, at)) for name, at, read in copies}, **given)


@functools.cache
def _outbound(kind: Any, *given: str) -> list[_Copy]:
    fields = kind.get_fields_and_field_types().items()
    return [(name, _in_value(name), _OUTBOUND[of]) for name, of in fields if name not in given]


@functools.cache
def _inbound(kind: Any, message: Any, *given: str) -> list[_Copy]:
    wanted = set(kind.__struct_fields__).difference(given)
    fields = message.get_fields_and_field_types().items()
    return [(_in_value(at), at, _INBOUND[of]) for at, of in fields if _in_value(at) in wanted]


def _in_value(name: str) -> str:
    return name.removesuffix('_s') if name == 'at_s' or name.endswith('_at_s') else name
