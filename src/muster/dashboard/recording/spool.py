# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A history and its tasks in temporary files, so that their number costs no memory."""

from __future__ import annotations

import itertools
import os
import sqlite3
import tempfile
import weakref
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TypeVar, overload

import msgspec

from muster.core.types import MusterError, TaskId
from muster.invariants import Record
from muster.invariants.record import LEDGER_TASK, LedgerTask

BATCH = 500
"""Records that are written and read together."""
_decoder = msgspec.msgpack.Decoder(list[Record])
Value = TypeVar('Value')


class SpooledHistory(Sequence[Record]):
    """Reads its records once; it can then be iterated any number of times."""

    def __init__(self, records: Iterable[Record]) -> None:
        self._file = tempfile.TemporaryFile()  # noqa: SIM115 (closed with this object)
        weakref.finalize(self, self._file.close)
        self._offsets, self._length = [0], 0
        records = iter(records)
        while batch := list(itertools.islice(records, BATCH)):
            try:
                self._file.write(zlib.compress(msgspec.msgpack.encode(batch), 1))
                self._file.flush()
            except OSError as error:
                raise _no_room(error.strerror) from error
            self._offsets.append(self._file.tell())
            self._length += len(batch)

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[Record]:
        for number in range(len(self._offsets) - 1):
            yield from self._batch(number)

    @overload
    def __getitem__(self, index: int) -> Record: ...

    @overload
    def __getitem__(self, index: slice) -> list[Record]: ...

    def __getitem__(self, index: int | slice) -> Record | list[Record]:
        if isinstance(index, slice):
            return list(self)[index]
        number, within = divmod(range(self._length)[index], BATCH)
        return self._batch(number)[within]

    def _batch(self, number: int) -> list[Record]:
        start, end = self._offsets[number : number + 2]
        return _decoder.decode(zlib.decompress(os.pread(self._file.fileno(), end - start, start)))


class SpooledMapping(Mapping[str, Value]):
    """Of pairs with one key, the last counts. Keys are sorted, the shorter first, so that
    `task_9999` comes before `task_10000`."""

    def __init__(self, pairs: Iterable[tuple[str, object]], kind: type[Value]) -> None:
        self._decode = msgspec.msgpack.Decoder(kind).decode
        self._database = sqlite3.connect('', check_same_thread=False)  # a temporary file
        weakref.finalize(self, self._database.close)
        weakref.finalize(self, self._database.close)
        rows = ((len(key), key, msgspec.msgpack.encode(value)) for key, value in pairs)
        try:
            with self._database as database:
                database.execute('CREATE TABLE pairs (size, key, value, PRIMARY KEY (size, key))')
                database.executemany('INSERT OR REPLACE INTO pairs VALUES (?, ?, ?)', rows)
        except sqlite3.OperationalError as error:
            raise _no_room(error) from error

    def __len__(self) -> int:
        return int(self._database.execute('SELECT count(*) FROM pairs').fetchone()[0])

    def __iter__(self) -> Iterator[str]:
        for (key,) in self._database.execute('SELECT key FROM pairs ORDER BY size, key'):
            yield key

    def __getitem__(self, key: str) -> Value:
        query = 'SELECT value FROM pairs WHERE size = ? AND key = ?'
        if (row := self._database.execute(query, (len(key), key)).fetchone()) is None:
            raise KeyError(key)
        return self._decode(row[0])


def spooled_ledger(history: Iterable[Record]) -> Mapping[TaskId, LedgerTask]:
    """As `ledger_of`, on disk."""
    tasks = ((one.task_id, one.data) for one in history if one.kind == LEDGER_TASK)
    return SpooledMapping(tasks, LedgerTask)


def _no_room(cause: object) -> MusterError:
    return MusterError(
        f'{tempfile.gettempdir()}: cannot hold the history ({cause}); set TMPDIR to a folder with '
        'more room'
    )
