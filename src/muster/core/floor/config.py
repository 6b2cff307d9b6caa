# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bounds on a body that the floor's guarantees rest on."""

from __future__ import annotations

from dataclasses import dataclass

TRACK_M = 0.2
"""[m] by which a body may leave the line of a planned route."""
WIDE_M = 0.8
"""[m] by which a skill that steers by itself may leave its path, where there is room."""
SLIDES_M = 0.04
"""[m] by which a fallen body may leave the point that it holds."""
REFILL_M = 0.7
"""[m] of route beyond its stopping distance below which a robot is granted more."""
LAPSE_S = 2.5
"""[s] without an answer from the traffic controller, after which a robot returns the floor
ahead."""
SILENT_S = 4.5
"""[s] without a report, after which the controller takes a robot to have stopped."""


@dataclass(frozen=True)
class FloorConfig:
    """The bounds of one robot, or those that a team has by default."""

    radius_m: float = 0.25
    """Of a circle around the body and its load. Too small: robots touch."""
    pose_error_m: float = 0.05
    """By which the reported position may be wrong. Too small: robots touch."""
    reaction_s: float = 0.6
    """From the last command to the start of braking, when the robot's process dies."""
    deceleration: float = 0.8
    """[m/s^2] with which the body can always brake."""
    pose_limit_m: float = 0.5
    """The standard deviation of the position above which the robot stops."""
    height_m: float = 1.2
    """How far the body may reach from its position after a fall. Too small: robots step on it."""

    @property
    def apart_m(self) -> float:
        """The least distance between the floor that two robots hold."""
        return 2.0 * (self.radius_m + self.pose_error_m)

    @property
    def spacing_m(self) -> float:
        """The least distance between the lines of two planned routes."""
        return self.apart_m + 2.0 * TRACK_M

    def reach_m(self, is_fallen: bool) -> float:
        """How far the body reaches beyond the floor of its centre. A fallen one does not use the
        room of that floor, so part of its length lies there."""
        lying_m = self.height_m + SLIDES_M - TRACK_M
        return max(self.radius_m, lying_m) if is_fallen else self.radius_m

    def stopping_m(self, speed: float) -> float:
        """How far a body goes from its last command at a speed [m/s]."""
        return speed * (self.reaction_s + speed / (2.0 * self.deceleration))
