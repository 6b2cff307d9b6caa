# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where all bodies of a run stand, and the invariants of traffic.

I9: no two bodies overlap, and no two robots hold slots that lead them into each other.
I10: no robot stands for others beyond a bound, unless somebody works in an aisle meanwhile.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable

import numpy as np

from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import AISLE
from muster.core.traffic.aisles import Aisles
from muster.core.traffic.detour import REACH_M, way_round
from muster.core.traffic.slots import conflict
from muster.core.traffic.spots import Spots
from muster.core.types import Pose2D, RobotId, separation
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError

TOUCH_M = 0.5
FOLLOWS_M = 0.75
"""[m] that a body keeps to others."""
SOLID_M = 0.3
"""[m] that it keeps to walls on its way round others."""
STANDSTILL_S = 150.0


class Crowd:
    """Of one run.

    Parameters
    ----------
    is_there : whether a robot's body is on the floor.
    bound_s : of I10; `STANDSTILL_S` by default.
    """

    def __init__(
        self,
        agenda: Agenda,
        aisles: Aisles,
        spots: Spots,
        is_there: Callable[[RobotId], bool] = lambda robot: True,
        bound_s: float | None = None,
    ) -> None:
        self._is_there = is_there
        self._bound_s = bound_s or STANDSTILL_S
        self.aisles = aisles
        self.spots = spots
        self.most_in_aisles = 0
        """Bodies at one moment."""
        self.longest_standstill_s = 0.0
        self._agenda = agenda
        self._steps: dict[RobotId, tuple[Pose2D, ...]] = {}
        """Where each body is, and where it is stepping to."""
        self._inside: set[RobotId] = set()
        self._working: set[RobotId] = set()
        self._delayed_since: dict[RobotId, float] = {}

    def others(self, robot: RobotId) -> list[Pose2D]:
        return [step[-1] for step in self._steps_of_others(robot).values()]

    def in_the_way(self, robot: RobotId, end: Pose2D) -> Pose2D | None:
        """A body to which a step would bring this one too near."""
        here = self._steps[robot][-1]
        for step in self._steps_of_others(robot).values():
            for at in step:
                if separation(end, at) < min(FOLLOWS_M, separation(here, at) - 1e-6):
                    return at
        return None

    def is_taken(self, robot: RobotId, goal: Pose2D) -> bool:
        """Whether another body keeps this one from a goal."""
        return self.in_the_way(robot, goal) is not None

    def is_delayed_at(self, at: Pose2D) -> bool:
        """Whether the body there waits for others."""
        return any(self._steps[robot] == (at,) for robot in self._delayed_since)

    def keeps_waiting(self, robot: RobotId) -> bool:
        """Whether somebody right beside a body waits for others."""
        here, others = self._steps[robot][-1], self._delayed_since.keys() - {robot}
        return any(separation(self._steps[one][-1], here) < 2 * FOLLOWS_M for one in others)

    def has_more_room(self, here: Pose2D, other: Pose2D) -> bool:
        mine, theirs = self.spots.clearance(
            np.array(((here.x, here.y), (other.x, other.y))), here.level
        )
        return (mine, here.x, here.y) > (theirs, other.x, other.y)

    def way_round(self, robot: RobotId, goal: Pose2D) -> tuple[Pose2D, ...]:
        """Steps to a goal nearby that touch nobody; none if there are none."""
        here = self._steps[robot][-1]
        if separation(here, goal) > REACH_M or self.is_taken(robot, goal):
            return ()
        others = (at for step in self._steps_of_others(robot).values() for at in step)
        near = [at for at in others if separation(at, here) < 2 * REACH_M]
        clearance = self.spots.clearance
        return way_round(
            here, goal, near, FOLLOWS_M, lambda points: clearance(points, here.level) >= SOLID_M
        )

    def spot_away_from(self, robot: RobotId, other: Pose2D) -> Pose2D | None:
        """Where a body can stand so that another gets past."""
        here = self._steps[robot][-1]
        spots = self.spots.near(Pose2D(round(here.x, 1), round(here.y, 1), 0.0, here.level))
        away = (one for one in spots if separation(one, other) > separation(here, other) + TOUCH_M)
        return next((one for one in away if self.way_round(robot, one)), None)

    def steps(self, robot: RobotId, start: Pose2D, end: Pose2D, is_work: bool) -> None:
        """A body begins a step, or its work at a stop."""
        self._place(robot, (start, end), is_work)
        self._delayed_since.pop(robot, None)
        if start.level != end.level:
            return
        for other, step in self._steps_of_others(robot).items():
            if separation(end, step[-1]) < min(TOUCH_M, separation(start, step[-1]) - 1e-6):
                self._fail('I9', f'{robot} walks into {other} at ({end.x:.1f}, {end.y:.1f})')

    def stands(self, robot: RobotId, at: Pose2D, is_delayed: bool | None = False) -> None:
        """A body stands; `is_delayed`: its work waits for other robots; None: as before."""
        self._place(robot, (at,), is_work=False)
        if is_delayed is None:
            return
        if not is_delayed or self._working & self._inside:
            self._delayed_since.pop(robot, None)
            return
        now = self._agenda.now
        stood_s = now - self._delayed_since.setdefault(robot, now)
        self.longest_standstill_s = max(self.longest_standstill_s, stood_s)
        if stood_s > self._bound_s:
            self._fail('I10', f'{robot} has stood at ({at.x:.1f}, {at.y:.1f}) for {stood_s:.0f} s')

    def committed(self, ledger: Ledger) -> None:
        """The ledger that grants aisles has changed."""
        held = [one for one in ledger.reservations.values() if one.kind == AISLE]
        for a, b in itertools.combinations((one for one in held if one.is_granted), 2):
            if a.robot != b.robot and conflict(a.names, b.names):
                self._fail('I9', f'{a.robot} and {b.robot} may walk into each other')

    def _steps_of_others(self, robot: RobotId) -> dict[RobotId, tuple[Pose2D, ...]]:
        steps = self._steps.items()
        return {name: step for name, step in steps if name != robot and self._is_there(name)}

    def _place(self, robot: RobotId, step: tuple[Pose2D, ...], is_work: bool) -> None:
        self._steps[robot] = step
        is_inside = any(self.aisles.at(at) is not None for at in step)
        (self._inside.add if is_inside else self._inside.discard)(robot)
        (self._working.add if is_work else self._working.discard)(robot)
        self.most_in_aisles = max(self.most_in_aisles, len(self._inside))

    def _fail(self, invariant: str, text: str) -> None:
        raise InvariantViolationError(invariant, self._agenda.now, text)
