# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Predicts the orders of the next minutes at each origin, as a volume times a share.

For each of the two, several predictors compete: averages with a short, a medium and a long memory,
averages over the same phase of a period, and the time of day. For the shares there are also hot
spots that stay, recur or drift. Each predictor is weighted by the likelihood that it gave the past
minutes before it saw them. Demand without a pattern gets the long average.
"""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Mapping, Sequence

import numpy as np

from muster.core.services.demand.types.history import (
    KEPT_MINUTES,
    MINUTE_S,
    History,
    Origin,
    quarter_of,
)
from muster.extensions.demand.rules.ensemble import AHEAD, Floats
from muster.extensions.demand.rules.layout import Layout
from muster.extensions.demand.rules.shares import predict_shares
from muster.extensions.demand.rules.volume import predict_volume

BUSIEST, LATEST, WITH_NEIGHBOURS = 20, 8, 3
"""Origins that are forecast: the busiest, the latest, and the neighbours of the very latest."""
MOST = 40
"""Of all those, which bounds the time of a forecast."""
ELSEWHERE: Origin = ''
"""Stands for all other origins together."""
_Rows = Sequence[Mapping[Origin, float]]


def predict(
    history: History, present: Mapping[Origin, int], now: float, layout: Layout
) -> dict[Origin, Floats]:
    """The expected orders in each of `AHEAD` minutes, given those of the present one so far."""
    number = int(now // MINUTE_S)
    past = {x.number: x.orders for x in history.minutes if 0 < number - x.number <= KEPT_MINUTES}
    seen = {**past, number: present}
    minutes = range(min(seen), number + AHEAD)
    daily = [history.daily.get(quarter_of(minute)) for minute in minutes]
    usual = [one.rates if one else {} for one in daily]
    orders = [seen.get(minute, {}) for minute in minutes]
    if not (origins := _origins(orders, usual[-AHEAD:], layout)):
        return {}
    observed = np.array([float(minute in past) for minute in minutes])
    observed[-AHEAD] = now % MINUTE_S / MINUTE_S
    volume = predict_volume(
        np.array([sum(one.values()) for one in orders], dtype=float),
        observed,
        np.array([sum(one.rates.values()) if one else np.nan for one in daily]),
    )
    shares = predict_shares(
        _table(orders, origins), _table(usual, origins), layout.metres(origins)
    )
    if present:  # Only the later rows take these orders into account.
        shares[0] = shares[1]
    return dict(zip(origins, shares.T * volume, strict=True))


def _origins(orders: _Rows, usual: _Rows, layout: Layout) -> list[Origin]:
    totals = Counter[Origin]()
    for some in filter(None, (*orders, *usual)):
        totals.update(some)
    busiest = (origin for origin, _ in totals.most_common(BUSIEST))
    latest = list(dict.fromkeys(itertools.chain(*reversed(orders))))[:LATEST]
    around = map(layout.neighbours, latest[:WITH_NEIGHBOURS])
    chosen = list(dict.fromkeys(itertools.chain(busiest, latest, *around)))[:MOST]
    return [*chosen, ELSEWHERE] if totals.keys() - chosen else chosen


def _table(rows: _Rows, origins: Sequence[Origin]) -> Floats:
    columns = {origin: column for column, origin in enumerate(origins)}
    table = np.zeros((len(rows), len(origins)))
    for number, row in enumerate(rows):
        for origin, orders in row.items():
            if (column := columns.get(origin, columns.get(ELSEWHERE))) is not None:
                table[number, column] += orders
    return table
