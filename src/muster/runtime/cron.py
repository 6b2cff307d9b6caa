# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evaluates cron expressions in a time zone, for the core, which reads no time zone files."""

from __future__ import annotations

import functools
import math
import time
from collections.abc import Callable
from datetime import datetime
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from cronsim import CronSim, CronSimError

from muster.core.cron_forms import MACROS, plain_cron
from muster.core.time_steps import EARLIEST_DATE

FIELDS = 'minute, hour, day of month, month and day of week, such as "30 6 * * mon-fri"'


@functools.lru_cache(maxsize=4096)
def next_cron(expression: str, time_zone: str, after: float) -> float:
    """[s since 1970] the first occurrence later than `after`; inf if there is none.

    As in Debian's cron, a fixed time that daylight saving skips is due at the change, and one that
    it repeats is due once.

    Raises
    ------
    ValueError
        the expression or the zone is wrong; the message begins with the field's name.
    """
    try:
        zone = ZoneInfo(time_zone)
    except (ZoneInfoNotFoundError, ValueError, OSError) as error:
        raise ValueError(
            f'time_zone: there is no {time_zone!r}; give an IANA name, such as Europe/Berlin'
        ) from error
    plain = plain_cron(expression)
    if plain.lstrip().startswith('@'):
        raise ValueError(f'cron: {expression!r} is none of {", ".join(MACROS)}; or give {FIELDS}')
    if len(plain.split()) != 5:
        raise ValueError(f'cron: {expression!r} must have five fields: {FIELDS}')
    try:
        times = (one.timestamp() for one in CronSim(plain, datetime.fromtimestamp(after, zone)))
        return next((one for one in times if one > after), math.inf)
    except (CronSimError, ValueError, OverflowError) as error:
        raise ValueError(f'cron: {expression!r}: {str(error).lower()}; give {FIELDS}') from error


def date_at(now: float) -> float:
    """The date at the present team time. In a simulator, it is this computer's date."""
    return now if now >= EARLIEST_DATE else time.time()


class Calendar:
    """Gives a robot's areas and schedules their dates, also under a simulator's clock.

    Parameters
    ----------
    simulated_now : [s] what that clock shows; None if there is none.
    """

    def __init__(self, simulated_now: Callable[[], float | None]) -> None:
        self._simulated_now = simulated_now
        # The two clocks drift apart, so a moment keeps the date at which it was first seen.
        self._date_of = functools.lru_cache(4096)(date_at)

    def date_at(self, now: float) -> float:
        return date_at(now) if self._ahead_s(now) else now

    def next_cron(self, expression: str, time_zone: str, after: float) -> float:
        """As the function `next_cron`, in team time."""
        if not (ahead_s := self._ahead_s(after)):
            return next_cron(expression, time_zone, after)
        due = next_cron(expression, time_zone, self._date_of(after)) - ahead_s
        return max(round(due + 0.5, 0), after + 1.0)

    def _ahead_s(self, at: float) -> float:
        now = self._simulated_now() if at < EARLIEST_DATE else None
        return 0.0 if now is None else date_at(now) - now
