# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tools that one robot at a time can use, and when a robot has them.

Which tools a task needs is said by its kind (`SkillProfile.tools`) and by its parameters
(`{"tools": [...]}`). The robot that does it, the first of several, reserves them all at once when
the task is the next that it would begin, and begins it when it has them. Until then it does what
needs neither tools nor partners, and keeps its place in the queues.

Nobody can wait for ever: a robot waits for tools with no tools in its hands, outside of all zones,
and before it has promised anything to others; and whoever has tools waits for nothing but zones
(docs/design/resources.md).
"""

from __future__ import annotations

from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.state import TOOL, Reservation
from muster.core.ledger.task import Task


class Tools:
    """One robot's."""

    def __init__(self, state: WorkState) -> None:
        self._me = state.config.me
        self._has_any = bool(state.config.tools)
        self._skills = state.config.skills
        self._ledger, self._claims = state.replica.ledger, state.claims
        self._over: set[int] = set()
        """Reservations that were given back, though the ledger still shows them: what the robot
        has said to be free it does not take up again."""

    def equipped(
        self, able: list[Task], running: Running | None, has_promised: bool
    ) -> list[Task]:
        """Reserve and give back tools as it takes, and tell which tasks the robot has them for.
        The one that it got them for comes first.

        Parameters
        ----------
        able : what it could begin, or stand ready for, if it had the tools; in its order.
        has_promised : others count on it. That comes before tools, and while it waits for tools it
            promises nothing (docs/design/resources.md).
        """
        if not self._has_any:
            return able
        self._over &= self._ledger.reservations.keys()
        due = next((task for task in able if task.has_set_out), None)
        if due is None and not has_promised:
            due = next(filter(self._is_place_for, able), next(iter(able), None))
        is_charging = running is not None and running.is_charging
        if due is not None and (due.awaits_others or is_charging):
            due = None
        self._seek(due, running)
        mine = self._mine()
        if mine is not None and not mine.is_granted and not has_promised:
            able = [task for task in able if not task.awaits_others]
        equipped = [task for task in able if task.awaits_others or self.suffice(task)]
        return sorted(equipped, key=lambda task: not self._is_place_for(task))

    def has_any_for(self, task: Task) -> bool:
        """The robot has tools for this task, which others may be waiting for."""
        return self._has_any and self._is_place_for(task)

    def _is_place_for(self, task: Task) -> bool:
        """The robot has tools for just this task, or stands in a queue for them."""
        mine = self._mine()
        is_kept = mine is not None and mine.number not in self._over
        return mine is not None and is_kept and _is_for(mine, task.id, task.attempt)

    def suffice(self, task: Task) -> bool:
        """The robot has what its part in a task takes."""
        mine = self._mine()
        has_some = mine is not None and mine.is_granted
        return not self._needed(task) or (has_some and self._is_place_for(task))

    def _seek(self, due: Task | None, running: Running | None) -> None:
        mine = self._mine()
        if mine is None:
            names = self._needed(due) if due is not None and running is None else ()
            if due is None or not names:
                self._claims.withdraw(ReserveResources, TOOL)
                return
            purpose = (due.id, due.attempt, due.spec.priority)
            deadline_s = due.spec.deadline_s
            self._claims.make(
                ReserveResources(self._me, TOOL, names, *purpose, deadline_s=deadline_s)
            )
            return
        is_in_use = running is not None and _is_for(mine, running.task_id, running.attempt)
        if not is_in_use and (due is None or not self._is_place_for(due)):
            self._over.add(mine.number)
            self._claims.make(FreeResources(self._me, mine.number))

    def _needed(self, task: Task) -> tuple[str, ...]:
        return tools_for(task.spec, self._skills) if task.crew[:1] == (self._me,) else ()

    def _mine(self) -> Reservation | None:
        return self._ledger.reservation_of(self._me, TOOL)


def _is_for(mine: Reservation, task_id: str, attempt: int) -> bool:
    return (mine.task_id, mine.attempt) == (task_id, attempt)
