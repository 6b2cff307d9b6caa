# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller knows of two robots that hold the floor under one load.

The leader has the plan of both. The follower is given the floor that the leader has passed. The
floor of the load follows from the floor of the two, so the ledger's records of both include it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from muster.core.floor import geometry
from muster.core.floor.carrying.train import STRAIGHT_M, Train, chords
from muster.core.floor.config import TRACK_M
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Carrying, Load

if TYPE_CHECKING:
    from muster.core.floor.uncertainty import Shape
    from muster.core.floor.walker import Walker

MOVED_M = 0.08
"""[m] from the end of the track at which the leader has extended it."""
REFILL_M, LEAST_M = 1.2, 0.25
"""[m] of track ahead below which the follower is granted more, and the least that it gets."""
SPARE_M = 0.07
"""[m] added to half the width of a load, because only some of its positions are looked at."""
THINNER_M = 0.1
"""[m] by which the floor of a thin load is narrower than that of a robot."""


class Pair:
    """Two robots whose footprints name each other."""

    def __init__(self, graph: FloorGraph, leader: Walker, follower: Walker, load: Load) -> None:
        self.leader, self.follower = leader, follower
        self.span_m, self.half_m = load.span_cm / 100, load.width_cm / 200
        self.has_no_route = False
        """From where it stands, its leader cannot bring the load to the goal."""
        self.has_turned = False
        """The two have swapped roles since it last had a route."""
        self._graph = graph
        self._ahead = [self._position(leader)]
        """The floor that the leader was last known to have."""
        self._track = [*graph.line(follower.request.held), self._ahead[0]]
        """From the follower to the leader."""

    def mate_of(self, walker: Walker) -> Walker:
        return self.follower if walker is self.leader else self.leader

    def state_of(self, walker: Walker) -> Carrying:
        """What one of the two is told."""
        if self.has_no_route and self.has_turned:
            return Carrying.NO_ROUTE
        return Carrying.LEADS if walker is self.leader else Carrying.FOLLOWS

    def turn(self) -> None:
        """Let the follower lead, along the same track."""
        self.leader, self.follower = self.follower, self.leader
        self._track.reverse()
        self._ahead, self.has_no_route, self.has_turned = self._track[-1:], False, True

    def follow(self) -> None:
        """Bring the track up to date with the floor of both robots."""
        head, track = self._position(self.leader), self._track
        passed, _ = geometry.nearest(head, self._ahead)
        for at in (*self._ahead[1 : passed + 1], head):
            if abs(at - track[-1]) > MOVED_M:
                if (
                    len(track) > 1
                    and geometry.to_segment(track[-1], track[-2], at) < STRAIGHT_M / 2
                ):
                    del track[-1]
                track.append(at)
        ahead = self._graph.line(self.leader.strips[-1])
        self._ahead = [head, *ahead[geometry.nearest(head, ahead)[0] + 1 :]]
        behind, tail = geometry.nearest(self._position(self.follower), track)
        track[: behind + 1] = [tail]

    @property
    def track(self) -> list[complex]:
        """The line on which the leader has walked, from the follower on."""
        return list(self._track)

    @property
    def train(self) -> Train:
        """Where the two are."""
        ends = self._position(self.follower), self._position(self.leader)
        return Train((ends[0], *self._track[1:-1], ends[1]), self.span_m)

    def load_floor(self, walker: Walker, line: Sequence[complex], room_m: float) -> list[Shape]:
        """All floor that the load may be on while one of the two is on a strip."""
        graph, mate = self._graph, self.mate_of(walker)
        extra_m = max(self.half_m + SPARE_M - graph.config.radius_m, -THINNER_M)
        extra_m += max(walker.margin_m, mate.margin_m)
        return [
            (list(chord), max(room_m, strip.room_m) + extra_m)
            for strip in mate.strips
            if strip.level == walker.request.held.level
            for chord in chords(line, graph.line(strip), self.span_m)
        ]

    def follower_line(self) -> list[complex] | None:
        """The follower's line with more of the leader's track, if that is due."""
        request = self.follower.request
        line, is_ready = self._graph.line(request.held), request.load and not request.load.leads
        if not (is_ready and request.is_coupled) or geometry.length(line) > REFILL_M:
            return None
        if request.held.room_m > TRACK_M:
            return None
        index, _ = geometry.nearest(line[-1], self._track)
        more = [at for at in self._track[index + 1 :] if abs(at - line[-1]) > MOVED_M]
        return [*line, *more] if geometry.length([line[-1], *more]) >= LEAST_M else None

    def _position(self, walker: Walker) -> complex:
        return self._graph.line(walker.request.held)[0]
