# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What may be asked of a simulated body besides walking."""

from __future__ import annotations

import enum
from dataclasses import dataclass
from typing import TypeAlias

from muster.core.types import Pose2D
from muster.runtime.faults.failures import Failure


@dataclass(frozen=True)
class Grip:
    """Close a robot's hands on what is in reach, or set down what they hold."""

    robot: int
    closes: bool
    target: str = ''
    """The parcel that it is meant for."""


@dataclass(frozen=True)
class PutLoad:
    """Bring a parcel to a pose of the world file, or take it off the site (None)."""

    name: str
    at: Pose2D | None


@dataclass(frozen=True)
class Sit:
    """Have a robot sit down on the stool behind it, or get up."""

    robot: int
    sits: bool


@dataclass(frozen=True)
class GetUp:
    """Have a fallen robot lifted upright now."""

    robot: int


@dataclass(frozen=True)
class Obstruct:
    """Put an obstacle in the way, across the heading of a pose; None takes it away again."""

    obstacle: str
    """A name in `muster_sim.scene.obstacles.OBSTACLES`."""
    at: Pose2D | None


class Moment(enum.Enum):
    """What may be asked of a whole simulation."""

    SAVE = 'Keep how everything is now, in place of what was kept before'
    SAVED = 'Put everything back to how it was when it was kept'
    START = 'Put everything back to where it was at the start'


Request: TypeAlias = Grip | Sit | GetUp | Failure | Obstruct | PutLoad
