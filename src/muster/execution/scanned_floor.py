# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that a laser scan has shown free, because a person there would have ended a beam.

A scan does not tell people from things, so it serves to avoid contact, and not for a separation.
A point cloud does not say where its beams met nothing, and shows no floor.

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

GAP_M = 0.2
"""[m] between two beams, beyond which a person's legs could stand unnoticed between them."""
HIGHEST_M = 1.4
"""[m] above the base frame, beyond which a beam may pass over a person."""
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


@dataclass(frozen=True, eq=False)
class ScannedFloor:
    """One scan."""

    eye: complex
    first_rad: float
    step_rad: float
    near_m: float
    free_m: NDArray[np.float64]
    """How far each beam is free; 0 for one that tells nothing."""
    returns: Points
    """Where beams have ended on something other than the body and its load."""
    watches_way: bool = False
    """It measures straight ahead of the body, where neither that nor its load is in the way."""
    taken_at: float = 0.0

    def shows(self, points: Points) -> Mask:
        """Return which places lie between two beams that both reach beyond them."""
        metres = np.abs(points - self.eye)
        return np.asarray((metres >= self.near_m) & (metres < self._reach_m(points)))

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

    def _reach_m(self, points: Points) -> NDArray[np.float64]:
        count, step_rad = len(self.free_m), abs(self.step_rad)
        is_round = count * step_rad > math.tau - step_rad / 2
        ends = np.concatenate((self.free_m, (self.free_m[0] * is_round, 0.0)))
        before = np.minimum(self._beam_of(points).astype(int), count)
        return np.asarray(np.minimum(ends[before], ends[before + 1]))

    def _beam_of(self, points: Points) -> NDArray[np.float64]:
        """The number of the beam towards each place, with a fraction between two beams."""
        turned = (np.angle(points - self.eye) - self.first_rad) * np.sign(self.step_rad)
        return np.asarray(turned % math.tau / abs(self.step_rad))


def scanned_floor(
    beams: Beams, mount: NDArray[np.float64], returns: Points, own: Points
) -> ScannedFloor | None:
    """Return the floor of a scan in the base frame, or None if it could miss a person anywhere.

    Parameters
    ----------
    mount : the transform from the sensor's frame to the base frame.
    returns, own : where beams have ended on other things, and on the body or its load.
    """
    count, tilt = len(beams.is_valid), math.hypot(mount[2, 0], mount[2, 1])
    if count < 2 or not beams.step_rad or mount[2, 3] > HIGHEST_M or tilt > RISE_M:
        return None
    far_m = min(beams.far_m, GAP_M / abs(beams.step_rad), RISE_M / max(tilt, 1e-9))
    first = mount[:2, :2] @ (math.cos(beams.first_rad), math.sin(beams.first_rad))
    floor = ScannedFloor(
        complex(mount[0, 3], mount[1, 3]),
        math.atan2(first[1], first[0]),
        beams.step_rad * math.copysign(1.0, mount[2, 2]),  # It may hang upside down.
        beams.near_m,
        np.where(beams.is_valid, far_m, 0.0),
        returns,
    )
    for points, metres in ((returns, np.abs(returns - floor.eye)), (own, np.zeros(len(own)))):
        beam = np.rint(floor._beam_of(points)).astype(int)
        np.minimum.at(floor.free_m, np.where(beam < count, beam, 0), metres)
    ahead = np.array([complex(max(BLIND_M, floor.eye.real + 0.1))])
    is_measured = abs(ahead[0] - floor.eye) >= beams.near_m and floor._reach_m(ahead)[0] > 0.0
    return replace(floor, watches_way=bool(is_measured))
