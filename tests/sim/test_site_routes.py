# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking skills follow the routes that bids reckon with."""

import dataclasses

from muster.core.site.obstacles import REMEMBERED_S, ObstacleMemory
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Pose2D
from muster.execution.piloted import Getting, Leg, PilotedGoTo
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.execution.speed_limit import within_speed_limit
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo

from .stage import Stage
from .tasks import task

RING = {
    'name': 'ring',
    'bounds': (-0.7, -0.7, 6.7, 12.7),
    'boxes': [{'name': 'rack', 'center': (3, 6), 'size': (4.6, 10.6, 1.6)}],
    'places': {
        'w': {'x': 0, 'y': 0},
        'e': {'x': 6, 'y': 0},
        'nw': {'x': 0, 'y': 12},
        'ne': {'x': 6, 'y': 12},
    },
    'lanes': [('w', 'e'), ('e', 'ne'), ('ne', 'nw'), ('nw', 'w')],
}
"""Corridors with room for one; the detour is 24 m longer than the lane from w to e."""
CLOSED = RouteConditions(closed=frozenset({('e', 'w')}))


class Watched:
    """A skill that is told of conditions, and whose poses and obstacles are kept."""

    def __init__(self, skill, conditions=RouteConditions()):
        self.skill, self.conditions, self.poses, self.obstacles = skill, conditions, [], []

    def step(self, body):
        step = self.skill.step(dataclasses.replace(body, conditions=self.conditions))
        self.poses.append(body.pose)
        self.obstacles += [(body.now_s, step.obstacle)] if step.obstacle else []
        return step

    def was_on_the_short_lane(self):
        return any(1 < at.x < 5 and at.y < 1 for at in self.poses)


def walk(world, conditions=RouteConditions(), others=None):
    stage = Stage(world, {'r1': (0.0, 0.0, 0.0), **(others or {})}, tier='kinematic')
    skill = Watched(GoTo(task('go_to', 'e'), world), conditions)
    stage.perform('r1', skill)
    return stage, skill


def arrives(stage):
    return stage.run(120.0) and stage.ends['r1'].outcome is Outcome.SUCCEEDED


def test_a_closed_lane_is_not_walked():
    stage, skill = walk(World(**RING), CLOSED)
    assert arrives(stage)
    assert not skill.was_on_the_short_lane()


def test_a_one_way_lane_is_not_walked_backwards():
    stage, skill = walk(World(**RING, one_way=[('e', 'w')]))
    assert arrives(stage)
    assert not skill.was_on_the_short_lane()


def test_a_robot_turns_back_when_its_lane_is_closed_under_it():
    stage, skill = walk(World(**RING))
    assert stage.run(20.0, until=lambda: skill.poses[-1].x > 1.5)
    skill.conditions = CLOSED
    assert arrives(stage)
    assert max(at.x for at in skill.poses if at.y < 1 and at.x < 5) < 2.5


def test_a_robot_that_cannot_pass_reports_the_spot_and_takes_the_long_detour():
    stage, skill = walk(World(**RING), others={'dead': (3.0, 0.0, 0.0)})
    assert arrives(stage)
    ((met_s, at),) = skill.obstacles
    assert met_s < 15.0
    assert (2.0 < at.x < 3.5, at.y) == (True, 0.0)
    assert max(pose.y for pose in skill.poses) > 11.0


def test_obstacles_are_forgotten_when_old_or_walked_through():
    memory, far, at = ObstacleMemory(), Pose2D(9, 9), Pose2D(3, 0)
    memory.update(far, at, 0.0)
    memory.update(far, Pose2D(3.2, 0), 10.0)
    memory.update(far, None, REMEMBERED_S + 5.0)
    assert memory.points == (at,)
    memory.update(far, None, REMEMBERED_S + 11.0)
    assert memory.points == ()
    memory.update(far, at, 500.0)
    memory.update(at, None, 501.0)
    assert memory.points == ()


def test_no_skill_exceeds_the_speed_limit_of_its_lane():
    limit = {'speed': 0.2, 'lanes': [('w', 'e')], 'directed': True}
    roadmap = World(**RING, speed_limits=[limit]).roadmap()
    step = SkillStep(Twist2D(0.8, 0.0, 0.3))
    assert within_speed_limit(step, Pose2D(3, 0, 0.0), roadmap).command == Twist2D(0.2, 0.0, 0.3)
    assert within_speed_limit(step, Pose2D(3, 0, 3.1), roadmap) == step
    assert within_speed_limit(step, Pose2D(0, 6, 1.6), roadmap) == step


def test_a_pilot_is_led_around_a_closed_lane_waypoint_by_waypoint():
    goals = []

    class Teleporter:
        def set_out(self, goal):
            goals.append(goal)
            self.goal = goal
            return self

        def step(self):
            return Leg(Getting.THERE)

    skill = PilotedGoTo(Teleporter(), task('go_to', 'e'), World(**RING))
    for _ in range(10):
        here = goals[-1] if goals else Pose2D(0, 0)
        step = skill.step(BodyView(0.0, here, Twist2D(), 1.0, False, conditions=CLOSED))
        if step.outcome is not None:
            break
    assert step.outcome is Outcome.SUCCEEDED
    assert goals == [Pose2D(0, 12), Pose2D(6, 12), Pose2D(6, 0)]
