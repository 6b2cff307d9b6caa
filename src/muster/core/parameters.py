# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads and extends the JSON parameters of a task or step, with the same result on every robot."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from itertools import accumulate
from typing import Any

MOST_LEVELS = 900
"""Parameters that are nested more deeply are passed on as text. Whether Python can parse them
depends on the depth of its stack, which differs between callers and between replicas."""
ACCEPTED_LEVELS = 990
"""Deeper parameters are refused. Only Pythons before 3.12 would refuse them by themselves."""
_NOT_A_BRACKET = re.compile(r'"(?:[^"\\]|\\.)*"|[^"\[\]{}]+')


def is_too_deep(parameters: str, levels: int = MOST_LEVELS) -> bool:
    """Whether lists and objects are nested more than so many levels deep."""
    if parameters.count('{') + parameters.count('[') <= levels:
        return False
    brackets = _NOT_A_BRACKET.sub('', parameters)
    return max(accumulate(1 if one in '[{' else -1 for one in brackets), default=0) > levels


def read_parameters(parameters: str) -> dict[str, Any] | None:
    """Return the object, or None for any other text. The skill says what is wrong with that."""
    if is_too_deep(parameters):
        return None
    try:
        given = json.loads(parameters or '{}')
    except (ValueError, RecursionError):
        return None
    return given if isinstance(given, dict) else None


def with_parameters(parameters: str, more: Mapping[str, Any]) -> str:
    """Return the object with further members. Text that cannot be read stays as it is."""
    given = read_parameters(parameters) if more else None
    return parameters if given is None else json.dumps({**given, **more})
