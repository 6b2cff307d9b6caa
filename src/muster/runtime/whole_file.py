# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes a file of any size so that a crash leaves the old content or all of the new."""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import BinaryIO

from muster.core.types import StorageError

PRIVATE, PUBLIC = 0o600, 0o666
"""Modes of a new file, before the umask."""


@contextmanager
def open_replacement(
    path: Path, mode: int = PUBLIC, *, is_durable: bool = True, draft: Path | None = None
) -> Iterator[BinaryIO]:
    """Open a draft that takes the place of `path` if the block ends well; or OSError.

    Parameters
    ----------
    is_durable : wait for the disk. Otherwise a power cut may leave the file old or empty.
    draft : its name, for a caller that removes what a crash has left. By default it is unique.
    """
    if draft is None:
        draft = path.with_name(f'.{path.name[:48]}.{secrets.token_hex(6)}.part')
    try:
        draft.unlink(missing_ok=True)
        descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
        with os.fdopen(descriptor, 'wb') as file:
            yield file
            file.flush()
            if is_durable:
                os.fsync(descriptor)
        draft.replace(path)
    except BaseException:
        with suppress(OSError):
            draft.unlink()
        raise
    if is_durable:
        folder = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)


def replace_file(path: Path, data: bytes, mode: int = PUBLIC, *, is_durable: bool = True) -> None:
    """Replace a file with some bytes; or OSError."""
    with open_replacement(path, mode, is_durable=is_durable) as file:
        file.write(data)


@contextmanager
def replacing(path: Path, mode: int = PRIVATE) -> Iterator[BinaryIO]:
    """Open the replacement of a file of the team's data; or StorageError."""
    try:
        with open_replacement(path, mode) as file:
            os.fchmod(file.fileno(), mode)  # Other users' processes may have to read it.
            yield file
    except OSError as error:
        raise StorageError(
            f'{path} cannot be written ({error.strerror}): check its folder and the free space'
        ) from error
