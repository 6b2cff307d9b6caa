# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Histograms of tasks' waiting, duration and energy. Each is observed once, whoever leads."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass

from prometheus_client import CollectorRegistry, Histogram

from muster.core.coordinator.base.views import RobotView
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId, TaskState

SECONDS = (1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600)
JOULES = (1e2, 3e2, 1e3, 3e3, 1e4, 3e4, 1e5, 3e5, 1e6)
MOST_KINDS = 50
"""Further kinds share the label `other`."""


@dataclass
class _Attempt:
    """What one robot is doing."""

    task_id: TaskId
    number: int
    battery: float
    """At its start; nan if that was not seen."""


class TaskHistograms:
    """They outlive a connection to a team."""

    def __init__(self, registry: CollectorRegistry) -> None:
        def histogram(name: str, text: str, buckets: tuple[float, ...]) -> Histogram:
            return Histogram(f'muster_{name}', text, ['kind'], buckets=buckets, registry=registry)

        self._wait = histogram(
            'task_wait_seconds', 'From when a task could start until it first did.', SECONDS
        )
        self._duration = histogram(
            'task_duration_seconds', 'From the start of a task until it was done.', SECONDS
        )
        self._energy = histogram(
            'task_energy_joules', 'Battery energy that one robot used on one attempt.', JOULES
        )
        self._kinds: set[str] = set()
        self.begin()

    def begin(self) -> None:
        """With a new connection. What happened before it is not observed."""
        self._since = math.inf
        self._listed: tuple[Task, ...] = ()
        self._tasks: dict[TaskId, Task] = {}
        self._started: set[TaskId] = set()
        self._attempts: dict[RobotId, _Attempt] = {}

    def take_tasks(self, tasks: tuple[Task, ...], now: float) -> None:
        """The ledger's tasks at team time `now`; none while they are not followed."""
        self._since = min(self._since, now)
        if not tasks or tasks is self._listed:
            return
        known, self._tasks, self._listed = self._tasks, {one.id: one for one in tasks}, tasks
        self._started &= self._tasks.keys()
        for task in tasks:
            if task.started_at and task.id not in self._started:
                self._started.add(task.id)
                if task.started_at >= self._since:
                    waited_s = max(task.started_at - ready_at(task), 0.0)
                    self._wait.labels(self._kind(task)).observe(waited_s)
            before = known.get(task.id)
            if before is not None and before.state.is_final:
                self._tasks[task.id] = before  # A new leader's first list may lag.
            elif task.state is TaskState.DONE and task.ended_at >= self._since:
                took_s = task.ended_at - (task.work_began_at or task.ended_at)
                self._duration.labels(self._kind(task)).observe(max(took_s, 0.0))

    def take_robots(
        self, robots: Mapping[RobotId, RobotView], capacities: Mapping[RobotId, float]
    ) -> None:
        """The robots that are heard now, and their batteries' capacities [J]."""
        known, self._attempts = self._attempts, {}
        for name, view in robots.items():
            last = known.get(name)
            if last is not None and (last.task_id, last.number) == (view.task_id, view.attempt):
                self._attempts[name] = last
                continue
            self._attempts[name] = _Attempt(
                view.task_id, view.attempt, view.battery if last else math.nan
            )
            if last is not None and last.task_id in self._tasks:
                joules = (last.battery - view.battery) * capacities.get(name, math.nan)
                if math.isfinite(joules):
                    kind = self._kind(self._tasks[last.task_id])
                    self._energy.labels(kind).observe(max(joules, 0.0))

    def _kind(self, task: Task) -> str:
        if len(self._kinds) < MOST_KINDS:
            self._kinds.add(task.spec.kind)
        return task.spec.kind if task.spec.kind in self._kinds else 'other'


def ready_at(task: Task) -> float:
    """[s] team time from which a task counts as waiting."""
    return max(task.submitted_at, task.spec.earliest_start_s)
