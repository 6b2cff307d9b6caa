# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How attempts fail, and when a body can no longer do what a skill asks of it."""

from __future__ import annotations

from muster.core.types import Outcome
from muster.core.waits import Wait, WaitKind
from muster.execution.skills import BodyView, SkillStep, Trouble

STALE_S = 0.4
"""[s] without odometry after which a body stops: it does not know where it walks."""
SILENT_S = 3.0
"""[s] after which it gives up."""


def unfit_step(body: BodyView, progress: float) -> SkillStep | None:
    """What a skill does instead of its work while the body is unfit; None while it is fit."""
    if body.is_fallen:
        return failed('the robot fell', Trouble.FELL, progress, Outcome.ROBOT_FAILED)
    if body.sensed_age_s > SILENT_S:
        detail = f'no odometry for {body.sensed_age_s:.1f} s'
        return failed(detail, Trouble.NO_ODOMETRY, progress, Outcome.ROBOT_FAILED)
    if body.sensed_age_s > STALE_S:
        return SkillStep(progress=progress).waiting(Wait(WaitKind.INPUT, 'odometry'))
    return None


def failed(
    detail: str,
    trouble: Trouble,
    progress: float,
    outcome: Outcome = Outcome.TASK_FAILED,
    grip: bool | None = None,
) -> SkillStep:
    """The last step of an attempt that came to nothing."""
    if trouble is Trouble.NO_PILOT:  # another robot may get there, whatever the skill
        outcome = Outcome.ROBOT_FAILED
    return SkillStep(outcome=outcome, progress=progress, detail=detail, trouble=trouble, grip=grip)
