# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the bound on waiting, by the order in which bodies truly begin their tasks.

A task that is more than two periods of `aging_s` younger than another of its priority does not go
first. A robot may still have such tasks in its schedule when the older one comes to it, so it is
allowed one schedule of them. Only a robot's own tasks are certain to be possible for it, so only
those can break a run. Callers who know that all tasks are possible read `starved`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId, TaskState
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError


class FairnessReferee:
    """Counts how often each robot passes each old task."""

    def __init__(
        self, agenda: Agenda, config: CoordinatorConfig, ledger: Callable[[], Ledger]
    ) -> None:
        self.starved: set[TaskId] = set()
        """The tasks that a robot has passed too often, whatever its reason."""
        self._agenda, self._config, self._ledger = agenda, config, ledger
        self._passed: dict[TaskId, Counter[RobotId]] = {}
        self._passed_by_holder: Counter[tuple[TaskId, int]] = Counter()
        self._begun: set[TaskId] = set()

    def began(self, robot: RobotId, start: StartTask, is_strict: bool) -> None:
        """Judge a start. If `is_strict`, a robot that starves a task of its own ends the run."""
        ledger, auction = self._ledger(), self._config.auction
        new = ledger.tasks.get(start.task_id)
        if new is None or new.id in self._begun:
            return
        self._begun.add(new.id)
        self._passed.pop(new.id, None)
        if not _is_plain(new) or any(
            new.id in x.spec.predecessors for x in ledger.special_tasks()
        ):
            return
        for old in ledger.open_tasks():
            if old.submitted_at >= new.submitted_at - 2 * auction.aging_s:
                break
            if (
                old.id in self._begun
                or not _is_plain(old)
                or old.spec.priority < new.spec.priority
            ):
                continue
            if ledger.job_wait(old.id):
                continue
            passed = self._passed.setdefault(old.id, Counter())
            passed[robot] += 1
            if passed[robot] > auction.schedule_capacity:
                self.starved.add(old.id)
            if old.state is TaskState.AWARDED and old.robot == robot and not self._config.tools:
                self._passed_by_holder[old.id, old.attempt] += 1
                if (
                    is_strict
                    and self._passed_by_holder[old.id, old.attempt] > auction.schedule_capacity
                ):
                    text = f'{robot} keeps beginning much younger tasks before {old.id}'
                    raise InvariantViolationError('starvation', self._agenda.now, text)


def _is_plain(task: Task) -> bool:
    spec = task.spec
    is_timed = spec.deadline_s or spec.earliest_start_s or spec.predecessors
    return not (is_timed or task.group or task.is_interrupted or spec.robots_needed > 1)
