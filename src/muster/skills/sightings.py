# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a detector says of a picture, and where that is.

Every detector, whatever it is made of, takes an array (1, HEIGHT, WIDTH, 4) of red, green and blue
[0..1] and distance along the optical axis [m]. It answers with (1, `ROWS`, 7): the number of a
kind, how sure it is [0..1], left, top, right and bottom [pixels], and distance [m]. Rows come in
any order; those that are not `SURE` are no sightings.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.skills.pictures import EYE_M, FOCAL, HEIGHT, PITCH, WIDTH, Picture

KINDS = ('person', 'parcel', 'door', 'dock', 'fallen robot')
"""What can be seen, by number."""
PEOPLE, PARCELS, DOORS, DOCKS, FALLEN_ROBOTS = range(len(KINDS))
SIGHT_M = 5.0
"""[m] up to which things are looked for."""
ROWS = 24
SURE = 0.4


@dataclass(frozen=True)
class Sighting:
    """One thing, as seen from a robot's head."""

    kind: str
    ahead_m: float
    left_m: float

    def on_map(self, robot: Pose2D) -> Pose2D:
        """Where it is, seen by a robot that stands there."""
        cos, sin = math.cos(robot.yaw), math.sin(robot.yaw)
        return Pose2D(
            robot.x + cos * self.ahead_m - sin * self.left_m,
            robot.y + sin * self.ahead_m + cos * self.left_m,
        )


def question(picture: Picture) -> NDArray[np.float32]:
    """What a detector is asked."""
    color = picture.color.astype(np.float32) / 255.0
    return np.concatenate((color, picture.depth[..., np.newaxis]), 2)[np.newaxis]


def sightings(answer: NDArray[np.float32]) -> tuple[Sighting, ...]:
    """What a detector has seen."""
    return tuple(
        _place(KINDS[int(kind)], left, right, range_m, (top + bottom) / 2)
        for kind, sure, left, top, right, bottom, range_m in answer[0].tolist()
        if sure >= SURE
    )


def decode(output: Any) -> NDArray[np.float32]:
    """Convert a detector's answer for a camera ladder, whose labels are `KINDS`."""
    (answer,) = output.tensors.values()
    return np.asarray(answer[0][:, [2, 3, 4, 5, 1, 0]], np.float32)


def _place(kind: str, left: float, right: float, range_m: float, row: float) -> Sighting:
    """The picture's middle row looks downwards by `PITCH`."""
    down = (row - HEIGHT / 2) / FOCAL
    return Sighting(
        kind,
        ahead_m=EYE_M[0] + range_m * (math.cos(PITCH) - down * math.sin(PITCH)),
        left_m=range_m * (WIDTH / 2 - (left + right) / 2) / FOCAL,
    )
