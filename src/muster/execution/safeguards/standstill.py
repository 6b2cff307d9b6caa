# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides when the cause that a stage has given is reported, and notices a resisted walk."""

from __future__ import annotations

import cmath
import math

from muster.core.progress.checker import ProgressChecker
from muster.core.types import Pose2D
from muster.core.waits import Wait, WaitKind
from muster.execution.safeguards.obstacle_stop import OBSTACLE
from muster.execution.skills import SkillStep

STILL_M, STILL_RAD, STILL_S = 0.2, 0.5, 3.0
"""A body that moves and turns less than this for so long stands."""


class Standstill:
    """Follows one attempt. Times are those of the site."""

    def __init__(self, skill: str = '') -> None:
        self.cause: Wait | None = None
        """What has just held the body back, however briefly; None while it walks freely. It is
        the skill if that commands no walk."""
        self._own = Wait(WaitKind.SKILL, skill)
        self._checker = ProgressChecker(STILL_M, STILL_RAD)
        self._commanded = 0j
        """[m] that the body was told to walk since it last moved."""
        self._stepped_at = self._held_at = self._walked_at = -math.inf
        self._progress = 0.0

    def update(
        self,
        step: SkillStep,
        cause: Wait | None,
        here: Pose2D,
        now: float,
        hindrance: Wait = OBSTACLE,
    ) -> Wait | None:
        """Take a step that has passed all stages; returns the wait to report. `hindrance` is the
        cause of a walk that is resisted."""
        velocity = complex(step.command.vx, step.command.vy)
        is_working = not velocity and step.progress > self._progress
        restart = is_working or self.cause is self._own or bool(step.wait) or not step.path
        if still_s := self._checker.update(here, now, restart):
            self._commanded += velocity * cmath.rect(now - self._stepped_at, here.yaw)
        else:
            self._commanded = 0j
        self._stepped_at, self._progress = now, max(self._progress, step.progress)
        self._walked_at = now if velocity else self._walked_at
        is_resisted = velocity and still_s > STILL_S and abs(self._commanded) > 2 * STILL_M
        if cause := step.wait or cause or (hindrance if is_resisted or step.obstacle else None):
            self.cause, self._held_at = cause, now
        elif now - self._held_at > STILL_S / 2:
            self.cause = self._own if now - self._walked_at > STILL_S / 2 else None
        return self.cause if still_s > STILL_S and self.cause is not self._own else step.wait
