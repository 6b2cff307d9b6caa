# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where all bodies of a run stand, and the invariants of traffic in aisles.

I9: no two bodies overlap in an aisle, and no two robots hold slots that lead them into each other.
I10: no robot stands for others beyond a bound, unless somebody works in an aisle meanwhile.
"""

from __future__ import annotations

import itertools

from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import AISLE
from muster.core.traffic.aisles import Aisles
from muster.core.traffic.slots import conflict
from muster.core.traffic.spots import Spots
from muster.core.types import Pose2D, RobotId, separation
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError

TOUCH_M = 0.5
FOLLOWS_M = 0.75
"""[m] that a body keeps to the one ahead."""
STANDSTILL_S = 150.0


class Crowd:
    """Of one run."""

    def __init__(self, agenda: Agenda, aisles: Aisles, spots: Spots | None) -> None:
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
        return [step[-1] for name, step in self._steps.items() if name != robot]

    def in_the_way(self, robot: RobotId, end: Pose2D) -> Pose2D | None:
        """A body in an aisle to which a step would bring this one too near."""
        here = self._steps[robot][-1]
        for other in sorted(self._inside - {robot}):
            for at in self._steps[other]:
                if separation(end, at) < min(FOLLOWS_M, separation(here, at) + 1e-9):
                    return at
        return None

    def steps(self, robot: RobotId, start: Pose2D, end: Pose2D, is_work: bool) -> None:
        """A body begins a step, or its work at a stop."""
        self._place(robot, (start, end), is_work)
        self._delayed_since.pop(robot, None)
        if start == end or self.aisles.at(end) is None:
            return
        for other in sorted(self._inside - {robot}):
            apart = separation(end, self._steps[other][-1])
            if apart < min(TOUCH_M, separation(start, self._steps[other][-1])):
                self._fail('I9', f'{robot} walks into {other} at ({end.x:.1f}, {end.y:.1f})')

    def stands(self, robot: RobotId, at: Pose2D, is_delayed: bool = False) -> None:
        """A body stands; `is_delayed`: it has work, and waits for other robots."""
        self._place(robot, (at,), is_work=False)
        if not is_delayed or self._working & self._inside:
            self._delayed_since.pop(robot, None)
            return
        now = self._agenda.now
        stood_s = now - self._delayed_since.setdefault(robot, now)
        self.longest_standstill_s = max(self.longest_standstill_s, stood_s)
        if stood_s > STANDSTILL_S:
            self._fail('I10', f'{robot} has stood at ({at.x:.1f}, {at.y:.1f}) for {stood_s:.0f} s')

    def committed(self, ledger: Ledger) -> None:
        """The ledger that grants aisles has changed."""
        held = [one for one in ledger.reservations.values() if one.kind == AISLE]
        for a, b in itertools.combinations((one for one in held if one.is_granted), 2):
            if a.robot != b.robot and conflict(a.names, b.names):
                self._fail('I9', f'{a.robot} and {b.robot} may walk into each other')

    def _place(self, robot: RobotId, step: tuple[Pose2D, ...], is_work: bool) -> None:
        self._steps[robot] = step
        is_inside = any(self.aisles.at(at) is not None for at in step)
        (self._inside.add if is_inside else self._inside.discard)(robot)
        (self._working.add if is_work else self._working.discard)(robot)
        self.most_in_aisles = max(self.most_in_aisles, len(self._inside))

    def _fail(self, invariant: str, text: str) -> None:
        raise InvariantViolationError(invariant, self._agenda.now, text)
