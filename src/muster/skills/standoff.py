# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ends a standoff between bodies outside zones, where no reservation decides.

A body that gets no nearer to its goal looks for a way round those who stand before it. If there is
none, as in a doorway, the body with more room around it steps off the lanes until the other is
through. Both measure that on the same map, so they agree without a message. If nobody moves, the
other body steps back too.
"""

from __future__ import annotations

import math
from collections.abc import Container, Sequence
from dataclasses import dataclass

from muster.core.traffic.detour import way_round
from muster.core.traffic.spots import is_taken
from muster.core.types import Pose2D
from muster.execution.skills import BodyView
from muster.runtime.files.floor import BODY_M
from muster.skills.routing import Router, distance_to_line, gap, span

STANDOFF_M = 1.6
"""[m] within which somebody ahead may be the reason for a standstill."""
FIRST_S, SECOND_S = 2.5, 9.0
"""[s] without headway after which a body goes round or gives way, and after which it gives way
although it has less room or the other has not moved."""
LOOK_S = 1.0
ROUND_S, ASIDE_S = 10.0, 15.0
"""[s] that going round and standing aside last at most."""
AGAIN_S = 25.0
"""[s] before it gives way again to somebody who did not move."""
PASSING_M = 0.8
"""[m] kept to others on the way round."""
REJOINS_M = (2.0, 2.5, 3.0)
"""[m] along the route at which the way round may end."""
CARROT_M = 0.5
CLEAR_M = 0.7
"""[m] from the contested floor at which the other body is through."""


@dataclass(frozen=True)
class _Yielding:
    mine: Pose2D
    other: Pose2D
    spot: Pose2D
    since_s: float


class Standoff:
    """Of one walk."""

    def __init__(self, router: Router) -> None:
        self._spots, self._zones = router.spots, router.zones
        self._round: tuple[Pose2D, ...] = ()
        self._yielding: _Yielding | None = None
        self._until_s = -math.inf
        """When the manoeuvre ends at the latest, or when the last one ended."""
        self._looks_at_s = -math.inf

    def is_on(self, now_s: float) -> bool:
        """Whether the body has left its route."""
        return now_s < self._until_s

    def begin(
        self,
        body: BodyView,
        route: Sequence[Pose2D],
        router: Router,
        since_s: float,
        movers: Container[Pose2D],
    ) -> tuple[Pose2D, ...]:
        """Begin a manoeuvre if one is due, and return the route that follows it; else none.

        Parameters
        ----------
        router : has planned the route, under the present conditions.
        since_s : when the body last made headway.
        movers : the neighbours that have moved lately, and so are no obstacles.
        """
        here, now = body.pose, body.now_s
        stuck_s = now - max(since_s, self._until_s + FIRST_S)
        if stuck_s < FIRST_S or now < self._looks_at_s:
            return ()
        self._looks_at_s = now + LOOK_S
        ahead = [at for at in body.neighbours if _is_ahead(at, here, route[0])]
        other = min(ahead, key=lambda at: span(at, here), default=None)
        if other is None or self._zones.at(here):
            return ()
        if rest := self._go_round(body, route, router):
            self._until_s = now + ROUND_S
            return rest
        floor = router.floor_at(here)
        ranks = [(round(floor.room_at(at), 1), at.x + at.y) for at in (here, other)]
        is_due = (other in movers and ranks[0] > ranks[1]) or stuck_s >= SECOND_S
        spot = self._spot(body, other) if is_due and not self._has_tried(other, now) else None
        if spot is None:
            return ()
        self._yielding, self._until_s = _Yielding(here, other, spot, now), now + ASIDE_S
        return (here, *route)

    def target(self, body: BodyView) -> Pose2D | None:
        """Where the body is to go; None when it follows its route."""
        if not self.is_on(body.now_s):
            self._round = ()
            return None
        if self._round:
            near = [n for n, at in enumerate(self._round) if span(at, body.pose) < CARROT_M]
            self._round = self._round[max(near, default=-1) + 1 :]
            if self._round:
                return self._round[0]
        elif (one := self._yielding) is not None and any(
            distance_to_line(at, one.mine, one.other) < CLEAR_M for at in body.neighbours
        ):
            return one.spot
        self._until_s = body.now_s
        return None

    def _go_round(
        self, body: BodyView, route: Sequence[Pose2D], router: Router
    ) -> tuple[Pose2D, ...]:
        floor = router.floor_at(body.pose)
        least_m = min(BODY_M, floor.room_at(body.pose))
        for metres in REJOINS_M:
            point, rest = _along(body.pose, route, metres)
            self._round = way_round(
                body.pose,
                point,
                body.neighbours,
                PASSING_M,
                lambda at: floor.clearance(at) >= least_m,
            )
            way = (body.pose, *self._round)
            crossed, _ = self._zones.ahead(way, math.inf)
            if (
                self._round
                and crossed in ('', self._zones.at(point))
                and router.allows_detour(way)
            ):
                return rest
        self._round = ()
        return ()

    def _has_tried(self, other: Pose2D, now_s: float) -> bool:
        last = self._yielding
        return (
            last is not None and now_s - last.since_s < AGAIN_S and span(other, last.other) < 0.3
        )

    def _spot(self, body: BodyView, other: Pose2D) -> Pose2D | None:
        """Off the lanes, and away from the other body."""
        here, spots = body.pose, self._spots
        for spot in spots.near(Pose2D(round(here.x, 1), round(here.y, 1), 0.0, here.level)):
            is_away = distance_to_line(other, here, spot) > span(here, other) - 0.1
            is_aside = distance_to_line(spot, here, other) > CLEAR_M
            crossed, _ = self._zones.ahead((here, spot), math.inf)
            if is_away and is_aside and not is_taken(spot, here, body.neighbours) and not crossed:
                return spot
        return None


def _is_ahead(at: Pose2D, here: Pose2D, towards: Pose2D) -> bool:
    along = (at.x - here.x) * (towards.x - here.x) + (at.y - here.y) * (towards.y - here.y)
    return along > 0 and span(at, here) < STANDOFF_M


def _along(
    here: Pose2D, route: Sequence[Pose2D], metres: float
) -> tuple[Pose2D, tuple[Pose2D, ...]]:
    """The point so far along a route, or its end on this level, and the waypoints from there."""
    for number, to in enumerate(route):
        length = gap(here, to)
        if math.isinf(length):
            return here, tuple(route[max(0, number - 1) :])
        if length > metres:
            share = metres / length
            x, y = here.x + share * (to.x - here.x), here.y + share * (to.y - here.y)
            return Pose2D(x, y, 0.0, here.level), tuple(route[number:])
        here, metres = to, metres - length
    return here, (here,)
