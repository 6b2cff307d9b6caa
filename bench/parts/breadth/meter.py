# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures the processor time of blocks of code and of commands, for `breadth.py`."""

from __future__ import annotations

import cProfile
import math
import os
import pstats
import resource
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

START = 1.8e9
"""[s] the date at which virtual teams start."""


class Meter:
    """Keeps the least time of each row and size.

    Parameters
    ----------
    folder : for the files of the run.
    repeats : of a command that changes nothing.
    profiled : the rows for which a profile is printed. Their times are too long.
    """

    def __init__(self, folder: Path, repeats: int, profiled: Collection[str] = ()) -> None:
        self.folder, self.repeats, self._profiled = folder, repeats, profiled
        self.seconds: dict[str, dict[int, float]] = defaultdict(dict)
        self.failures: list[str] = []

    def note(self, row: str, size: int, seconds: float) -> None:
        self.seconds[row][size] = min(seconds, self.seconds[row].get(size, math.inf))
        print(f'{row} [{size}]: {seconds:.3f}', file=sys.stderr, flush=True)

    @contextmanager
    def timed(self, row: str, size: int, count: int = 1) -> Iterator[None]:
        """Measure all threads of this process, and divide by `count`."""
        profile = cProfile.Profile() if row in self._profiled else None
        began = time.process_time()
        with profile or nullcontext():
            yield
        self.note(row, size, (time.process_time() - began) / count)
        if profile:
            pstats.Stats(profile, stream=sys.stderr).sort_stats('cumulative').print_stats(60)

    def command(
        self, row: str, size: int, *words: object, status: Collection[int] = (0,), **variables: str
    ) -> None:
        """Measure a program of this environment, with its children."""
        program = [Path(sys.executable).with_name(str(words[0])), *map(str, words[1:])]
        before = _children_s()
        ended = subprocess.run(program, capture_output=True, text=True, env=os.environ | variables)
        if ended.returncode in status:
            self.note(row, size, _children_s() - before)
        else:
            said = (ended.stderr or ended.stdout)[-400:]
            self.failures.append(f'{row} [{size}]: status {ended.returncode}: {said}')


def _children_s() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime
