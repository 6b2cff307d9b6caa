# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How soon broken sensors are noticed by what walking networks are asked.

Of a recording by `observe_walk.py` in which nobody fell, three quarters of the robots make the
statistics, and the sensors of the others break after two seconds; then another three quarters do.

    python sim/training/doubt_walk.py walk.npy
"""

from __future__ import annotations

import argparse
import math
from collections.abc import Callable, Sequence
from pathlib import Path
from statistics import median

import numpy as np
from numpy.typing import NDArray
from observe_walk import ROUND_S
from practice import ROBOTS

from muster.models.selection.training import Strangeness, Training

TICKS_PER_SECOND = 50
BREAKS_AT = 2 * TICKS_PER_SECOND
RATE, ANGLES, GRAVITY = slice(29, 32), slice(37, 66), slice(95, 98)
"""Where a question for a Unitree G1 has them."""
KNEE = slice(40, 41)
Walk = NDArray[np.float32]
"""(ticks, values) of one robot."""


def wrong_by(value: int, difference: float) -> Callable[[Walk], None]:
    def change(walk: Walk) -> None:
        walk[BREAKS_AT:, value] += difference

    return change


def stuck(*parts: slice) -> Callable[[Walk], None]:
    def change(walk: Walk) -> None:
        for part in parts:
            walk[BREAKS_AT:, part] = walk[BREAKS_AT, part]

    return change


FAULTS = {
    'none': stuck(),
    'leans by 0.1 rad': wrong_by(GRAVITY.start, math.sin(0.1)),
    'leans by 0.07 rad': wrong_by(GRAVITY.start, math.sin(0.07)),
    'leans by 0.05 rad': wrong_by(GRAVITY.start, math.sin(0.05)),
    'a knee is wrong by 0.2 rad': wrong_by(KNEE.start, 0.2),
    'a knee is wrong by 0.1 rad': wrong_by(KNEE.start, 0.1),
    'all angles are stuck': stuck(ANGLES),
    'a knee is stuck': stuck(KNEE),
    'the inertial sensor is stuck': stuck(RATE, GRAVITY),
}


def noticed_s(training: Training, walk: Walk) -> float:
    """[s] from the fault until the network is not trusted; ``inf``: it is to the end."""
    strangeness = Strangeness((training,))
    for tick, question in enumerate(walk):
        if strangeness.flaw(0, (question[np.newaxis],)):
            return (tick - BREAKS_AT) / TICKS_PER_SECOND
    return math.inf


def groups(walks: NDArray[np.float32]) -> Sequence[tuple[Training, NDArray[np.float32]]]:
    """Statistics, and the walks that are not in them."""
    found = []
    for first in range(0, ROBOTS, 2):
        others = np.delete(walks, [first, first + 1], axis=2)
        tried = walks[:, :, first : first + 2].swapaxes(1, 2)
        found.append(
            (
                Training.of(others.reshape(-1, walks.shape[-1])),
                tried.reshape(-1, *tried.shape[2:]),
            )
        )
    return found


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__.split('\n\n')[0])
    options.add_argument('recording', type=Path)
    recording = np.load(options.parse_args().recording)
    ticks = round(ROUND_S * TICKS_PER_SECOND)
    if len(recording) % (ticks * ROBOTS):
        options.error('robots fell in this recording: take another one')
    parted = groups(recording.reshape(-1, ticks, ROBOTS, recording.shape[-1]))
    for fault, change in FAULTS.items():
        after_s = []
        for training, walks in parted:
            for walk in walks.copy():
                change(walk)
                after_s.append(noticed_s(training, walk))
        noticed = [one for one in after_s if one < math.inf]
        times = f', after {median(noticed):.1f} s, {max(noticed):.1f} at most' if noticed else ''
        print(f'{fault}: {len(noticed)} of {len(after_s)}{times}')


if __name__ == '__main__':
    main()
