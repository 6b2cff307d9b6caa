# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a process that replaces a crashed one from a robot that somebody has switched on."""

from __future__ import annotations

import contextlib
import os
import threading
import time
from pathlib import Path

from muster.core.membership.config import REPLACED_S

BOOT_ID = Path('/proc/sys/kernel/random/boot_id')


class CrashMark:
    """A file that names the computer's present boot until the process is ended on purpose. Its
    date tells when the process last ran."""

    def __init__(self, folder: Path) -> None:
        self._path = folder / 'running'
        self._has_ended = threading.Event()
        self.follows_crash = False
        """The previous process has just ended unasked, and the computer has stayed on since."""
        with contextlib.suppress(OSError):
            is_recent = abs(time.time() - self._path.stat().st_mtime) < REPLACED_S
            self.follows_crash = is_recent and self._path.read_bytes() == BOOT_ID.read_bytes()
        if self.follows_crash:  # This start may fail too, and the supervisor then tries again.
            self._renew()

    def set(self) -> None:
        with contextlib.suppress(OSError):
            self._path.write_bytes(BOOT_ID.read_bytes())
        threading.Thread(target=self._keep_fresh, name='crash mark', daemon=True).start()

    def clear(self) -> None:
        self._has_ended.set()
        with contextlib.suppress(OSError):
            self._path.unlink()

    def _keep_fresh(self) -> None:
        while not self._has_ended.wait(REPLACED_S / 4):
            self._renew()

    def _renew(self) -> None:
        with contextlib.suppress(OSError):
            os.utime(self._path)
