# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of a run that a judge may look at, and the base of those that watch bodies."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.ledger import Ledger
from muster.core.loads import LIES_AT_M
from muster.core.types import GroupId, Pose2D, RobotId, Stop, TaskId, separation
from muster.execution.skills import SkillStep
from muster.extensions.vehicles.simulation.fleet import Fleet
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.links import TrueLinks
from muster.simulation.referees.referee import Referee
from muster.simulation.referees.traffic import TrafficReferee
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
    referee: Referee
    traffic: TrafficReferee
    top: GroupId
    """The group that has the ledger of the whole team."""
    is_given: bool
    has_clients: bool
    has_zones: bool
    schedule_s: float | None
    fleet: Fleet | None

    @property
    def releases(self) -> Judge | None:
        """The operator who starts roll-outs in a drawn run, and judges them."""

    @property
    def node_time(self) -> float:
        """[s] the team's time."""

    @property
    def ledger(self) -> Ledger:
        """The newest of the whole team, for what was ordered and decided."""

    def proper_spot(self, robot: RobotId, task_id: TaskId, index: int) -> Pose2D:
        """Return where a robot's step without a stop belongs."""


class Checker(Judge):
    """A judge that reads the true state of the bodies, and reports what it finds."""

    def __init__(self, run: Run, report: Report) -> None:
        self._run, self._report = run, report
        self._bodies = bodies_of(run)

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        """A skill has run for one period, and has returned this step."""

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        """A body has ended a task, a step of a mission, or an errand."""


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


def place_at(run: Run, at: Pose2D | None) -> str:
    """Return the nearest place if a load at this pose lies there, or else nothing."""
    if at is None:
        return ''
    places = run.terrain.parcels.places.items()
    metres, name = min((separation(at, pose), name) for name, pose in places)
    return name if metres <= LIES_AT_M else ''


def is_on_the_spot(step: SkillStep) -> bool:
    """Return whether a skill works where its body stands, instead of walking or waiting."""
    return not (step.path or step.wait or step.command.vx or step.command.vy)
