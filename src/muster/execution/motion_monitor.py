# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects a body that does not follow its commands (no ROS in here).

An obstacle also keeps a body from advancing, but not from turning, and a body reaches it by
moving. So a body that has moved lately, and ignores no turn, is taken to be blocked, and its skill
gets time to find another way. To tell the two apart, a body that does not advance is asked to
turn a little. A process may start with its body against an obstacle, so that needs no earlier
walk. But the body is asked only once before its first walk, because its odometry may show turns
alone. One that shares a load cannot be asked, and counts as blocked until it has let go.

A robot that is unfit for this reason tries again after 30 s. That wait doubles with each failure,
up to 10 minutes.

A fault of `cmd_vel`, motion or frames raises the alert `driver_fault`. A robot that became unfit
because it did not move takes work again when it moves, when its driver restarts, or when its
emergency stop is released. It also tries again by itself, at growing intervals.
"""

from __future__ import annotations

import math

from muster.core.types import Pose2D, separation
from muster.execution.skills import SkillStep, Twist2D
from muster.execution.values import replace

LEAST_SPEED = 0.15
"""[m/s] up to which a body may stand or step on the spot."""
LEAST_TURN = 0.2
"""[rad/s] likewise."""
TEST_TURN, TEST_SHARE = 0.5, 0.6
"""[rad/s] of that turn, and the share of the timeout after which it begins."""
MOVED_M = 0.05
MOVED_RAD = 0.1
BLOCKED_S = 20.0
"""[s] after its last motion for which a body that does not advance counts as blocked."""
RETRY_S = (30.0, 600.0)
"""[s] until a stalled body is tried again: at first, and at most after doubling each time."""
LONGEST_STEP_S = 0.25
"""[s] that one command counts for at most: a stalled process has not been commanding."""


class MotionMonitor:
    """Compares one body's commands with its odometry. Times are of a clock that never jumps."""

    def __init__(self) -> None:
        self.problem = ''
        """Set from a stall until the body moves again."""
        self.is_stalled = False
        """The body is to take no work. Ends before `problem` does, for another try."""
        self.test_turn = 0.0
        """[rad/s] at which the body is to turn while it is told to walk."""
        self._has_walked = self._has_turned_when_asked = False
        self._anchor: Pose2D | None = None
        self._updated_at = math.inf
        self._moved_at = -math.inf
        self._retry_at = -math.inf
        self._retry_s = RETRY_S[0]
        self._ignored_s = self._turn_ignored_s = 0.0

    def retry(self) -> None:
        """Let the body take work again, and count from zero."""
        self.is_stalled = False
        self._ignored_s = self._turn_ignored_s = self.test_turn = 0.0

    def update(
        self, command: Twist2D, pose: Pose2D, now: float, timeout_s: float, is_bound: bool = False
    ) -> None:
        """Note one period. Pass a zero command while the body cannot be expected to follow.

        `is_bound` says that it shares a load.
        """
        step_s = min(max(now - self._updated_at, 0.0), LONGEST_STEP_S)
        self._updated_at = now
        self._anchor = self._anchor or pose
        if _has_moved(self._anchor, pose):
            if self._ignored_s:
                self._moved_at = now
                self._has_walked |= separation(self._anchor, pose) > MOVED_M
                self._has_turned_when_asked |= bool(self.test_turn)
            self._anchor, self.problem, self._retry_s = pose, '', RETRY_S[0]
            self.retry()
        if self.is_stalled:
            if now >= self._retry_at:
                self.retry()
            return
        turns = abs(command.wz) > LEAST_TURN
        moves = turns or math.hypot(command.vx, command.vy) > LEAST_SPEED
        self._ignored_s = max(0.0, self._ignored_s + (step_s if moves else -step_s))
        # A long push against an obstacle must not count against the first command after a rest.
        self._ignored_s = min(self._ignored_s, timeout_s + LONGEST_STEP_S)
        self._turn_ignored_s = max(0.0, self._turn_ignored_s + (step_s if turns else -step_s))
        may_ask = self._has_walked or not self._has_turned_when_asked
        self.test_turn = TEST_TURN * (may_ask and self._ignored_s > TEST_SHARE * timeout_s)
        may_be_blocked = now - self._moved_at < BLOCKED_S
        if may_be_blocked and is_bound and self._ignored_s:
            self._moved_at = now
        # A body that was blocked, and is no longer told to move, has shown no fault of its own.
        if moves and (self._turn_ignored_s if may_be_blocked else self._ignored_s) > timeout_s:
            self.is_stalled = True
            self.problem = (
                f'the body has not moved for {timeout_s:g} s of velocity commands: check that its '
                'motors are enabled, that nothing holds it and that its odometry updates'
            )
            self._retry_at = now + self._retry_s
            self._retry_s = min(2.0 * self._retry_s, RETRY_S[1])


def with_test_turn(step: SkillStep, rate: float) -> SkillStep:
    """Replace the turn of a walk. A body that shares a load keeps its heading."""
    walk = step.command
    if not (math.hypot(walk.vx, walk.vy) > LEAST_SPEED and step.path and step.load is None):
        return step
    return replace(step, command=type(walk)(walk.vx, walk.vy, rate))


def _has_moved(start: Pose2D, end: Pose2D) -> bool:
    turn = math.remainder(end.yaw - start.yaw, math.tau)
    return math.hypot(end.x - start.x, end.y - start.y) > MOVED_M or abs(turn) > MOVED_RAD
