# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that is kept free of robots for a machine (invariant I21).

A fence surrounds the reach of a machine whose command waits for that floor, or is open. No grant
leads into it. Until the command is issued, the robots inside may walk as they need, and the fence
stays open while one of them will not leave soon. Walls do not shorten a reach.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from muster.core.floor import geometry
from muster.core.floor.geometry import Circle, Shape
from muster.core.waits import Wait, WaitKind

KEPT_CLEAR = 'kept clear for a command'
"""The detail of a robot's wait at a fence."""


@dataclass(frozen=True)
class Fence:
    """Around the machine of one station."""

    station: str
    circles: tuple[Circle, ...] = ()
    """In the graph's plane: where the centre of a body of the usual size may not be."""
    is_running: bool = False
    """Its command is open."""

    @property
    def name(self) -> str:
        """What a robot waits for, in place of a teammate's name."""
        return f'the machine at {self.station}'

    @property
    def wait(self) -> Wait:
        return Wait(WaitKind.STATION, self.station, KEPT_CLEAR)

    def widened(self, metres: float) -> tuple[Circle, ...]:
        return tuple((at, radius_m + metres) for at, radius_m in self.circles)

    def covers(self, shapes: Sequence[Shape]) -> bool:
        """Whether a body on some floor may be within the reach."""
        return any(
            geometry.to_line(at, line) < radius_m + room_m
            for at, radius_m in self.circles
            for line, room_m in shapes
        )

    def is_entered(self, line: Sequence[complex], room_m: float) -> bool:
        """Whether a walk leads into the reach, or deeper into it."""
        return any(geometry.enters(line, one) for one in self.widened(room_m))
