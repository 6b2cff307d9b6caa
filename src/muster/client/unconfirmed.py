# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator is told about a robot that has not confirmed an emergency stop."""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.radio import MotionBound
from muster.core.types import RobotId

RETURN_S = 30
"""[s] that a robot may need to be found again once it has radio."""


def commit_text(is_committed: bool) -> str:
    """Say what a stop means for robots that have not heard it."""
    if is_committed:
        return 'The stop is committed: an absent robot stops before it may work again'
    return (
        'The stop is not committed yet, which takes a leader: an '
        'absent robot may work until a teammate tells it'
    )


def still_stopped_advice(robots: Sequence[RobotId]) -> str:
    """Say whom a release of all has left stopped, and what frees them."""
    return (
        f'{", ".join(robots)}: still stopped by name. Ask whoever gave that stop, then run '
        f'`muster estop {" ".join(robots)} --release`'
    )


def braking_text(robot: RobotId) -> str:
    """Say that a robot obeys a stop, and has not been seen to stand."""
    return f'{robot} has acknowledged the stop, but was still braking at its last answer'


def unconfirmed_text(
    robot: RobotId, bound: MotionBound | None, is_committed: bool | None = None
) -> str:
    """`bound` is how it may move without radio, if it may. A release has no `is_committed`."""
    text = f'{robot} has not answered: it may still move'
    outlook = '' if is_committed is None else f'. {commit_text(is_committed)}'
    if bound is None:
        return text + outlook
    what = f'cross {bound.area}' if bound.area else 'walk back into coverage'
    seconds = math.ceil(bound.seconds)
    text = (
        f'{text}. Without radio it may {what}: up to {bound.metres:g} m at {bound.speed:g} m/s, '
        f'until {seconds} s after it was last heard. Use its own emergency stop{outlook}'
    )
    if is_committed:
        return f'{text}, so `muster pause --robot {robot}` is not needed'
    return (
        f'{text}. To be sure that it stops when its radio returns, run `muster pause --robot '
        f'{robot}`, which needs a leader, and then `muster estop {robot} --timeout '
        f'{seconds + RETURN_S}`'
    )
