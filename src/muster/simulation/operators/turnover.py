# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that come and go in the course of a run."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from muster.core.ledger.ledger import Ledger
from muster.core.types import Leave, RobotId, separation
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.faults import Replacement, Visit
from muster.simulation.operators.workload import REPEAT_S
from muster.simulation.robot import SimulatedRobot, Surroundings

CLEAR_M = 1.5
"""[m] from walking robots at which a body may be put on the floor (docs/traffic.md)."""


class Turnover:
    """Operators who start robots and have them leave.

    Parameters
    ----------
    ledger : tells the newest that there is.
    """

    def __init__(self, shared: Surroundings, ledger: Callable[[], Ledger]) -> None:
        self._shared, self._agenda, self._robots = shared, shared.agenda, shared.robots
        self._ledger = ledger
        self._asked = 0

    def visit(self, visit: Visit) -> None:
        """Start a robot that nobody knows, for some time."""
        self._robots[visit.robot].boot()
        self._agenda.after(visit.lasts_s, partial(self._dismiss, visit.robot, lambda: None))

    def replace(self, replacement: Replacement) -> None:
        """Have another machine go on under a robot's name."""

        def send_successor() -> None:
            robot = self._robots[replacement.robot]
            if self.is_in_a_path(robot):
                self._agenda.after(REPEAT_S, send_successor)
                return
            robot.join_again()

        self._dismiss(
            replacement.robot, partial(self._agenda.after, replacement.lasts_s, send_successor)
        )

    def is_in_a_path(self, robot: SimulatedRobot) -> bool:
        """Whether a walking body could not stop before this one, if it were put down now."""
        others = (one.body for one in self._robots.values() if one is not robot)
        return robot.config.floor is not None and any(
            isinstance(body, ExecutorBody)
            and (body.last.command.vx or body.last.command.vy)
            and separation(body.pose, robot.body.pose) < CLEAR_M
            for body in others
        )

    def _dismiss(self, robot: RobotId, then: Callable[[], None]) -> None:
        self._asked += 1
        self._see_off(robot, Leave(f'leave_{self._asked}', robot), then)

    def _see_off(self, robot: RobotId, request: Leave, then: Callable[[], None]) -> None:
        """Ask until it is answered, and wait until the robot has left."""
        ledger = self._ledger()
        if robot in ledger.duty.left or (ledger.members and robot not in ledger.members):
            self._shared.bites['robots gone'] += 1
            then()
            return
        if (answer := self._shared.ask_all(request)) is not None and not answer.accepted:
            self._asked += 1
            request = Leave(f'leave_{self._asked}', robot)
        self._agenda.after(REPEAT_S, partial(self._see_off, robot, request, then))
