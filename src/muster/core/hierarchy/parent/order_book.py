# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one leader of a unit has been told to do, and what it has yet to hear.

The ledger says what the unit has; this only numbers the differences, so that each is sent until it
is acknowledged and no more. It is made anew for every leader of a unit, and by every leader above.

A squad numbers its attempts from 1,000 times the parent's attempt: 3002 is the second attempt
under the third order. Numbers thus grow wherever a task moves, and fencing works unchanged. They
fit 32 bits for three levels, about 2,000 robots. Retries are counted per task, across squads.
"""

from __future__ import annotations

from itertools import groupby

import msgspec

from muster.core.allocation.priority import HIGH_PRIORITY
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.planning.meeting_spots import step_for_body
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.ranks import ready_at
from muster.core.ledger.task import Task
from muster.core.membership.units import OrderGiven
from muster.core.types import GroupId, Step, TaskId, TaskSpec

MOST_ORDERS = 100
"""In one message; companies are not parted for it, for their members wait for one another."""
RESEND_S = 0.3
"""What is not acknowledged after so long is sent again."""


class OrderBook:
    """For one leader of one unit."""

    def __init__(
        self, unit: GroupId, unit_term: int, config: CoordinatorConfig | None = None
    ) -> None:
        self._config = config
        self.unit_term = unit_term
        self._unit = unit
        self._told: dict[TaskId, int] = {}
        """Attempts that the unit has, and need not stop."""
        self._terms: dict[TaskId, tuple[int, tuple[Step, ...]]] = {}
        """The priorities and steps that were told. They can change without a new attempt."""
        self._stopped: dict[TaskId, int] = {}
        """Those that it was told to stop."""
        self._steps: list[OrderGiven] = []
        self._dropped = 0
        """Steps that were acknowledged, and are in `_steps` no more."""
        self._sent = 0
        self._sent_at = 0.0

    @property
    def total(self) -> int:
        return self._dropped + len(self._steps)

    def update(self, ledger: Ledger) -> None:
        """Note how what the unit has to do differs from what it was told."""
        held = {task.id: ledger.promoted(task) for task in ledger.held_by(self._unit)}
        wanted = {task.id: task for task in held.values() if not task.trouble}
        held |= {task.id: task for task in ledger.stopping_for(self._unit)}
        for task_id, attempt in (*self._told.items(), *self._stopped.items()):
            if task_id not in held or held[task_id].attempt != attempt:
                self._told.pop(task_id, None)
                self._stopped.pop(task_id, None)
                self._steps.append(OrderGiven(task_id, attempt, is_gone=True))
        for task in held.values():
            if task.id not in wanted and task.id not in self._stopped:
                self._told.pop(task.id, None)
                self._stopped[task.id] = task.attempt
                is_unwanted = self._unit in task.avoid
                self._steps.append(OrderGiven(task.id, task.attempt, is_unwanted=is_unwanted))
        fresh = [task for task in wanted.values() if self._told.get(task.id) != task.attempt]
        for task in wanted.values():
            is_told = self._told.get(task.id) == task.attempt
            if is_told and self._terms[task.id] != (task.spec.priority, task.spec.steps):
                self._steps.append(
                    OrderGiven(task.id, task.attempt, self._ordered(ledger, task, ()))
                )
        self._terms = {task.id: (task.spec.priority, task.spec.steps) for task in wanted.values()}
        fresh.sort(key=lambda task: (task.group, len(task.id), task.id))
        for group, members in groupby(fresh, lambda task: task.group):
            company = list(members)
            for place, task in enumerate(company):
                before = tuple(one.id for one in company[:place]) if group else ()
                size = len(company) if group and not place else 1
                spec = self._ordered(ledger, task, before)
                since = ready_at(ledger, task) or 0.0
                self._steps.append(
                    OrderGiven(task.id, task.attempt, spec, size, waits_since=since)
                )
                self._told[task.id] = task.attempt

    def acknowledge(self, seen: int) -> None:
        """The unit's leader has taken in so many steps."""
        known = min(max(seen - self._dropped, 0), len(self._steps))
        del self._steps[:known]
        self._dropped += known
        self._sent = max(self._sent, self._dropped)

    def next_steps(self, now: float) -> tuple[int, tuple[OrderGiven, ...]]:
        """The number of the first step to send now, and the steps."""
        if self._sent > self._dropped and now - self._sent_at > RESEND_S:
            self._sent = self._dropped
        first = self._sent - self._dropped
        steps = tuple(self._steps[first : first + MOST_ORDERS])
        number = self._sent + 1
        if steps:
            self._sent += len(steps)
            self._sent_at = now
        return number, steps

    def _ordered(self, ledger: Ledger, task: Task, before: tuple[TaskId, ...]) -> TaskSpec:
        spec = spec_for_attempt(ledger, task)
        if task.hand_over and self._config:  # a squad knows neither the vehicle nor the partner
            steps = (step_for_body(self._config, ledger, task, *x) for x in enumerate(spec.steps))
            spec = msgspec.structs.replace(spec, steps=tuple(steps))
        return as_ordered(msgspec.structs.replace(task, spec=spec), before)


def urgency(task: Task) -> int:
    """A task's priority in a squad. Unloading a vehicle comes before all that is not urgent."""
    unloads = task.hand_over and task.id == task.hand_over.parts[-1]
    return max(task.spec.priority, HIGH_PRIORITY - 1 if unloads else 0)


def as_ordered(task: Task, before: tuple[TaskId, ...]) -> TaskSpec:
    """A task as a unit gets it: what was done elsewhere is not its business any more."""
    return msgspec.structs.replace(
        task.spec,
        retries=max(0, task.spec.retries - task.failures),
        priority=urgency(task),
        predecessors=(),
        starts_with=before,
    )
