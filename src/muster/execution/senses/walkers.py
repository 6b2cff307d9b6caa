# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds whatever walks in laser scans, since that may be a person whom no camera shows.

Something has walked if it is no wider than a person, and stands where a recent scan showed free
floor. So a thing that only comes into view does not count. A scan cannot tell a person from a
teammate, for whom nobody should wait without end, so a walker that stands lapses.
"""

from __future__ import annotations

from collections import deque
from typing import NamedTuple

import numpy as np

from muster.core.segments import Points
from muster.execution.people.memory import KEEP_S
from muster.execution.scanned_floor import ScannedFloor
from muster.runtime.files.floor import Floor

REACH_M = 4.0
"""[m] within which walkers are followed."""
WALL_M = 0.12
"""[m] from a wall of the map within which a return is taken for that wall."""
APART_M, WIDEST_M = 0.35, 0.9
"""[m] between the returns of two bodies at least, and across those of one person at most."""
DEPTH_M = 0.15
"""[m] from the side of a person that a scanner sees to their centre."""
STEP_M = 0.6
"""[m] between two scans' places of one walker at most."""
KEPT_S = 1.5
"""[s] for which scans are kept to compare with. This sets the slowest walk that is noticed."""
COMPARED = 3
"""Of those scans, spread over that time."""


class _Moment(NamedTuple):
    floor: ScannedFloor
    walked_at: dict[complex, float]
    """By the place of each walker: when it was last seen to walk."""


class Walkers:
    """Follows the scans of one robot."""

    def __init__(self) -> None:
        self._moments: deque[_Moment] = deque()

    def hear(self, floor: ScannedFloor | None, walls: Floor | None) -> None:
        """Take the newest scan, which may be the same as before."""
        moments = self._moments
        if floor is None or (moments and floor.taken_at < moments[-1].floor.taken_at):
            moments.clear()
        if floor is None or (moments and floor is moments[-1].floor):
            return
        now, found = floor.taken_at, {}
        known = moments[-1].walked_at if moments else {}
        earlier = [one.floor for one in moments][:: max(len(moments) // COMPARED, 1)]
        for side in _bodies(floor, walls):
            at = side + DEPTH_M * (side - floor.eye) / abs(side - floor.eye)
            times = [when for place, when in known.items() if abs(place - at) < STEP_M]
            # A thing that rises at the far end of a view has had clear floor only before it.
            times += [now] * any(x.is_clear(side) and x.shows(np.array([at]))[0] for x in earlier)
            if times and now - max(times) <= KEEP_S:
                found[at] = max(times)
        moments.append(_Moment(floor, found))
        while now - moments[0].floor.taken_at > KEPT_S:
            moments.popleft()

    def places(self, time_s: float) -> tuple[complex, ...]:
        """Return where they are in the scan that is nearest to a time."""
        moment = min(self._moments, key=lambda x: abs(x.floor.taken_at - time_s), default=None)
        return tuple(moment.walked_at) if moment else ()


def _bodies(floor: ScannedFloor, walls: Floor | None) -> list[complex]:
    """The middle of the returns of each thing that is not in the map, and could be a person."""
    points = floor.returns[np.abs(floor.returns - floor.eye) < REACH_M]
    if walls is not None and len(points):
        points = points[walls.clearance(np.column_stack((points.real, points.imag))) > WALL_M]
    # The returns are in the order of the beams, and one body may span the last and the first.
    starts = np.flatnonzero(np.abs(points - np.roll(points, 1)) > APART_M)
    first = starts[0] if len(starts) else 0
    groups: list[Points] = np.split(np.roll(points, -first), starts[1:] - first)
    return [complex(x.mean()) for x in groups if len(x) and abs(x[0] - x[-1]) <= WIDEST_M]
