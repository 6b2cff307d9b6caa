# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects a body that moves against its commands, as with a mirrored odometry or a wrong sign.

Commands and poses are compared in slices of time, for the turn, the walk and the sidestep. A slice
counts only if no recent command pointed the other way, since a body takes time to reverse. A body
that is slow, sways or is blocked does not move the wrong way for long, and a push or a jump of the
pose fills too few slices.
"""

from __future__ import annotations

import cmath
import math
from collections import deque
from dataclasses import dataclass

from muster.core.types import Pose2D
from muster.execution.motion_monitor import LEAST_SPEED, LEAST_TURN
from muster.execution.values import Twist2D

SLICE_S, SLICES = 0.5, 4
"""[s] of one slice, and by how many the wrong ones must outnumber the undecided ones."""
REVERSES_S = 1.5
"""[s] that a body and its odometry may take to follow a command in the opposite direction."""
BACKWARDS, FOLLOWS, PUSHED = 0.25, 0.4, 3.0
"""Shares of the commanded motion: the wrong way, the right way, and too much for the own legs."""
ASIDE_RAD = 1.2
"""[rad] from the commanded direction, beyond which a body does not just slide along a wall."""


@dataclass
class _Axis:
    """One kind of motion, whose amounts are complex numbers so that a walk has a direction."""

    verb: str
    least_rate: float
    least_amount: float
    """[m or rad] of wrong motion that is no sway."""
    slices: int = 0
    amount: complex = 0j
    """The net motion in those slices, with the commanded direction as the real axis."""

    def judge(self, told: complex, moved: complex, seconds: float) -> bool:
        """Take a slice, and return whether the body goes the wrong way."""
        if abs(told) <= self.least_rate * seconds:
            return False
        share = moved / told
        is_aside = abs(share) > FOLLOWS and abs(cmath.phase(share)) > ASIDE_RAD
        if share.real > FOLLOWS or abs(share) > PUSHED:
            self.slices = 0
        elif share.real < -BACKWARDS or is_aside:
            self.slices += 1
        else:
            self.slices = max(self.slices - 1, 0)
        self.amount = self.amount + share * abs(told) if self.slices else 0j
        return self.slices >= SLICES and abs(self.amount) > self.least_amount


class DirectionCheck:
    """Follows one body. Its verdict lasts, so another try needs a new instance."""

    def __init__(self) -> None:
        self.problem = ''
        """Why the body must stand, with the remedy; empty while it follows."""
        self._axes = (
            _Axis('turns', LEAST_TURN, 0.5),
            _Axis('walks', LEAST_SPEED, 0.25),
            _Axis('steps sideways', LEAST_SPEED, 0.25),
        )
        self._recent: deque[tuple[float, Twist2D]] = deque()
        """The commands of this slice, and of the time that a body needs to reverse."""
        self._start: tuple[float, Pose2D] | None = None
        self._walk, self._turn = 0j, 0.0
        """[m, rad] commanded in this slice."""

    def update(self, command: Twist2D, pose: Pose2D, now: float) -> None:
        """Note one period. Pass a zero command while the body cannot be expected to follow."""
        recent = self._recent
        then, last = recent[-1] if recent else (-math.inf, command)
        recent.append((now, command))
        while recent[0][0] < now - REVERSES_S - SLICE_S:
            recent.popleft()
        if self._start is not None and now - then <= SLICE_S:
            self._walk += (now - then) * complex(last.vx, last.vy)
            self._turn += (now - then) * last.wz
            if now - self._start[0] < SLICE_S - 1e-6:
                return
            if self._walk or self._turn:
                self._judge(self._start[1], pose, now - self._start[0])
            elif not any(one.vx or one.vy or one.wz for _, one in recent):
                for axis in self._axes:  # Pushes that are far apart do not add up.
                    axis.slices, axis.amount = 0, 0j
        self._start, self._walk, self._turn = (now, pose), 0j, 0.0

    def _judge(self, start: Pose2D, end: Pose2D, seconds: float) -> None:
        turn = math.remainder(end.yaw - start.yaw, math.tau)
        walk = complex(end.x - start.x, end.y - start.y) * cmath.rect(1.0, -start.yaw - turn / 2)
        told, moved = _by_axis(self._walk, self._turn), _by_axis(walk, turn)
        recent = [_by_axis(complex(one.vx, one.vy), one.wz) for _, one in self._recent]
        for n, axis in enumerate(self._axes):
            against = -axis.least_rate / 2 * abs(told[n])
            if any((one[n] * told[n].conjugate()).real < against for one in recent):
                continue
            if axis.judge(told[n], moved[n], seconds) and not self.problem:
                self.problem = (
                    f'by its odometry, the body {axis.verb} against its commands: check the signs '
                    "in its driver, and that tf or odometry_mount says how the odometry's frame "
                    'is mounted; then restart the driver, or stop and release the robot'
                )


def _by_axis(walk: complex, turn: float) -> tuple[complex, complex, complex]:
    return turn, walk, walk.imag
