# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ranks the spots on which a robot could wait for a person.

Each cost is in metres of walking. The best spot is a short detour from the robot's path, out of
the way that people will take, and off the lanes that teammates use.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.floor.geometry import Floats
from muster.core.floor.spots import as_xy, least_along
from muster.core.segments import Points, feet
from muster.core.traffic.spots import OFF_LANE_M, Spots
from muster.core.types import Pose2D

PASSING_M = 1.0
"""[m] beside a person's course at which a standing robot does not hold them up."""
ON_COURSE_COST, ON_LANE_COST = 12.0, 4.0
"""For each metre by which a spot is too near to a person's course, and to a lane."""
OUTWARD_SHARE = 0.5
"""Of the walk to a spot that counts. The robot would have had to wait meanwhile in any case."""
UNSEEN_COST, UNSEEN_AGAIN_COST = 2.0, 100.0
"""For a spot from which the awaited person is hidden, since the robot must come back to look. Once
it has done so in vain, it keeps them in sight wherever it can."""
CHANGE_COST = 1.0
"""For any spot but the one that the robot heads for already."""


@dataclass(frozen=True)
class Needs:
    """What a robot needs of a spot."""

    here: Pose2D
    rejoins_at: complex
    """The point of its path from which it will go on."""
    courses: Sequence[Sequence[complex]]
    """The ends of the straight lines along which people may walk soon."""
    watched: complex | None
    """Where somebody stands whom it should keep in sight."""
    sight_m: float
    has_looked: bool
    """It has come back once to look for somebody, on its way to this stop."""
    chosen: complex | None


def ranked_spots(spots: Spots, anchor: Pose2D, needs: Needs) -> Points:
    """Return the points around an anchor, the best first."""
    grid, off_lane = spots.around(anchor)
    points = np.asarray(grid @ (1, 1j), dtype=np.complex128)
    costs = OUTWARD_SHARE * np.abs(points - complex(needs.here.x, needs.here.y))
    costs += np.abs(points - needs.rejoins_at) + ON_LANE_COST * (OFF_LANE_M - off_lane)
    off_course = np.full(len(points), PASSING_M)
    for a, b in needs.courses:
        off_course = np.minimum(off_course, np.abs(points - feet(points, a, b)))
    costs += ON_COURSE_COST * (PASSING_M - off_course)
    if needs.watched is not None:
        is_open = room_along(spots, needs.watched, points, needs.here.level) > 0.0
        is_unseen = ~is_open | (np.abs(points - needs.watched) > needs.sight_m)
        costs += (UNSEEN_AGAIN_COST if needs.has_looked else UNSEEN_COST) * is_unseen
    if needs.chosen is not None:
        costs += CHANGE_COST * (np.abs(points - needs.chosen) > 0.01)
    return points[np.argsort(costs.round(6), kind='stable')]


def room_along(spots: Spots, start: complex, ends: Points, level: str) -> Floats:
    """Return the least distance [m] to anything solid on each straight line from one point."""
    return least_along(
        lambda at: spots.clearance(as_xy(at), level), np.full_like(ends, start), ends
    )
