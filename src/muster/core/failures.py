# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why work fails: the causes that skills state, and those that the team finds itself.

A task stores its cause as a code, so that a release can keep one that only a later release knows.
"""

from __future__ import annotations

import enum

from muster.core.types import ASKED, FALLEN, STUCK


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

OVERDUE, PREDECESSOR, TIMED_OUT = 'overdue', 'predecessor', 'timed_out'
RAN_FLAT, GIVEN_UP, LOAD_LOST = 'ran_flat', 'given_up', 'load_lost'
WRONG_KIT, OTHER_PART = 'wrong_kit', 'other_part'
_CODES: dict[int, str] = {one: one.name.lower() for one in Trouble if one > Trouble.OTHER}
WORDS = {
    **{_CODES[one]: one.what for one in Trouble if one in _CODES},
    OVERDUE: 'The deadline passed while the task waited for a robot',
    PREDECESSOR: 'A predecessor failed or was cancelled',
    TIMED_OUT: 'A step was not done within its timeout',
    RAN_FLAT: 'The task outlasts a charge of the battery',
    GIVEN_UP: 'A person gave the task up',
    LOAD_LOST: 'The load was lost on the way',
    WRONG_KIT: 'A part was taken out of the kit',
    OTHER_PART: 'Another part of the hand-over failed',
}
"""By code."""


def code_of(trouble: int) -> str:
    """Return the code of a skill's cause; empty if only its own words tell the cause."""
    return _CODES.get(trouble, '')
