# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's SQLite archive of ended tasks and operators' actions.

The archive is history only: no decision of the team depends on it. The columns serve queries in
SQL, and `record` holds the whole task or action as JSON.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TypeVar

import msgspec

from muster.core.ledger.history import Action, Archive
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import StorageError, TaskId, TaskState

FILE_NAME = 'archive.sqlite3'
MOST_ROWS = 500
"""In one answer: it is one ROS message, and clients ask for more page by page."""
MIGRATIONS = (
    """
    CREATE TABLE tasks (
        id TEXT PRIMARY KEY, number INTEGER NOT NULL, state TEXT NOT NULL, kind TEXT NOT NULL,
        robot TEXT NOT NULL, ended_at REAL NOT NULL, record TEXT NOT NULL);
    CREATE INDEX tasks_by_number ON tasks (number);
    CREATE INDEX tasks_by_end ON tasks (ended_at);
    CREATE TABLE actions (
        at REAL NOT NULL, request_id TEXT NOT NULL, operator TEXT NOT NULL,
        operation TEXT NOT NULL, task_id TEXT NOT NULL, record TEXT NOT NULL,
        PRIMARY KEY (at, request_id));
    """,
)
"""Step n takes the schema from version n to n + 1, in one transaction. Only append."""
SCHEMA_VERSION = len(MIGRATIONS)

Row = TypeVar('Row', Task, Action)


class Query(msgspec.Struct, frozen=True, omit_defaults=True):
    """Asks for the newest tasks, or the newest actions, that match."""

    of_actions: bool = False
    task_ids: tuple[TaskId, ...] = ()
    states: tuple[TaskState, ...] = ()
    limit: int = MOST_ROWS
    offset: int = 0


class Found(msgspec.Struct, frozen=True, omit_defaults=True):
    """The answer to a `Query`, newest first."""

    tasks: tuple[Task, ...] = ()
    actions: tuple[Action, ...] = ()
    error: str = ''


class ArchiveFile:
    """An open archive, for one thread.

    Parameters
    ----------
    keep_s : [s] records older than the newest one by more than this are deleted.

    Raises
    ------
    StorageError
        from every method, if the file cannot be used. One with a newer schema is not changed.
    """

    def __init__(self, path: Path, keep_s: float) -> None:
        self._path = path
        self._keep_s = keep_s
        with self._errors():
            self._db = sqlite3.connect(path)
        try:
            with self._errors():
                self._migrate()
        except StorageError:
            self.close()
            raise

    def close(self) -> None:
        self._db.close()

    def add(self, batches: Iterable[Archive]) -> None:
        """Write records in one transaction, and delete those that have expired."""
        times: list[float] = []
        with self._errors(), self._db:
            for batch in batches:
                on_conflict = 'REPLACE' if batch.is_final else 'IGNORE'
                self._db.executemany(
                    f'INSERT OR {on_conflict} INTO tasks VALUES (?, ?, ?, ?, ?, ?, ?)',
                    map(_task_row, batch.tasks),
                )
                self._db.executemany(
                    'INSERT OR IGNORE INTO actions VALUES (?, ?, ?, ?, ?, ?)',
                    map(_action_row, batch.actions),
                )
                times += (task.ended_at for task in batch.tasks)
                times += (action.at for action in batch.actions)
            if times:
                oldest = (max(times) - self._keep_s,)
                self._db.execute('DELETE FROM tasks WHERE ended_at < ?', oldest)
                self._db.execute('DELETE FROM actions WHERE at < ?', oldest)

    def find(self, query: Query) -> Found:
        """Answer a query, with at most `MOST_ROWS` records."""
        ids = query.task_ids[:MOST_ROWS]
        if query.of_actions:
            rows = self._select('actions', {'task_id': ids}, 'at DESC, request_id', query)
            return Found(actions=tuple(_decoded(rows, Action)))
        states = sorted({state.name for state in query.states})
        rows = self._select('tasks', {'id': ids, 'state': states}, 'number DESC', query)
        return Found(tasks=tuple(_decoded(rows, Task)))

    def _select(
        self, table: str, among: dict[str, Sequence[str]], order: str, query: Query
    ) -> list[tuple[str]]:
        tests = [
            f'{name} IN ({",".join("?" * len(some))})' for name, some in among.items() if some
        ]
        where = ' AND '.join(tests) or '1'
        values = [value for some in among.values() for value in some]
        page = min(max(query.limit, 0), MOST_ROWS), min(max(query.offset, 0), 2**31)
        with self._errors():
            return self._db.execute(
                f'SELECT record FROM {table} WHERE {where} ORDER BY {order} LIMIT ? OFFSET ?',
                (*values, *page),
            ).fetchall()

    def _migrate(self) -> None:
        (version,) = self._db.execute('PRAGMA user_version').fetchone()
        if version > SCHEMA_VERSION:
            raise StorageError(
                f'{self._path} has schema version {version}, but this release of muster knows '
                f'only {SCHEMA_VERSION}: install the newer release, or move the file away'
            )
        # With a write-ahead journal, other programs may read while the robot writes.
        self._db.execute('PRAGMA journal_mode = WAL')
        self._db.execute('PRAGMA synchronous = NORMAL')
        for number, script in enumerate(MIGRATIONS[version:], start=version + 1):
            self._db.executescript(f'BEGIN; {script} PRAGMA user_version = {number}; COMMIT;')

    @contextmanager
    def _errors(self) -> Iterator[None]:
        try:
            yield
        except (sqlite3.Error, UnicodeError) as error:
            raise StorageError(
                f'{self._path} cannot be used ({error}): check the disk, or move the file away'
            ) from error


def _task_row(task: Task) -> tuple[object, ...]:
    facts = task.state.name, task.spec.kind, task.robot, task.ended_at
    return task.id, task_number(task.id), *facts, msgspec.json.encode(task).decode()


def _action_row(action: Action) -> tuple[object, ...]:
    facts = action.request_id, action.by, action.operation, action.task_id
    return action.at, *facts, msgspec.json.encode(action).decode()


def _decoded(rows: Iterable[tuple[str]], kind: type[Row]) -> Iterator[Row]:
    """A record that was edited into something else does not hide the others."""
    for (record,) in rows:
        with suppress(msgspec.MsgspecError):
            yield msgspec.json.decode(record, type=kind)
