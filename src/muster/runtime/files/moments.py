# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Deadlines and earliest starts as people and programs write them.

Options, files, order lists and the API all read them here. A parser raises ValueError with a
phrase that completes "is 'TEXT', but ...".

In JSON and mission files, a `deadline` or `earliest_start` that is a number, and no date, is team
time. The clock of a simulated team shows no date, so a date is as far from the team's present as
from the computer's.
"""

from __future__ import annotations

import math
import re
import time
from collections.abc import Callable, Collection, Mapping
from datetime import datetime, timedelta, timezone
from typing import TypeAlias

from muster.core.time_steps import EARLIEST_DATE
from muster.runtime.files.units import parse_duration
from muster.runtime.files.written_dates import as_iso

When: TypeAlias = float | datetime
"""[s] from now, or a moment with its offset."""
YEAR_2001_S = 1e9
"""Smaller team times are simulated, and no dates."""
UNIX_TIMES = (EARLIEST_DATE, 4_102_444_800)
"""[s] from 2020 to 2099."""
_TIME = (
    r'(?:(?:T|,? +)(?P<hour>\d{1,2})'
    r'(?::?(?P<minute>\d\d)(?::?(?P<second>\d\d)(?P<fraction>[.,]\d+)?)?)? ?(?P<half>[ap]m)?)?'
    r' ?(?P<offset>Z|UTC|[-+]\d\d(?::?[0-5]\d)?)?'
)
_DATE = re.compile(
    r'(?P<first>\d{1,4})(?P<mark>[./-])(?P<middle>\d{1,2})(?P=mark)(?P<last>\d{1,4})' + _TIME,
    re.IGNORECASE,
)
_COMPACT = re.compile(r'(20\d\d)(\d\d)(\d\d)(?:(\d{4}(?:\d\d)?)(?=$|[Z+-]))?(\D.*)?', re.I)
_AMOUNT = re.compile(r'[-+]?\d*[.,]?\d+ ?[a-z]*', re.IGNORECASE)
_TWO_MEANINGS = 'may have the day or the month first; write it as 2027-03-01'
_EXPECTED = 'must be a duration, such as 90 (seconds) or 1h30m, or a date: 2027-03-01 17:00'


def parse_time(
    text: str,
    *,
    is_deadline: bool = False,
    needs_offset: bool = False,
    day_is_first: Callable[[], Collection[bool]] = tuple,
    duration: Callable[[str], float] = parse_duration,
) -> When:
    """A duration from now, or a moment. A moment without an offset is in local time.

    Parameters
    ----------
    is_deadline : a date alone means the last second of that day, and otherwise the first.
    needs_offset : a time of day is refused without one, as its writer may be in another zone.
    day_is_first : how the other dates of the same file are written, for one such as 01/02/2027.
    duration : reads a duration or a number in the conventions of the file.
    """
    text = text.strip()
    date = _DATE.fullmatch(text) or _compact_date(text)
    if date is None and not _AMOUNT.fullmatch(text):
        date = _written_date(text, day_is_first)
    if date is None:
        try:
            seconds = math.nan if ':' in text else duration(text)
        except ValueError as error:
            is_number = re.fullmatch(r'[-+]?[\d.,]+ ?[a-z]*', text) and re.search('[.,]', text)
            raise ValueError(str(error) if is_number else _EXPECTED) from None
        if not math.isfinite(seconds):
            raise ValueError(_EXPECTED)
        if not text[-1].isdigit():
            return seconds
        date = _compact_date(f'{seconds:.0f}') if seconds.is_integer() else None
        if date is None:
            return _plain_number(seconds)
    return _moment(date, is_deadline, needs_offset, day_is_first)


def _written_date(text: str, day_is_first: Callable[[], Collection[bool]]) -> re.Match[str] | None:
    """Match a date in another spelling. Numbers with points between them have the day first."""
    orders = {True} if re.match(r'\d+\. ?\d+\.', text) else set(day_is_first()) or {True, False}
    meanings = {as_iso(text, order) for order in orders} - {''}
    if len(meanings) > 1:
        raise ValueError(_TWO_MEANINGS)
    return _DATE.fullmatch(meanings.pop()) if meanings else None


def is_written_date(number: float) -> bool:
    """A number can only be meant as a date: 20270301, 202703011700, or milliseconds since 1970."""
    if not 2e7 < number < 1e15:
        return False
    is_compact = number == int(number) and _compact_date(f'{number:.0f}') is not None
    return is_compact or UNIX_TIMES[0] <= number / 1000 < UNIX_TIMES[1]


def day_comes_first(text: str) -> bool | None:
    """What a date such as 13/02/2027 shows of its writer's habit; None if it shows nothing."""
    date = _DATE.fullmatch(text)
    if date is None or len(date['first']) == 4:
        return None
    first, middle = int(date['first']), int(date['middle'])
    return first > 12 if max(first, middle) > 12 else None


