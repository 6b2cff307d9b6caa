# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads dates in local spellings, such as `14-Mar-37` or `2037年3月14日`, with dateparser."""

from __future__ import annotations

import re
from functools import cache, lru_cache
from typing import Any

LANGUAGES = [
    *('en', 'de', 'fr', 'es', 'it', 'pt', 'nl', 'sv', 'da', 'nb', 'fi'),
    *('pl', 'cs', 'hu', 'ru', 'uk', 'tr', 'zh', 'ja', 'ko'),
]
"""Trying all that the library knows takes seconds for a text that is no date."""
LONGEST = 60
_HAS_YEAR = re.compile(r'(?<!\d)20\d\d(?!\d)|^\d{1,2}[-/ ]\D{3,12}[-/ ]\d\d(?![.:\d])')
_AFTER_YEAR = re.compile(r'20\d\d(?:\W+|[年년] ?)(\d+)\D{1,2}\d')
_HAS_OFFSET = re.compile(r'(?:Z|UTC|GMT|[-+]\d\d?:?\d\d|(?:UTC|GMT)[-+]\d\d?)$', re.IGNORECASE)


@lru_cache(4096)
def as_iso(text: str, day_is_first: bool) -> str:
    """Return a whole date in ISO 8601, with its time and offset if it has them; else nothing.

    A zone's abbreviation is not read, because many stand for several zones.
    """
    if len(text) > LONGEST or not _HAS_YEAR.search(text):
        return ''
    order = 'YMD' if re.match(r'20\d\d', text) else 'DMY' if day_is_first else 'MDY'
    found = _parser(order).get_date_data(text)
    at = found.date_obj
    if at is None or not 2000 <= at.year < 2100 or (at.tzinfo and not _HAS_OFFSET.search(text)):
        return ''
    if (month := _AFTER_YEAR.match(text)) and int(month[1]) != at.month:
        return ''  # The library has made sense of a wrong month by taking it for the day.
    return str(at.isoformat() if found.period == 'time' else at.date().isoformat())


@cache
def _parser(order: str) -> Any:
    from dateparser.date import DateDataParser

    settings = {
        'DATE_ORDER': order,
        'PARSERS': ['absolute-time'],
        'STRICT_PARSING': True,
        'RETURN_TIME_AS_PERIOD': True,
    }
    return DateDataParser(LANGUAGES, try_previous_locales=False, settings=settings)
