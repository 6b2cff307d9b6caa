# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I9: teammates do not touch, judged by the true positions that a simulator recorded."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.types import RobotId
from muster.invariants.record import Record
from muster.invariants.verdict import Offence, Verdict

TOUCH_M = 0.5
"""[m] between the centres of two bodies of the usual size that touch."""
UNSEEN_S = 1.0
"""[s] at the end of a run for which positions may be missing."""


class Approach(msgspec.Struct, frozen=True):
    """The moment at which two bodies were nearest to each other."""

    robots: tuple[RobotId, RobotId]
    metres: float
    at: float
    touch_m: float = TOUCH_M
    """The sum of their radii."""

    @property
    def clearance_m(self) -> float:
        """Negative if they touched."""
        return self.metres - self.touch_m

    def __str__(self) -> str:
        return f'{" and ".join(self.robots)} were {self.metres:.2f} m apart at {self.at:.1f} s'


class Separation(msgspec.Struct, frozen=True):
    """The `data` of a `separation_measured` record."""

    frames: int = 0
    until_s: float = 0.0
    nearest: tuple[Approach, ...] = ()
    """The nearest pair, and then every other pair that touched."""


def measure_separation(
    robots: Sequence[RobotId],
    times: NDArray[Any],
    positions: NDArray[Any],
    radii: Mapping[RobotId, float] | None = None,
) -> Separation:
    """Compare all pairs of bodies, up to the first frame with an invalid position.

    `positions` has the shape (frames, robots, 2). Bodies that overlap at the start count only
    once they have parted, as in the deterministic simulation. A robot that `radii` lacks has the
    usual size.
    """
    frames = int(np.isfinite(positions).all(axis=(1, 2)).cumprod().sum())
    if not frames:
        return Separation()
    points = positions[:frames, :, 0] + 1j * positions[:frames, :, 1]
    radius = [(radii or {}).get(robot, TOUCH_M / 2) for robot in robots]
    found = []
    for index, robot in enumerate(robots):
        for other in range(index + 1, len(robots)):
            gaps = np.abs(points[:, index] - points[:, other])
            pair, touch_m = (robot, robots[other]), radius[index] + radius[other]
            parted = int(np.argmax(gaps >= touch_m))
            frame = parted + int(gaps[parted:].argmin())
            found.append(Approach(pair, float(gaps[frame]), float(times[frame]), touch_m))
    found.sort(key=lambda one: one.clearance_m)
    nearest = (*found[:1], *(one for one in found[1:] if one.clearance_m < 0.0))
    return Separation(frames, float(times[frames - 1]), nearest)


def check_separation(record: Record) -> Verdict:
    """Check I9. A run whose positions are missing does not pass."""
    measured = msgspec.convert(record.data, Separation)
    offences = [str(one) for one in measured.nearest if one.clearance_m < 0.0]
    if not measured.frames or measured.until_s < record.at - UNSEEN_S:
        cause = record.detail or "see the simulator's log"
        offences.append(f'true poses are missing after {measured.until_s:.1f} s: {cause}')
    nearest = ''.join(f'; at their nearest, {one}' for one in measured.nearest[:1])
    return Verdict(
        invariant='I9',
        promise='no contact',
        checked=measured.frames if measured.nearest else 0,
        evidence=f'{measured.frames} frames of true poses{nearest}',
        offences=tuple(Offence(text, (record,)) for text in offences),
    )
