# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot gives back before its body is at it, and for how long it leaves that to others.

A leader gives a task to whom it suits best. If that robot has a reason against it that the leader
does not know of, it would get the task again at once, over and over, and each round adds to the
ledger. Once or twice may be chance. From then on the robot does not bid for the task for a while,
longer each time in a row, and others have their turn.
"""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.coordinator.execution.rest import FIRST_S, LONGEST_S
from muster.core.types import RobotId, TaskId

FREE = 2
"""So many times in a row do not count."""
BLOCKED_S = 120.0
"""[s] after which a task is tried again although the robot that has blocked it is still there."""


@dataclass(frozen=True)
class _Streak:
    attempt: int
    count: int
    at: float
    until: float


class Returns:
    """Kept by each robot for itself, for the life of its process."""

    def __init__(self) -> None:
        self._streaks: dict[TaskId, _Streak] = {}
        self._blocked: dict[TaskId, tuple[RobotId, float]] = {}

    def gave_back(self, task_id: TaskId, attempt: int, now: float) -> None:
        """An attempt is of no use here. Repetitions do no harm."""
        before = self._streaks.get(task_id)
        if before is not None and before.attempt == attempt:
            return
        count = before.count + 1 if before is not None else 1
        pause_s = min(FIRST_S * 2.0 ** min(count - FREE - 1, 10), LONGEST_S)
        until = now + pause_s if count > FREE else now
        self._streaks = {
            one: streak for one, streak in self._streaks.items() if now - streak.at < 2 * LONGEST_S
        }
        self._streaks[task_id] = _Streak(attempt, count, now, until)

    def found_blocked(self, task_id: TaskId, blocker: RobotId, now: float) -> None:
        """The body got no further with a task, whatever the map says of its stops."""
        self._blocked = {one: x for one, x in self._blocked.items() if now < x[1]}
        self._blocked[task_id] = blocker, now + BLOCKED_S

    def blocker(self, task_id: TaskId, now: float) -> RobotId:
        """The robot that has lately blocked a task; empty if there is none."""
        robot, until = self._blocked.get(task_id, ('', now))
        return robot if now < until else ''

    def began(self, task_id: TaskId) -> None:
        """Its body is at the task: what was before does not count."""
        self._streaks.pop(task_id, None)

    def is_waiting(self, now: float) -> bool:
        """There is a task for which the robot does not bid."""
        return bool(self._streaks) and any(now < one.until for one in self._streaks.values())

    def reason(self, task_id: TaskId, now: float) -> str:
        """Why it does not bid for a task; empty when it does."""
        streak = self._streaks.get(task_id)
        if streak is None or now >= streak.until:
            return ''
        return f'gave it back {streak.count} times in a row: waits {streak.until - now:.0f} s'
