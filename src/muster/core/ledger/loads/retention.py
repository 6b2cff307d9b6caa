# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves the rows of loads that have left the site from the ledger to the archive.

`muster loads` lists the newest 200 loads with their last 20 events, and all others with their last
one. A load that has left the site moves to the archive with its task, in the event
`loads_archived`. Nothing reports when a load leaves an ordinary place, so the oldest of those are
archived once there are more than 2,000.
"""

from __future__ import annotations

from collections.abc import Iterable

import msgspec

from muster.core.ledger.loads.table import LoadRow, Location
from muster.core.ledger.state import Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import UNNAMED

MOST_LOOSE = 2000
"""Loads that no station holds. Nobody reports when those leave, so the oldest are archived."""
MOST_STRAYS = 200
"""Stray loads whose tasks and alerts are kept."""
LOADS_PER_EVENT = 50


def archive_loads(state: LedgerState, dropped: Iterable[Task]) -> list[Change]:
    """Remove rows after some tasks were dropped. The returned events keep them in the archive."""
    table, is_squad = state.loads, any(task.order for task in dropped)
    held = {
        row.name
        for name, station in state.stations.items()
        for row in table.held_by(Location.STATION, name)[::-1][: station.available]
    }
    gone: list[LoadRow] = []
    loose: list[LoadRow] = []
    for row in table.rows.values():
        is_packed = row.location == Location.LOAD and row.holder in table.rows
        if not (row.task_id in state.tasks or row.name in held or is_packed):
            has_left = row.location in Location.OFF_SITE or row.name.startswith(UNNAMED)
            (gone if has_left or is_squad else loose).append(row)
    rows = [x for row in gone + loose[:-MOST_LOOSE] for x in (row, *table.contents_of(row.name))]
    for row in rows:
        table.discard(row.name)
    starts = range(0, 0 if is_squad else len(rows), LOADS_PER_EVENT)
    return [_change(rows[start : start + LOADS_PER_EVENT]) for start in starts]


def _change(rows: list[LoadRow]) -> Change:
    loads = [
        {'name': x.name, 'location': x.location, 'holder': x.holder, 'history': list(x.history)}
        for x in rows
    ]
    return Change('loads_archived', data={'loads': msgspec.to_builtins(loads)})
