# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the director what the robots of a running team are doing."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from muster.core.coordinator.base.views import RobotView
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, RobotId, TaskState, separation
from muster.scenarios.play.director import EARLY, Scene

PERIOD_S = 1.0
"""[s] over which a robot's speed is measured."""
WALKING_M_S = 0.25
"""[m/s] from which a robot walks, and does not merely sway or turn."""


class Activity:
    """Follows the robots' statuses."""

    def __init__(self) -> None:
        self._poses: dict[RobotId, Pose2D] = {}
        self._measured_at = -PERIOD_S
        self._walking: set[RobotId] = set()

    def complete(
        self, scene: Scene, robots: Mapping[RobotId, RobotView], tasks: Collection[Task]
    ) -> Scene:
        """The scene, with who works at what and who walks."""
        if (seconds := scene.now - self._measured_at) >= PERIOD_S:
            self._walking = {
                name
                for name, view in robots.items()
                if separation(self._poses.get(name, view.pose), view.pose) > WALKING_M_S * seconds
                and view.is_fit
            }
            self._poses = {name: view.pose for name, view in robots.items()}
            self._measured_at = scene.now
        executing = {task.id: task.crew for task in tasks if task.state is TaskState.EXECUTING}
        return replace(
            scene,
            starting={
                name: view.task_id
                for name, view in robots.items()
                if name in executing.get(view.task_id, ()) and view.progress < EARLY
            },
            unbegun={task.id for task in tasks if task.state < TaskState.EXECUTING},
            executing=executing,
            walking=self._walking,
        )
