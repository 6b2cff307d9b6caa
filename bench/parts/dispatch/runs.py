# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays the shifts of `dispatch.py` on several cores, and resumes an interrupted run."""

from __future__ import annotations

import gc
import hashlib
import json
import multiprocessing
import sys
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import astuple
from functools import partial
from pathlib import Path

from parts.dispatch import shifts as dispatch_shifts
from parts.dispatch.shifts import Result, Shift

import muster
from muster.core.warm_up import warm


def play_all(shifts: Sequence[Shift], jobs: int, resume: Path | None) -> dict[Shift, Result]:
    """A result in `resume` is used only if the same source code has produced it."""
    folder = resume and resume / _source_digest()
    if folder:
        folder.mkdir(parents=True, exist_ok=True)
    with ProcessPoolExecutor(jobs, multiprocessing.get_context('spawn'), _prepare) as pool:
        return dict(zip(shifts, pool.map(partial(_play, folder), shifts), strict=True))


def _source_digest() -> str:
    files = [*sorted(Path(muster.__file__).parent.rglob('*.py')), Path(dispatch_shifts.__file__)]
    return hashlib.sha256(b''.join(file.read_bytes() for file in files)).hexdigest()[:12]


def _prepare() -> None:
    warm()
    gc.freeze()
    gc.set_threshold(50_000)  # A shift makes millions of objects and few cycles.


def _play(folder: Path | None, shift: Shift) -> Result:
    file = folder and folder / f'{"_".join(map(str, astuple(shift)))}.json'
    if file and file.exists():
        return dict(json.loads(file.read_text()))
    result = dispatch_shifts.play(shift)
    gc.collect()
    print(*astuple(shift), result, file=sys.stderr)
    if file:
        file.write_text(json.dumps(result))
    return result
