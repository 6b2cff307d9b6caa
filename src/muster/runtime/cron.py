# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evaluates cron expressions in a time zone, for the core, which reads no time zone files."""

from __future__ import annotations

import functools
import math
from datetime import datetime
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from cronsim import CronSim, CronSimError

from muster.core.cron_forms import MACROS, plain_cron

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
