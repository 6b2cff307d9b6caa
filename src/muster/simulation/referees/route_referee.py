# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that no body walks a lane that it knows to be closed, or against a one-way lane."""

from __future__ import annotations

from muster.core.site.access import ON_LANE_M
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, RobotId, separation
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.terrain import along
from muster.simulation.referees.referee import InvariantViolationError

ON_M = 0.01
"""[m] within which a pose is on a lane's line."""


class RouteReferee:
    """Judges the legs of one run by their geometry, on a roadmap whose lanes do not overlap.

    A body may leave a closed lane, or enter it for a stop, on its own half. It may back out of a
    one-way lane that is closed or blocked.
    """

    def __init__(self, agenda: Agenda, roadmap: Roadmap) -> None:
        self._agenda = agenda
        self._roadmap = roadmap
        self._known: dict[RobotId, RouteConditions] = {}

    def told(self, robot: RobotId, conditions: RouteConditions) -> None:
        """A body's coordinator has passed on these conditions."""
        self._known[robot] = conditions

    def follows(self, robot: RobotId, start: Pose2D, end: Pose2D) -> None:
        """A body begins a straight walk."""
        known = self._known.get(robot, RouteConditions())
        for ends in sorted(known.closed & self._roadmap.lanes):
            walk = self._on_lane(ends, start, end)
            if walk is not None and min(walk[:2]) + ON_M < walk[2] / 2 < max(walk[:2]) - ON_M:
                self._fail(f'{robot} walks the closed lane between {ends[0]} and {ends[1]}')
        excused = {*known.closed, *(ends for one in known.blockers for ends in one.lanes)}
        for a, b in sorted(self._roadmap.rules.one_way):
            walk = None if excused & {(a, b), (b, a)} else self._on_lane((a, b), start, end)
            if walk is not None and walk[0] - walk[1] > ON_LANE_M + ON_M:
                self._fail(f'{robot} walks against the one-way lane from {a} to {b}')

    def _on_lane(
        self, ends: tuple[str, str], start: Pose2D, end: Pose2D
    ) -> tuple[float, float, float] | None:
        """[m] along a lane of both poses, and its length; None unless both are on it."""
        a, b = (self._roadmap.places[name] for name in ends)
        length = separation(a, b)
        if any(separation(a, at) + separation(at, b) > length + 1e-6 for at in (start, end)):
            return None
        return along(a, b, start), along(a, b, end), length

    def _fail(self, text: str) -> None:
        raise InvariantViolationError('routes', self._agenda.now, text)
