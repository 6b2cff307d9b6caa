# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the steps of training users' own models, each in a process of its own."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Mapping
from importlib.metadata import entry_points
from pathlib import Path

import msgspec
import numpy as np

from muster.core.learning.own_models import OwnModel, Trained, Training
from muster.core.types import UNREADABLE, ConfigurationError

ENTRY_POINT_GROUP = 'muster.learners'
TIMEOUT_S = 600.0
"""[s] for one step."""


def require_installed(names: Iterable[str]) -> None:
    """ConfigurationError unless each is an entry point. Nothing of it is imported."""
    for name in names:
        installed = entry_points(group=ENTRY_POINT_GROUP).names
        if name not in installed:
            raise ConfigurationError(
                f'trains names {name!r}, but the entry points in {ENTRY_POINT_GROUP} are: '
                f'{", ".join(sorted(installed)) or "none"}; install its package on every robot, '
                'or take it out of the team file'
            )


class Trainer:
    """For one thread. `folder` gets the newest version of each model, as NAME.npz."""

    def __init__(self, robot: str, folder: Path) -> None:
        self._robot = robot
        self._folder = folder
        self._running: tuple[Training, subprocess.Popen[bytes], Path, float] | None = None
        self._cleanup = contextlib.ExitStack()
        self._ended: Training | None = None
        self._saved: dict[str, object] = {}

    def follow(self, due: Training | None, now: float) -> tuple[Training, Trained | str] | None:
        """Start what is due, and end what is not. Returns a step that has ended, once, with its
        result or the reason of its failure."""
        if due != self._ended:
            self._ended = None
        if self._running is not None and self._running[0] != due:
            self.close()
        if due is None or self._ended is not None:
            return None
        try:
            result = self._poll(due, now)
        except (OSError, *UNREADABLE) as error:
            result = f'{type(error).__name__}: {error}'
        if result is None:
            return None
        self.close()
        self._ended = due
        return due, result

    def save(self, models: Mapping[str, OwnModel]) -> None:
        """Write the versions that are new. One that the disk refuses is tried again."""
        for name, model in models.items():
            if model.version and model.weights and self._saved.get(name) != model.weights:
                with contextlib.suppress(OSError):
                    self._folder.mkdir(parents=True, exist_ok=True)
                    draft = self._folder / f'{name}.new.npz'
                    np.savez(draft, *model.weights.arrays())
                    draft.replace(self._folder / f'{name}.npz')
                    self._saved[name] = model.weights

    def close(self) -> None:
        """End the step that is under way, with all processes that it has started."""
        if self._running is not None:
            process = self._running[1]
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.communicate()
        self._running = None
        self._cleanup.close()

    def _poll(self, due: Training, now: float) -> Trained | str | None:
        if self._running is None:
            scratch = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory()))
            (scratch / 'step').write_bytes(msgspec.msgpack.encode(due))
            process = subprocess.Popen(
                [sys.executable, '-m', 'muster.runtime.rollout.training_step', str(scratch)],
                stdin=subprocess.PIPE,
                env={**os.environ, 'MUSTER_ROBOT': self._robot},
                start_new_session=True,
            )
            self._running = due, process, scratch / 'result', now
        _, process, result, since = self._running
        if process.poll() is None:
            return f'it takes more than {TIMEOUT_S:g} s' if now - since > TIMEOUT_S else None
        if not result.exists():
            return f'its process ended with status {process.returncode}'
        found: Trained | str = msgspec.msgpack.decode(result.read_bytes(), type=Trained | str)
        return found
