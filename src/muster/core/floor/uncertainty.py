# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic controller's rules for robots whose position is in doubt."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping

from msgspec.structs import replace

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.graph import FloorGraph
from muster.core.floor.holder import Holder
from muster.core.floor.messages import MOST_PLACES, Doubt, Strip
from muster.core.types import Pose2D, RobotId

CREEPS_M = 0.25
"""[m] by which a body without its process may leave its floor, and still be believed."""
ORIGIN_M, ORIGIN_RAD = 0.1, 0.05
"""[m] and [rad] from an origin within which a pose looks like that of odometry after a reset."""
SAME_PLACE_M = 0.35
SLACK_STEP_CM, SLACK_S = 5, 30.0
"""Each change of the slack drops all plans. It therefore grows in steps [cm], and falls only after
some time [s]."""


def shapes_of(
    graph: FloorGraph, strips: Iterable[Strip], doubt: Doubt | None, extra_m: float
) -> list[geometry.Shape]:
    """All floor on which the centre of a body may be, widened by its extra radius."""
    shapes = [(graph.line(strip), strip.room_m + extra_m) for strip in strips]
    if doubt is not None:
        shapes += [(graph.line(strip), strip.room_m + extra_m) for strip in doubt.elsewhere]
        shapes = [(line, room_m + doubt.margin_cm / 100) for line, room_m in shapes]
    if not graph.has_lifts:
        return shapes
    return shapes + [([at], TRACK_M) for line, _ in shapes for at in graph.other_cabins(line)]


def with_earlier_places(doubt: Doubt, before: Doubt | None) -> Doubt:
    """A doubt that still has the places which the robot has reported earlier."""
    if before is None or not doubt.elsewhere:
        return doubt
    new = doubt.elsewhere[-1]
    kept = [
        old
        for old in before.elsewhere
        if old.level != new.level or abs(old.line[0] - new.line[0]) > SAME_PLACE_M
    ]
    return replace(doubt, elsewhere=(*kept[: MOST_PLACES - 1], new))


class FirstPoses:
    """Judges the first pose of a robot's process by the floor that the team has for it.

    Odometry that has lost power reports its origin: the robot's start, or that of the map. An
    origin may lie on the floor of a walking robot, so it is believed only if the robot was there.
    """

    def __init__(self, graph: FloorGraph, starts: Mapping[RobotId, Pose2D]) -> None:
        self._graph = graph
        self._origins = {
            robot: [
                (graph.point(at), at.yaw) for at in (start, Pose2D(0.0, 0.0, 0.0, start.level))
            ]
            for robot, start in starts.items()
            if math.hypot(start.x, start.y) < 1e9
        }

    def accepts(self, holder: Holder, pose: Pose2D) -> bool:
        """Whether a pose needs no operator."""
        if holder.number < 0:
            return True  # The team file's start was only a guess.
        is_doubted = holder.doubt is not None and holder.doubt.needs_operator
        if is_doubted or holder.may_be_anywhere or not math.hypot(pose.x, pose.y, pose.yaw) < 1e9:
            return False
        graph, at = self._graph, self._graph.point(pose)
        near = self.origins_at(holder.name, holder.request.held)
        for origin, yaw in self._origins.get(holder.name, ()):
            is_aligned = abs(math.remainder(pose.yaw - yaw, math.tau)) < ORIGIN_RAD
            if is_aligned and abs(at - origin) < ORIGIN_M and origin not in near:
                return False
        spare_m = CREEPS_M + 2 * graph.config.pose_error_m + holder.margin_m
        shapes = shapes_of(graph, holder.strips + holder.kept, None, 0.0)
        return any(geometry.to_line(at, line) <= room_m + spare_m for line, room_m in shapes)

    def origins_at(self, robot: RobotId, strip: Strip) -> list[complex]:
        """The origins at the beginning of a strip. The ledger records each change of these."""
        at = self._graph.line(strip)[0]
        return [x for x, _ in self._origins.get(robot, ()) if abs(x - at) <= SAME_PLACE_M]


class Slack:
    """The distance that plans add between any two robots: the sum of the two largest margins."""

    def __init__(self) -> None:
        self.metres = 0.0
        self._needed_at = -math.inf

    def update(self, holders: Iterable[Holder], now: float) -> bool:
        """Follow the robots that are heard. Returns whether the slack has changed."""
        margins = sorted(x.doubt.margin_cm for x in holders if x.doubt and not x.is_silent)
        metres = math.ceil(sum(margins[-2:]) / SLACK_STEP_CM) * SLACK_STEP_CM / 100
        before = self.metres
        if metres >= before or now - self._needed_at > SLACK_S:
            self.metres, self._needed_at = metres, now
        return self.metres != before
