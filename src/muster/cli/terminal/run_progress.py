# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How far many runs in virtual time have come."""

from __future__ import annotations

import sys
import time
from datetime import timedelta
from typing import Protocol

from muster.cli.terminal.output import echo

TELL_EVERY_S = 10.0
"""Where there is no terminal to write one line over and over."""


class _Seeded(Protocol):
    @property
    def seed(self) -> int: ...


class RunProgress:
    """One line that is rewritten on a terminal; a line now and then elsewhere."""

    def __init__(self, total: int | None) -> None:
        self._total = total
        self._is_terminal = sys.stderr.isatty()
        self._began = self._told_at = time.monotonic()

    def after(self, done: int, result: _Seeded) -> None:
        now = time.monotonic()
        if not self._is_terminal and now - self._told_at < TELL_EVERY_S:
            return
        self._told_at = now
        rate = done / max(now - self._began, 1e-3)
        of_total = left = ''
        if self._total is not None:
            of_total = f' of {self._total}'
            left = (
                f', {timedelta(seconds=round((self._total - done) / rate))} left' if done else ''
            )
        text = f'{done}{of_total} runs, seed {result.seed}, {rate:.1f} runs a second{left}'
        echo(f'\r{text}\033[K' if self._is_terminal else text, err=True, nl=not self._is_terminal)

    def close(self) -> None:
        if self._is_terminal:
            echo('\r\033[K', err=True, nl=False)
