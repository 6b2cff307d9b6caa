# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a process that replaces a crashed one from a robot that somebody has switched on."""

from __future__ import annotations

import contextlib
from pathlib import Path

BOOT_ID = Path('/proc/sys/kernel/random/boot_id')


class CrashMark:
    """A file that names the computer's present boot until the process is ended on purpose."""

    def __init__(self, folder: Path) -> None:
        self._path = folder / 'running'
        self.follows_crash = False
        """The previous process ended unasked, and the computer has stayed on since."""
        with contextlib.suppress(OSError):
            self.follows_crash = self._path.read_bytes() == BOOT_ID.read_bytes()

    def set(self) -> None:
        with contextlib.suppress(OSError):
            self._path.write_bytes(BOOT_ID.read_bytes())

    def clear(self) -> None:
        with contextlib.suppress(OSError):
            self._path.unlink()
