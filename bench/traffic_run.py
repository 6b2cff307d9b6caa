# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lifelong pick-and-drop by real coordinators, the real executor and the real walking skill, in
virtual time, with the invariant checkers on.

Contacts and standstills are counted; any other broken invariant ends the run. Kinematic bodies
pass through each other. Two tasks per robot are open.
"""

from __future__ import annotations

import math
import random
import tempfile
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml
from team_gap import SEARCH_STEPS

from muster.core import warm_up
from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Outcome, Pose2D, Stop, Submit, TaskSpec, separation
from muster.execution.skills import SkillStep, Twist2D
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of
from muster.simulation.agenda import Agenda
from muster.simulation.given_team import GivenTeam
from muster.simulation.referees.crowd import STILL_M
from muster.simulation.simulated_run import SimulatedRun
from muster.skills.go_to import GoTo

START_S = 6.0
FULL_SPEED, SWAY_M_S, TURNING_RAD_S = 0.5, 0.1, 0.4


@dataclass
class Result:
    """Of one run."""

    done: int = 0
    tasks_per_hour: float = 0.0
    longest_standstill_s: float = 0.0
    """That a robot with work stayed within `STILL_M` of one point."""
    contacts: int = 0
    falls: int = 0
    envelopes_per_robot_s: float = 0.0
    busiest_envelopes_s: float = 0.0
    """Sent by the robot that sends most."""
    least_gap_m: float = 0.0
    metres: float = 0.0
    """Walked by all robots."""
    seconds_in_zones: int = 0
    """Of all robots."""
    shares: Counter[str] = field(default_factory=Counter)
    """Robot seconds by what was done in them."""
    failures: Counter[str] = field(default_factory=Counter)


class WalkingLegs:
    """The legs of one humanoid that walks in PyBullet."""

    def __init__(self, physics: Any, number: int) -> None:
        self._physics, self._number = physics, number
        self.velocity = Twist2D()

    def command(self, wanted: Twist2D) -> None:
        self._physics.command(self._number, wanted.vx, wanted.vy, wanted.wz)

    def advance(self, pose: Pose2D, seconds: float) -> Pose2D:
        robots, number = self._physics.robots, self._number
        turning = float(robots.rotation_rate[number, 2])
        self.velocity = Twist2D(*robots.velocity[number, :2].tolist(), turning)
        at = self._physics.pose(number)
        return Pose2D(at.x, at.y, at.yaw, pose.level)


class TrafficRun:
    """One team on one floor. A task leads through a random pick place to a random station.

    Parameters
    ----------
    sections : further sections of the team file.
    are_ghosts : the robots hold no floor, and so walk through each other.
    """

    def __init__(
        self,
        floor: dict[str, Any],
        starts: Sequence[Sequence[float]],
        stops: tuple[Sequence[str], Sequence[str]],
        seed: int,
        tier: str = 'kinematic',
        search_steps: int = SEARCH_STEPS,
        warm_up_s: float = 0.0,
        has_neighbours: bool = False,
        sections: Mapping[str, Any] | None = None,
        are_ghosts: bool = False,
    ) -> None:
        self._counts_from = START_S + warm_up_s
        warm_up.warm()
        team, self.world = _read(floor, starts, sections or {})
        configs = {one.name: coordinator_config(team, self.world, one.name) for one in team.robots}
        if are_ghosts:
            configs = {name: replace(one, floor=None) for name, one in configs.items()}
        poses = {name: team.start_pose(name) for name in configs}
        self._physics = physics_of(team, self.world) if tier == 'dynamic' else None
        legs = {name: WalkingLegs(self._physics, n) for n, name in enumerate(configs)}
        given = GivenTeam(
            configs,
            upper_groups(team),
            poses,
            world=self.world,
            skills={'go_to': GoTo},
            has_neighbours=has_neighbours,
            legs=legs if self._physics else {},
        )
        self.run = run = SimulatedRun(given, seed, 1e9)
        run.on_ended, run.traffic.crowd.only_counts = self._ended, True
        self.bodies = [robot.body for robot in run.robots.values()]
        for robot in run.robots.values():
            robot.search_steps = search_steps
        run.begin()
        self._stops, self._rng = stops, random.Random(seed)
        self._asked = 0
        self._anchors = [(pose, START_S) for pose in poses.values()]
        self.result = Result()
        for _ in range(2 * len(configs)):
            run.agenda.at(START_S, self._submit)
        run.agenda.at(START_S, self._count_waiting)
        if self._physics:
            step_with(run.agenda, self._physics)

    def play(self, seconds: float) -> Result:
        """Go on until the team has worked for so long after its warm-up."""
        self.run.agenda.run(self._counts_from + seconds)
        robots, result = self.run.robots.values(), self.result
        result.tasks_per_hour = result.done * 3600 / seconds
        result.envelopes_per_robot_s = (
            sum(one.sent for one in robots) / len(robots) / self.run.agenda.now
        )
        result.busiest_envelopes_s = max(one.sent for one in robots) / self.run.agenda.now
        result.least_gap_m = self.run.traffic.crowd.least_gap_m
        result.contacts = self.run.traffic.crowd.contacts
        if self._physics:
            result.falls = int((self._physics.robots.position[:, 2] < 0.4).sum())
        return result

    def kill_one_in_aisle(self) -> bool:
        """Kill a robot that is well inside an aisle, if there is one."""
        spots = spots_of(self.world)
        for robot in self.run.robots.values():
            at = robot.body.pose
            if all(spots.is_in_aisle(Pose2D(at.x + dx, at.y)) for dx in (-2, 0, 2)):
                robot.crash()
                # Nobody can reach a place that it stands on.
                picks = self._stops[0]
                free = (one for one in picks if separation(self.world.pose_of(one), at) > 1.0)
                self._stops = (list(free), self._stops[1])
                return True
        return False

    def _submit(self) -> None:
        self._asked += 1
        stops = tuple(Stop(place=self._rng.choice(names)) for names in self._stops)
        self.run.operators.ask(Submit(f'q{self._asked}', TaskSpec(kind='go_to', stops=stops)))

    def _ended(self, start: StartTask, last: SkillStep) -> None:
        if not start.task_id.startswith('task'):
            return
        if last.outcome is Outcome.SUCCEEDED:
            self.result.done += self.run.agenda.now > self._counts_from
            self._submit()
        else:
            self.result.failures[last.outcome.name] += 1

    def _count_waiting(self) -> None:
        result, now = self.result, self.run.agenda.now
        self.run.agenda.after(1.0, self._count_waiting)
        for n, body in enumerate(self.bodies):
            velocity, executor, has_work = body.legs.velocity, body.executor, body.doing[0]
            speed = math.hypot(velocity.vx, velocity.vy)
            result.metres += speed * (now > self._counts_from)
            is_turning = abs(velocity.wz) > TURNING_RAD_S
            doing = 'walking' if speed >= FULL_SPEED else 'turning' if is_turning else 'slow'
            stands = speed <= (SWAY_M_S if self._physics else 0.0)
            if executor is not None and executor.guard is not None:
                doing = 'waiting' if executor.guard.is_waiting and stands else doing
                result.seconds_in_zones += executor.whereabouts.is_inside
            result.shares[doing if has_work else 'idle'] += 1
            if not has_work or separation(body.pose, self._anchors[n][0]) > STILL_M:
                self._anchors[n] = (body.pose, now)
            stood_s = now - self._anchors[n][1]
            result.longest_standstill_s = max(result.longest_standstill_s, stood_s)


def _read(
    floor: dict[str, Any], starts: Sequence[Sequence[float]], sections: Mapping[str, Any]
) -> tuple[Team, World]:
    robots = [{'name': f'r{n:02}', 'start': list(at)} for n, at in enumerate(starts)]
    skills = {'go_to': {'stops': [1, 8]}}
    contents = {'team': 'crowd', 'world': 'floor.yaml', 'robots': robots, 'skills': skills}
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / 'floor.yaml').write_text(yaml.safe_dump(floor))
        (Path(folder) / 'team.yaml').write_text(yaml.safe_dump({**contents, **sections}))
        return read_team(Path(folder) / 'team.yaml')


def physics_of(team: Team, world: World, seed: int = 0) -> Any:
    """A PyBullet world in which the team's robots walk on their own feet."""
    from muster_sim.simulation_setup import RobotStart, Setup
    from muster_sim.world import World as Physics

    placed = tuple(RobotStart(one.name, one.start, tier='dynamic') for one in team.robots)
    return Physics(Setup(world, placed, seed))


def step_with(agenda: Agenda, physics: Any) -> None:
    """Keep the physics at the virtual time, whatever the computer's speed."""

    def step() -> None:
        agenda.after(1 / physics.ticks_per_second, step)
        physics.step(1)

    agenda.at(0.0, step)
