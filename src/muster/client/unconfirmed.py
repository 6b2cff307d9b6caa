# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator is told about a robot that has not confirmed an emergency stop."""

from __future__ import annotations

import math

from muster.core.radio import MotionBound
from muster.core.types import RobotId

RETURN_S = 30
"""[s] that a robot may need to be found again once it has radio."""


def unconfirmed_text(robot: RobotId, bound: MotionBound | None) -> str:
    """`bound` is how it may move without radio, if it may."""
    text = f'{robot} has not answered: it may still move'
    if bound is None:
        return text
    what = f'cross {bound.area}' if bound.area else 'walk back into coverage'
    seconds = math.ceil(bound.seconds)
    return (
        f'{text}. Without radio it may {what}: up to {bound.metres:g} m at {bound.speed:g} m/s, '
        f'until {seconds} s after it was last heard. Use its own emergency stop. To stop it '
        f'when its radio returns, run `muster pause --robot {robot}`, which needs a leader, and '
        f'then `muster estop {robot} --timeout {seconds + RETURN_S}`'
    )
