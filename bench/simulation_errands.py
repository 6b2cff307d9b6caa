# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots of both models that walk to random goals on one floor, around each other, for as long as
it takes: how far they get, how often they fall, how well they arrive."""

from __future__ import annotations

import math
import random
from collections.abc import Sequence
from dataclasses import dataclass, field

from muster.core.types import Pose2D
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.floor import Floor as Solid
from muster.runtime.files.world_file import World as Floor
from muster.skills.arrival import Arrival
from muster.skills.navigation import Getting, Navigator
from muster.skills.routing import Router
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

OPEN = Floor(
    name='floor', bounds=(-7.0, -7.0, 7.0, 7.0), places={'middle': {'x': 0, 'y': 0}}, access_m=20.0
)
"""Routes are straight lines: all of it is within `access_m` of its place."""
ROOM_M = 0.6
"""[m] that a goal is from anything solid."""
WAY_M = (3.5, 5.8)
"""[m] as the crow flies."""
APART_M = 2.0
"""[m] between two goals: nobody is sent to where another stands."""
EVERY = 2
"""Ticks between two decisions."""
GOOD_M, GOOD_RAD = 0.15, math.radians(10.0)
PATIENCE_S = 120.0


@dataclass
class Trip:
    """One that reached its goal."""

    robot: int
    start: Pose2D
    goal: Pose2D
    seconds: float


@dataclass
class Errands:
    """What came of them."""

    metres: float = 0.0
    falls: int = 0
    goals: int = 0
    reached: int = 0
    misses_m: list[float] = field(default_factory=list)
    """[m] from each goal, once the robot stands."""
    seconds: float = 0.0
    """Simulated."""
    trips: list[Trip] = field(default_factory=list)


@dataclass
class _Errand:
    goal: Pose2D
    navigator: Navigator
    arrival: Arrival
    since_s: float
    start: Pose2D
    is_near: bool = False


def run_errands(goals: int, floor: Floor = OPEN, robots: int = 8, seed: int = 0) -> Errands:
    """Have a mixed team walk to so many goals."""
    random_goals = _Goals(floor, random.Random(seed))
    router = Router(floor)
    models = ('unitree_g1', 'booster_t1')
    spots: list[Pose2D] = []
    while len(spots) < robots:
        spots.append(random_goals.anywhere(spots))
    starts = tuple(
        RobotStart(f'r{i}', (spot.x, spot.y, spot.yaw), model=models[i % 2])
        for i, spot in enumerate(spots)
    )
    world = World(Setup(floor, starts, seed=seed, hoist_after_s=2.0))
    result = Errands()
    errands: list[_Errand | None] = [None] * robots
    targets = [Pose2D(*robot.start) for robot in starts]
    before = [world.pose(robot) for robot in range(robots)]
    while result.goals < goals:
        poses = [world.pose(robot) for robot in range(robots)]
        result.metres += sum(
            math.hypot(a.x - b.x, a.y - b.y) for a, b in zip(before, poses, strict=True)
        )
        before = poses
        is_down = world.is_down
        for robot, pose in enumerate(poses):
            errand = errands[robot]
            if is_down[robot]:
                result.goals += errand is not None
                errands[robot] = None
                continue
            if errand is None:
                others = [one for at, one in enumerate(targets) if at != robot]
                targets[robot] = random_goals.near(pose, others)
                goal = targets[robot]
                errands[robot] = errand = _Errand(
                    goal, Navigator(router, goal), Arrival(goal), world.time_s, pose
                )
            neighbours = tuple(other for at, other in enumerate(poses) if at != robot)
            command = _decide(errand, _body(world, robot, pose, neighbours))
            if command is None or world.time_s - errand.since_s > PATIENCE_S:
                miss_m = math.hypot(errand.goal.x - pose.x, errand.goal.y - pose.y)
                turn = abs(math.remainder(errand.goal.yaw - pose.yaw, math.tau))
                result.misses_m.append(miss_m)
                result.goals += 1
                if command is None:
                    seconds = world.time_s - errand.since_s
                    result.trips.append(Trip(robot, errand.start, errand.goal, seconds))
                result.reached += miss_m <= GOOD_M and turn <= GOOD_RAD
                errands[robot] = None
            else:
                world.command(robot, command.vx, command.vy, command.wz)
        world.step(EVERY)
        result.falls += sum(event.kind == 'fell' for event in world.events())
    result.seconds = world.time_s
    world.close()
    return result


def _decide(errand: _Errand, body: BodyView) -> Twist2D | None:
    if not errand.is_near:
        leg = errand.navigator.step(body)
        errand.is_near = leg.getting is Getting.THERE
        if not errand.is_near:
            return leg.command
    return errand.arrival.step(body)


def _body(world: World, robot: int, pose: Pose2D, others: tuple[Pose2D, ...]) -> BodyView:
    vx, vy, _ = world.robots.velocity[robot].tolist()
    return BodyView(
        now_s=world.time_s,
        pose=pose,
        battery=1.0,
        is_fallen=False,
        velocity=Twist2D(vx, vy, float(world.robots.rotation_rate[robot, 2])),
        neighbours=others,
    )


class _Goals:
    """Random ones on one floor."""

    def __init__(self, floor: Floor, dice: random.Random) -> None:
        self._bounds = floor.bounds
        self._solid = Solid(floor)
        self._dice = dice

    def near(self, here: Pose2D, taken: Sequence[Pose2D]) -> Pose2D:
        """One at some distance."""
        while True:
            goal = self.anywhere(taken)
            if WAY_M[0] <= math.hypot(goal.x - here.x, goal.y - here.y) <= WAY_M[1]:
                return goal

    def anywhere(self, taken: Sequence[Pose2D]) -> Pose2D:
        x_min, y_min, x_max, y_max = self._bounds
        while True:
            x, y = self._dice.uniform(x_min, x_max), self._dice.uniform(y_min, y_max)
            goal = Pose2D(x, y, self._dice.uniform(-3.1, 3.1))
            if self._solid.room_at(goal) >= ROOM_M and all(
                math.hypot(x - one.x, y - one.y) >= APART_M for one in taken
            ):
                return goal
