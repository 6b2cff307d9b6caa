# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where to set a load down at a stop so that it falls into no other load there.

A body stops only near its goal, but turns precisely. The robot therefore walks to the spot itself,
and then chooses the heading that puts its hands in the best place.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator

from muster.core.loads import LIES_AT_M
from muster.core.types import Pose2D, separation
from muster.execution.safeguards.load_tracker import HANDS_M
from muster.execution.safeguards.lying_loads import CLEAR_M
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.world_file import World
from muster.skills.handling.identity import CROWD_M, SAME_M
from muster.skills.routing import Router
from muster.skills.steering import facing, wrapped

DIRECTIONS = 36
RINGS_M = (0.0, 0.3, 0.6, 0.75, (CLEAR_M + LIES_AT_M) / 2)
"""[m] from the stop at which spots are tried. The last is clear of a load on the stop itself."""
AMPLE_M = 0.2
"""[m] of margin beyond which no spot is better than another."""
INSIDE_M = 0.05
"""[m] by which a load must lie within the stop, however near another load that leaves it."""
LONG_ARMS_M = 0.55
"""[m] ahead of it at which a body with long arms sets a load down."""
TURN_M = 0.02
"""[m] of margin that a turn by one radian must gain."""
AT_REST_M_S = 0.05


class Placing:
    """Serves one stop."""

    def __init__(self, stop: Pose2D, router: Router, world: World) -> None:
        places = map(world.pose_of, world.places)
        self._others = [at for at in places if SAME_M < separation(at, stop) < 2 * LIES_AT_M]
        self._stop, self._router = stop, router

    def spot(self, body: BodyView) -> Pose2D | None:
        """Return where to stand, or None if the stop has no clear spot."""
        stop, floor = self._stop, self._router.floor_at(self._stop)
        spots = (
            at
            for metres in RINGS_M
            for at in _around(stop, metres)
            if self._margin_m(at, body.keep_clear) > 0
            and floor.is_clear(stop, at)
            and not self._router.forbids(at)
            and all(separation(at, other) > CROWD_M for other in body.neighbours)
        )
        return max(spots, key=lambda at: self._margin_m(at, body.keep_clear), default=None)

    def other_spot(self, body: BodyView, chosen: Pose2D) -> Pose2D | None:
        """Return where to stand instead, if a load that was not known when the spot was chosen
        leaves the hands no good place there."""
        places = (chosen, *_around(body.pose, HANDS_M))
        is_spoilt = all(self._margin_m(at, body.keep_clear) <= 0 for at in places)
        return self.spot(body) if is_spoilt else None

    def turn(self, body: BodyView) -> Twist2D | None:
        """Return the command for a robot on its spot, or None once its hands may open."""

        def worth_m(hands: tuple[Pose2D, Pose2D]) -> tuple[float, float]:
            near_m, far_m = (self._margin_m(at, body.keep_clear) for at in hands)
            turn = abs(wrapped(hands[0].yaw - body.pose.yaw))
            inside_m = min(LIES_AT_M - separation(hands[0], self._stop), INSIDE_M)
            return inside_m, min(near_m, far_m + AMPLE_M / 2) - TURN_M * turn

        options = zip(_around(body.pose, HANDS_M), _around(body.pose, LONG_ARMS_M), strict=True)
        command = facing(body.pose.yaw, max(options, key=worth_m)[0].yaw)
        is_sliding = math.hypot(body.velocity.vx, body.velocity.vy) > AT_REST_M_S
        return command or (Twist2D() if is_sliding else None)

    def _margin_m(self, at: Pose2D, loads: Collection[Pose2D]) -> float:
        """Return by how much a load may miss a point, and still lie clear and at the stop."""
        off_m = separation(at, self._stop)
        of_places = ((separation(at, other) - off_m) / 2 for other in self._others)
        of_loads = (separation(at, load) - CLEAR_M for load in loads)
        return round(min(AMPLE_M, LIES_AT_M - off_m, *of_places, *of_loads), 3)


def _around(centre: Pose2D, metres: float) -> Iterator[Pose2D]:
    """Yield poses on a circle that face outwards. Those behind the centre come first, because a
    table or a machine may stand before it."""
    for index in range(DIRECTIONS):
        turn = math.tau / DIRECTIONS * ((index + 1) // 2) * (-1) ** index
        yaw = wrapped(centre.yaw + math.pi + turn)
        x, y = centre.x + metres * math.cos(yaw), centre.y + metres * math.sin(yaw)
        yield Pose2D(x, y, yaw, centre.level)
