# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I20: a step runs where it belongs.

1. A step without a stop begins where the step before it ended, or at that step's last stop.
2. Work on the spot goes on where it began, unless its own skill walks away.

Both hold after a person has driven the body, and after it has stood clear of a machine.
"""

from __future__ import annotations

from muster.core.coordinator.base.config import AFTER_DRIVING, DRIVE, STANDING_CLEAR
from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Outcome, Pose2D, RobotId, TaskId, separation
from muster.execution.skills import SkillStep
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run, is_on_the_spot, poses_of

NEAR_M = 1.0
"""[m] within which a body is at a spot, apart from the error of its pose."""


class PlaceChecker(Checker):
    """Compares the true poses at which skills run."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._near_m = NEAR_M + 2 * run.pose_error_m
        self._ends: dict[TaskId, tuple[int, list[Pose2D]]] = {}
        """By task: the step with stops that was ended last, and where the next may begin."""
        self._spots: dict[RobotId, tuple[StartTask, Pose2D | None]] = {}
        """By robot: its work, and where it does that if it does not walk."""

    def proper_spot(self, body: KinematicBody, task_id: TaskId, index: int) -> Pose2D:
        """Return where a step without a stop belongs: the body's own pose if that will do."""
        ended, spots = self._ends.get(task_id, (index, []))
        if ended >= index or any(separation(body.pose, at) <= self._near_m for at in spots):
            return body.pose
        task = self._run.ledger.tasks.get(task_id)
        if task is None or any(ended + 1 < x.restart_from <= index + 1 for x in task.spec.steps):
            return body.pose  # The mission lets another robot begin here, wherever that stands.
        return spots[0]

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        spec = work.spec
        known, spot = self._spots.get(body.robot, (None, None))
        if known is not work:
            spot = None if spec.stops else self.proper_spot(body, work.task_id, spec.first_step)
        is_working = is_on_the_spot(step) and step.outcome in (None, Outcome.SUCCEEDED)
        if not is_working or spec.robots_needed > 1:  # A partner may move it by their load.
            spot = spot if step.wait and not step.path else None
        elif spot is None:
            stops = poses_of(spec.stops, body)
            is_there = any(separation(body.pose, at) <= self._near_m for at in stops)
            spot = body.pose if is_there or not spec.stops else None
        elif (metres := separation(body.pose, spot)) > self._near_m and self._is_sensed(
            body, spot
        ):
            what = f'step {spec.first_step + 1} ({spec.kind}) of {work.task_id}'
            where = f'{metres:.1f} m from its place at ({spot.x:.1f}, {spot.y:.1f})'
            self._report(work.task_id, f'{body.robot} runs {what} {where}')
        self._spots[body.robot] = work, spot

    def _is_sensed(self, body: KinematicBody, spot: Pose2D) -> bool:
        """Return whether the simulated odometry, which lags, shows the body away from a spot."""
        sensor = body.odometry
        reading = body.pose if sensor is None else sensor.read(body.pose, self._run.agenda.now)
        return separation(reading, spot) > NEAR_M

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        spec, task_id = work.spec, work.task_id
        if spec.kind == DRIVE or AFTER_DRIVING in spec.labels or STANDING_CLEAR in spec.labels:
            return
        if spec.stops:
            self._ends[task_id] = spec.first_step, [body.pose, *poses_of(spec.stops[-1:], body)]
        elif task_id in self._ends and body.watch.has_walked:
            self._ends[task_id][1].insert(0, body.pose)
