# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keys at the moment that they are pressed, for views that go on meanwhile."""

from __future__ import annotations

import os
import select
import sys
import termios
import tty
from types import TracebackType


class Keyboard:
    """A context manager; where there is no terminal, nothing is ever pressed."""

    def __enter__(self) -> Keyboard:
        self._before = termios.tcgetattr(sys.stdin) if sys.stdin.isatty() else None
        if self._before is not None:
            tty.setcbreak(sys.stdin)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._before is not None:
            termios.tcsetattr(sys.stdin, termios.TCSADRAIN, self._before)

    def pressed(self) -> str:
        """The next key since the last call; empty when there was none."""
        if self._before is None or not select.select([sys.stdin], [], [], 0)[0]:
            return ''
        return os.read(sys.stdin.fileno(), 1).decode(errors='replace')
