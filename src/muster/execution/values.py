# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The values that skills and pilots share: velocity commands and the causes of failure."""

from __future__ import annotations

import dataclasses
import enum
from dataclasses import dataclass
from typing import TYPE_CHECKING

from muster.core.types import ASKED, FALLEN, STUCK
from muster.execution.quick_init import quick_init


class Trouble(enum.IntEnum):
    """Why an attempt has failed: a number that stays the same, and what it means."""

    what: str

    def __new__(cls, number: int, what: str) -> Trouble:
        trouble = int.__new__(cls, number)
        trouble._value_, trouble.what = number, what
        return trouble

    NONE = 0, 'It has not'
    OTHER = 1, 'Another reason, which `detail` gives'
    NOT_POSSIBLE = 2, 'No robot could do the task as described'
    SKILL_BROKE = 3, 'The skill raised an error'
    NEEDS_HELP = 4, 'The skill asks for a person'
    CUT_SHORT = 5, 'A call of a step marked `once` was interrupted, so its outcome is unknown'
    FELL = 10, 'The robot fell'
    NO_ODOMETRY = 11, 'The robot has no odometry'
    BLIND = 12, 'The camera shows nothing'
    NO_PILOT = 13, 'Nav2 is absent, inactive or wrongly connected'
    NOT_LOCALISED = 14, 'The pose of the robot cannot be trusted'
    SENSOR_FAILED = 15, 'A range sensor or the localiser of the robot has failed'
    NO_POLICY = 16, 'A policy lacks its ladder, its controller or fresh observations'
    NO_WAY = 20, 'No route leads to the goal'
    WAY_BLOCKED = 21, 'The route stays blocked'
    OCCUPIED = 22, 'The goal stays occupied'
    OFF_PLACE = 23, 'The robot did not come to rest at the goal'
    NOT_FOUND = 30, 'The object to pick up was not found'
    NOT_TAKEN = 31, 'The gripper did not get hold of the object'
    DOOR_JAMMED = 32, 'The door is jammed'
    NO_CONTACT = 33, 'The dock does not charge the robot'
    NO_PARTNER = 34, 'The partner for a joint task did not come'
    NO_HELP_CAME = 35, 'The fallen robot was not helped up'
    NO_SEAT = 36, 'There is no seat'
    NOT_SEEN = 37, 'The camera did not detect the object to find'
    POLICY_MISMATCH = 38, 'A policy refused its inputs, or gave actions that cannot be played'
    NOT_DONE = 39, 'The done signal of a policy did not come within the duration'


HELP_CAUSES: dict[int, str] = {
    Trouble.NEEDS_HELP: ASKED,
    Trouble.FELL: FALLEN,
    **dict.fromkeys((Trouble.NO_WAY, Trouble.WAY_BLOCKED, Trouble.OCCUPIED), STUCK),
    **dict.fromkeys((Trouble.OFF_PLACE, Trouble.DOOR_JAMMED), STUCK),
}
"""The troubles that are a cause to ask for a person, by a skill or by a rule of the team."""


@quick_init
@dataclass(frozen=True)
class Twist2D:
    """Velocity command in the robot's base_link frame: m/s, m/s, rad/s."""

    vx: float = 0.0
    vy: float = 0.0
    wz: float = 0.0


class Hindered(Twist2D):
    """A command that a navigator or a pilot has reduced because something is in the way. It
    equals the plain command, and tells the executor the cause through any skill that uses it."""

    def __eq__(self, other: object) -> bool:
        return Twist2D(self.vx, self.vy, self.wz) == (
            Twist2D(other.vx, other.vy, other.wz) if isinstance(other, Twist2D) else other
        )

    __hash__ = Twist2D.__hash__

    @classmethod
    def of(cls, command: Twist2D) -> Hindered:
        return cls(command.vx, command.vy, command.wz)


if TYPE_CHECKING:  # mypy checks the names and types of the changes only for this function
    from dataclasses import replace as replace
else:

    def replace(value, /, **changes):
        """`dataclasses.replace` for the views and steps that are copied in every period.

        It does not call `__init__`, which takes ten times as long for a large frozen class.
        """
        kind = type(value)
        if '__slots__' in kind.__dict__:
            return dataclasses.replace(value, **changes)
        copy = object.__new__(kind)
        copy.__dict__.update(value.__dict__, **changes)
        return copy
