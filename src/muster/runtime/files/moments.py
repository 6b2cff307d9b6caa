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
from datetime import date, datetime, timezone
from typing import TypeAlias

from muster.core.time_steps import EARLIEST_DATE
from muster.runtime.files.units import parse_duration
from muster.runtime.files.written_dates import NUMBERS, iso_date, local_date

When: TypeAlias = float | datetime
"""[s] from now, or a moment with its offset."""
YEAR_2001_S = 1e9
"""Smaller team times are simulated, and no dates."""
UNIX_TIMES = (EARLIEST_DATE, 4_102_444_800)
"""[s] from 2020 to 2099."""
_DAY_IN_ZONE = re.compile(rf'(?P<day>{NUMBERS.pattern}) ?(?P<zone>Z|UTC|[-+]\d\d:?\d\d)', re.I)
_AMOUNT = re.compile(r'[-+]?\d*[.,]?\d+ ?[a-z]*', re.IGNORECASE)
_TWO_MEANINGS = 'may have the day or the month first; write it as 2027-03-01'
_NO_DATE = 'there is no such date or time; write it as 2027-03-01 17:00'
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
    if zoned := _DAY_IN_ZONE.fullmatch(text):
        text = f'{zoned["day"]} {"23:59:59" if is_deadline else "00:00"}{zoned["zone"]}'
    written = iso_date(text)
    if written is None and not _AMOUNT.fullmatch(text):
        written = _local_date(text, day_is_first)
    if written is None:
        try:
            seconds = math.nan if ':' in text else duration(text)
        except ValueError as error:
            is_number = re.fullmatch(r'[-+]?[\d.,]+ ?[a-z]*', text) and re.search('[.,]', text)
            raise ValueError(str(error) if is_number else _EXPECTED) from None
        if not math.isfinite(seconds):
            raise ValueError(_EXPECTED)
        if not text[-1].isdigit():
            return seconds
        written = iso_date(f'{seconds:.0f}') if seconds.is_integer() else None
        if written is None:
            return _plain_number(seconds)
    return _moment(written, is_deadline, needs_offset)


def _local_date(text: str, day_is_first: Callable[[], Collection[bool]]) -> date | None:
    """Numbers with points between them have the day first."""
    orders = (True,) if re.match(r'\d+\. ?\d+\.', text) else (True, False)
    meanings = {order: at for order in orders if (at := local_date(text, order))}
    if len(set(meanings.values())) > 1:
        if len(habits := set(day_is_first())) != 1:
            raise ValueError(_TWO_MEANINGS)
        return meanings[habits.pop()]
    if not meanings and NUMBERS.match(text):
        raise ValueError(_NO_DATE)
    return next(iter(meanings.values()), None)


def is_written_date(number: float) -> bool:
    """A number can only be meant as a date: 20270301, 202703011700, or milliseconds since 1970."""
    if not 2e7 < number < 1e15:
        return False
    is_compact = number == int(number) and iso_date(f'{number:.0f}') is not None
    return is_compact or UNIX_TIMES[0] <= number / 1000 < UNIX_TIMES[1]


def day_comes_first(text: str) -> bool | None:
    """What a date such as 13/02/2027 shows of its writer's habit; None if it shows nothing."""
    numbers = NUMBERS.match(text)
    if numbers is None or len(numbers[1]) == 4 or max(int(numbers[1]), int(numbers[2])) <= 12:
        return None
    is_first = int(numbers[1]) > 12
    return is_first if local_date(text, is_first) else None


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


def _plain_number(number: float) -> When:
    """Unix time, or seconds from now unless the digits may be meant as a date."""
    digits = f'{number:.0f}'
    if len(digits) == 10 and iso_date(digits + '00') and int(digits[8:]) < 24:
        raise ValueError('may be Unix time or a date with an hour; write it as 2027-03-01 17:00')
    for per_second in (1, 1000):
        if UNIX_TIMES[0] <= number / per_second < UNIX_TIMES[1]:
            return datetime.fromtimestamp(number / per_second, timezone.utc)
    is_round = digits.endswith('00') and number < YEAR_2001_S and not re.match(r'20\d{6}', digits)
    is_short_date = len(digits) == 6 and 1 <= int(digits[2:4]) <= 12
    if (number >= 1e6 or is_short_date) and not is_round:
        raise ValueError(f'may be a date; write it as 2027-03-01, or write {digits}s')
    return number


def _moment(at: date, is_deadline: bool, needs_offset: bool) -> datetime:
    if not isinstance(at, datetime):
        at = datetime(at.year, at.month, at.day, *((23, 59, 59) if is_deadline else ()))
    elif needs_offset and at.tzinfo is None:
        raise ValueError('has no offset: add Z, or one such as +01:00')
    try:
        # A timestamp reads an hour that the clocks skip as the one after it, on every Python.
        return datetime.fromtimestamp(at.timestamp(), timezone.utc).astimezone()
    except (ValueError, OverflowError, OSError):
        raise ValueError(_NO_DATE) from None
