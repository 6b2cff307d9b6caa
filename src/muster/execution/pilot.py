# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface of a pilot: Nav2, or whatever else takes a goal and gives velocities."""

from __future__ import annotations

import enum
from dataclasses import dataclass
from typing import Protocol

from muster.core.types import Outcome, Pose2D
from muster.execution.values import Trouble, Twist2D

STANDING = Twist2D()


class Getting(enum.Enum):
    """How far a journey has got."""

    UNDER_WAY = enum.auto()
    """The robot is still walking."""
    THERE = enum.auto()
    """The robot has arrived."""
    NOWHERE = enum.auto()
    """The pilot found no way."""
    ADRIFT = enum.auto()
    """The pilot is absent or does not work, so another robot may still get there."""


@dataclass(frozen=True)
class Leg:
    """What a pilot wants for the next period."""

    getting: Getting = Getting.UNDER_WAY
    """The state of the journey."""
    command: Twist2D = STANDING
    """The velocity until the next step."""
    remaining_m: float = 0.0
    """[m] distance to the goal; 0 while it is not known."""
    path: tuple[Pose2D, ...] = ()
    """The route still ahead."""
    detail: str = ''
    """Why it ended."""
    obstacle: Pose2D | None = None
    """Where the lane has just been found blocked."""

    @property
    def trouble(self) -> Trouble:
        """Why it failed, for programs."""
        return ENDS[self.getting][1] if self.getting in ENDS else Trouble.NONE


class Journey(Protocol):
    """One way to one goal."""

    @property
    def goal(self) -> Pose2D: ...

    def step(self) -> Leg:
        """Go on. A journey that is not stepped any more is ended by its pilot."""
        ...


class Pilot(Protocol):
    """What brings one robot to places."""

    def set_out(self, goal: Pose2D) -> Journey:
        """Begin a journey; the one before is over."""
        ...


class DockingPilot(Pilot, Protocol):
    """A pilot that all skills of a robot use."""

    def can_dock(self) -> bool:
        """It has a docking controller whose commands pass through muster."""
        ...

    def dock(self, name: str, pose: Pose2D) -> Journey:
        """Begin to dock. The next journey begins by undocking."""
        ...

    def screen(self, command: Twist2D) -> Twist2D:
        """What collision monitoring leaves of a skill's command. Called after every step."""
        ...


ENDS = {
    Getting.NOWHERE: (Outcome.TASK_FAILED, Trouble.NO_WAY),
    Getting.ADRIFT: (Outcome.ROBOT_FAILED, Trouble.NO_PILOT),
}
