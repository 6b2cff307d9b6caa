# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A history that is kept in a temporary file, so that its length costs no memory."""

from __future__ import annotations

import itertools
import os
import tempfile
import weakref
import zlib
from collections.abc import Iterable, Iterator, Sequence
from typing import overload

import msgspec

from muster.core.types import MusterError
from muster.invariants import Record

BATCH = 500
"""Records that are written and read together."""
_decoder = msgspec.msgpack.Decoder(list[Record])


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
                raise MusterError(
                    f'{tempfile.gettempdir()}: cannot hold the history ({error.strerror}); set '
                    'TMPDIR to a folder with more room'
                ) from error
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
