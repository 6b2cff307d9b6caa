# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The process that does one step of training with a class that has `NumPyClient`'s methods, or
averages the fits of a group."""

from __future__ import annotations

import os
import signal
import sys
import threading
from collections.abc import Callable, Iterable
from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

import msgspec
import numpy as np

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.own_models import (
    MAX_BYTES,
    Arrays,
    StepResult,
    Training,
    fed_avg,
    flaw_of_arrays,
    too_large,
)
from muster.core.types import ConfigurationError, StorageError
from muster.models.rollout.flower_app import FlowerLearner
from muster.models.rollout.store import describe
from muster.models.rollout.trainer import ENTRY_POINT_GROUP
from muster.runtime.files.weights_file import read_weights
from muster.runtime.storage.reserve import require_room


class WeightFiles:
    """The robot's weights by their hash. `scratch` is a folder on the same file system."""

    def __init__(self, files: Path, scratch: Path) -> None:
        self._files = files
        self._scratch = scratch

    def read(self, file: ModelFile, like: Arrays | None = None) -> Arrays:
        """StorageError if the robot lacks the file, ConfigurationError if its arrays are bad."""
        path = self._files / file.sha256
        if not path.exists():
            raise StorageError('the weights did not arrive')
        if describe(path, '')[0].sha256 != file.sha256:
            path.unlink()
            raise StorageError(f'{path} was damaged, and is fetched again')
        return read_weights(path, like)

    def write(self, weights: Iterable[Any], like: Arrays | None = None) -> ModelFile:
        """ConfigurationError if the team could not use them."""
        arrays = [np.asarray(one) for one in weights]
        if flaw := flaw_of_arrays(arrays, like):
            raise ConfigurationError(flaw)
        draft = self._scratch / 'weights.npz'
        require_room(self._files.parent.parent, sum(one.nbytes for one in arrays))
        np.savez(draft, *arrays)
        file, index = describe(draft, '')
        if file.size > MAX_BYTES:
            raise ConfigurationError(too_large(file.size))
        (self._scratch / 'index').write_bytes(index)
        self._files.mkdir(parents=True, exist_ok=True)
        for path, name in ((self._scratch / 'index', file.index_sha256), (draft, file.sha256)):
            with path.open('rb') as written:
                os.fsync(written.fileno())
            path.replace(self._files / name)
        return file


def run_step(make_client: Callable[[], Any], training: Training, files: WeightFiles) -> StepResult:
    """Get initial weights, fit, average, or compare the candidate with the present version."""
    try:
        return _run(make_client, training, files)
    except (ConfigurationError, StorageError) as error:
        return StepResult(failure=str(error)[:500])
    except Exception as error:  # whatever users' code may raise
        return StepResult(failure=f'{type(error).__name__}: {error}'[:500])


def _run(make_client: Callable[[], Any], training: Training, files: WeightFiles) -> StepResult:
    model = training.model
    config = {'server_round': model.version + 1}
    if model.weights is None:
        return StepResult(weights=files.write(make_client().get_parameters(config)))
    present = files.read(model.weights)
    if training.fits:
        return _average(training, present, files)
    if model.candidate is None:
        arrays, examples, _ = make_client().fit(list(present), config)
        weights = files.write(arrays, present) if examples else None
        return StepResult(weights=weights, examples=int(examples))
    try:
        candidate = files.read(model.candidate, present)
    except ConfigurationError:
        return StepResult(votes=-1)
    client = make_client()
    before, examples, _ = client.evaluate(present, config)
    after, _, _ = client.evaluate(candidate, config)
    vote = 1 if before is None or after < before else -1
    return StepResult(votes=vote if examples else 0, examples=int(examples))


def _average(training: Training, present: Arrays, files: WeightFiles) -> StepResult:
    fits, dropped = [], {}
    for member, fit in training.fits.items():
        try:
            fits.append((fit, files.read(fit.weights, present)))
        except (ConfigurationError, StorageError) as error:
            dropped[member] = str(error)[:500]
    if not fits:
        return StepResult(dropped=dropped)
    mean, examples = fed_avg(present, training.model.step, fits)
    return StepResult(weights=files.write(mean), examples=examples, dropped=dropped)


def _end_with_parent() -> None:
    """The pipe closes when the robot's process ends, however it does."""
    os.read(0, 1)
    os.killpg(os.getpid(), signal.SIGKILL)


def main(scratch: Path, files: Path) -> None:
    os.nice(19)
    threading.Thread(target=_end_with_parent, daemon=True).start()
    training = msgspec.msgpack.decode((scratch / 'step').read_bytes(), type=Training)

    def make_client() -> Any:
        entry = entry_points(group=ENTRY_POINT_GROUP)[training.name]
        found = entry.load()
        if type(found).__name__ != 'ClientApp':
            return found()
        return FlowerLearner(found, entry.module, training.partition)

    result = run_step(make_client, training, WeightFiles(files, scratch))
    (scratch / 'result').write_bytes(msgspec.msgpack.encode(result))
    sys.stdout.flush()
    os._exit(0)  # threads that users' code has left running must not keep the result back


if __name__ == '__main__':
    main(*map(Path, sys.argv[1:]))
