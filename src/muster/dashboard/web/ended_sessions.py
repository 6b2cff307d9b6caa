# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The sessions that people have ended by signing out. A copy of their cookie opens nothing."""

from __future__ import annotations

import contextlib
import time
from pathlib import Path


class EndedSessions:
    """Each is an empty file in a folder, so that later servers and those beside it know it too.

    Parameters
    ----------
    folder : None keeps them only in this process.
    lasts_s : [s] after which a session has ended by itself.
    """

    def __init__(self, folder: Path | None, lasts_s: float) -> None:
        self._folder, self._lasts_s = folder, lasts_s
        self._ended: set[str] = set()

    def __contains__(self, session: str) -> bool:
        return session in self._ended or bool(self._folder and (self._folder / session).exists())

    def add(self, session: str) -> None:
        """End a session. Where no file can be written, the key of cookies is not kept either."""
        self._ended.add(session)
        if self._folder is None:
            return
        with contextlib.suppress(OSError):
            self._folder.mkdir(mode=0o700, exist_ok=True)
            (self._folder / session).touch()
            for old in self._folder.iterdir():
                if old.stat().st_mtime < time.time() - self._lasts_s:
                    old.unlink()
