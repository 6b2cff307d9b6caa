# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The process that does one step of training, with a class that has `NumPyClient`'s methods."""

from __future__ import annotations

import os
import sys
import threading
from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

import msgspec

from muster.core.learning.own_models import Trained, Training, Weights
from muster.runtime.rollout.trainer import ENTRY_POINT_GROUP


def run_step(client: Any, training: Training) -> Trained:
    """Get initial weights, fit, or compare the candidate with the present version."""
    model = training.model
    config = {'server_round': model.version + 1}
    if model.weights is None:
        return Trained(model.step, Weights.of(client.get_parameters(config)))
    if model.candidate is None:
        arrays, examples, _ = client.fit(model.weights.arrays(), config)
        return Trained(model.step, Weights.of(arrays), int(examples))
    before, examples, _ = client.evaluate(model.weights.arrays(), config)
    after, _, _ = client.evaluate(model.candidate.arrays(), config)
    return Trained(model.step, votes=(1 if after < before else -1) if examples else 0)


def _end_with_parent() -> None:
    """The pipe closes when the robot's process ends, however it does."""
    os.read(0, 1)
    os._exit(1)


def main(scratch: Path) -> None:
    os.nice(19)
    threading.Thread(target=_end_with_parent, daemon=True).start()
    training = msgspec.msgpack.decode((scratch / 'step').read_bytes(), type=Training)
    result: Trained | str
    try:
        result = run_step(entry_points(group=ENTRY_POINT_GROUP)[training.name].load()(), training)
    except Exception as error:  # whatever users' code may raise
        result = f'{type(error).__name__}: {error}'[:500]
    (scratch / 'result').write_bytes(msgspec.msgpack.encode(result))


if __name__ == '__main__':
    main(Path(sys.argv[1]))
