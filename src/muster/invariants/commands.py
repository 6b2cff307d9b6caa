# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When velocity commands reached the simulated bodies, by the simulator's own record."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, TypeAlias

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.types import RobotId

GAP_S = 0.5
"""[s] without a command that ends a span."""
KEEPS_PLACE_S = 5.0
"""[s] of commands to move that may only bring a drifting body back."""

Span: TypeAlias = tuple[float, float]
"""[s] the arrivals of the first and the last command of an unbroken series."""


class Commands(msgspec.Struct, frozen=True):
    """The `data` of a `commands_measured` record."""

    until_s: float = 0.0
    """The end of the simulator's record."""
    timeout_s: float = 0.5
    """For which a body follows its last command."""
    received: dict[RobotId, list[Span]] = {}
    """All commands, including those to stand."""
    moving: dict[RobotId, list[Span]] = {}
    """The commands to move."""
    may_retreat: bool = False
    """The team file lets a body walk while its attempt is suspended."""

    def walked_until(self, robot: RobotId, begin: float, end: float) -> float | None:
        """Until when a body was told to walk in a period, other than in a retreat."""
        spans = () if self.may_retreat else self.moving.get(robot, ())
        within = ((max(first, begin), min(last, end)) for first, last in spans)
        return max((last for first, last in within if last - first > KEEPS_PLACE_S), default=None)

    def last_at_work(self, robot: RobotId, begin: float, admitted: float, end: float) -> float:
        """The arrival of the last command of an execution that was reported to end at `end`.

        A process that wakes up tells its body to stand, which is no work. After a silence, such
        commands therefore count only if the robot has `admitted` to have worked until then.
        """
        spans: list[Span] = [
            *(one for one in self.received[robot] if one[0] <= max(admitted, begin) + GAP_S),
            *self.moving.get(robot, ()),
        ]
        return max([begin, *(min(last, end) for first, last in spans if first <= end)])

    def driven_on_until(self, robot: RobotId, end: float, next_begin: float) -> float | None:
        """Until when a body was told to move on after the reported end of an execution.

        None if it was stopped in time, or if the robot's next execution explains the commands.
        A process that wakes up may stamp its report with the time at which it was frozen, so the
        first commands after such a silence count too.
        """
        heard_at = next((first for first, last in self.received[robot] if last > end + GAP_S), end)
        latest_first = min(max(end, heard_at) + GAP_S, next_begin - GAP_S)
        for first, last in self.moving.get(robot, ()):
            if first <= latest_first and end + GAP_S < min(last, next_begin - GAP_S):
                return min(last, next_begin)
        return None


def measure_commands(
    robots: Sequence[RobotId], times: NDArray[Any], ages: NDArray[Any], timeout_s: float
) -> Commands:
    """Condense a simulator's frames.

    `ages` has the shape (frames, robots, 2): the seconds since the last command, and since the
    last command to move. They are infinite before the first.
    """
    received, moving = (
        {robot: _spans(times - ages[:, index, kind]) for index, robot in enumerate(robots)}
        for kind in range(2)
    )
    return Commands(float(times[-1]), timeout_s, received, moving)


def _spans(arrivals: NDArray[Any]) -> list[Span]:
    known = np.unique(arrivals[np.isfinite(arrivals)].round(3))
    series = np.split(known, np.flatnonzero(np.diff(known) > GAP_S) + 1)
    return [(float(one[0]), float(one[-1])) for one in series if len(one)]
