# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's SQLite archive of ended tasks, operators' actions, events and its own time.

The archive is history only: no decision of the team depends on it. The columns serve queries in
SQL, and `record` holds the whole record as JSON.
"""

from __future__ import annotations

import sqlite3
import weakref
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import TypeAlias, TypeVar

import msgspec

from muster.core.ledger.history import WHOLE_ENTRY, Action, Archive, Event, Position, position_of
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task, first_attempt
from muster.core.model_versions import ModelFile
from muster.core.shift.tally import Tally
from muster.core.time_steps import time_ago
from muster.core.types import RobotId, StorageError, TaskId, TaskState
from muster.runtime.storage import reserve
from muster.runtime.storage.archive_tally import OF_HELP, read_tally
from muster.runtime.storage.sqlite_version import user_version
from muster.runtime.storage.task_filter import ALWAYS as ALWAYS
from muster.runtime.storage.task_filter import MOST_ROWS as MOST_ROWS
from muster.runtime.storage.task_filter import Period as Period
from muster.runtime.storage.task_filter import TaskFilter as TaskFilter

FILE_NAME = 'archive.sqlite3'
IN_MEMORY = Path(':memory:')
"""The path of a simulated robot's archive. Threads may take turns at it."""
MOST_BRIEFS = 5000
"""Likewise, of the tasks in a tally."""
BUSY = 'the archive is busy; ask again later'
NO_ARCHIVE = 'it keeps no archive: retention.archive_days is 0'
WRITTEN_PER_BYTE = 4
"""A record takes room in its table and its indexes, and both again in the journal."""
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
    """
    CREATE TABLE labels (
        task_id TEXT NOT NULL, name TEXT NOT NULL, value TEXT NOT NULL,
        PRIMARY KEY (task_id, name)) WITHOUT ROWID;
    CREATE INDEX labels_by_value ON labels (name, value);
    CREATE TABLE events (
        entry INTEGER NOT NULL, place INTEGER NOT NULL, at REAL, record TEXT NOT NULL,
        PRIMARY KEY (entry, place));
    CREATE INDEX events_by_time ON events (at);
    CREATE TABLE spans (after INTEGER NOT NULL, last INTEGER NOT NULL);
    """,
    f"""
    CREATE TABLE times (
        since REAL NOT NULL, until REAL NOT NULL, activity TEXT NOT NULL, cause TEXT NOT NULL,
        name TEXT NOT NULL, task_id TEXT NOT NULL, seconds REAL NOT NULL,
        PRIMARY KEY (since, activity, cause, name, task_id)) WITHOUT ROWID;
    CREATE INDEX events_of_help ON events (at) WHERE {OF_HELP};
    DROP INDEX tasks_by_end;
    CREATE INDEX tasks_by_end ON tasks (ended_at, number);
    """,
)
"""Step n takes the schema from version n to n + 1, in one transaction. Only append.

A row of `spans` says that `events` holds all events of the entries in (after, last].
"""
_FOLLOWING = {'tasks': 'number < ?', 'actions': 'at <= ? AND (at < ? OR request_id > ?)'}
SCHEMA_VERSION = len(MIGRATIONS)

Row = TypeVar('Row', Task, Action, Event)
RowKey: TypeAlias = tuple[float, str]


class Query(msgspec.Struct, frozen=True, omit_defaults=True):
    """Asks for the newest tasks, or the newest actions, that match; or for the next events."""

    of_actions: bool = False
    task_ids: tuple[TaskId, ...] = ()
    states: tuple[TaskState, ...] = ()
    limit: int = MOST_ROWS
    offset: int = 0
    labels: dict[str, str] = {}
    """This and the next three are as in `TaskFilter`."""
    robot: RobotId = ''
    kind: str = ''
    before: int = 0
    events_after: Position | None = None
    submitted: Period = ALWAYS
    ended: Period = ALWAYS
    """These two are as in `TaskFilter`. Earlier releases ignore them."""
    follows: RowKey | None = None
    """The last row of the page before. It replaces `offset`, except in releases before 0.6."""
    tally: Period | None = None
    """Asks for the `Tally` of a period instead; see `read_tally`. Earlier releases ignore it."""


