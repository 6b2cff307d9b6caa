# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Places a robot's odometry in the map: by its localiser, or by where an operator says it stands.

An operator's pose is passed on to the robot's localiser. Without one it becomes a fix: a constant
shift of the odometry.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence

import msgspec

from muster.core import formats
from muster.core.types import Pose2D
from muster.execution.safeguards.pose_check import Shift

NOT_LOCALISED = 'not localised'
"""Begins the reason of a robot whose odometry arrives, but has no place in the map."""
GAP_S, GAP_M = 2.0, 1.0
"""A fix ends if the odometry is silent for so long [s], and has moved so far [m] meanwhile. The
robot has then probably been restarted."""


class Fix(msgspec.Struct, frozen=True):
    """Where an operator has said that the odometry's origin is."""

    origin: Pose2D
    frame: str
    """Of the odometry; empty if that is placed in the map already."""
    variance: float
    """[m^2] of the odometry at that moment. Only its growth counts."""
    publishers: list[str]
    """The ids of the odometry's publishers. A saved fix is valid only while they stay the same."""
    format_version: int = formats.LOCATED.version

    def apply(self, pose: Pose2D) -> Pose2D:
        return Shift(complex(self.origin.x, self.origin.y), self.origin.yaw).apply(pose)


class Locator:
    """Serves a robot without a localiser. A driver overrides the last methods to reach one.

    Parameters
    ----------
    time : [s] a clock that never jumps.
    saved : the `fix` of the robot's previous process.
    """

    def __init__(self, time: Callable[[], float], saved: Fix | None = None) -> None:
        self.fix: Fix | None = None
        self.variance = 0.0
        """[m^2] that the newest reading has stated."""
        self.estimate_variance = 0.0
        """[m^2] that the localiser has last stated."""
        self.sigma_m = 0.0
        """[m] standard deviation of the newest position; 0 if nobody states one."""
        self.restored_level = ''
        """The level of a saved fix that has just come into use."""
        self._time, self._saved = time, saved
        self._reading: tuple[str, Pose2D, float] | None = None
        """The frame, the pose before any fix, and its time."""

    def place(self, pose: Pose2D, variance: float = 0.0, frame: str = '') -> Pose2D | None:
        """Return a reading's pose in the map. `frame` is that of a pose which the driver could not
        place there; without a fix for that frame the result is None."""
        now, last = self._time(), self._reading
        self._reading, self.variance = (frame, pose, now), variance
        if self._saved is not None:
            self._restore(self._saved)
        if self.fix is not None and last is not None and _was_restarted(*last[1:], pose, now):
            self._set(None)
        if (fix := self.fix) is not None and fix.frame == frame:
            pose, variance = fix.apply(pose), variance - fix.variance
        elif frame:
            return None
        self.sigma_m = math.sqrt(max(variance, self.estimate_variance))
        return pose

    def locate(self, pose: Pose2D) -> str:
        """Take the robot to stand at a pose now. Returns why that is not possible, or nothing."""
        if self.has_localiser:
            self.use_localiser()
            self._pass_on(pose)
            return ''
        if self._reading is None or self._time() - self._reading[2] > GAP_S:
            return 'it has no odometry: start its driver'
        frame, reading, _ = self._reading
        shift = Shift.between(reading, pose)
        origin = Pose2D(shift.offset.real, shift.offset.imag, shift.turn, pose.level)
        self._set(Fix(origin, frame, self.variance, self._publishers()))
        return ''

    def use_localiser(self) -> None:
        """The localiser has been given a pose, so no fix applies any more."""
        self._set(None)

    def change_level(self, level: str) -> None:
        """Keep the level with the fix."""
        if self.fix is not None:
            origin = msgspec.structs.replace(self.fix.origin, level=level)
            self._set(msgspec.structs.replace(self.fix, origin=origin))

    def _restore(self, saved: Fix) -> None:
        # Discovery may name the publishers only after their first readings have arrived.
        if publishers := self._publishers():
            self._saved = None
            if saved.publishers == publishers:
                self.fix, self.restored_level = saved, saved.origin.level

    def _set(self, fix: Fix | None) -> None:
        self.fix, self._saved = fix, None
        self._save(fix)

    # What a driver supplies

    @property
    def has_localiser(self) -> bool:
        return False

    @property
    def awaits_estimate(self) -> bool:
        """The localiser publishes estimates, but has sent none since it was given a pose."""
        return False

    def _pass_on(self, pose: Pose2D) -> None:
        """Give the localiser a pose."""

    def _publishers(self) -> list[str]:
        """Return ids that change when the odometry's driver restarts."""
        return ['driver']

    def _save(self, fix: Fix | None) -> None:
        """Keep the fix for the robot's next process."""


def stated_variance(covariance: Sequence[float], before: float) -> float:
    """[m^2] of a position in its least certain direction; 0 where its 6 by 6 matrix states
    none. A source that stated one before, and now gives NaN, has diverged."""
    xx, xy, yy = float(covariance[0]), float(covariance[1]), float(covariance[7])
    if math.inf in (xx, yy) or (before and math.isnan(xx + xy + yy)):
        return math.inf
    largest = (xx + yy) / 2 + math.hypot((xx - yy) / 2, xy)
    return largest if largest > 0.0 else 0.0


def _was_restarted(before: Pose2D, then: float, pose: Pose2D, now: float) -> bool:
    return now - then > GAP_S and math.hypot(pose.x - before.x, pose.y - before.y) > GAP_M
