# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The archive keeps ended tasks and actions for the stated time, and refuses a newer schema."""

from __future__ import annotations

import queue
import sqlite3
import threading
from contextlib import closing
from pathlib import Path

import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.ledger.history import Action, Archive
from muster.core.ledger.task import Task
from muster.core.types import StorageError, TaskSpec, TaskState
from muster.runtime.storage import archive_writer
from muster.runtime.storage.archive import SCHEMA_VERSION, ArchiveFile, Found, Query
from muster.runtime.storage.archive_writer import ArchiveWriter


def ended(number: int, at: float, state: TaskState = TaskState.DONE) -> Archive:
    task_id, request_id = f'task_{number:04d}', f'alice/{number}'
    spec = TaskSpec(kind='go_to')
    task = Task(id=task_id, request_id=request_id, spec=spec, state=state, ended_at=at)
    action = Action(
        request_id=request_id,
        at=at,
        by='alice',
        operation='submit',
        accepted=True,
        task_id=task_id,
    )
    return Archive((task,), (action,))


def ask(writer: ArchiveWriter) -> Found:
    answers: queue.Queue[Found] = queue.Queue()
    writer.find(Query(), answers.put)
    return answers.get(timeout=30)


def test_records_are_kept_once_across_restarts_until_they_expire(tmp_path: Path) -> None:
    old, failed, new = ended(1, 10.0), ended(9999, 50.0, TaskState.FAILED), ended(10000, 120.0)
    for _ in range(2):
        with closing(ArchiveFile(tmp_path / 'a', keep_s=100.0)) as file:
            file.add([old, failed])
    with closing(ArchiveFile(tmp_path / 'a', keep_s=100.0)) as file:
        assert file.find(Query(task_ids=('task_0001',))).tasks == old.tasks
        file.add([new, Archive(ended(9999, 51.0).tasks, is_final=False)])
        assert file.find(Query()).tasks == new.tasks + failed.tasks
        assert file.find(Query(limit=1, offset=1)).tasks == failed.tasks
        assert file.find(Query(states=(TaskState.FAILED,))).tasks == failed.tasks
        assert file.find(Query(of_actions=True)).actions == new.actions + failed.actions


def test_a_newer_schema_is_refused_and_left_alone(tmp_path: Path) -> None:
    path = tmp_path / 'a'
    with closing(sqlite3.connect(path)) as database:
        database.execute(f'PRAGMA user_version = {SCHEMA_VERSION + 1}')
    before = path.read_bytes()
    with pytest.raises(StorageError, match=f'schema version {SCHEMA_VERSION + 1}.*newer release'):
        ArchiveFile(path, 100.0)
    assert path.read_bytes() == before


def test_a_damaged_file_raises_an_alert_and_no_record_is_lost(tmp_path: Path) -> None:
    path = tmp_path / 'a'
    path.write_bytes(b'not a database' * 100)
    alerts: list[tuple[Warn, str]] = []
    writer = ArchiveWriter(
        path, 100.0, lambda alert: alerts.append((alert, threading.current_thread().name))
    )
    try:
        writer.submit(ended(1, 10.0))
        assert 'move the file away' in ask(writer).error
        path.unlink()
        assert ask(writer).tasks == ended(1, 10.0).tasks
        writer.submit(ended(2, 11.0))
    finally:
        writer.stop()
    assert [(one.is_active, thread) for one, thread in alerts] == [
        (True, 'archive'),
        (False, 'archive'),
    ]
    with closing(ArchiveFile(path, 100.0)) as file:
        assert len(file.find(Query()).tasks) == 2


@pytest.mark.parametrize('cause', ['task', 'checkpoint'])
def test_events_wait_until_a_task_ends_or_the_log_drops_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, cause: str
) -> None:
    written: queue.Queue[list[Archive]] = queue.Queue()
    monkeypatch.setattr(archive_writer, 'GATHER_S', 0.001)
    monkeypatch.setattr(ArchiveFile, 'add', lambda _, batches: written.put(batches))
    writer, events = ArchiveWriter(tmp_path / 'archive', 100.0, print), Archive(span=(0, 1))
    try:
        ask(writer)
        writer.submit(events)
        with pytest.raises(queue.Empty):
            written.get(timeout=0.05)
        if cause == 'task':
            writer.submit(ended(1, 10.0))
        else:
            writer.log_compacted()
        assert written.get(timeout=10)[0] == events
    finally:
        writer.stop()
