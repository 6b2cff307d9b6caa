# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads what the account of a shift needs from an archive, without decoding whole tasks."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import suppress

import msgspec

from muster.core.ledger.history import Event
from muster.core.ledger.sheet import SHEET_S, Entry
from muster.core.ledger.task import Task
from muster.core.shift.tally import Brief, Tally, TaskTimes
from muster.core.types import TaskId, TaskState

OF_HELP = """instr(record, '"kind":"help_') > 0"""
"""Selects events. Their index has the same condition, so this must never change."""
_HELP_KINDS = ('help_requested', 'help_answered', 'help_ended')
_ENDED = 'FROM tasks WHERE ended_at >= ? AND ended_at < ?'
_DECODERS = msgspec.json.Decoder(TaskTimes), msgspec.json.Decoder(Task)


def read_tally(
    db: sqlite3.Connection,
    period: tuple[float, float],
    task_ids: Sequence[TaskId],
    page: tuple[int, int],
) -> Tally:
    """The tally of a period, with a `page` of its tasks, given as limit and offset.

    With `task_ids`, it has only the time that went to those tasks. Later pages have only tasks.
    """
    if task_ids:
        return Tally(_seconds(db, period, task_ids))
    query = f'SELECT state, record {_ENDED} ORDER BY ended_at, number LIMIT ? OFFSET ?'
    tasks = tuple(_briefs(db.execute(query, (*period, *page))))
    if page[1]:
        return Tally(tasks=tasks)
    events = []
    query = f'SELECT record FROM events WHERE at >= ? AND at < ? AND {OF_HELP}'
    for (record,) in db.execute(query, period):
        with suppress(msgspec.MsgspecError):
            events.append(msgspec.json.decode(record, type=Event))
    (first_at,) = db.execute(
        'SELECT MIN(at) FROM (SELECT MIN(since) AS at FROM times '
        'UNION ALL SELECT MIN(ended_at) FROM tasks)'
    ).fetchone()
    return Tally(
        _seconds(db, period, ()),
        tuple(one for one in events if one.kind in _HELP_KINDS),
        tasks,
        db.execute(f'SELECT COUNT(*), TOTAL(number), TOTAL(ended_at) {_ENDED}', period).fetchone(),
        first_at,
    )


def _seconds(
    db: sqlite3.Connection, period: tuple[float, float], task_ids: Sequence[TaskId]
) -> tuple[tuple[Entry, float], ...]:
    """A sheet that lies partly in the period counts in proportion. Tasks count whole."""
    part = '1' if task_ids else '(MIN(until, ?2) - MAX(since, ?1)) / (until - since)'
    keys = 'activity, cause, name' + (', task_id' if task_ids else '')
    among = f'AND task_id IN ({",".join("?" * len(task_ids))})' if task_ids else ''
    rows = db.execute(
        f'SELECT TOTAL(seconds * {part}), {keys} FROM times '
        f'WHERE since > ?1 - {2 * SHEET_S} AND until > ?1 AND since < ?2 {among} GROUP BY {keys}',
        (*period, *task_ids),
    )
    return tuple((Entry(*key), seconds) for seconds, *key in rows)


def _briefs(rows: sqlite3.Cursor) -> Iterator[Brief]:
    failed = TaskState.FAILED.name
    for state, record in rows:
        try:
            yield Brief.of(_DECODERS[state == failed].decode(record))
        except msgspec.MsgspecError:
            continue  # A record that was edited into something else does not hide the others.
