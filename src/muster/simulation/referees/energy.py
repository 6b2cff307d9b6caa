# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Watches docks and batteries: a dock has one robot at a time, and no robot begins work that would
leave it without the way to a dock and its reserve. No robot runs flat without having warned.

The estimates are made anew here, from the roadmap with all lanes open: robots may be more careful
than that, but not less.
"""

from __future__ import annotations

import math
from collections.abc import Mapping

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.coordinator.base.effects import StartTask
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, RobotId, TaskSpec
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError

NEARLY_FLAT, WARNS_S = 0.03, 10.0
"""[0..1] below which a real body walks no more, and [s] within which a sudden loss is told."""
TOLERANCE = 0.05
"""[0..1] by which a battery may have sunk between the look at it and the beginning of the work:
reports take time, processes stall, and robots stand and wait for those whom they set out with."""
DOUBTS_S = 12.0
"""[s] for which a robot may doubt a loss of more than that, and wait for its next reading."""


class EnergyReferee:
    """Judges one run."""

    def __init__(
        self,
        agenda: Agenda,
        roadmap: Roadmap,
        motion: MotionProfile,
        skills: Mapping[str, SkillProfile],
        docks: tuple[str, ...],
    ) -> None:
        self.charges = 0
        self.own: dict[RobotId, MotionProfile] = {}
        """Of robots that are unlike the others."""
        self._warned: set[RobotId] = set()
        self._read: dict[RobotId, float] = {}
        """The true charge at each robot's last reading."""
        self._lost: dict[RobotId, tuple[float, float]] = {}
        """When a reading first followed a sudden loss, and the true charge before that."""
        self._low_since: dict[RobotId, float] = {}
        self._motion = motion
        self._agenda = agenda
        self._roadmap = roadmap.copy()
        self._skills = skills
        self._docks = {dock: roadmap.places[dock] for dock in docks}
        self._at_dock: dict[str, RobotId] = {}

    def motion_of(self, robot: RobotId) -> MotionProfile:
        return self.own.get(robot, self._motion)

    def joules(self, robot: RobotId, pose: Pose2D, spec: TaskSpec) -> float:
        """[J] that a body standing at a pose needs for a task, if it does not tarry."""
        stops = self._stops(spec)
        metres = sum(map(self._roadmap.distance, [pose, *stops], stops))
        work_j = self.work_s(spec) * self.working_w(robot, spec)
        return self._walk_j(robot, metres) + work_j + spec.energy_j

    def work_s(self, spec: TaskSpec) -> float:
        """[s] of work at the stops of a task."""
        return spec.duration_s or self._skills.get(spec.kind, SkillProfile()).duration_s

    def working_w(self, robot: RobotId, spec: TaskSpec) -> float:
        """[W] drawn during that work."""
        return self.motion_of(robot).idle_w + self._skills.get(spec.kind, SkillProfile()).power_w

    def seconds(self, robot: RobotId, pose: Pose2D, spec: TaskSpec) -> float:
        """[s] that a body standing at a pose takes for a task, if it does not tarry."""
        stops = self._stops(spec)
        metres = sum(map(self._roadmap.distance, [pose, *stops], stops))
        return max(0.1, metres / self.motion_of(robot).speed + self.work_s(spec))

    def gauge_read(self, robot: RobotId, level: float) -> None:
        """A reading has reached a robot whose true charge is `level`."""
        if level < (before := self._read.get(robot, level)) - TOLERANCE:
            self._lost[robot] = self._agenda.now, self._believable(robot, before)
        self._read[robot] = level

    def _believable(self, robot: RobotId, level: float) -> float:
        at, before = self._lost.get(robot, (-math.inf, level))
        return max(level, before) if self._agenda.now - at <= DOUBTS_S else level

    def work_began(self, robot: RobotId, start: StartTask, pose: Pose2D, level: float) -> None:
        """The battery lasts for it, and for the way to a dock."""
        if not self._docks or not self.motion_of(robot).charge_w:
            return
        end = (pose, *self._stops(start.spec))[-1]
        home_m = min(self._roadmap.distance(end, dock) for dock in self._docks.values())
        home_m = home_m if math.isfinite(home_m) else 0.0
        needed_j = self.joules(robot, pose, start.spec) + self._walk_j(robot, home_m)
        motion = self.motion_of(robot)
        left = self._believable(robot, level) - needed_j / motion.battery_j
        if left < motion.battery_reserve - TOLERANCE:
            self._fail(
                f'{robot} begins {start.task_id} with a charge of {level:.1%}, which would leave '
                f'{left:.1%} at a dock, though {motion.battery_reserve:.0%} are to be kept'
            )

    def warned(self, robot: RobotId) -> None:
        """A robot has raised `battery_low`."""
        self._warned.add(robot)

    def drains(self, robot: RobotId, level: float, must_know: bool) -> None:
        """Judge a true charge. A robot `must_know` while its process runs and no dock feeds it."""
        if level > max(0.5, self.motion_of(robot).charge_below):
            self._warned.discard(robot)
        if level >= NEARLY_FLAT or not must_know or robot in self._warned:
            self._low_since.pop(robot, None)
        elif self._agenda.now - self._low_since.setdefault(robot, self._agenda.now) > WARNS_S:
            self._fail(f'{robot} has a charge of {level:.1%}, and has warned nobody')

    def charge_began(self, robot: RobotId, dock: str) -> None:
        """Nobody else is there."""
        self.charges += 1
        other = self._at_dock.setdefault(dock, robot)
        if other != robot:
            self._fail(f'{robot} goes to {dock}, but {other} is there')

    def charge_ended(self, robot: RobotId, dock: str) -> None:
        if self._at_dock.get(dock) == robot:
            del self._at_dock[dock]

    def _stops(self, spec: TaskSpec) -> list[Pose2D]:
        poses = map(self._roadmap.pose_of, spec.stops)
        return [pose for pose in poses if pose is not None]

    def _walk_j(self, robot: RobotId, metres: float) -> float:
        motion = self.motion_of(robot)
        return metres / motion.speed * motion.walking_w

    def _fail(self, text: str) -> None:
        raise InvariantViolationError('energy', self._agenda.now, text)
