# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the answers of an action or service into the values of a step.

The server has done its work by then, so no answer may fail the task: a field that the ledger
cannot hold is left out, and named under `OMITTED`.

In the values of a step, NaN and infinity become `null`. If the values exceed 2,048 bytes as JSON,
the largest fields are left out and named in `_omitted`. With several stops, the values are those
of the last, and `_stops` lists those of each.
"""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from typing import Any

import numpy as np

from muster.execution.results import MOST_VALUE_BYTES, Result, result_flaw

OMITTED, STOPS = '_omitted', '_stops'
"""No field of a ROS message begins with an underscore."""
MOST_OMITTED = 10
"""Names that are listed."""


class _TooLargeError(Exception):
    """Ends the conversion of a picture or a map early, since it runs in the control loop."""


def result_of(answers: Sequence[Any]) -> Result | None:
    """The fields of the last answer and, if there are several, those of each under `STOPS`."""
    if not answers:
        return None
    if len(answers) == 1:
        values = _values(answers[0], MOST_VALUE_BYTES)
    else:
        values = _values(answers[-1], MOST_VALUE_BYTES // 2)
        room = MOST_VALUE_BYTES - _size(values | {STOPS: [{}] * len(answers)})
        stops = [_values(one, room // len(answers)) for one in answers]
        values |= {STOPS: stops} if any(stops) else {}
    return Result(values) if values and not result_flaw(Result(values)) else None


def _values(message: Any, room_bytes: int) -> dict[str, Any]:
    """The fields of a message, without the largest if they do not all fit."""
    values, omitted = {}, []
    for name in message.get_fields_and_field_types():
        try:
            values[name] = _plain(getattr(message, name), room_bytes)
        except _TooLargeError:
            omitted.append(name)
    while True:
        whole = values | ({OMITTED: omitted[:MOST_OMITTED]} if omitted else {})
        if _size(whole) <= room_bytes:
            return whole
        if not values:
            return {}
        omitted.append(max(values, key=lambda name: _size(values[name])))
        del values[omitted[-1]]


def _plain(value: Any, room_bytes: int) -> Any:
    if isinstance(value, np.generic):
        value = value.item()
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, int):
        return value if value < 2**63 else str(value)
    if isinstance(value, bytes) and len(value) == 1:
        return value[0]
    if hasattr(value, 'get_fields_and_field_types'):
        names = value.get_fields_and_field_types()
        return {name: _plain(getattr(value, name), room_bytes) for name in names}
    if len(value) > room_bytes:
        raise _TooLargeError
    if isinstance(value, str):
        return value
    items = []
    for one in value:
        items.append(_plain(one, room_bytes))
        room_bytes -= _size(items[-1])
        if room_bytes < 0:
            raise _TooLargeError
    return items


def _size(value: Any) -> int:
    return len(json.dumps(value, ensure_ascii=False).encode(errors='replace'))
