# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes a file of any size so that a crash leaves the old content or all of the new."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from muster.core.types import StorageError
from muster.runtime.storage.system_calls import SystemCalls


@contextmanager
def replacing(path: Path, mode: int = 0o600) -> Iterator[IO[bytes]]:
    """Open a draft that takes the place of `path` if the block ends well; or StorageError."""
    try:
        descriptor, draft = tempfile.mkstemp('.part', f'.{path.name[:64]}.', path.parent)
        try:
            with os.fdopen(descriptor, 'wb') as file:
                yield file
                file.flush()
                os.fsync(descriptor)
            if mode != 0o600:
                Path(draft).chmod(mode)
            Path(draft).replace(path)
        finally:
            Path(draft).unlink(missing_ok=True)
        SystemCalls().sync_folder(path.parent)
    except OSError as error:
        raise StorageError(
            f'{path} cannot be written ({error.strerror}): check its folder and the free space'
        ) from error
