# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that a scan or a cloud has shown free, because a person there would have ended a beam.

A scan does not tell people from things, so it serves to avoid contact, and not for a separation.
A cloud is taken as a scan with one beam for each of its sectors.

Places are complex numbers [m].
"""

from __future__ import annotations

import cmath
import math
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.sight import Mask
from muster.core.segments import Points
from muster.core.types import Pose2D

REACH_M = 6.0
"""[m] beyond which no point matters."""
GAP_M = 0.2
"""[m] between two beams, beyond which a person's legs could stand unnoticed between them."""
HIGHEST_M = 1.4
"""[m] above the base frame, beyond which a beam may pass over a person."""
CHEST_M = 1.0
"""[m] above the floor under which a ray that points down meets a person."""
RISE_M = 0.3
"""[m] by which a tilted beam may rise or fall before it no longer counts."""
BLIND_M = 0.5
"""[m] from the body's centre at which a scanner must begin to measure, to watch the way ahead."""
CLEAR_M = 0.35
"""[m] around a place that must be without a return before a person is known to have left it."""


class Beams(NamedTuple):
    """The directions in which a scan has looked, in the frame of its sensor."""

    first_rad: float
    step_rad: float
    is_valid: Mask
    """Which beams have measured a range, or have met nothing."""
    near_m: float
    far_m: float

    def spans(self, way: complex) -> bool:
        """Return whether a direction lies between the first beam and the last."""
        span = self.step_rad * (len(self.is_valid) - 1)
        off = math.remainder(cmath.phase(way) - self.first_rad - span / 2, math.tau)
        return abs(off) <= abs(span) / 2 + abs(self.step_rad)


@dataclass(frozen=True, eq=False)
class ScannedFloor:
    """One scan."""

    eye: complex
    first_rad: float
    step_rad: float
    near_m: NDArray[np.float64]
    """From where each beam shows floor."""
    free_m: NDArray[np.float64]
    """How far each beam is free; 0 for one that tells nothing."""
    is_hit: Mask
    """Which beams end on an obstacle."""
    returns: Points
    """Where beams have ended on something other than the body and its load."""
    watches_way: bool = False
    """It measures straight ahead of the body, where neither that nor its load is in the way."""
    taken_at: float = 0.0

    def shows(self, points: Points) -> Mask:
        """Return which places lie between two beams that both reach beyond them."""
        metres, near_m, far_m = self.along(points)
        return np.asarray((metres >= near_m) & (metres < far_m))

    def is_clear(self, at: complex) -> bool:
        """Return whether it shows that nobody stands at a place, or right beside it."""
        is_shown = self.shows(np.array([at])).all()
        return bool(is_shown and not (np.abs(self.returns - at) < CLEAR_M).any())

    def seen_from(self, robot: Pose2D, taken_at: float) -> ScannedFloor:
        """Convert it to the map from the frame of a robot, as that stood at the scan's time."""
        origin, turn = complex(robot.x, robot.y), cmath.rect(1.0, robot.yaw)
        eye, returns = origin + turn * self.eye, origin + turn * self.returns
        first_rad = self.first_rad + robot.yaw
        return replace(self, eye=eye, first_rad=first_rad, returns=returns, taken_at=taken_at)

    def along(self, points: Points) -> tuple[NDArray[np.float64], ...]:
        """Return the distance of each place, and from and up to where floor is shown that way."""
        count, step_rad = len(self.free_m), abs(self.step_rad)
        is_round = count * step_rad > math.tau - step_rad / 2
        ends = np.concatenate((self.free_m, (self.free_m[0] * is_round, 0.0)))
        before = np.minimum(self._beam_of(points).astype(int), count)
        near_m = np.maximum(self.near_m[before % count], self.near_m[(before + 1) % count])
        return np.abs(points - self.eye), near_m, np.minimum(ends[before], ends[before + 1])

    def for_people(self, height_m: float) -> ScannedFloor:
        """Return the floor of a cloud, from a sensor at a height, for finding people on it. Rays
        meet a person well before they come as low as they must to show the floor free."""
        share = max(height_m - CHEST_M, 0.0) / height_m if height_m > 0.0 else 0.0
        near_m = np.where(self.free_m > 0.0, self.near_m, 0.0) * share
        floor = replace(self, near_m=near_m)
        return replace(floor, watches_way=floor._watches_way())

    def _watches_way(self) -> bool:
        metres, near_m, far_m = self.along(np.array([complex(max(BLIND_M, self.eye.real + 0.1))]))
        return bool(metres[0] >= near_m[0] and far_m[0] > 0.0)

    def _beam_of(self, points: Points) -> NDArray[np.float64]:
        """The number of the beam towards each place, with a fraction between two beams."""
        turned = (np.angle(points - self.eye) - self.first_rad) * np.sign(self.step_rad)
        return np.asarray(turned % math.tau / abs(self.step_rad))


def meets_people(mount: NDArray[np.float64]) -> bool:
    """Return whether a scanner is so low and so level that it would not miss a person."""
    return bool(mount[2, 3] <= HIGHEST_M and math.hypot(mount[2, 0], mount[2, 1]) <= RISE_M)


def scanned_floor(
    beams: Beams, mount: NDArray[np.float64], returns: Points, own: Points
) -> ScannedFloor:
    """Return the floor under a scan, in the base frame.

    Parameters
    ----------
    mount : the transform from the sensor's frame to the base frame.
    returns, own : where beams have ended on other things, and on the body or its load.
    """
    count, tilt = len(beams.is_valid), math.hypot(mount[2, 0], mount[2, 1])
    step_rad = beams.step_rad or math.tau
    far_m = min(beams.far_m, REACH_M, GAP_M / abs(step_rad))
    if tilt <= RISE_M:  # A steeper scanner is meant to look at the floor, or over things.
        far_m = min(far_m, RISE_M / max(tilt, 1e-9))
    first = mount[:2, :2] @ (math.cos(beams.first_rad), math.sin(beams.first_rad))
    floor = ScannedFloor(
        complex(mount[0, 3], mount[1, 3]),
        math.atan2(first[1], first[0]),
        step_rad * math.copysign(1.0, mount[2, 2]),  # It may hang upside down.
        np.full(count, beams.near_m),
        np.where(beams.is_valid, far_m, 0.0),
        np.zeros(count, np.bool_),
        returns,
    )
    for points, metres in ((returns, np.abs(returns - floor.eye)), (own, np.zeros(len(own)))):
        beam = np.rint(floor._beam_of(points)).astype(int)
        np.minimum.at(floor.free_m, np.where(beam < count, beam, 0), metres)
    is_hit = (floor.free_m > 0.0) & (floor.free_m < far_m)
    return replace(floor, is_hit=is_hit, watches_way=floor._watches_way())
