# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the steps of training users' own models, each in a process of its own.

`config` holds `server_round`, and the variable `MUSTER_ROBOT` names the robot. Each step runs in a
new process at the lowest priority, while the robot is idle or charging. It is ended when work
begins, and repeated later. A step that raises, crashes or takes over ten minutes is reported as
`training_failed`. After that, or after a candidate that is no better, training rests for ten
minutes. `freeze` and `reset` apply to these models too.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from importlib.metadata import entry_points
from pathlib import Path

import msgspec

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.own_models import OwnModel, StepResult, Training
from muster.core.types import UNREADABLE, ConfigurationError
from muster.models.rollout.weight_exchange import WeightExchange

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
    """For one thread. It fetches what a step reads, and keeps what it writes for the others."""

    def __init__(self, robot: str, exchange: WeightExchange) -> None:
        self._robot = robot
        self._exchange = exchange
        self._scratch = exchange.folder.path / 'steps'
        self._running: list[_Step] = []
        self._ended: list[Training] = []
        self._made: dict[tuple[str, str, bool], ModelFile] = {}
        """The newest fit of each model, and the newest average for each group."""
        self._saved: dict[str, ModelFile] = {}
        shutil.rmtree(self._scratch, ignore_errors=True)

    def follow(
        self, due: Sequence[Training], models: Mapping[str, OwnModel], is_current: bool, now: float
    ) -> list[tuple[Training, StepResult]]:
        """Start what is due, and end what is not. Returns each step that has ended, once.

        Parameters
        ----------
        is_current : the robot has a lease. Without one its ledger may be behind its disk.
        """
        self._ended = [one for one in self._ended if one in due]
        wanted = [self._or_late_fit(one) for one in due if one not in self._ended]
        for step in [one for one in self._running if one.training not in wanted]:
            self._end(step)
        files = [file for one in wanted for file in one.files]
        files += [one.weights for one in models.values() if one.weights is not None]
        self._exchange.want(files, now)
        if is_current:
            candidates = [one.candidate for one in models.values() if one.candidate is not None]
            self._exchange.tidy([*files, *candidates, *self._made.values()], now)
        self._save(models)
        ended = [(one, result) for one in wanted if (result := self._poll(one, now)) is not None]
        self._ended += [one for one, _ in ended]
        return ended

    def close(self) -> None:
        """End all steps that are under way."""
        for step in list(self._running):
            self._end(step)

    def _or_late_fit(self, due: Training) -> Training:
        """A fit goes on when the team moves on, or a slow robot's data would never count."""
        fits = (one.training for one in self._running if one.training.is_fit)
        return next((one for one in fits if not due.fits and one.resets == due.resets), due)

    def _poll(self, training: Training, now: float) -> StepResult | None:
        step = next((one for one in self._running if one.training == training), None)
        try:
            if step is None:
                return self._start(training, now)
            result = step.result(now)
        except (OSError, *UNREADABLE) as error:
            result = StepResult(failure=f'{type(error).__name__}: {error}')
        if step is not None and result is not None:
            self._end(step)
            if result.weights is not None:
                self._made[training.name, training.group, bool(training.fits)] = result.weights
        return result

    def _start(self, training: Training, now: float) -> StepResult | None:
        """A step waits for its files. An averaging goes ahead without fits that do not arrive."""
        exchange = self._exchange
        lacking = [one for one in training.files if not exchange.path(one).exists()]
        if any(one not in exchange.missing for one in lacking):
            return None
        if lacking and (not training.fits or lacking[0] == training.model.weights):
            return StepResult(failure=exchange.missing[lacking[0]][0])
        self._scratch.mkdir(parents=True, exist_ok=True)
        scratch = Path(tempfile.mkdtemp(dir=self._scratch))
        self._running.append(_Step(training, self._robot, scratch, exchange.folder.files, now))
        return None

    def _end(self, step: _Step) -> None:
        self._running.remove(step)
        step.close()

    def _save(self, models: Mapping[str, OwnModel]) -> None:
        """Write new versions as NAME.npz. One that has not arrived is tried again."""
        for name, model in models.items():
            if model.version and model.weights and self._saved.get(name) != model.weights:
                with contextlib.suppress(OSError):
                    self._exchange.folder.require_room(model.weights.size)
                    draft = self._exchange.folder.path / f'{name}.new'
                    shutil.copyfile(self._exchange.path(model.weights), draft)
                    draft.replace(draft.with_suffix('.npz'))
                    self._saved[name] = model.weights


class _Step:
    """A running process of `training_step`."""

    def __init__(
        self, training: Training, robot: str, scratch: Path, files: Path, now: float
    ) -> None:
        self.training = training
        self._scratch = scratch
        self._since = now
        (scratch / 'step').write_bytes(msgspec.msgpack.encode(training))
        module = 'muster.models.rollout.training_step'
        self._process = subprocess.Popen(
            [sys.executable, '-m', module, scratch.absolute(), files.absolute()],
            stdin=subprocess.PIPE,
            env={**os.environ, 'MUSTER_ROBOT': robot},
            start_new_session=True,
        )

    def result(self, now: float) -> StepResult | None:
        """None while it runs."""
        if (status := self._process.poll()) is None:
            is_late = now - self._since > TIMEOUT_S
            return StepResult(failure=f'it takes more than {TIMEOUT_S:g} s') if is_late else None
        if not (path := self._scratch / 'result').exists():
            return StepResult(failure=f'its process ended with status {status}')
        return msgspec.msgpack.decode(path.read_bytes(), type=StepResult)

    def close(self) -> None:
        """End it, with all processes that it has started."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.communicate()
        shutil.rmtree(self._scratch, ignore_errors=True)
