# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whether a body's pose can be trusted within the bound that invariant I9 rests on.

After a jump nobody knows whether the old or the new pose is right. The body then stands, and keeps
the floor of its old pose, until the pose jumps back or an operator says where the robot is.
"""

from __future__ import annotations

import cmath
import math
from dataclasses import dataclass

from muster.core.types import Pose2D
from muster.execution.skills import BodyView

JUMP_M, JUMP_RAD = 0.25, 0.5
"""[m] and [rad] between two readings that count as a jump, beyond what a body moves meanwhile."""
SPARE_SPEED, TURN_RATE = 0.5, 2.0
"""[m/s] above its usual speed, and [rad/s], at which a body may move when it is pushed."""


@dataclass(frozen=True)
class Shift:
    """A rigid motion of the floor: a turn around the origin, and then an offset."""

    offset: complex = 0j
    turn: float = 0.0

    @classmethod
    def between(cls, source: Pose2D, target: Pose2D) -> Shift:
        """The motion that takes one pose to another."""
        turn = math.remainder(target.yaw - source.yaw, math.tau)
        turned = complex(source.x, source.y) * cmath.rect(1.0, turn)
        return cls(complex(target.x, target.y) - turned, turn)

    def apply(self, pose: Pose2D) -> Pose2D:
        at = complex(pose.x, pose.y) * cmath.rect(1.0, self.turn) + self.offset
        return Pose2D(at.real, at.imag, math.remainder(pose.yaw + self.turn, math.tau), pose.level)


class PoseCheck:
    """Follows the readings of one body.

    Parameters
    ----------
    error_m : [m] by which its pose may be wrong.
    """

    def __init__(self, error_m: float) -> None:
        self.problem = ''
        """Why the pose cannot be trusted, with the remedy; empty if it can."""
        self._error_m = error_m
        self._jump_m = max(JUMP_M, 2.0 * error_m)
        self._last: tuple[Pose2D, float, float] | None = None
        """The newest reading, its time, and the body's speed then."""
        self._undo: Shift | None = None
        """Takes readings to where they would be without the jump."""
        self._jump = ''

    def accept(self) -> None:
        """Trust the next reading, wherever it is."""
        self._last = self._undo = None

    def update(self, view: BodyView, now: float) -> Pose2D:
        """Check a reading. Returns the pose whose floor the body is to hold."""
        pose = view.pose
        time = now - view.sensed_age_s if view.pose_time_s is None else view.pose_time_s
        if not math.isfinite(view.sensed_age_s + pose.x + pose.y):
            return pose
        if view.is_fallen or (self._last is not None and self._last[0].level != pose.level):
            self.accept()  # The body is being lifted, by people or by a lift.
        if self._last is not None and pose is not self._last[0]:
            before, then, speed = self._last
            seconds = max(time - then, 0.0)
            reach_m = seconds * (max(view.top_speed, speed) + SPARE_SPEED)
            if self._differ(before, pose, reach_m, seconds * TURN_RATE):
                self._note_jump(before, pose)
        self._last = (pose, time, math.hypot(view.velocity.vx, view.velocity.vy))
        self.problem = self._jump if self._undo is not None else ''
        if view.pose_sigma_m > self._error_m and not self.problem:
            self.problem = (
                f'its pose is uncertain by more than pose_error_m ({self._error_m:g} m): run '
                '`muster locate`, improve its localisation, or raise that bound in the team file'
            )
        return pose if self._undo is None else self._undo.apply(pose)

    def _differ(self, a: Pose2D, b: Pose2D, spare_m: float = 0.0, spare_rad: float = 0.0) -> bool:
        is_far = math.hypot(b.x - a.x, b.y - a.y) > self._jump_m + spare_m
        return is_far or abs(math.remainder(b.yaw - a.yaw, math.tau)) > JUMP_RAD + spare_rad

    def _note_jump(self, before: Pose2D, pose: Pose2D) -> None:
        trusted = before if self._undo is None else self._undo.apply(before)
        self._undo = Shift.between(pose, trusted) if self._differ(trusted, pose) else None
        degrees = abs(math.degrees(math.remainder(pose.yaw - trusted.yaw, math.tau)))
        self._jump = (
            f'its pose jumped by {math.hypot(pose.x - trusted.x, pose.y - trusted.y):.1f} m and '
            f'{degrees:.0f} degrees, to ({pose.x:.1f}, {pose.y:.1f}): say where the robot stands '
            'with `muster locate`, or accept this pose with `muster locate --confirm`'
        )
