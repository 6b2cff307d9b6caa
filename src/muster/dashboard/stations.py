# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations as the page shows them."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import Any

from muster.core.stations import ALIVE, LINK, StationStatus


def station_rows(stations: Iterable[StationStatus]) -> dict[str, Any]:
    """Return the rows by `#` and name. A bare name could be a special key in JavaScript."""
    return {f'#{one.name}': _row(one) for one in stations}


def _row(station: StationStatus) -> dict[str, Any]:
    """A merge patch cannot carry a null, so values are text and an unknown count is left out."""
    row: dict[str, Any] = {
        'name': station.name,
        'group': station.group,
        'capacity': station.capacity,
        'state': station.state,
        'reason': station.reason,
        'loads': list(station.loads),
        'claims': list(station.claims),
        'waiting': station.waiting,
        'link': str(station.values.get(LINK, '')),
        'values': [
            f'{name} {json.dumps(value, ensure_ascii=False)}'
            for name, value in station.values.items()
            if name not in (LINK, ALIVE)
        ],
    }
    if station.count is not None:
        row['count'] = station.count
    if command := station.command:
        row['command'] = {
            'name': command.name,
            'number': command.number,
            'task': command.task_id,
            'state': command.state,
            'is_open': command.is_open,
        }
    return row
