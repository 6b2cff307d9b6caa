# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of loads as clients see it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache

from muster.core.ledger.loads.history import table_of
from muster.core.ledger.loads.table import MOST_ENTRIES, LoadRow, LoadTable, Location
from muster.core.ledger.loads.table import LoadEntry as LoadEntry
from muster.core.ledger.loads.table import LoadRecord as LoadRecord
from muster.core.ledger.state import LedgerState
from muster.core.loads import UNDER_WAY

Holders = frozenset[tuple[str, str]]
MOST_LOADS = 200
"""That are shown with their history. All further ones have only their last entry, because the
leader sends the whole list on every change."""


def shown_loads(ledger: LedgerState) -> tuple[LoadRecord, ...]:
    """Return the loads that are under way, and then the others, each with the newest first."""
    table = table_of(ledger)
    return _records(table, table.version, frozenset(_in_doubt(ledger, table)))


def _in_doubt(ledger: LedgerState, table: LoadTable) -> Iterator[tuple[str, str]]:
    """Yield the holders that may have lost a load: a station that has reported fewer, and a robot
    that has not said what became of the load of an attempt which is over."""
    for name, station in ledger.stations.items():
        if station.available + station.surplus < table.count_at(name):
            yield Location.STATION, name
    for row in table.under_way.values():
        task, report = ledger.tasks.get(row.task_id), row.report
        is_attended = task is not None and task.is_held and task.includes(report.attempt)
        if row.location == Location.ROBOT and not (is_attended or report.is_kept):
            yield Location.ROBOT, row.holder


@lru_cache(maxsize=4)
def _records(table: LoadTable, version: int, doubted: Holders) -> tuple[LoadRecord, ...]:
    rows = sorted(table.rows.values(), key=_order)
    return (
        *(_record(table, row, MOST_ENTRIES, doubted) for row in rows[:MOST_LOADS]),
        *(_record(table, row, 1, doubted) for row in rows[MOST_LOADS:]),
    )


def _order(row: LoadRow) -> tuple[bool, float]:
    last = row.history[-1] if row.history else row.report
    return last.event not in UNDER_WAY, -last.time


def _record(table: LoadTable, row: LoadRow, entries: int, doubted: Holders) -> LoadRecord:
    history = row.history[-entries:] or (LoadEntry.of(row.task_id, row.report),)
    contents = tuple(one.name for one in table.held_by(Location.LOAD, row.name))
    is_assumed = any(
        one.report.is_assumed or (one.location, one.holder) in doubted
        for one in table.containers_of(row)
    )
    return LoadRecord(row.name, history, row.at, row.location, row.holder, contents, is_assumed)
