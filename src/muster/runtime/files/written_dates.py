# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads dates: ISO 8601 with dateutil, and other spellings, such as `14.3.2037 17:00`, `14-Mar-37`
or `2037年3月14日`, with dateparser. The expressions here only reject what the libraries guess."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import date, datetime
from functools import cache, lru_cache
from typing import Any

LANGUAGES = [
    *('en', 'de', 'fr', 'es', 'it', 'pt', 'nl', 'sv', 'da', 'nb', 'fi'),
    *('pl', 'cs', 'hu', 'ru', 'uk', 'tr', 'zh', 'ja', 'ko'),
]
"""Trying all that the library knows takes seconds for a text that is no date."""
LONGEST = 60
NUMBERS = re.compile(
    r'(\d{1,4})(?:[./-] ?|[年년] ?| )(\d\d?)(?:[./-] ?|[月월] ?| )(\d{1,4})(?!\d)'
)
"""The beginning of a date that has no month's name."""
_HAS_YEAR = re.compile(r'(?<!\d)20\d\d(?!\d)|^\d{1,2}[-/ ]\D{3,12}[-/ ]\d\d(?![.:\d])')
_HAS_OFFSET = re.compile(r'(?:Z|UTC|GMT|[-+]\d\d?:?\d\d|(?:UTC|GMT)[-+]\d\d?)$', re.IGNORECASE)
_ISO = re.compile(r'(\d{4}-\d\d-\d\d|20\d{6})(?:(?:T|,? +|(?<=\d{8})(?=\d{4}))(\d+)(.*))?')


def iso_date(text: str) -> date | None:
    """Read a date of ISO 8601, as a `datetime` if it has a time. That may follow a space."""
    if parts := _ISO.fullmatch(text.upper().replace('UTC', 'Z')):
        from dateutil.parser import isoparser

        day, hour, rest = parts.groups('')
        clock = f'T{"0" * (len(hour) % 2)}{hour}{rest.replace(" ", "")}' if hour else ''
        with suppress(ValueError, OverflowError):
            at: datetime = isoparser().isoparse(day + clock)
            return at if clock else at.date()
    return None


def local_date(text: str, day_is_first: bool) -> date | None:
    """Read a whole date in any other spelling, as a `datetime` if it has a time."""
    order = 'YMD' if re.match(r'\d{4}', text) else 'DMY' if day_is_first else 'MDY'
    if (numbers := NUMBERS.match(text)) is None:
        return _parsed(text, order) if _HAS_YEAR.search(text) else None
    # Lists have many times on few days, so the day is read by itself.
    day = _parsed('/'.join(numbers.groups()), order)
    written = dict(zip(order, map(int, numbers.groups()), strict=True))
    if day is None or (written['D'], written['M']) != (day.day, day.month):
        return None  # The library makes sense of a wrong date by taking another order.
    if written['Y'] < 20:
        return None  # As in 27-03-14, which begins with its year.
    at = iso_date(f'{day}{text[numbers.end() :]}') or _parsed(text, order)
    is_on_day = at is not None and 0 <= at.toordinal() - day.toordinal() <= 1
    return at if is_on_day else None


@lru_cache(4096)
def _parsed(text: str, order: str) -> date | None:
    """A zone's abbreviation is not read, because many stand for several zones."""
    if len(text) > LONGEST:
        return None
    found = _parser(order).get_date_data(text)
    at: datetime | None = found.date_obj
    if at is None or not 2000 <= at.year < 2100 or (at.tzinfo and not _HAS_OFFSET.search(text)):
        return None
    return at if found.period == 'time' else at.date()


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
