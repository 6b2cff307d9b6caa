# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster record` costs the computer that it runs on."""

from __future__ import annotations

import time
from contextlib import ExitStack
from pathlib import Path

import psutil
from parts.operators.trio import Trio

from muster.dashboard.recording.folder import files_in, said_in

START_S = 60.0


def recording_figures(seconds: float) -> dict[str, float]:
    """Of three robots at work."""
    with ExitStack() as stack:
        trio = Trio(stack)
        recording = Path(trio.folder) / 'recording'
        recorder = trio.start('record', str(recording), '--json')
        deadline = time.monotonic() + START_S
        while not files_in(recording):
            if time.monotonic() > deadline:
                raise TimeoutError(f'nothing was recorded within {START_S:.0f} s')
            time.sleep(0.1)
        time.sleep(2.0)
        said, used = len(list(said_in(recording))), _used(recorder.pid)
        time.sleep(seconds)
        used = _used(recorder.pid) - used
        said = len(list(said_in(recording))) - said
        if recorder.poll() is not None:
            raise RuntimeError(f'muster record ended with status {recorder.returncode}')
    return {'record_overhead': used / seconds, 'recorded_messages_s': said / seconds}


def _used(pid: int) -> float:
    """[s] of processor time."""
    times = psutil.Process(pid).cpu_times()
    return float(times.user + times.system)
