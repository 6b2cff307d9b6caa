# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lifelong pick-and-drop by real coordinators and the real walking skill, in virtual time.

Bodies are the simulator's kinematic ones, commanded at 10 Hz through the gate as on a robot. They
pass through each other, so contacts are counted and not felt. Two tasks per robot are open.
"""

from __future__ import annotations

import math
import random
import tempfile
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np
import yaml
from team_gap import use_real_search_budget

from muster.core.coordinator.base.effects import ClearZone, Reroute, StartTask, StopTask
from muster.core.coordinator.base.events import BodySensed, Event, SkillEnded, SkillProgressed
from muster.core.site.obstacles import ObstacleMemory
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Pose2D, RobotReport, Stop, Submit, TaskSpec
from muster.execution.gate import Gate
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of
from muster.simulation.given_team import GivenTeam, GivenTeamRun
from muster.skills.go_to import GoTo
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as Physics

START_S, RATE_HZ = 6.0, 10
SENSED_M, CONTACT_M, STILL_M = 5.0, 0.5, 1.5
FULL_SPEED, TURNING_RAD_S = 0.5, 0.4


@dataclass
class Result:
    """Of one run."""

    done: int = 0
    tasks_per_hour: float = 0.0
    longest_standstill_s: float = 0.0
    """That a robot with work stayed within `STILL_M` of one point."""
    contacts: int = 0
    closest_m: float = math.inf
    falls: int = 0
    envelopes_per_robot_s: float = 0.0
    metres: float = 0.0
    """Walked by all robots."""
    seconds_in_zones: int = 0
    """Of all robots."""
    shares: Counter[str] = field(default_factory=Counter)
    """Robot seconds by what was done in them."""
    failures: Counter[str] = field(default_factory=Counter)


class Walker:
    """Stands in for the simulation's body, and does what a robot's skills node does."""

    has_fallen, feet = False, None

    def __init__(self, pose: Pose2D, world: World, ended: Callable[[str, Outcome, str], None]):
        self.pose, self.is_dead = pose, False
        self.gate = Gate(world.one_at_a_time(), *traffic_of(world))
        self.work: StartTask | None = None
        self._world, self._ended = world, ended
        self._word, self._conditions = ClearZone('', 0), RouteConditions()
        self._obstacles = ObstacleMemory()
        self._stop_reason = ''
        self._tell: Callable[[Event], None] = lambda event: None

    def process_started(self, tell: Callable[[Event], None]) -> None:
        self._tell = tell
        self.sense()

    def process_died(self) -> None:
        self.work, self.is_dead = None, True

    def sense(self) -> None:
        points = self._obstacles.points
        report = RobotReport(pose=self.pose, battery=1.0, is_fit=True, obstacles=points)
        self._tell(BodySensed(report, self.gate.whereabouts))

    def start(self, effect: StartTask) -> None:
        self.work, self._stop_reason = effect, ''
        self._skill = GoTo(effect.spec, self._world)

    def stop(self, effect: StopTask) -> None:
        self._stop_reason = effect.reason

    def clear(self, word: ClearZone) -> None:
        self._word = word

    def reroute(self, effect: Reroute) -> None:
        self._conditions = effect.conditions

    def command(self, tick: int, velocity: Twist2D, others: tuple[Pose2D, ...]) -> Twist2D:
        work, gate, now = self.work, self.gate, tick / RATE_HZ
        if work is None:
            gate.stand(self.pose, self._word)
            return Twist2D()
        view = BodyView(
            *(now, self.pose, velocity, 1.0, False, others),
            wait_at=gate.wait_at,
            conditions=gate.conditions(self._conditions, self.pose),
        )
        step = gate.let(self._skill.step(view), self.pose, self._word, view)
        if step.obstacle or self._obstacles.points:
            self._obstacles.update(self.pose, step.obstacle, now)
        outcome = Outcome.STOPPED if self._stop_reason else step.outcome
        if outcome is None:
            if tick % RATE_HZ == 0:
                self._tell(SkillProgressed(work.task_id, work.attempt, step.progress, ''))
            return step.command
        self.work, detail = None, self._stop_reason or step.detail
        self._ended(work.task_id, outcome, detail)
        self._tell(SkillEnded(work.task_id, work.attempt, outcome, detail))
        return Twist2D()


class TrafficRun:
    """One team on one floor. A task leads through a random pick place to a random station."""

    def __init__(
        self,
        floor: dict[str, Any],
        starts: Sequence[Sequence[float]],
        stops: tuple[Sequence[str], Sequence[str]],
        seed: int,
        tier: str = 'kinematic',
    ) -> None:
        robots = [{'name': f'r{n:02}', 'start': list(at)} for n, at in enumerate(starts)]
        skills = {'go_to': {'stops': [1, 8]}}
        contents = {'team': 'crowd', 'world': 'floor.yaml', 'robots': robots, 'skills': skills}
        with tempfile.TemporaryDirectory() as folder:
            (Path(folder) / 'floor.yaml').write_text(yaml.safe_dump(floor))
            (Path(folder) / 'team.yaml').write_text(yaml.safe_dump(contents))
            team, self.world = read_team(Path(folder) / 'team.yaml')
        configs = {one.name: coordinator_config(team, self.world, one.name) for one in team.robots}
        poses = {name: team.start_pose(name) for name in configs}
        self.run = run = GivenTeamRun(GivenTeam(configs, upper_groups(team), poses), seed, 1e9)
        # The referees judge the simulation's own bodies, and would double the time.
        run.referee.observe = run.referee.sends = run.referee.writes = lambda *_: None
        run.traffic.committed = lambda *_: None
        self.bodies = [Walker(pose, self.world, self._ended) for pose in poses.values()]
        for robot, body in zip(run.robots.values(), self.bodies, strict=True):
            robot.body = body
            run.agenda.at(0.0, robot.boot)
        placed = tuple(RobotStart(one.name, one.start, tier=tier) for one in team.robots)
        self._physics = Physics(Setup(self.world, placed))
        self._stops, self._rng = stops, random.Random(seed)
        use_real_search_budget(team.allocation.trade_budget_s)
        self._asked = self._done = self._tick = 0
        self._anchors = [(pose, START_S) for pose in poses.values()]
        self._touching: set[tuple[int, int]] = set()
        self.result = Result()
        for _ in range(2 * len(robots)):
            run.agenda.at(START_S, self._submit)

    def play(self, seconds: float) -> Result:
        """Go on until the team has worked for so long."""
        while self._tick < (START_S + seconds) * RATE_HZ:
            self._step()
        robots, result = self.run.robots.values(), self.result
        result.done = self._done
        result.tasks_per_hour = self._done * 3600 / seconds
        result.envelopes_per_robot_s = sum(one.sent for one in robots) / len(robots) / seconds
        result.falls = int(np.count_nonzero(self._physics.robots.position[:, 2] < 0.4))
        return result

    def kill_one_in_aisle(self) -> bool:
        """Kill a robot that is well inside an aisle, if there is one."""
        aisles = traffic_of(self.world)[0]
        for robot, body in zip(self.run.robots.values(), self.bodies, strict=True):
            at = body.pose
            if all(aisles.at(Pose2D(at.x + dx, at.y)) is not None for dx in (-2, 0, 2)):
                robot.crash()
                # Nobody can reach a place that it stands on.
                picks = self._stops[0]
                free = (one for one in picks if _apart(self.world.pose_of(one), at) > 1.0)
                self._stops = (list(free), self._stops[1])
                return True
        return False

    def _submit(self) -> None:
        self._asked += 1
        stops = tuple(Stop(place=self._rng.choice(names)) for names in self._stops)
        self.run.operators.ask(Submit(f'q{self._asked}', TaskSpec(kind='go_to', stops=stops)))

    def _ended(self, task: str, outcome: Outcome, detail: str) -> None:
        if not task.startswith('task'):
            return
        if outcome is Outcome.SUCCEEDED:
            self._done += 1
            self._submit()
        else:
            self.result.failures[outcome.name] += 1

    def _step(self) -> None:
        tick, physics, count = self._tick, self._physics, len(self.bodies)
        self.run.agenda.run(tick / RATE_HZ)
        poses = [physics.pose(n) for n in range(count)]
        xy = physics.robots.position[:, :2]
        apart = np.hypot(*(xy[:, None] - xy).transpose(2, 0, 1)) + 1e9 * np.eye(count)
        speeds = np.column_stack(
            (physics.robots.velocity[:, :2], physics.robots.rotation_rate[:, 2])
        )
        for n, body in enumerate(self.bodies):
            body.pose, before = poses[n], body.gate.whereabouts
            others = tuple(poses[other] for other in np.flatnonzero(apart[n] <= SENSED_M))
            command = body.command(tick, Twist2D(*speeds[n].tolist()), others)
            physics.command(n, command.vx, command.vy, command.wz)
            if not body.is_dead and (tick % 4 == 0 or before != body.gate.whereabouts):
                body.sense()
        physics.step(5)
        self._count_contacts(apart)
        if tick % RATE_HZ == 0 and tick >= START_S * RATE_HZ:
            self._count_waiting(tick / RATE_HZ)
        self._tick += 1

    def _count_contacts(self, apart: np.ndarray) -> None:
        """One contact lasts until the two are 0.2 m farther apart."""
        self.result.closest_m = min(self.result.closest_m, float(apart.min()))
        self._touching = {pair for pair in self._touching if apart[pair] <= CONTACT_M + 0.2}
        new = {(a, b) for a, b in np.argwhere(apart < CONTACT_M).tolist() if a < b}
        self.result.contacts += len(new - self._touching)
        self._touching |= new

    def _count_waiting(self, now: float) -> None:
        result = self.result
        for n, body in enumerate(self.bodies):
            speed = math.hypot(*self._physics.robots.velocity[n, :2])
            result.metres += speed
            is_turning = abs(self._physics.robots.rotation_rate[n, 2]) > TURNING_RAD_S
            doing = 'walking' if speed >= FULL_SPEED else 'turning' if is_turning else 'slow'
            doing = 'waiting' if body.gate.wait_at else doing
            result.seconds_in_zones += body.gate.whereabouts.is_inside
            result.shares[doing if body.work else 'idle'] += 1
            if body.work is None or _apart(body.pose, self._anchors[n][0]) > STILL_M:
                self._anchors[n] = (body.pose, now)
            stood_s = now - self._anchors[n][1]
            result.longest_standstill_s = max(result.longest_standstill_s, stood_s)


def _apart(a: Pose2D, b: Pose2D) -> float:
    return math.hypot(a.x - b.x, a.y - b.y)
