# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts between plain values and those of OPC UA."""

from __future__ import annotations

import math
import re
from datetime import datetime
from typing import Any

from asyncua import ua

from muster.equipment.device import CommandError

_BYTES = {'SByte': 'Int8', 'Byte': 'UInt8'}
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
    if sized := re.fullmatch(r'(U?)Int(\d+)', _BYTES.get(kind.name, kind.name)):
        span = 2 ** int(sized[2])
        least = 0 if sized[1] else -span // 2
        if is_number and least <= value < least + span and value == int(value):
            return ua.Variant(int(value), kind)
    elif kind.name in _LARGEST:
        if is_number and abs(value) <= _LARGEST[kind.name]:
            return ua.Variant(float(value), kind)
    elif type(value) is {'Boolean': bool, 'String': str}.get(kind.name):
        return ua.Variant(value, kind)
    raise CommandError(f'{target} has the type {kind.name}, which cannot hold {value!r:.40}')
