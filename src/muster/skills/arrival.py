# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The last steps to a goal: to stand on it and face the right way, not just near it.

Walking ends within arm's length of a goal, in the direction of the walk. From there a body moves
in all directions at once, stands still, and looks where it has come to rest; if that is
not good enough it goes on. One that need not face any way does not wait.

`go_to`, `hold` and `inspect` succeed only within 0.25 m of their place. If the walk had to end
further away, beside a partner or within Nav2's tolerance, the limit is that distance plus 0.1 m.
`hold` and `inspect` walk back when the body leaves the place, and do not count the time away.
"""

from __future__ import annotations

import math

from muster.core.types import Pose2D
from muster.execution.route_follower import TURN_GAIN, TURN_LIMIT, braking_speed
from muster.execution.skills import BodyView, Twist2D

NEAR_M = 0.09
NEAR_RAD = math.radians(5.0)
"""What is aimed for."""
GOOD_M = 0.13
GOOD_RAD = math.radians(9.0)
"""What is good enough once the body stands."""
AT_PLACE_M, STRAYS_M = 0.25, 0.1
"""[m] from a goal within which a body is at it. One whose walk had to end further away may stray
by the second value from that."""
SETTLE_S = 0.8
"""[s] until a body that is told to stand does."""
REST_M_S = 0.03
"""[m/s] below which a body that need not face any way has settled already."""
REST_RAD_S = 0.05
"""[rad/s] likewise, for the turn of one that must."""
SPEED = (0.12, 0.3)
"""[m/s] least and most: a humanoid steps on the spot when asked for less."""
TURN = (0.25, TURN_LIMIT)
"""[rad/s] likewise."""
STANDING = Twist2D()


class Arrival:
    """Brings one body from near a goal onto it.

    Parameters
    ----------
    faces : whether it matters which way the body faces there.
    """

    def __init__(self, goal: Pose2D, faces: bool = True) -> None:
        self._goal = goal
        self._faces = faces
        self._stands_s: float | None = None

    def step(self, body: BodyView) -> Twist2D | None:
        """The command for the next period; None when the body stands where it should."""
        dx, dy = self._goal.x - body.pose.x, self._goal.y - body.pose.y
        distance = math.hypot(dx, dy)
        turn = math.remainder(self._goal.yaw - body.pose.yaw, math.tau) if self._faces else 0.0
        if self._stands_s is not None:
            is_still = abs(body.velocity.wz) < REST_RAD_S
            speed = math.hypot(body.velocity.vx, body.velocity.vy)
            is_at_rest = (is_still or not self._faces) and distance <= NEAR_M and speed < REST_M_S
            if body.now_s - self._stands_s < SETTLE_S and not is_at_rest:
                return STANDING
            if distance <= GOOD_M and abs(turn) <= GOOD_RAD:
                return None
            self._stands_s = None
        if distance <= NEAR_M and abs(turn) <= NEAR_RAD:
            self._stands_s = body.now_s
            return STANDING if self._faces else None
        speed = _within(braking_speed(distance), SPEED) * (distance > NEAR_M)
        rate = _within(TURN_GAIN * abs(turn), TURN) * (abs(turn) > NEAR_RAD)
        heading = math.atan2(dy, dx) - body.pose.yaw
        return Twist2D(
            speed * math.cos(heading), speed * math.sin(heading), math.copysign(rate, turn)
        )


def tolerance_m(arrived_m: float) -> float:
    """How far from its goal a body may be when it reports success, if its walk ended so far
    away."""
    return max(AT_PLACE_M, arrived_m + STRAYS_M)


def _within(value: float, limits: tuple[float, float]) -> float:
    return min(max(value, limits[0]), limits[1])
