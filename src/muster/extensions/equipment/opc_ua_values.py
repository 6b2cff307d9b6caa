# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts between plain values and those of OPC UA.

`$number` starts again at the beginning when it outgrows its node's type. It skips 0, and any value
that its nodes still hold.
"""

from __future__ import annotations

import math
import re
from datetime import datetime
from typing import Any

import numpy as np
from asyncua import ua

from muster.extensions.equipment.device import CommandError

_BYTES = {'SByte': 'Int8', 'Byte': 'UInt8'}
_OWN_TYPES = {bool: 'Boolean', int: 'Int64', float: 'Double', str: 'String'}
_LARGEST = {'Float': 3.4e38, 'Double': 1.7e308}


def plain(value: Any) -> Any:
    """Return a value as JSON can hold it. NaN and infinity become None."""
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, int):
        return value if value < 2**63 else str(value)
    if isinstance(value, list):
        return [plain(one) for one in value]
    if isinstance(value, ua.LocalizedText):
        return plain(value.Text)
    if isinstance(value, datetime):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.hex()
    return None if value is None else str(value).encode(errors='replace').decode()


def variant(value: Any, kind: ua.VariantType, target: str) -> ua.Variant:
    """Give a value exactly the type of its target, as servers demand, or raise `CommandError`."""
    is_number = type(value) in (int, float)
    if kind.name == 'Variant':  # BaseDataType takes any type.
        kind = ua.VariantType[_OWN_TYPES.get(type(value), 'Variant')]
    if whole := _whole_numbers(kind):
        if is_number and whole.start <= value < whole.stop and value == int(value):
            return ua.Variant(int(value), kind)
    elif kind.name in _LARGEST:
        if is_number and abs(value) <= _LARGEST[kind.name]:
            return ua.Variant(float(value), kind)
    elif type(value) is {'Boolean': bool, 'String': str}.get(kind.name):
        return ua.Variant(value, kind)
    raise CommandError(f'{target} has the type {kind.name}, which cannot hold {value!r:.40}')


def status_name(code: int) -> str:
    """Return the name of a status code. Its lower half holds only flags (Part 4, StatusCode)."""
    return str(ua.StatusCode(code & 0xFFFF0000).name)


def good_value(data: Any) -> Any:
    """Return the plain content of a `DataValue`, or None unless its quality is good."""
    if not (data.StatusCode.is_good() and data.Value):
        return None
    if data.Value.Value is None and data.Value.VariantType.name == 'String':
        return ''  # Servers send an empty text as null.
    return _as_held(plain(data.Value.Value), data.Value.VariantType)


def shows(data: Any, value: Any) -> bool:
    """Return whether a `DataValue` is good and equals a value, within its type's precision."""
    found = good_value(data)
    return found is not None and bool(found == _as_held(value, data.Value.VariantType))


def can_show(kind: ua.VariantType, value: Any) -> bool:
    """Return False if no value of a type equals this one."""
    if whole := range(2) if kind.name == 'Boolean' else _whole_numbers(kind):
        return not isinstance(value, str) and whole.start <= value < whole.stop and not value % 1
    return kind.name == 'Variant' or isinstance(value, str) != (kind.name in _LARGEST)


def highest_number(kind: ua.VariantType) -> int:
    """Return up to which number a type can count."""
    return min(_whole_numbers(kind).stop or (2**24 if kind.name == 'Float' else 2**53), 2**53) - 1


def _whole_numbers(kind: ua.VariantType) -> range:
    sized = re.fullmatch(r'(U?)Int(\d+)', _BYTES.get(kind.name, kind.name))
    span = 2 ** int(sized[2]) if sized else 0
    return range(span) if sized and sized[1] else range(-span // 2, span // 2)


def _as_held(value: Any, kind: ua.VariantType) -> Any:
    """A Float gets the shortest decimal that stands for it: 12.3, and not 12.300000190734863."""
    is_single = kind.name == 'Float' and type(value) in (int, float)
    return (
        float(str(np.float32(value))) if is_single and abs(value) <= _LARGEST['Float'] else value
    )