class Found(msgspec.Struct, frozen=True, omit_defaults=True):
    """The answer to a `Query`, newest first."""

    tasks: tuple[Task, ...] = ()
    actions: tuple[Action, ...] = ()
    error: str = ''
    events: tuple[Event, ...] = ()
    """Oldest first, and without a gap after `events_after`."""
    head: int = 0
    """The newest log entry that the archive has; 0 if the robot keeps no events."""
    resumes_at: int = 0
    """If there is a gap after `events_after`: the entry after which it has events again."""
    tally: Tally | None = None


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
        self._head = 0
        """The newest entry of this process. Later rows may be of a log that was replaced."""
        with self._errors():
            _refuse_newer(path, user_version(path))
            self._db = sqlite3.connect(path, check_same_thread=path != IN_MEMORY)
        if path == IN_MEMORY:  # A simulated member's lasts for as long as anybody may read it.
            weakref.finalize(self, self._db.close)
        try:
            with self._errors():
                self._migrate()
        except StorageError:
            self.close()
            raise

    def close(self) -> None:
        self._db.close()

    def has_room(self, batches: Sequence[Archive]) -> bool:
        """Whether records fit beside the log's reserve, or in the pages of deleted ones."""
        size, folder = WRITTEN_PER_BYTE * len(msgspec.json.encode(batches)), self._path.parent
        with self._errors():
            if size <= reserve.spare_bytes(folder, reserve.ESSENTIAL):
                return True
            if size > reserve.spare_bytes(folder, reserve.CLEAN_UP):
                return False
            (reusable,) = self._db.execute(
                'SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size'
            ).fetchone()
            return bool(size <= reusable)

    def expire(self, newest: Archive) -> None:
        """Delete what has expired by the time of a batch that cannot be written yet."""
        with self._errors(), self._db:
            if newest.now and reserve.spare_bytes(self._path.parent, reserve.CLEAN_UP) > 0:
                self._expire(time_ago(newest.now, self._keep_s, newest.time_steps))

    def add(self, batches: Iterable[Archive]) -> None:
        """Write records in one transaction, and delete those that have expired."""
        times: list[float] = []
        batches = list(batches)
        with self._errors(), self._db:
            head = self._add_events(batches)
            self._add_sheets(batches)
            for batch in batches:
                times += (event.at for event in batch.events if event.at)
                if not (batch.tasks or batch.actions):
                    continue
                on_conflict = 'REPLACE' if batch.is_final else 'IGNORE'
                self._db.executemany(
                    f'INSERT OR {on_conflict} INTO tasks VALUES (?, ?, ?, ?, ?, ?, ?)',
                    [_task_row(self._with_robots(task)) for task in batch.tasks],
                )
                self._db.executemany(
                    'INSERT OR REPLACE INTO labels VALUES (?, ?, ?)',
                    ((task.id, *one) for task in batch.tasks for one in task.spec.labels.items()),
                )
                self._db.executemany(
                    'INSERT OR IGNORE INTO actions VALUES (?, ?, ?, ?, ?, ?)',
                    map(_action_row, batch.actions),
                )
                times += (task.ended_at for task in batch.tasks)
                times += (action.at for action in batch.actions)
            if times:
                last = batches[-1]
                self._expire(time_ago(last.now or max(times), self._keep_s, last.time_steps))
        self._head = head

    def _add_sheets(self, batches: Sequence[Archive]) -> None:
        """They expire by their own time, because an idle team's ledger has no new stamps."""
        sheets = {batch.sheet.since: batch.sheet for batch in batches if batch.sheet}.values()
        self._db.executemany(
            'INSERT OR REPLACE INTO times VALUES (?, ?, ?, ?, ?, ?, ?)',
            ((one.since, one.until, *entry, s) for one in sheets for entry, s in one.seconds),
        )
        if sheets:
            before = time_ago([*sheets][-1].until, self._keep_s, batches[-1].time_steps)
            self._db.execute('DELETE FROM times WHERE since < ?', (before,))

    def _with_robots(self, task: Task) -> Task:
        """The team's view of a task names a squad. Keep the robots from that squad's view, whose
        attempts have higher numbers."""
        rows = self._db.execute('SELECT record FROM tasks WHERE id = ?', (task.id,))
        for known in _decoded(rows.fetchall(), Task):
            if known.state is task.state and known.attempt >= first_attempt(max(task.attempt, 1)):
                return msgspec.structs.replace(
                    task, robot=known.robot, crew=known.crew, attempt=known.attempt
                )
        return task

    def _add_events(self, batches: Sequence[Archive]) -> int:
        """Returns the newest entry."""
        runs: list[tuple[int, int, list[Event]]] = []
        for batch in batches:
            if batch.span is not None:
                after, last = batch.span
                events: list[Event] = []
                if runs and runs[-1][1] == after:
                    after, _, events = runs.pop()
                events += batch.events
                runs.append((after, last, events))
        for after, last, events in runs:
            self._db.execute('DELETE FROM events WHERE entry > ? AND entry <= ?', (after, last))
            self._db.executemany(
                'INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?)', map(_event_row, events)
            )
            touching = 'FROM spans WHERE after <= ? AND last >= ?'
            known = self._db.execute(f'SELECT after, last {touching}', (last, after)).fetchall()
            self._db.execute(f'DELETE {touching}', (last, after))
            ends = [end for span in (*known, (after, last)) for end in span]
            self._db.execute('INSERT INTO spans VALUES (?, ?)', (min(ends), max(ends)))
        return runs[-1][1] if runs else self._head

    def _expire(self, before: float) -> None:
        old = 'FROM tasks WHERE ended_at < ?'
        self._db.execute(f'DELETE FROM labels WHERE task_id IN (SELECT id {old})', (before,))
        self._db.execute(f'DELETE {old}', (before,))
        self._db.execute('DELETE FROM actions WHERE at < ?', (before,))
        self._db.execute('DELETE FROM times WHERE since < ?', (before,))
        expired = 'SELECT MAX(entry) FROM events INDEXED BY events_by_time WHERE at > 0 AND at < ?'
        last = self._db.execute(expired, (before,)).fetchone()
        if last[0] is not None:
            self._db.execute('DELETE FROM events WHERE entry <= ?', last)
            self._db.execute('DELETE FROM spans WHERE last < ?', last)
            self._db.execute('UPDATE spans SET after = MAX(after, ?)', last)

    def find(self, query: Query) -> Found:
        """Answer a query, with at most `MOST_ROWS` records."""
        if query.events_after is not None:
            with self._errors():
                return self._events(query.events_after, min(max(query.limit, 1), MOST_ROWS))
        ids = query.task_ids[:MOST_ROWS]
        if query.tally is not None:
            page = min(max(query.limit, 0), MOST_BRIEFS), min(max(query.offset, 0), 2**31)
            with self._errors():
                return Found(tally=read_tally(self._db, query.tally, ids, page))
        if query.of_actions:
            rows = self._select('actions', {'task_id': ids}, 'at DESC, request_id', query)
            return Found(actions=tuple(_decoded(rows, Action)))
        states = sorted({state.name for state in query.states})
        rows = self._select('tasks', {'id': ids, 'state': states}, 'number DESC', query)
        return Found(tasks=tuple(_decoded(rows, Task)))

    def _events(self, after: Position, limit: int) -> Found:
        entry, place = (min(max(one, 0), 2**62) for one in after)
        # The rest of the cursor's own entry is needed too, unless the cursor is at its end.
        needed = entry if place >= WHOLE_ENTRY else entry - 1
        spans = self._db.execute(
            'SELECT after, MIN(last, ?1) FROM spans WHERE last > ?2 AND after <= ?1 '
            'ORDER BY after',
            (self._head, needed),
        ).fetchall()
        if spans and spans[0][0] > needed:
            return Found(head=self._head, resumes_at=spans[0][0])
        rows = self._db.execute(
            'SELECT record FROM events WHERE (entry, place) > (?, ?) AND entry <= ? '
            'ORDER BY entry, place LIMIT ?',
            (entry, place, spans[0][1] if spans else 0, limit),
        ).fetchall()
        resumes_at = spans[1][0] if len(spans) > 1 and not rows else 0
        return Found(events=tuple(_decoded(rows, Event)), head=self._head, resumes_at=resumes_at)

    def _select(
        self, table: str, among: dict[str, Sequence[str]], order: str, query: Query
    ) -> list[tuple[str]]:
        tests = [
            f'{name} IN ({",".join("?" * len(some))})' for name, some in among.items() if some
        ]
        values: list[object] = [value for some in among.values() for value in some]
        for test, given in _task_conditions(query) if table == 'tasks' else ():
            tests.append(test)
            values += given
        if query.follows is not None:
            tests.append(_FOLLOWING[table])
            first, name = -query.follows[0], query.follows[1]
            values += (first,) if table == 'tasks' else (first, first, name)
        offset = 0 if query.follows else query.offset
        where = ' AND '.join(tests) or '1'
        page = min(max(query.limit, 0), MOST_ROWS), min(max(offset, 0), 2**31)
        with self._errors():
            return self._db.execute(
                f'SELECT record FROM {table} WHERE {where} ORDER BY {order} LIMIT ? OFFSET ?',
                (*values, *page),
            ).fetchall()

    def _migrate(self) -> None:
        (version,) = self._db.execute('PRAGMA user_version').fetchone()
        _refuse_newer(self._path, version)
        # With a write-ahead journal, other programs may read while the robot writes.
        self._db.execute('PRAGMA journal_mode = WAL')
        self._db.execute('PRAGMA synchronous = NORMAL')
        for number, script in enumerate(MIGRATIONS[version:], start=version + 1):
            self._db.executescript(f'BEGIN; {script} PRAGMA user_version = {number}; COMMIT;')

    @contextmanager
    def _errors(self) -> Iterator[None]:
        try:
            yield
        except (sqlite3.Error, UnicodeError, OSError) as error:
            raise StorageError(
                f'{self._path} cannot be used ({error}): check the disk, or move the file away'
            ) from error


