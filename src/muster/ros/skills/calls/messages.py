# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Fills ROS messages of any type from plain values, and finds their fields by name.

Every value is checked against the field's declared type first. The generated classes check only
in some distributions, and a wrong value that reaches their C code aborts the process.
"""

from __future__ import annotations

import importlib
import math
import re
from typing import Any

from rosidl_parser import definition as idl

from muster.core.types import Pose2D

UNKNOWN = object()
"""A value that only a task will give: it fits every field, and leaves it at its default."""
MAP_FRAME = 'map'
_FLOAT32_MAX = 3.4e38


class MappingError(ValueError):
    """A value does not fit a message. The text begins with its location."""


def fields_of(kind: Any) -> dict[str, Any]:
    """The IDL types of a message class, by field."""
    return dict(zip(kind.get_fields_and_field_types(), kind.SLOT_TYPES, strict=True))


def field_type(kind: Any, path: str, at: str) -> tuple[Any, Any]:
    """The IDL type of a field such as `state.percent`, and the class that holds the field."""
    name, _, rest = path.partition('.')
    slot = _slot(kind, name, at)
    if not rest:
        return slot, kind
    if not isinstance(slot, idl.NamespacedType):
        raise MappingError(f'{at}: {name} has no fields; write {name} alone')
    return field_type(_class_of(slot), rest, at)


def is_number(slot: Any) -> bool:
    return isinstance(slot, idl.BasicType) and slot.typename not in ('boolean', 'octet', 'char')


def build(kind: Any, values: Any, at: str) -> Any:
    """A message of a class from a mapping of its fields; MappingError if it does not fit."""
    if isinstance(values, Pose2D):
        values = _pose_fields(kind, values, at)
    elif type(values) in (int, float) and list(fields_of(kind)) == ['sec', 'nanosec']:
        seconds = _scalar('double', values, at)
        values = {'sec': math.floor(seconds), 'nanosec': min(round(seconds % 1 * 1e9), 10**9 - 1)}
    if not isinstance(values, dict):
        raise _misfit(at, values, f'the fields of a {kind.__name__} ({_listed(kind)})')
    message = kind()
    for name, value in values.items():
        slot = _slot(kind, name, at)
        if value is not UNKNOWN:
            converted = convert(slot, value, f'{at}.{name}', kind)
            if not (isinstance(value, list) and any(one is UNKNOWN for one in value)):
                setattr(message, name, converted)
    return message


def convert(slot: Any, value: Any, at: str, owner: Any) -> Any:
    """A value as a field of this IDL type takes it. A number may name a constant of `owner`."""
    if value is UNKNOWN:
        return value
    if isinstance(slot, idl.NamespacedType):
        return build(_class_of(slot), value, at)
    if isinstance(slot, idl.AbstractNestedType):
        _check_length(slot, value, at)
        return [convert(slot.value_type, one, f'{at}[{n}]', owner) for n, one in enumerate(value)]
    if isinstance(slot, idl.AbstractGenericString):
        return _text(value, getattr(slot, 'maximum_size', math.inf), at)
    if isinstance(value, str) and value.isupper() and not value.startswith(('_', 'SLOT_TYPES')):
        value = getattr(owner, value, value)
    return _scalar(slot.typename, value[0] if isinstance(value, bytes) else value, at)


def _check_length(slot: Any, value: Any, at: str) -> None:
    if not isinstance(value, list):
        raise _misfit(at, value, 'a list')
    if isinstance(slot, idl.Array) and len(value) != slot.size:
        raise _misfit(at, value, f'a list of {slot.size} items')
    if isinstance(slot, idl.BoundedSequence) and len(value) > slot.maximum_size:
        raise _misfit(at, value, f'a list of at most {slot.maximum_size} items')


def _text(value: Any, longest: float, at: str) -> str:
    if not isinstance(value, str):
        raise _misfit(at, value, 'text; write a literal in quotes')
    if re.search('[\0\ud800-\udfff]', value):
        raise _misfit(at, value, 'text without NUL characters or lone surrogates')
    if len(value.encode()) > longest:
        raise _misfit(at, value, f'text of at most {longest} bytes')
    return value


def _scalar(typename: str, value: Any, at: str) -> Any:
    if typename == 'boolean':
        if not isinstance(value, bool):
            raise _misfit(at, value, 'true or false')
        return value
    is_numeric = type(value) in (int, float)
    if typename in idl.FLOATING_POINT_TYPES:
        most = _FLOAT32_MAX if typename == 'float' else 1.7e308
        if not (is_numeric and abs(value) <= most):
            raise _misfit(at, value, f'a number of at most {most:g} in magnitude')
        return float(value)
    sized = re.fullmatch(r'(u?)int(\d+)', typename)
    bits, is_signed = (int(sized[2]), not sized[1]) if sized else (8, False)
    least = -(2 ** (bits - 1)) if is_signed else 0
    if not (is_numeric and least <= value < least + 2**bits and value == int(value)):
        raise _misfit(at, value, f'a whole number from {least} to {least + 2**bits - 1}')
    if typename == 'octet':
        return bytes([int(value)])
    return int(value) if sized else chr(int(value))


def _pose_fields(kind: Any, pose: Pose2D, at: str) -> dict[str, Any]:
    """The header has no stamp, which asks tf for the newest transform."""
    point = {'x': float(pose.x), 'y': float(pose.y)}
    rotation = {'z': math.sin(pose.yaw / 2), 'w': math.cos(pose.yaw / 2)}
    header = {'frame_id': MAP_FRAME}
    forms: dict[str, dict[str, Any]] = {
        'PoseStamped': {'header': header, 'pose': pose},
        'Pose': {'position': point, 'orientation': rotation},
        'Pose2D': {**point, 'theta': float(pose.yaw)},
        'PointStamped': {'header': header, 'point': point},
        'Point': point,
        'Quaternion': rotation,
    }
    if kind.__name__ not in forms:
        raise MappingError(
            f'{at}: a pose fills only {", ".join(forms)}, not {kind.__name__}; '
            f'give its fields ({_listed(kind)}), with $x, $y and $yaw'
        )
    return forms[kind.__name__]


def _slot(kind: Any, name: str, at: str) -> Any:
    fields = fields_of(kind)
    if name not in fields:
        raise MappingError(
            f'{at}: {kind.__name__} has no field {name!r}; its fields are: {_listed(kind)}'
        )
    return fields[name]


def _class_of(slot: Any) -> Any:
    return getattr(importlib.import_module('.'.join(slot.namespaces)), slot.name)


def _listed(kind: Any) -> str:
    return ', '.join(fields_of(kind)) or 'none'


def _misfit(at: str, value: Any, wanted: str) -> MappingError:
    shown = 'a pose' if isinstance(value, Pose2D) else repr(value)[:60]
    return MappingError(f'{at}: is {shown}, but must be {wanted}')
