# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The values that skills and pilots share: velocity commands and the causes of failure."""

from __future__ import annotations

import enum
from dataclasses import dataclass


class Trouble(enum.IntEnum):
    """Why an attempt has failed: a number that stays the same, and what it means."""

    what: str

    def __new__(cls, number: int, what: str) -> Trouble:
        trouble = int.__new__(cls, number)
        trouble._value_, trouble.what = number, what
        return trouble

    NONE = 0, 'It has not'
    OTHER = 1, 'What the detail says'
    NOT_POSSIBLE = 2, 'Nobody could do the task as it is described'
    SKILL_BROKE = 3, "An error in the skill's program"
    FELL = 10, 'The robot fell'
    NO_ODOMETRY = 11, 'It does not know where it is'
    BLIND = 12, 'Its camera shows nothing'
    NO_PILOT = 13, 'Nav2 is absent, inactive or wrongly connected'
    NO_WAY = 20, 'No way leads there'
    WAY_BLOCKED = 21, 'Somebody or something stays in the way'
    OCCUPIED = 22, 'Somebody else stands where it has to'
    NOT_FOUND = 30, 'What it should take is nowhere'
    NOT_TAKEN = 31, 'Its hands did not get hold of it'
    DOOR_JAMMED = 32, 'The door does not give way'
    NO_CONTACT = 33, 'The dock does not charge it'
    NO_PARTNER = 34, 'Nobody came to do it with'
    NO_HELP_CAME = 35, 'The robot that it stood by was not helped up'
    NO_SEAT = 36, 'There is nothing to sit on'
    NOT_SEEN = 37, 'What it should see is not in its pictures'


@dataclass(frozen=True)
class Twist2D:
    """Velocity command in the robot's base_link frame: m/s, m/s, rad/s."""

    vx: float = 0.0
    vy: float = 0.0
    wz: float = 0.0
