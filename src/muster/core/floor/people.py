# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed from which a body stands before an approaching person is too near (invariant I22).

This is the protective distance of speed and separation monitoring (Marvel and Norcross 2017,
equation 1), solved for the robot's speed. It is no certified safety function.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

from muster.core.floor.config import FloorConfig

PERSON_RADIUS_M = 0.25
CREEP_SPEED = 0.15
"""[m/s] at which a body may move away from a near person, and pass a blind corner."""
USUAL_TOP_SPEED = 0.6
"""[m/s] of the included skills."""


@dataclass(frozen=True)
class PeopleConfig:
    """What a team states about the people on its floor, and about its sense of them."""

    separation_m: float = 0.0
    """Between the centres of a person and a walking robot; 0 for none."""
    speed: float = 1.6
    """[m/s] that no person exceeds."""
    sight_m: float = 5.0
    """Within which a person in the open is sensed."""
    view_deg: float = 360.0
    """The width of the field of view, around the body's heading."""
    field_m: float = 0.0
    """The protective field: how near a robot walks to a person, between centres; 0 for none."""

    @property
    def distance_m(self) -> float:
        """The larger of the two distances; 0 if a robot only avoids contact."""
        return max(self.separation_m, self.field_m)


def separating_speed(
    spare_m: float, towards: float, age_s: float, body: FloorConfig, person_speed: float
) -> float:
    """Return the highest speed [m/s] from which a body stands before a distance is used up.

    The person walks straight at the robot, from the time of the detection until the robot stands.

    Parameters
    ----------
    spare_m : the distance to the person, less the separation.
    towards : the cosine of the angle between the body's motion and the direction of the person.
    """
    spare_m -= body.pose_error_m + person_speed * (age_s + body.reaction_s)
    if spare_m <= 0.0:
        return 0.0
    # Motion to the side also lengthens the person's way, which is left out.
    towards = max(towards, 0.0)
    square = towards / (2.0 * body.deceleration)
    linear = person_speed / body.deceleration + towards * body.reaction_s
    if not linear:
        return math.inf
    return 2.0 * spare_m / (linear + math.sqrt(linear**2 + 4.0 * square * spare_m))
