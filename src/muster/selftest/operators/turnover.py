# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that come and go in the course of a run."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from functools import partial

from muster.core.types import ClearFloor, Leave, RobotId, separation
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.faults import Replacement, Visit
from muster.simulation.operators.workload import REPEAT_S
from muster.simulation.robot import SimulatedRobot, Surroundings

CLEAR_M = 1.5
"""[m] from walking robots at which a body may be put on the floor (docs/design/traffic.md)."""


class Turnover:
    """Operators who start robots and have them leave."""

    def __init__(self, shared: Surroundings) -> None:
        self._shared, self._agenda, self._robots = shared, shared.agenda, shared.robots
        self._ids = (f'leave_{number}' for number in itertools.count(1))

    def visit(self, visit: Visit) -> None:
        """Start a robot that nobody knows, for some time."""
        self._robots[visit.robot].boot()
        take_away = partial(self._take_away, visit.robot)
        self._agenda.after(visit.lasts_s, partial(self._dismiss, visit.robot, take_away))

    def replace(self, replacement: Replacement) -> None:
        """Have another machine go on under a robot's name."""

        def send_successor() -> None:
            robot = self._robots[replacement.robot]
            if is_in_a_path(robot):
                self._agenda.after(REPEAT_S, send_successor)
                return
            robot.join_again()

        self._dismiss(
            replacement.robot, partial(self._agenda.after, replacement.lasts_s, send_successor)
        )

    def _take_away(self, robot: RobotId) -> None:
        """A robot that has left holds its floor until somebody says that it is gone."""
        hold = self._shared.newest().floor.get(robot)
        if hold is not None and not hold.is_cleared:
            self._shared.ask_all(ClearFloor(f'clear_{robot}_{self._agenda.now:.0f}', robot))
            self._agenda.after(REPEAT_S, partial(self._take_away, robot))

    def _dismiss(self, robot: RobotId, then: Callable[[], None], request_id: str = '') -> None:
        """Ask until it is accepted, and wait until the robot has left."""
        request_id = request_id or next(self._ids)
        ledger = self._shared.newest()
        if robot in ledger.duty.left or (ledger.members and robot not in ledger.members):
            self._shared.bites['robots gone'] += 1
            then()
            return
        answer = self._shared.ask_all(Leave(request_id, robot))
        if answer is not None and not answer.accepted:
            request_id = next(self._ids)
        self._agenda.after(REPEAT_S, partial(self._dismiss, robot, then, request_id))


def is_in_a_path(robot: SimulatedRobot) -> bool:
    """Whether a walking body could not stop before this one, if it were put down now."""
    others = (one.body for one in robot.shared.robots.values() if one is not robot)
    return robot.config.floor is not None and any(
        isinstance(body, ExecutorBody)
        and (body.last.command.vx or body.last.command.vy)
        and separation(body.pose, robot.body.pose) < CLEAR_M
        for body in others
    )
