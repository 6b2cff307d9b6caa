# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a ladder's outputs, and takes from them the steps to play."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.execution.policy_link import Range, Tensors
from muster.runtime.files.policy_entry import PolicyEntry

DONE_ABOVE = 0.5


@dataclass(frozen=True)
class Chunk:
    """The part of an action chunk that is played."""

    steps: tuple[tuple[float, ...], ...] = ()
    is_last: bool = False
    """The policy says that its task is done after these steps."""
    spare: tuple[tuple[float, ...], ...] = ()
    """The rest of the chunk, which bridges the time until a late reply."""


def read_chunk(entry: PolicyEntry, outputs: Tensors, bounds: Range) -> Chunk:
    """Raises ConfigurationError if any part of the outputs could not be played."""
    given = _output(entry, outputs, 'actions_output')
    actions = given[0] if given.ndim == 3 and len(given) == 1 else given
    if actions.ndim != 2 or actions.shape[1] != len(entry.joints) or not len(actions):
        raise ConfigurationError(
            f'{entry.actions_output} of the ladder {entry.ladder} has the shape {given.shape}, '
            f'but must have (steps, {len(entry.joints)}), with a column for each of joints; '
            'correct joints or the model'
        )
    least, most = float(actions.min()), float(actions.max())
    if least < bounds[0] or most > bounds[1]:
        raise ConfigurationError(
            f'{entry.actions_output} of the ladder {entry.ladder} reaches from {least:g} to '
            f"{most:g}, but this robot's ladder file allows {bounds[0]:g} to {bounds[1]:g}; check "
            'which model has answered, or correct least and most'
        )
    count, is_last = min(entry.steps or len(actions), len(actions)), False
    if entry.done_output:
        done = _output(entry, outputs, 'done_output').ravel() > DONE_ABOVE
        if len(done) not in (1, len(actions)):
            raise ConfigurationError(
                f'{entry.done_output} of the ladder {entry.ladder} has {len(done)} values, but '
                f'must have 1, or 1 for each of the {len(actions)} steps; correct done_output'
            )
        is_last = bool(done[:count].any())
        if is_last and len(done) > 1:
            count = int(done.argmax()) + 1
    steps = tuple(map(tuple, actions.astype(float).tolist()))
    return Chunk(steps[:count], is_last, steps[count:] if entry.overlap and not is_last else ())


def _output(entry: PolicyEntry, outputs: Tensors, field: str) -> NDArray[Any]:
    name = getattr(entry, field)
    if name not in outputs:
        raise ConfigurationError(
            f'the ladder {entry.ladder} has no output {name}; set {field} to one of '
            f'{", ".join(outputs)}'
        )
    if not np.isfinite(outputs[name]).all():
        raise ConfigurationError(
            f'{name} of the ladder {entry.ladder} has NaN or infinite values; check the model '
            'and the scaling of its inputs'
        )
    return outputs[name]
