# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller knows of two robots that hold the floor under one load.

The leader has the plan of both. The follower is given the floor that the leader has passed. The
floor of the load follows from the floor of the two, so the ledger's records of both include it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Generic, Protocol, TypeVar

from muster.core.floor import geometry
from muster.core.floor.carrying.train import STRAIGHT_M, Train, chords
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Shape, to_segment
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import FloorRequest, Load, Strip

MOVED_M = 0.08
"""[m] from the end of the track at which the leader has extended it."""
REFILL_M, LEAST_M = 1.2, 0.25
"""[m] of track ahead below which the follower is granted more, and the least that it gets."""
SPARE_M = 0.07
"""[m] added to half the width of a load, because only some of its positions are looked at."""
THINNER_M = 0.1
"""[m] by which the floor of a thin load is narrower than that of a robot."""


class Carrier(Protocol):
    """The parts of a `floor.holder.Holder` that a pair reads."""

    request: FloorRequest
    line: list[complex]

    @property
    def margin_m(self) -> float:
        """The doubt about its pose."""

    @property
    def strips(self) -> tuple[Strip, ...]:
        """All floor that it may be on."""


Robot = TypeVar('Robot', bound=Carrier)


class Pair(Generic[Robot]):
    """Two robots whose footprints name each other."""

    def __init__(self, graph: FloorGraph, leader: Robot, follower: Robot, load: Load) -> None:
        self.leader, self.follower = leader, follower
        self.span_m, self.half_m = load.span_cm / 100, load.width_cm / 200
        self.has_no_route = False
        """From where it stands, its leader cannot bring the load to the goal."""
        self.has_turned = False
        """The two have swapped roles since it last had a route."""
        self._graph = graph
        self._ahead = [leader.line[0]]
        """The floor that the leader was last known to have."""
        self.track = [*follower.line, self._ahead[0]]
        """The line on which the leader has walked, from the follower on."""

    def mate_of(self, holder: Robot) -> Robot:
        return self.follower if holder is self.leader else self.leader

    def note_route(self, is_found: bool) -> None:
        self.has_no_route, self.has_turned = not is_found, self.has_turned and not is_found

    def turn(self) -> None:
        """Let the follower lead, along the same track."""
        self.leader, self.follower = self.follower, self.leader
        self.track = self.track[::-1]
        self._ahead, self.has_no_route, self.has_turned = self.track[-1:], False, True

    def follow(self) -> None:
        """Bring the track up to date with the floor of both robots."""
        head, track = self.leader.line[0], list(self.track)
        passed, _ = geometry.nearest(head, self._ahead)
        for at in (*self._ahead[1 : passed + 1], head):
            if abs(at - track[-1]) > MOVED_M:
                if len(track) > 1 and to_segment(track[-1], track[-2], at) < STRAIGHT_M / 2:
                    del track[-1]
                track.append(at)
        ahead = self._graph.line(self.leader.strips[-1])
        self._ahead = [head, *ahead[geometry.nearest(head, ahead)[0] + 1 :]]
        behind, tail = geometry.nearest(self.follower.line[0], track)
        self.track = [tail, *track[behind + 1 :]]

    @property
    def train(self) -> Train:
        """Where the two are."""
        ends = self.follower.line[0], self.leader.line[0]
        return Train((ends[0], *self.track[1:-1], ends[1]), self.span_m)

    def load_floor(self, holder: Robot, line: Sequence[complex], room_m: float) -> list[Shape]:
        """All floor that the load may be on while one of the two is on a strip."""
        graph, mate = self._graph, self.mate_of(holder)
        extra_m = max(self.half_m + SPARE_M - graph.config.radius_m, -THINNER_M)
        extra_m += max(holder.margin_m, mate.margin_m)
        return [
            (list(chord), max(room_m, strip.room_m) + extra_m)
            for strip in mate.strips
            if strip.level == holder.request.held.level
            for chord in chords(line, graph.line(strip), self.span_m)
        ]

    def more_track(self) -> list[complex]:
        """The points of the leader's track that are due to be added to the follower's line."""
        request, line = self.follower.request, self.follower.line
        is_ready = request.load and not request.load.leads and request.is_coupled
        if not is_ready or geometry.length(line) > REFILL_M or request.held.room_m > TRACK_M:
            return []
        index, _ = geometry.nearest(line[-1], self.track)
        more = [at for at in self.track[index + 1 :] if abs(at - line[-1]) > MOVED_M]
        return more if geometry.length([line[-1], *more]) >= LEAST_M else []