def row_key(row: Task | Action) -> RowKey:
    """Return what sorts rows as answers have them: the newest first."""
    return (-task_number(row.id), row.id) if isinstance(row, Task) else (-row.at, row.request_id)


def archived_files(path: Path) -> Iterator[tuple[ModelFile, RobotId, float]]:
    """Yield each file of a result with its task's robot and end, newest first, on any thread.

    An archive that cannot be used yields none; its writer raises the alert.
    """
    query = """SELECT record FROM tasks WHERE record LIKE '%"files":[%' ORDER BY ended_at DESC"""
    with suppress(sqlite3.Error, OSError):
        if 0 < user_version(path) <= SCHEMA_VERSION:
            with closing(sqlite3.connect(f'{path.absolute().as_uri()}?mode=ro', uri=True)) as db:
                for task in _decoded(db.execute(query), Task):
                    for file in task.result.files if task.result else ():
                        yield file, task.robot, task.ended_at


def _refuse_newer(path: Path, version: int) -> None:
    if version > SCHEMA_VERSION:
        raise StorageError(
            f'{path} has schema version {version}, but this release of muster knows '
            f'only {SCHEMA_VERSION}: install the newer release, or move the file away'
        )


def _task_conditions(query: Query) -> Iterator[tuple[str, tuple[object, ...]]]:
    for label in query.labels.items():
        yield 'id IN (SELECT task_id FROM labels WHERE name = ? AND value = ?)', label
    if query.kind:
        yield 'kind = ? COLLATE NOCASE', (query.kind,)
    if query.before:
        yield 'number < ?', (min(max(query.before, 0), 2**62),)
    submitted_at = "CASE WHEN json_valid(record) THEN json_extract(record, '$.submitted_at') END"
    for column, (since, until) in ((submitted_at, query.submitted), ('ended_at', query.ended)):
        if since:
            yield f'{column} >= ?', (since,)
        if until:
            yield f'IFNULL({column}, 0) < ?', (until,)
    if query.robot:
        named = "json_extract(record, '$.spec.robot') = ?"
        in_crew = "? IN (SELECT value FROM json_each(record, '$.crew'))"
        yield f'(robot = ? OR json_valid(record) AND ({named} OR {in_crew}))', (query.robot,) * 3


def _event_row(event: Event) -> tuple[object, ...]:
    return *position_of(event.id), event.at, msgspec.json.encode(event).decode()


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
