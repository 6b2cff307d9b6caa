# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the version of an SQLite database without changing any of its files.

An ordinary connection, even one that only reads, rebuilds the index of a journal that a killed
process has left. So the journal, which may hold the newest version, is read here.
"""

from __future__ import annotations

import sqlite3
import struct
from contextlib import closing, suppress
from pathlib import Path

_JOURNAL = struct.Struct('>8xI4x8s8x')
"""The size of a page, and the salt that valid frames repeat."""
_FRAME = struct.Struct('>II8s8x60xi')
"""The page's number, a mark of a commit, the salt, and where page 1 has the version."""
_FRAME_HEADER_BYTES = 24


def user_version(path: Path) -> int:
    """Return the committed `PRAGMA user_version`; 0 if the file is missing or is no database."""
    version = 0
    # SQLite opens it: closing a descriptor of our own would drop this process's locks on the file.
    address = f'{path.absolute().as_uri()}?mode=ro&immutable=1'
    with suppress(sqlite3.Error), closing(sqlite3.connect(address, uri=True)) as database:
        (version,) = database.execute('PRAGMA user_version').fetchone()
    if not path.exists():
        return 0
    with suppress(OSError, struct.error), Path(f'{path.resolve()}-wal').open('rb') as journal:
        page_bytes, salt = _JOURNAL.unpack(journal.read(_JOURNAL.size))
        written = version
        while frame := journal.read(_FRAME_HEADER_BYTES + min(page_bytes, 65536)):
            page, is_commit, frame_salt, stated = _FRAME.unpack_from(frame)
            if frame_salt != salt:
                break
            written = stated if page == 1 else written
            version = written if is_commit else version
    return version
