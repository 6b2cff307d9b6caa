# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Numbers, durations and angles as people type them, in files and options alike.

Every parser raises ValueError with a phrase that completes "is 'TEXT', but ...".
"""

from __future__ import annotations

import contextlib
import math
import re

_NUMBER = r'(?:\d+\.?\d*|\.\d+)'
_SECONDS = {
    **dict.fromkeys(('weeks', 'week', 'w'), 604800.0),
    **dict.fromkeys(('days', 'day', 'd'), 86400.0),
    **dict.fromkeys(('hours', 'hour', 'hrs', 'hr', 'h'), 3600.0),
    'ms': 0.001,
    **dict.fromkeys(('minutes', 'minute', 'mins', 'min', 'm'), 60.0),
    **dict.fromkeys(('seconds', 'second', 'secs', 'sec', 's'), 1.0),
}
_PART = re.compile(rf'({_NUMBER}) ?({"|".join(_SECONDS)}) ?')
_CLOCK = re.compile(r'(\d{1,9}):([0-5]\d):([0-5]\d(?:\.\d+)?)')
_ISO_DURATION = re.compile(rf'p((?:{_NUMBER}[wd])*)(?:t((?:{_NUMBER}[hms])+))?')
_ANGLE = re.compile(r'(.+?) ?(deg|°|rad)', re.IGNORECASE)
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
    """[s] from `90`, `90s`, `5m`, `1h30m`, `2 days`, `250ms`, `0:05:00` or `PT5M`."""
    with contextlib.suppress(ValueError):
        return parse_number(text)
    parts = text.lower() if len(text) <= _MAX_CHARACTERS else ''
    if clock := _CLOCK.fullmatch(parts):
        return 3600 * int(clock[1]) + 60 * int(clock[2]) + float(clock[3])
    if iso := _ISO_DURATION.fullmatch(parts):
        parts = iso[1] + (iso[2] or '')
    if not parts or _PART.sub('', parts):
        raise ValueError(_expected(text, 'a duration, such as 90 (seconds), 5m or 1h30m'))
    return sum(float(number) * _SECONDS[unit] for number, unit in _PART.findall(parts))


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
