# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The hands of a body without physics, which take time to close and to open."""

from __future__ import annotations

from collections.abc import Callable

from muster.core.types import RobotId
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.terrain import Terrain


class Hands:
    """Carries out one robot's grip commands. Like a gripper's service, it makes one grasp for each
    command, so a skill has to ask again after a failed one."""

    def __init__(self, robot: RobotId, terrain: Terrain, agenda: Agenda) -> None:
        self._robot, self._terrain, self._agenda = robot, terrain, agenda
        self._motion: tuple[bool, float] | None = None
        """Whether the hands are closing or opening, and since when."""
        self._has_grasped = False

    def command(self, grip: bool | None, aim: str, lowering_s: float) -> None:
        """Obey one step. Opening takes at least `lowering_s`."""
        parcels = self._terrain.parcels
        handling = parcels.mishaps.handling
        if not grip:
            self._has_grasped = False
        if grip is False:
            seconds = max(lowering_s, handling.release_s) if parcels.held_by(self._robot) else 0.0
            self._move(False, seconds, lambda: parcels.set_down(self._robot, aim))
        elif grip and not self._has_grasped:
            self._move(True, handling.grasp_s, lambda: self._close(aim))

    def let_go(self) -> None:
        """Drop everything at once, and end the motion that is under way."""
        self._motion = None
        self._terrain.parcels.release(self._robot)

    def _close(self, aim: str) -> None:
        self._terrain.parcels.aim(self._robot, aim)
        self._has_grasped = self._terrain.grip(self._robot)

    def _move(self, closes: bool, seconds: float, finish: Callable[[], None]) -> None:
        def end() -> None:
            if self._motion is motion:
                self._motion = None
                finish()

        if self._motion is not None and self._motion[0] == closes:
            return
        motion = self._motion = closes, self._agenda.now
        if seconds:
            self._agenda.after(seconds, end)
        else:
            end()
