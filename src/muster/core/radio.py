# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team does when robots lose their radio: the settings, and what robots report of it."""

from __future__ import annotations

from dataclasses import dataclass

import msgspec

from muster.core.types import GroupId, RobotId, TaskId

RETREAT_AFTER_S = 5.0
"""[s] without an answer after which a robot retreats. Most roaming gaps are shorter."""
RETREAT_SPEED = 0.3
"""[m/s] at most, in a retreat."""
SPARE_S = 10.0
"""[s] that a walk back may take for turning and waiting."""
CROSSING_SPEED, CROSSING_S = 0.5, 180.0
"""[m/s] and [s] in a marked area, unless the world file says otherwise."""
CROSSING_M = 40.0
"""[m] of one grant into an area without radio at most. The robot may walk as far back."""


@dataclass(frozen=True)
class RadioConfig:
    """Each field is named as under `coordination` in the team file."""

    work_wait_s: float = 30.0
    """For which a silent robot keeps a task that it works at on the spot."""
    load_wait_s: float = 60.0
    """Likewise, if it holds a load. Larger: a robot that has lost power delays its task more."""
    retreat_m: float = 0.0
    """That a robot may walk back into coverage. It cannot hear a stop meanwhile."""
    dead_spot_m: float = 3.0
    """The radius that others keep from where a walking robot has lost its radio."""


def retreat_s(metres: float) -> float:
    """Return the time [s] after its last answer by which a retreating robot has stopped."""
    return RETREAT_AFTER_S + SPARE_S + metres / RETREAT_SPEED


class MotionBound(msgspec.Struct, frozen=True):
    """How far, how fast [m/s] and for how long a robot may move without radio."""

    metres: float
    speed: float
    seconds: float
    area: str = ''
    """The marked area or lift that it crosses; empty for a retreat."""

    @classmethod
    def of_retreat(cls, metres: float) -> MotionBound:
        return cls(metres, RETREAT_SPEED, retreat_s(metres))


class Quorum(msgspec.Struct, frozen=True, array_like=True):
    """What a group needs to keep its leader while one of its voters is away."""

    needed: int
    others: tuple[RobotId, ...]


NO_ATTEMPT = ('', 0)


class RadioReport(msgspec.Struct, frozen=True, array_like=True):
    """A robot's part in crossings, and what gaps have cost it."""

    incarnation: int
    groups: tuple[GroupId, ...]
    """Its squad, and the groups above that."""
    quorums: tuple[Quorum, ...] = ()
    ready: float | None = None
    """`Crossing.since` of the record on which it could enter now."""
    ended: float | None = None
    """It will never again rely on a record with this `since`, or an earlier one."""
    restarts: dict[TaskId, int] = {}
    """How often its work on a task had to start over, because its lease had lapsed."""
    work: tuple[TaskId, int] | None = None
    """The attempt that its body is at, or `NO_ATTEMPT`. Release 0.5.0 does not say."""
