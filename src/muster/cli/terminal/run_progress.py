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

    @property
    def violation(self) -> str: ...


class RunProgress:
    """One line that is rewritten on a terminal; a line now and then elsewhere."""

    def __init__(self, total: int | None, shrinks: bool = False) -> None:
        self._total, self._shrinks = total, shrinks
        self._is_terminal = sys.stderr.isatty()
        self._began = self._told_at = time.monotonic()

    def after(self, done: int, result: _Seeded) -> None:
        if self._shrinks and result.violation:  # Shrinking it may take minutes.
            self.close()
            echo(f'seed {result.seed}: {result.violation}; shrinking it now', err=True)
            return
        rate = done / max(time.monotonic() - self._began, 1e-3)
        of_total = left = ''
        if self._total is not None:
            of_total = f' of {self._total}'
            left = f', {self._left(done / self._total)} left' if done else ''
        self._show(f'{done}{of_total} runs, seed {result.seed}, {rate:.1f} runs a second{left}')

    def at(self, done: int, known: int, share: float, may_grow: bool = False) -> None:
        """For long runs: `share` of the work on the `known` runs is done, with those under way."""
        text = f'{done} of {known} runs'
        if share:
            text += f', {share * 100:.0f} % of the work, about {self._left(share)} left'
        self._show(f'{text}; the search may add runs' if may_grow else text)

    def _left(self, share: float) -> timedelta:
        return timedelta(seconds=round((time.monotonic() - self._began) * (1 - share) / share))

    def _show(self, text: str) -> None:
        if not self._is_terminal and time.monotonic() - self._told_at < TELL_EVERY_S:
            return
        self._told_at = time.monotonic()
        echo(f'\r{text}\033[K' if self._is_terminal else text, err=True, nl=not self._is_terminal)

    def close(self) -> None:
        if self._is_terminal:
            echo('\r\033[K', err=True, nl=False)
