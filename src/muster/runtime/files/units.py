# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Numbers, durations, moments and angles as people type them, in files and options alike.

Every parser raises ValueError with a phrase that completes "is 'TEXT', but ...".
"""

from __future__ import annotations

import math
import re
from datetime import datetime

_NUMBER = r'(?:\d+\.?\d*|\.\d+)'
_SECONDS = {'d': 86400.0, 'h': 3600.0, 'min': 60.0, 'ms': 0.001, 'm': 60.0, 's': 1.0}
_PART = re.compile(rf'({_NUMBER}) ?({"|".join(_SECONDS)}) ?')
_ANGLE = re.compile(r'(.+?) ?(deg|°|rad)', re.IGNORECASE)
_DATE = re.compile(r'\d{4}-\d\d-\d\d')
_DECIMAL_COMMA = re.compile(r'[-+]?[\d.]+,\d')
_MAX_CHARACTERS = 400


def parse_number(text: str) -> float:
    """A decimal number, in which leading zeros mean nothing, or one with a prefix such as `0x`."""
    try:
        number = float(text)
    except ValueError:
        number = _unusual_number(text)
    if math.isnan(number):
        raise ValueError(_expected(text, 'a number, such as 1.5'))
    return number


def parse_duration(text: str) -> float:
    """[s] from `90`, `90s`, `5m`, `1h30m`, `2d` or `250ms`."""
    try:
        return parse_number(text)
    except ValueError:
        if not text or len(text) > _MAX_CHARACTERS or _PART.sub('', text):
            expected = 'a duration, such as 90 (seconds), 5m or 1h30m'
            raise ValueError(_expected(text, expected)) from None
    return sum(float(number) * _SECONDS[unit] for number, unit in _PART.findall(text))


def parse_time(text: str) -> float | datetime:
    """A duration [s], or a moment in ISO 8601. A moment without an offset is in local time."""
    try:
        if not _DATE.match(text):
            return parse_duration(text)
        return datetime.fromisoformat(re.sub('[Zz]$', '+00:00', text)).astimezone()
    except (ValueError, OverflowError, OSError):
        expected = 'a duration, such as 90 (seconds) or 1h30m, or a moment: 2027-03-01T17:00'
        raise ValueError(_expected(text, expected)) from None


def parse_angle(text: str) -> tuple[float, str]:
    """[rad] from `1.57`, `1.57rad`, `90deg` or `90°`, and a warning or ''."""
    match = _ANGLE.fullmatch(text[:_MAX_CHARACTERS])
    try:
        number = parse_number(match[1] if match else text)
    except ValueError:
        raise ValueError(_expected(text, 'an angle, such as 1.57 (radians) or 90deg')) from None
    if match:
        return (number if match[2].lower() == 'rad' else math.radians(number)), ''
    if 2 * math.pi + 0.02 < abs(number) < math.inf:
        return number, f'is {text} radians, more than a full turn; for degrees write {text}deg'
    return number, ''


def _unusual_number(text: str) -> float:
    if text.lower().lstrip('+-') == '.inf':
        return -math.inf if text[0] == '-' else math.inf
    try:
        return float(int(text, 0))
    except (ValueError, OverflowError):
        return math.nan


def _expected(text: str, what: str) -> str:
    if _DECIMAL_COMMA.match(text):
        return 'must have a decimal point, not a comma, and no separators of thousands'
    return f'must be {what}'
