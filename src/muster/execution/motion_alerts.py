# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices a body that does not move as it is told, or that moves while it is stopped."""

from __future__ import annotations

import math

from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.types import Pose2D, RobotId, separation
from muster.execution.motion_direction import DirectionCheck
from muster.execution.motion_monitor import MotionMonitor
from muster.execution.pilot import STANDING
from muster.execution.senses.senses import Senses
from muster.execution.skills import SkillStep

ALERT_AFTER_S = 3.0
"""[s] that a problem lasts before the alert: drivers and localisers take time to be discovered."""
FRESH_S = 0.5
"""[s] age of the odometry up to which it shows whether the body moves."""
DRIFTED_M = 0.25
"""[m] of drift under an emergency stop after which the robot says where it is, each time."""
CODES = 'driver_fault', 'drifted'


class MotionAlerts:
    """Serves one robot. Its methods return the alerts that begin, change or end."""

    def __init__(self, robot: RobotId, senses: Senses) -> None:
        self._robot, self._senses = robot, senses
        self._monitor, self._direction = MotionMonitor(), DirectionCheck()
        self._problem_since = math.inf
        self._told_problem = ''
        self._rest: Pose2D | None = None
        """Where the body came to rest under an emergency stop."""
        self._told_pose: Pose2D | None = None

    @property
    def flaw(self) -> str:
        """Why the robot can take no work; empty if it can. Any thread."""
        stall = self._monitor.problem if self._monitor.is_stalled else ''
        return self._senses.output_problem or self._direction.problem or stall

    @property
    def is_contrary(self) -> bool:
        """The body has moved against its commands, and must get none until `retry`."""
        return bool(self._direction.problem)

    @property
    def test_turn(self) -> float:
        """The turn [rad/s] that shows whether a body which does not advance is only blocked."""
        return self._monitor.test_turn

    def retry(self) -> None:
        """Give a body that did not move as told another try."""
        self._monitor.retry()
        self._direction = DirectionCheck()

    def commanded(self, step: SkillStep, timeout_s: float, now: float) -> list[Warn]:
        """Compare one period's command with the odometry. `now` is steady time."""
        senses, odometry = self._senses, self._senses.odometry
        is_sensed = odometry.age_s() < FRESH_S
        if odometry.was_heard:
            can_follow = is_sensed and senses.posture.is_upright and not senses.output_problem
            expected = step.command if can_follow else STANDING
            is_bound, time = step.load is not None, senses.setup.time()
            self._monitor.update(expected, odometry.pose, time, timeout_s, is_bound)
            # The partner at a shared load may drag the body.
            self._direction.update(STANDING if is_bound else expected, odometry.pose, time)
        # A body that is absent altogether shows as one without odometry.
        unheard = senses.output_problem if is_sensed else ''
        motion = self._direction.problem or self._monitor.problem
        return self._tell(odometry.problem or unheard or motion, now)

    def _tell(self, problem: str, now: float) -> list[Warn]:
        self._problem_since = min(self._problem_since, now) if problem else math.inf
        is_due = (
            self._monitor.is_stalled
            or self.is_contrary
            or now - self._problem_since > ALERT_AFTER_S
        )
        if problem == self._told_problem or (problem and not is_due):
            return []
        self._told_problem = problem
        return [Warn('driver_fault', bool(problem), problem or 'the driver works again')]

    def stopped(self) -> list[Warn]:
        """Follow the body for one period of an emergency stop."""
        odometry, rest = self._senses.odometry, self._rest
        here = odometry.pose
        if rest is None:  # The way that it takes to brake is no drift.
            self._rest = here if odometry.was_heard and not odometry.motion() else None
            return []
        if here.level != rest.level or separation(self._told_pose or rest, here) <= DRIFTED_M:
            return []
        self._told_pose = here
        text = (
            f'it is stopped, but has moved {separation(rest, here):.1f} m, to '
            f'({here.x:.1f}, {here.y:.1f}): secure it, or release it to keep its place'
        )
        release = Remedy('Release the stop', 'release_estop', {'robot': self._robot})
        return [Warn('drifted', True, text, remedies=(release,))]

    def released(self) -> list[Warn]:
        """The emergency stop has ended."""
        told, self._rest, self._told_pose = self._told_pose, None, None
        self.retry()
        return [] if told is None else [Warn('drifted', False, 'the robot was released')]
