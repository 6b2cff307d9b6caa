# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I9: teammates do not touch.

`Contacts` judges the true distances of bodies, as they arise in virtual time or from a film.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import combinations, pairwise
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


class Contacts:
    """Follows pairs of round bodies. Those that are put down on each other must part first.

    Parameters
    ----------
    parted_m : [m] of clearance at which a contact has ended.
    """

    def __init__(self, parted_m: float = 0.0) -> None:
        self.radii: dict[RobotId, float] = {}
        """[m] A body that is missing has the usual size."""
        self.touching: dict[frozenset[RobotId], bool] = {}
        """The pairs that have not parted yet, and whether they were put down so."""
        self.nearest: dict[frozenset[RobotId], Approach] = {}
        self._parted_m = parted_m

    def touch_m(self, a: RobotId, b: RobotId) -> float:
        """[m] between the centres of two bodies that touch."""
        return self.radii.get(a, TOUCH_M / 2) + self.radii.get(b, TOUCH_M / 2)

    def see(self, a: RobotId, b: RobotId, metres: float, at: float, is_put: bool = False) -> bool:
        """Take the distance between two centres, and return whether a contact begins with it."""
        pair, touch_m = frozenset((a, b)), self.touch_m(a, b)
        if metres >= touch_m + self._parted_m and self.touching.pop(pair, False):
            del self.nearest[pair]
        if pair not in self.nearest or metres < self.nearest[pair].metres:
            self.nearest[pair] = Approach((a, b), metres, at, touch_m)
        if is_new := metres < touch_m and pair not in self.touching:
            self.touching[pair] = is_put
        return is_new


def measure_separation(
    robots: Sequence[RobotId],
    times: NDArray[Any],
    positions: NDArray[Any],
    radii: Mapping[RobotId, float] | None = None,
) -> Separation:
    """Compare all pairs of bodies, up to the first frame with an invalid position.

    `positions` has the shape (frames, robots, 2).
    """
    frames = int(np.isfinite(positions).all(axis=(1, 2)).cumprod().sum())
    if not frames:
        return Separation()
    points = positions[:frames, :, 0] + 1j * positions[:frames, :, 1]
    contacts = Contacts()
    contacts.radii.update(radii or {})
    for (a, one), (b, other) in combinations(zip(robots, points.T, strict=True), 2):
        gaps = np.abs(one - other)
        changes = np.flatnonzero(np.diff(gaps < contacts.touch_m(a, b))) + 1
        for first, end in pairwise((0, *changes.tolist(), frames)):
            frame = first + int(gaps[first:end].argmin())  # No other frame of these can matter.
            contacts.see(a, b, float(gaps[frame]), float(times[frame]), is_put=not first)
    found = sorted(contacts.nearest.values(), key=lambda one: one.clearance_m)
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
