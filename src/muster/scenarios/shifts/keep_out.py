# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that no robot and no vehicle of a shift enters a keep-out area without an end."""

from __future__ import annotations

import math

from muster.core.types import RobotId
from muster.scenarios.shifts.crew import Crew
from muster.simulation.floors.rule_referee import polygon_distance
from muster.simulation.given_team import GivenTeamRun
from muster.simulation.referees.referee import InvariantViolationError

CLEAR_M = 0.6
"""[m] from an area beyond which a body has left it."""
NEWS_S = 10.0
"""[s] that a new area may take to reach the traffic controller's plans."""


class KeepOutReferee:
    """A body must keep out once it has been clear of an area, and was given no floor in it."""

    def __init__(self, run: GivenTeamRun, crew: Crew) -> None:
        self._run, self._crew = run, crew
        self._since: dict[str, float] = {}
        """Since when all members that run have known each area."""
        self._clear: set[tuple[RobotId, str]] = set()
        self._moves = 0
        """How often people have moved a body."""

    def check(self) -> None:
        """Call it about once a second. Raises `InvariantViolationError`."""
        run, now, areas = self._run, self._run.agenda.now, self._crew.keep_outs
        members = (x.coordinator for x in run.robots.values() if x.takes_part)
        books = [x.config.roadmap.rules.local.permanent for x in members if x is not None]
        known = [name for name in areas if books and all(name in book for book in books)]
        self._since = {name: self._since.get(name, now) for name in known}
        moves = run.bites['robots moved by hand'] + run.bites['vehicles towed']
        before = self._clear if moves == self._moves else set()
        self._clear, self._moves = set(), moves
        for name in (x for x in known if now - self._since[x] > NEWS_S):
            level, polygon = areas[name]
            for robot, body in run.terrain.bodies.items():
                if (at := body.pose).level != level:
                    continue
                metres = polygon_distance(complex(at.x, at.y), polygon)
                if (robot, name) in before:
                    if metres == 0.0:
                        text = f'{robot} enters the area {name} at ({at.x:.1f}, {at.y:.1f})'
                        raise InvariantViolationError('rules', now, text)
                    self._clear.add((robot, name))
                elif metres > CLEAR_M and self._floor_m(robot, polygon) > CLEAR_M:
                    self._clear.add((robot, name))

    def _floor_m(self, robot: RobotId, polygon: list[tuple[float, float]]) -> float:
        hold = self._run.ledger.floor.get(robot)
        lines = (strip.line for strip in (hold.strips if hold is not None else ()))
        # A vehicle's edges are long, so each is sampled.
        points = (
            a + (b - a) * step / 10
            for line in lines
            for a, b in zip(line, line[1:] or line, strict=False)
            for step in range(11)
        )
        return min((polygon_distance(at, polygon) for at in points), default=math.inf)
