# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets one person drive a body, for only as long as their commands keep arriving in time.

Every answer to the person carries a ticket, and the next command must bring it back. A command
counts until `HOLD_S` after its ticket was issued, on the robot's own clock. So a command that was
held up on its way, or is sent again, moves nothing.
"""

from __future__ import annotations

import math
from typing import Annotated

import msgspec

from muster.core.types import UNREADABLE, ConfigurationError, Pose2D, TaskSpec
from muster.execution.pilot import STANDING
from muster.execution.safeguards.drive_bounds import DriveBounds
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.execution.speed_limit import ahead, no_faster_than

HOLD_S = 0.4
"""[s] Shorter: the body stutters on a slow link. Longer: it walks on after the link is cut."""
TURN_RATE = 0.8
"""[rad/s] at most."""
FRESH_S = 0.4
"""[s] age of the odometry up to which the body may be driven."""
DOORS_M = 1.5
"""[m] in the direction of a command within which doors are asked to open."""


class _Terms(msgspec.Struct):
    by: str
    speed: Annotated[float, msgspec.Meta(gt=0)]


class DeadMan:
    """The skill that a person is. The executor limits its commands like those of any other."""

    def __init__(self, spec: TaskSpec, bounds: DriveBounds) -> None:
        try:
            terms = msgspec.json.decode(spec.parameters, type=_Terms)
        except UNREADABLE as error:
            raise ConfigurationError(f'the terms of driving cannot be read: {error}') from error
        self.spec, self.person = spec, terms.by
        self.was_told_to_move = False
        self._speed = terms.speed
        self.bounds = bounds
        self._ticket = ('', -math.inf)
        self._wish = STANDING
        self._until = -math.inf
        self._left_s = 0.0

    def command(self, wish: Twist2D, ticket: str, next_ticket: str, now: float) -> bool:
        """Take a command at a steady time, and return whether it counts. Any other stops the body.

        Parameters
        ----------
        next_ticket : for the answer; nobody must be able to guess it.
        """
        (expected, issued_at), self._ticket = self._ticket, (next_ticket, now)
        is_finite = math.isfinite(math.hypot(wish.vx, wish.vy, wish.wz))
        counts = is_finite and ticket == expected and now < issued_at + HOLD_S
        self._wish, self._until = (wish, issued_at + HOLD_S) if counts else (STANDING, -math.inf)
        self.was_told_to_move |= self._wish != STANDING
        return counts

    def tick(self, now: float) -> None:
        """Tell the steady time, before each step."""
        self._left_s = self._until - now

    def step(self, body: BodyView) -> SkillStep:
        """The newest command while it counts, and otherwise none."""
        activity = f'driven by {self.person}'
        if self._left_s <= 0.0 or body.sensed_age_s > FRESH_S:
            return SkillStep(activity=activity)
        wish = self._wish
        command = Twist2D(wish.vx, wish.vy, min(max(wish.wz, -TURN_RATE), TURN_RATE))
        step = SkillStep(command=command, activity=activity, wake_s=self._left_s)
        step = no_faster_than(step, min(self._speed, body.top_speed))
        return self.bounds.limit(step, body.pose)


def path_for_doors(here: Pose2D, command: Twist2D) -> tuple[Pose2D, ...]:
    """Where a command leads. It is no path of the step, or the body would be led along it."""
    return (ahead(here, command, DOORS_M),) if command.vx or command.vy else ()
