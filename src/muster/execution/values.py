# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The values that skills and pilots share, such as velocity commands."""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass
from typing import TYPE_CHECKING

from muster.core.failures import Trouble as Trouble
from muster.execution.quick_init import quick_init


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