def team_time(when: When, now: float) -> float:
    """[s] on the clock of a team that shows `now`; 0 if that is not known.

    The clock of a simulated team shows no date, so a date is as far from its present as from this
    computer's. A moment before 2020 is a reading of that clock already.
    """
    if not isinstance(when, datetime):
        return now + when
    at = when.timestamp()
    is_simulated = 0 < now < YEAR_2001_S and at >= UNIX_TIMES[0]
    return max(now + at - time.time() if is_simulated else at, 1e-3)


def as_stated(times: Mapping[str, When]) -> str:
    """The `times` of a request, from fields of `TaskSpec`.

    A moment with a fraction of a second is left out: a program has computed it from its clock, and
    will compute another when it repeats the request.
    """
    return ' '.join(
        f'{name}={at.timestamp():.0f}' if isinstance(at, datetime) else f'{name}={at:+.12g}'
        for name, at in sorted(times.items())
        if not (isinstance(at, datetime) and at.microsecond)
    )


def _compact_date(text: str) -> re.Match[str] | None:
    digits = _COMPACT.fullmatch(text)
    if digits is None or not (1 <= int(digits[2]) <= 12 and 1 <= int(digits[3]) <= 31):
        return None
    clock = f'T{digits[4]}' if digits[4] else ''
    return _DATE.fullmatch(f'{digits[1]}-{digits[2]}-{digits[3]}{clock}{digits[5] or ""}')


def _plain_number(number: float) -> When:
    """Unix time, or seconds from now unless the digits may be meant as a date."""
    digits = f'{number:.0f}'
    if len(digits) == 10 and _compact_date(digits + '00') and int(digits[8:]) < 24:
        raise ValueError('may be Unix time or a date with an hour; write it as 2027-03-01 17:00')
    for per_second in (1, 1000):
        if UNIX_TIMES[0] <= number / per_second < UNIX_TIMES[1]:
            return datetime.fromtimestamp(number / per_second, timezone.utc)
    is_round = digits.endswith('00') and number < YEAR_2001_S and not re.match(r'20\d{6}', digits)
    is_short_date = len(digits) == 6 and 1 <= int(digits[2:4]) <= 12
    if (number >= 1e6 or is_short_date) and not is_round:
        raise ValueError(f'may be a date; write it as 2027-03-01, or write {digits}s')
    return number


def _moment(
    date: re.Match[str],
    is_deadline: bool,
    needs_offset: bool,
    day_is_first: Callable[[], Collection[bool]],
) -> datetime:
    year, month, day = int(date['first']), int(date['middle']), int(date['last'])
    if len(date['first']) < 4:
        year, day = day + (2000 if len(date['last']) < 4 else 0), year
        own = True if date['mark'] == '.' or day == month else day_comes_first(date[0])
        orders = set(day_is_first()) if own is None else {own}
        if len(orders) != 1:
            raise ValueError(_TWO_MEANINGS)
        if orders == {False}:
            month, day = day, month
    hour, minute, second = (int(one or 0) for one in date.group('hour', 'minute', 'second'))
    if date['hour'] is None and is_deadline:
        hour, minute, second = 23, 59, 59
    if date['hour'] is not None and needs_offset and not date['offset']:
        raise ValueError('has no offset: add Z, or one such as +01:00')
    if date['half'] and hour <= 12:
        hour = hour % 12 + (12 if date['half'].lower() == 'pm' else 0)
    microsecond = int((date['fraction'] or '.')[1:7].ljust(6, '0'))
    days = int((hour, minute, second) == (24, 0, 0))
    try:
        zone = _zone(date['offset']) if date['offset'] else None
        at = datetime(year, month, day, hour - 24 * days, minute, second, microsecond, zone)
        # A timestamp reads an hour that the clocks skip as the one after it, on every Python.
        return datetime.fromtimestamp(
            (at + timedelta(days)).timestamp(), timezone.utc
        ).astimezone()
    except (ValueError, OverflowError, OSError):
        raise ValueError('there is no such date or time') from None


def _zone(offset: str) -> timezone:
    digits = re.sub(r'\D', '', offset).ljust(4, '0')
    span = timedelta(hours=int(digits[:2]), minutes=int(digits[2:]))
    return timezone(-span if offset[0] == '-' else span)
