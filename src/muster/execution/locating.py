# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When an operator may give or confirm a body's pose, and what that changes.

The executor is None while a robot has none, as before its skills node is configured.
"""

from __future__ import annotations

from muster.execution.executor import SkillExecutor
from muster.execution.safeguards.operator_commands import AT_WORK, CommandRefusedError
from muster.execution.senses.senses import Senses

CONFIRMS_S = 5.0
"""[s] age of the odometry up to which an operator may confirm its pose."""


def allow_locating(senses: Senses, executor: SkillExecutor | None) -> None:
    """A pose must not jump under a skill, unless that waits to be localised after a lift ride."""
    if executor is not None and executor.execution is not None and not senses.is_localising:
        raise CommandRefusedError(AT_WORK)


def allow_confirming(senses: Senses) -> None:
    if senses.odometry.age_s() > CONFIRMS_S:
        raise CommandRefusedError('it has no pose to confirm: say where it stands')


def trust_pose(senses: Senses, executor: SkillExecutor | None) -> None:
    """An operator has given or confirmed the pose, and has looked at what is around the robot."""
    senses.trust_pose()
    senses.forget()
    if executor is not None:
        executor.pose_check.accept()
