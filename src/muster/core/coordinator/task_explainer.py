# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gathers from a robot's parts why a task of its squad waits."""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.running import Errand
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.leader.leadership import Leadership
from muster.core.coordinator.planning.blocked_routes import route_waits
from muster.core.coordinator.planning.file_check import FileCheck
from muster.core.coordinator.planning.site_rules import barring_areas
from muster.core.coordinator.planning.unknown import missing_capability
from muster.core.coordinator.status.explanation import Explanation, explain
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import DOCK
from muster.core.membership.watch import Watch
from muster.core.types import (
    Instant,
    RobotId,
    TaskId,
    TaskState,
)
from muster.core.waits import Wait, WaitKind


@dataclass(frozen=True)
class TaskExplainer:
    """Of one coordinator."""

    _config: CoordinatorConfig
    _ledger: Ledger
    _performer: Performer
    _file_check: FileCheck

    def explain(
        self, task_id: TaskId, term: Leadership | None, now: Instant
    ) -> Explanation | None:
        """Return None if there is no such task. A robot that leads knows more, from its `term`."""
        config, ledger = self._config, self._ledger
        unplaced = term.unplaced(task_id) if term is not None else None
        if (task := ledger.tasks.get(task_id)) is None:
            return explain(ledger, task_id, now.node, unplaced, '', '', ())
        missing = self._file_check.unknown.of(task) or missing_capability(
            task.spec, config, ledger
        )
        barred = barring_areas(task, config, now.node)
        waits = [*route_waits(task, config, ledger, config.obstructions)]
        if turn := self._performer.departure.wait_of(task):
            waits.append(turn)
        if task.state is TaskState.AWARDED:
            if errand := self._errand_of(task.robot, term.watch if term is not None else None):
                waits.append(Wait(WaitKind.QUEUE, task.robot, errand))
            if task.robot == config.me and (standby := self._performer.standby(now)):
                waits.append(standby)

        def is_overdue(robot: RobotId) -> bool:
            return term is not None and term.watch.is_overdue(robot, now.steady)

        return explain(ledger, task_id, now.node, unplaced, missing, barred, waits, is_overdue)

    def _errand_of(self, robot: RobotId, watch: Watch | None) -> str:
        """What a robot is doing that is neither a task nor a charge, if this robot can know."""
        running = self._performer.state.running
        if robot == self._config.me and running is not None and running.errand is Errand.MAKE_ROOM:
            return running.task_id  # Its outlook leaves out a walk that it may cut short.
        seen = watch.sighting(robot) if watch is not None else None
        if seen is None or self._ledger.reservation_of(robot, DOCK) is not None:
            return ''
        return '' if seen.outlook.task_id in self._ledger.tasks else seen.outlook.task_id
