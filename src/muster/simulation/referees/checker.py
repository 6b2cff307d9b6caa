# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The facts that a run gives to each checker of `muster.simulation.referees.checks`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.ledger import Ledger
from muster.core.types import Pose2D, Request, RobotId, Stop, TaskId
from muster.execution.skills import SkillStep
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.links import TrueLinks
from muster.simulation.robot import SimulatedRobot, Surroundings

Report = Callable[[str, str], None]
"""Takes the robot, task or station that a violation concerns, and its description."""


class Run(Protocol):
    """What a checker may look at."""

    agenda: Agenda
    robots: dict[RobotId, SimulatedRobot]
    shared: Surroundings
    terrain: Terrain
    links: TrueLinks
    pose_error_m: float
    worlds: dict[str, World]

    @property
    def node_time(self) -> float:
        """[s] the team's time."""

    @property
    def ledger(self) -> Ledger:
        """The newest of the whole team, for what was ordered and decided."""

    def proper_spot(self, robot: RobotId, task_id: TaskId, index: int) -> Pose2D:
        """Return where a robot's step without a stop belongs."""


class Checker:
    """Checks one invariant. A subclass overrides the methods for the facts that it needs."""

    def __init__(self, run: Run, report: Report) -> None:
        self._run, self._report = run, report
        self._bodies = bodies_of(run)

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        """A skill has run for one period, and has returned this step."""

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        """A body has ended a task, a step of a mission, or an errand."""

    def committed(self, ledger: Ledger) -> None:
        """The ledger of the whole team has taken a decision."""

    def requested(self, request: Request) -> None:
        """A person or a program has sent a request, perhaps not for the first time."""

    def stop_sent(self, robots: Sequence[RobotId], is_stopped: bool) -> None:
        """An operator has sent an emergency stop or its release. Naming no robot means all."""


def bodies_of(run: Run) -> dict[RobotId, KinematicBody]:
    """Return the bodies that run real skills."""
    return {k: x.body for k, x in run.robots.items() if isinstance(x.body, KinematicBody)}


def poses_of(stops: Sequence[Stop], body: KinematicBody) -> list[Pose2D]:
    """Return where stops are on a body's version of the site, without the renamed ones."""
    if body.executor is None:
        return []
    world = body.executor.world
    return [
        world.pose_of(one.place)
        if one.place
        else Pose2D(one.pose.x, one.pose.y, one.pose.yaw, one.pose.level or body.pose.level)
        for one in stops
        if not one.place or one.place in world.places
    ]


def is_on_the_spot(step: SkillStep) -> bool:
    """Return whether a skill works where its body stands, instead of walking or waiting."""
    return not (step.path or step.wait or step.command.vx or step.command.vy)
