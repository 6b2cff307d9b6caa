# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that no body walks a lane that it knows to be closed, or against a one-way lane."""

from __future__ import annotations

from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, RouteConditions
from muster.core.types import Pose2D, RobotId, separation
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError

ON_LANE_M = 0.3
"""[m] within which a body follows a lane, unless another is as near."""
PAST_M = 0.7
"""[m] on either side of a lane's middle that a body must cover to have walked the lane."""


class RouteReferee:
    """Judges bodies by their poses alone.

    A body may leave a closed lane, or enter it for a stop, on its own half. It may back out of a
    one-way lane that is closed or blocked.
    """

    def __init__(self, agenda: Agenda, roadmap: Roadmap) -> None:
        self._agenda = agenda
        self._roadmap = roadmap
        self._known: dict[RobotId, RouteConditions] = {}
        self._entered: dict[RobotId, tuple[Lane, float]] = {}
        """The lane that each body follows, and where on it [m from its middle] that began."""

    def told(self, robot: RobotId, conditions: RouteConditions) -> None:
        """A body's coordinator has passed on these conditions."""
        if conditions.closed != self._known.get(robot, RouteConditions()).closed:
            self._entered.pop(robot, None)
        self._known[robot] = conditions

    def moved(self, robot: RobotId, at: Pose2D) -> None:
        """A body has come to a pose."""
        known, one_way = self._known.get(robot, RouteConditions()), self._roadmap.rules.one_way
        near = self._roadmap.lanes_near(at, ON_LANE_M) if known.closed or one_way else []
        if len(near) != 1:
            self._entered.pop(robot, None)
            return
        lane = near[0][0]
        along = self._from_middle(lane, at)
        if self._entered.setdefault(robot, (lane, along))[0] != lane:
            self._entered[robot] = (lane, along)
        began = self._entered[robot][1]
        if min(began, along) > -PAST_M or max(began, along) < PAST_M:
            return
        start, end = lane if began < along else lane[::-1]
        if lane in known.closed:
            self._fail(f'{robot} walks the closed lane between {lane[0]} and {lane[1]}')
        if (end, start) in one_way and not any(lane in one.lanes for one in known.blockers):
            self._fail(f'{robot} walks against the one-way lane from {end} to {start}')

    def _from_middle(self, lane: Lane, at: Pose2D) -> float:
        a, b = (self._roadmap.places[name] for name in lane)
        dx, dy = at.x - (a.x + b.x) / 2, at.y - (a.y + b.y) / 2
        return (dx * (b.x - a.x) + dy * (b.y - a.y)) / max(separation(a, b), 1e-9)

    def _fail(self, text: str) -> None:
        raise InvariantViolationError('routes', self._agenda.now, text)
