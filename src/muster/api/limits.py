# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Cheap checks that bound the work of validating a body.

The robots take no request above 16 KiB, and each entry of a list needs a byte of that. These
limits therefore refuse nothing that a team would accept.
"""

from __future__ import annotations

from typing import Any

import msgspec

from muster.client.wire import MOST_BODY_BYTES
from muster.core.step_checks import NESTED_FOLLOW_UPS
from muster.core.task_fields import STEP_LISTS

MOST_ENTRIES = 16_384
"""Of all lists of one request together."""
MOST_FIELDS = 32_768
"""Of all objects of one request together."""
MOST_STEPS = 2048
"""Of one request, with its clean-ups and follow-ups."""
TOO_DEEP = 'lists and objects are nested too deeply: the limit is just below 1,000 levels'
_FREE_FORM = ('parameters', 'values')
_MOST_STEP_LEVELS = 3


class _File(msgspec.Struct):
    text: msgspec.Raw = msgspec.Raw(b'""')


def size_flaw(value: Any) -> str:
    """Name the limit that one decoded request exceeds; empty if there is none."""
    entries = fields = steps = 0
    # The number says within how many lists of steps a value is; None within a user's own data.
    left: list[tuple[Any, int | None]] = [(value, 0)]
    while left:
        one, level = left.pop()
        entries += len(one) if isinstance(one, list) else 0
        fields += len(one) if isinstance(one, dict) else 0
        if flaw := _excess(entries, fields, steps, level or 0):
            return flaw
        if isinstance(one, list):
            left += ((item, level) for item in one if isinstance(item, list | dict))
        for name, item in one.items() if isinstance(one, dict) else ():
            if not (item and isinstance(item, list | dict)):
                continue
            if level is None or name in _FREE_FORM:
                left.append((item, None))
            else:
                steps += len(item) * (name in STEP_LISTS)
                left.append((item, level + (name in STEP_LISTS)))
    return ''


def _excess(entries: int, fields: int, steps: int, step_level: int) -> str:
    counts = (
        (entries, MOST_ENTRIES, 'entries in its lists'),
        (fields, MOST_FIELDS, 'fields in its objects'),
        (steps, MOST_STEPS, 'steps'),
    )
    for count, most, what in counts:
        if count > most:
            return f'the request has more {what} than the limit of {most:,}; split it'
    return NESTED_FOLLOW_UPS if step_level > _MOST_STEP_LEVELS else ''


def file_flaw(data: bytes) -> str:
    """Say why a body is too large, if anything but the `text` of its file makes it so.

    It builds no values, and raises one of `UNREADABLE`.
    """
    if len(data) <= MOST_BODY_BYTES:
        return ''
    text = memoryview(msgspec.json.decode(data, type=_File).text)
    if text[:1] == b'"' and len(data) - len(text) <= MOST_BODY_BYTES:
        return ''
    return f'beside the text of its file, a body has at most {MOST_BODY_BYTES:,} bytes'
