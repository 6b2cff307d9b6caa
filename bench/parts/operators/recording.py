# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster record` costs the computer that it runs on."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

import psutil

from muster.client.ros.live_runs import LiveRuns
from muster.dashboard.recording.folder import files_in, said_in

TEAM = Path(__file__).parents[3] / 'tests' / 'cli' / 'fake_team.py'
MUSTER = (sys.executable, '-c', 'from muster.cli.main import main; main()')
START_S = 60.0


def recording_figures(seconds: float) -> dict[str, float]:
    """Of a process that talks like a team, and more often than five robots do."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / 'muster').mkdir()
        recording = folder / 'recording'
        with LiveRuns(folder / 'muster').claim('fake', folder, 'LOCALHOST', {}) as run:
            environment = {**os.environ, **run.environment, 'XDG_RUNTIME_DIR': name}
            with (
                subprocess.Popen([sys.executable, str(TEAM)], env=environment) as team,
                subprocess.Popen(
                    [*MUSTER, 'record', str(recording), '--json'],
                    env=environment,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                ) as recorder,
                ExitStack() as cleanup,
            ):
                cleanup.callback(team.kill)
                cleanup.callback(recorder.terminate)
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
