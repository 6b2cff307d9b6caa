# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bounded record of past orders that the team's ledger keeps for its forecast."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import TypeAlias

import msgspec

Origin: TypeAlias = str
"""The skill with which an order begins, and the place: `carry_parcel@inbound`."""
MINUTE_S = 60.0
KEPT_MINUTES = 240
MOST_ORIGINS = 16
"""In one minute, and in one quarter of an hour of the day."""
QUARTER_MINUTES, QUARTERS = 15, 96
DAYS = 3
"""Over which the mean of a time of day is taken."""


class Minute(msgspec.Struct, frozen=True, array_like=True):
    """The orders of one minute of team time."""

    number: int
    orders: dict[Origin, int]
    """Those that came unannounced."""
    expected: float = 0.0
    came: int = 0
    """The forecast at its start and the outcome, both with scheduled work."""


class Quarter(msgspec.Struct, frozen=True, array_like=True):
    """The mean orders a minute at one time of day."""

    minutes: int = 0
    rates: dict[Origin, float] = {}

    def after(self, orders: Mapping[Origin, int]) -> Quarter:
        count = min(self.minutes + 1, DAYS * QUARTER_MINUTES)
        rates = {origin: rate * (1 - 1 / count) for origin, rate in self.rates.items()}
        for origin, number in orders.items():
            rates[origin] = rates.get(origin, 0.0) + number / count
        return Quarter(count, dict(Counter(rates).most_common(MOST_ORIGINS)))


class History(msgspec.Struct, frozen=True):
    """The last hours by the minute, and older ones by the time of day."""

    minutes: tuple[Minute, ...] = ()
    daily: dict[int, Quarter] = {}
    ahead: tuple[float, ...] = ()
    """The orders that are expected in each of the minutes after the last."""
    origins: dict[Origin, float] = {}
    """The same by origin, over all those minutes."""

    def after(
        self, minute: Minute, ahead: tuple[float, ...], origins: dict[Origin, float]
    ) -> History:
        """With one more minute. Later ones are from before the clock was set back, and go."""
        daily, oldest = dict(self.daily), minute.number - KEPT_MINUTES
        for old in (one for one in self.minutes if one.number <= oldest):
            quarter = quarter_of(old.number)
            daily[quarter] = daily.get(quarter, Quarter()).after(old.orders)
        kept = (one for one in self.minutes if oldest < one.number < minute.number)
        return History((*kept, minute), daily, ahead, origins)


class OriginView(msgspec.Struct, frozen=True):
    """The orders an hour of one skill at one place."""

    kind: str
    place: str
    expected: float
    """In the next minutes."""
    came: float
    """Unannounced, in as many past minutes."""


class DemandView(msgspec.Struct, frozen=True):
    """The forecast beside what came, in orders a minute."""

    since: float
    """[s] team time at which the first minute began."""
    expected: tuple[float, ...]
    """Goes on into the future, beyond `came`."""
    came: tuple[int, ...]
    origins: tuple[OriginView, ...]


def view_of(history: History, minutes: int = 60) -> DemandView | None:
    """For operators; None until a minute has been recorded."""
    if not history.minutes:
        return None
    known, last = {one.number: one for one in history.minutes}, history.minutes[-1].number
    first = max(history.minutes[0].number, last + 1 - minutes)
    past = [known.get(number) or Minute(number, {}) for number in range(first, last + 1)]
    recent, origins = past[-len(history.ahead) :], []
    for origin, count in history.origins.items():
        kind, _, place = origin.partition('@')
        came = 60 * sum(one.orders.get(origin, 0) for one in recent) / len(recent)
        origins.append(
            OriginView(kind, place, round(60 * count / len(history.ahead), 1), round(came, 1))
        )
    expected = (*(one.expected for one in past), *history.ahead)
    return DemandView(first * MINUTE_S, expected, tuple(x.came for x in past), tuple(origins))


def quarter_of(minute: int) -> int:
    """The time of day in UTC, so a change of summer time is learned anew."""
    return minute // QUARTER_MINUTES % QUARTERS
