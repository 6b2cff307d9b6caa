# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes and reads a robot's archive on a thread of its own, so that no heartbeat waits for it.

A fault of the archive raises an alert and stops nothing else. Records wait in a bounded queue
until the file can be used again.

Each write of the archive rewrites several pages of the disk. Events therefore wait for up to 30 s
to be written together, and after a crash the log gives them again.
"""

from __future__ import annotations

import itertools
import math
import threading
import time
from collections import deque
from collections.abc import Callable
from pathlib import Path

from muster.core.coordinator.base.effects import Warn
from muster.core.ledger.history import Archive
from muster.core.types import StorageError
from muster.runtime.storage.archive import BUSY, ArchiveFile, Found, Query

GATHER_S = 1.0
"""[s] between writes. Records lost in a crash are written again when the log is replayed."""
EVENTS_S = 30.0
"""[s] for which mere events wait for other records, because each write costs several pages."""
MOST_WAITING = 20_000
"""Batches of records in the queue; beyond that the oldest are dropped."""
MOST_AT_ONCE = 256
"""Batches in one transaction, so that a long queue needs no long journal."""
MOST_QUERIES = 32
STOP_S = 3.0
"""[s] to wait for the last write."""


class ArchiveWriter:
    """Owns the archive's thread. Its methods never wait for the disk, except `stop`.

    Parameters
    ----------
    warn : called on that thread when the archive fails or works again.
    """

    def __init__(self, path: Path, keep_s: float, warn: Callable[[Warn], None]) -> None:
        self._path = path
        self._keep_s = keep_s
        self._warn = warn
        self._file: ArchiveFile | None = None
        self._trouble = ''
        self._waiting: deque[Archive] = deque(maxlen=MOST_WAITING)
        self._unwritten: deque[Archive] = deque(maxlen=MOST_WAITING)
        """Taken from `_waiting` by the archive's thread."""
        self._queries: deque[tuple[Query, Callable[[Found], None]]] = deque()
        self._wake = threading.Event()
        self._is_stopping = False
        self._written_at = self._compacted_at = -math.inf
        self._thread = threading.Thread(target=self._run, name='archive', daemon=True)
        self._thread.start()

    def submit(self, effect: Archive) -> None:
        """Queue records."""
        self._waiting.append(effect)

    def log_compacted(self) -> None:
        """Let no events wait: after a crash, the log could not give them again."""
        self._compacted_at = time.monotonic()

    def find(self, query: Query, then: Callable[[Found], None]) -> None:
        """Have `then` called with the answer, which includes all records submitted so far."""
        if len(self._queries) >= MOST_QUERIES:
            then(Found(error=BUSY))
            return
        self._queries.append((query, then))
        self._wake.set()

    def stop(self) -> None:
        """Write what is queued, and close the file."""
        self._is_stopping = True
        self._wake.set()
        self._thread.join(STOP_S)

    def _run(self) -> None:
        is_last = False
        while not is_last:
            self._wake.wait(GATHER_S)
            self._wake.clear()
            is_last = self._is_stopping
            queries = [self._queries.popleft() for _ in range(len(self._queries))]
            if queries or is_last or self._is_due():
                self._write()
            for query, then in queries:
                then(self._answer(query))
        self._close()

    def _is_due(self) -> bool:
        waiting = self._waiting.copy()
        return (
            bool(self._trouble)
            or len(waiting) >= MOST_AT_ONCE
            or any(one.tasks or one.actions for one in waiting)
            # The records of a step are submitted after its checkpoint.
            or self._written_at <= self._compacted_at + GATHER_S
            or time.monotonic() >= self._written_at + EVENTS_S
        )

    def _write(self) -> None:
        self._written_at = time.monotonic()
        self._unwritten.extend([self._waiting.popleft() for _ in range(len(self._waiting))])
        trouble = ''
        try:
            self._file = self._file or ArchiveFile(self._path, self._keep_s)
            while batches := list(itertools.islice(self._unwritten, MOST_AT_ONCE)):
                if not self._file.has_room(batches):
                    self._file.expire(self._unwritten[-1])
                    trouble = (
                        f'{self._path} takes no new records, because the rest of the disk is kept '
                        'for the log: make room, or lower archive_days'
                    )
                    break
                self._file.add(batches)
                for _ in batches:
                    self._unwritten.popleft()
        except StorageError as error:
            trouble = str(error)
            self._close()
        if trouble != self._trouble:
            self._trouble = trouble
            self._warn(Warn('archive_failed', bool(trouble), trouble or 'it is written again'))

    def _answer(self, query: Query) -> Found:
        try:
            return self._file.find(query) if self._file else Found(error=self._trouble)
        except StorageError as error:
            return Found(error=str(error))

    def _close(self) -> None:
        if self._file is not None:
            self._file.close()
            self._file = None
