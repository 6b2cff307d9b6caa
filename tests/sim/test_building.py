# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking robots pass automatic doors and ride lifts, with what they carry."""

import dataclasses

import pytest

from muster.core.types import Outcome, Pose2D
from muster.execution.authority import Authority
from muster.execution.building_access import (
    BuildingAccess,
    Needs,
)
from muster.execution.executor import SkillExecutor
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.runtime.files.world_file import World
from muster.skills.carry_parcel import CarryParcel
from muster_sim.scene.doors import PASSABLE

from .stage import Stage
from .tasks import task

HOUSE = World(
    name='house',
    bounds=(-2, -2, 10, 2),
    levels={'ground': {'elevation': 0}, 'top': {'elevation': 4}},
    walls=[
        {'start': (2, -2), 'end': (2, -0.7), 'level': 'top'},
        {'start': (2, 2), 'end': (2, 0.7), 'level': 'top'},
    ],
    doors=[
        {'name': 'ward_door', 'posts': ((2, -0.7), (2, 0.7)), 'level': 'top', 'automatic': True}
    ],
    parcels=[{'name': 'linen', 'place': 'store'}],
    places={
        'store': {'x': 3, 'y': 0},
        'cabin_ground': {'x': 8, 'y': 0},
        'cabin_top': {'x': 8, 'y': 0, 'level': 'top'},
        'ward': {'x': 0, 'y': 0, 'level': 'top'},
    },
    lanes=[('store', 'cabin_ground'), ('cabin_top', 'ward')],
    lifts={'lift': {'places': ('cabin_ground', 'cabin_top'), 'wait_s': 4, 'travel_s': 3}},
)
WALK = Twist2D(0.5)
UP = tuple(HOUSE.pose_of(name) for name in ('cabin_ground', 'cabin_top', 'ward'))


class InBuilding:
    """A skill behind the robot's door and lift logic, with the simulator as the controller."""

    def __init__(self, stage, skill):
        self.stage, self.skill, self.activities = stage, skill, []
        self.access = BuildingAccess(HOUSE, HOUSE.one_at_a_time())

    def step(self, body):
        world, access = self.stage.world, self.access
        state, in_site = world.snapshot(), world.setup.layout.in_site
        access.status.is_door_open['ward_door'] = state.doors[0] >= PASSABLE
        access.status.lift_open_at['lift'] = state.lifts_open_at[0]
        access.arrival(in_site(body.pose).level, body.now_s)
        objects = {name: in_site(at) for name, at in body.objects.items()}
        body = dataclasses.replace(
            body, pose=in_site(body.pose), objects=objects, is_held=access.is_held
        )
        step = access.let(self.skill.step(body), body.pose, 'lift', body.now_s)
        world.use_building(access.needs.doors, access.needs.lift, access.needs.level)
        self.activities.append(step.activity)
        return step


@pytest.mark.sweep
@pytest.mark.physics
@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_a_parcel_is_carried_up_a_lift_and_through_a_door(tier):
    stage = Stage(HOUSE, {'r1': (1.5, 0.0, 0.0)}, tier=tier)
    stage.world.use_building((), 'lift', 'top')
    stage.run(6.0, until=lambda: False)
    assert stage.snapshot.lifts_open_at == ('top',)
    skill = InBuilding(stage, CarryParcel(task('carry_parcel', 'store', 'ward'), HOUSE))
    stage.perform('r1', skill)
    assert stage.run(90.0)
    assert stage.ends['r1'].outcome is Outcome.SUCCEEDED
    x, y, _ = stage.snapshot.parcel_position[0]
    lies = stage.world.setup.layout.in_site(Pose2D(x, y))
    assert (lies.level, abs(lies.x) < 1.0) == ('top', True)
    riding_s = 0.04 * skill.activities.count('riding lift to top')
    assert riding_s == pytest.approx(4 / 2 + 3, abs=0.3)
    assert not stage.touched
    assert not stage.snapshot.is_fallen.any()
    assert stage.run(5.0, until=lambda: stage.snapshot.doors[0] == 0.0)


@pytest.fixture
def access():
    return BuildingAccess(HOUSE, HOUSE.one_at_a_time())


def test_a_lift_is_called_only_by_the_robot_that_has_leased_it(access):
    before = Pose2D(6.2, 0, 0, 'ground')
    access.let(SkillStep(WALK, path=UP), before, '', 0.0)
    assert access.needs == Needs()
    step = access.let(SkillStep(WALK, path=UP), before, 'lift', 0.0)
    assert access.needs == Needs(lift='lift', level='ground')
    assert (step.command, access.is_held) == (Twist2D(), True)
    access.status.lift_open_at['lift'] = 'ground'
    assert access.let(SkillStep(WALK, path=UP), before, 'lift', 1.0).command == WALK


@pytest.mark.parametrize(
    ('here', 'path', 'doors', 'lifts'),
    [
        (Pose2D(6.2, 0, 0, 'ground'), UP, {}, {'lift': 'ground'}),
        (Pose2D(3, 0, 3.1, 'top'), UP[2:], {'ward_door': True}, {}),
    ],
    ids=['lift', 'door'],
)
def test_a_body_does_not_walk_on_an_old_report_of_an_open_way(access, here, path, doors, lifts):
    executor = SkillExecutor(HOUSE, {}, Authority(), HOUSE.one_at_a_time())
    access.status = executor.building

    def walks_at(now):
        executor.step(BodyView(now, here, Twist2D(), 1.0, False), now)
        return access.let(SkillStep(WALK, path=path), here, 'lift', now).command == WALK

    walks_at(100.0)
    access.status.hear(doors, lifts)
    assert [walks_at(now) for now in (100.1, 102.0, 104.0, 139.0)] == [True, True, False, False]
    access.status.hear(doors, lifts)
    assert walks_at(139.1)
    access.status.hear(doors, lifts)  # while the executor is not stepped
    assert not walks_at(178.0)


def test_a_ride_ends_on_its_level_although_the_attempt_was_stopped(access):
    access.status.lift_open_at['lift'] = 'ground'
    access.let(SkillStep(path=UP), UP[0], 'lift', 0.0)
    access.let(SkillStep(), UP[0], '', 1.0)
    assert (access.needs, access.arrival('ground', 1.0)) == (Needs(lift='lift', level='top'), '')
    for now, open_at, level in ((2.0, '', ''), (20.0, 'top', 'top')):
        access.status.lift_open_at['lift'] = open_at
        assert access.arrival('ground', now) == level


def test_a_lift_that_never_comes_fails_the_attempt_by_name(access):
    before, step = Pose2D(6.2, 0, 0, 'ground'), SkillStep(WALK, path=UP)
    assert access.let(step, before, 'lift', 0.0).outcome is None
    ended = access.let(step, before, 'lift', 121.0)
    assert (ended.outcome, ended.detail.split()[0]) == (Outcome.TASK_FAILED, 'lift')


def test_a_door_that_stays_shut_is_never_walked_into_and_becomes_an_obstacle(access):
    access.status.is_door_open['ward_door'] = False
    before, step = Pose2D(3, 0, 3.1, 'top'), SkillStep(WALK, path=UP[2:])
    assert access.let(step, before, '', 0.0).command == Twist2D()
    assert access.needs.doors == {'ward_door'}
    late = access.let(step, before, '', 21.0)
    assert (late.command, late.obstacle.x, late.obstacle.level) == (Twist2D(), 2.0, 'top')


def test_a_skill_that_shows_no_path_is_held_before_a_shut_door_too(access):
    access.status.is_door_open['ward_door'] = False
    assert access.let(SkillStep(WALK), Pose2D(3, 0, 3.1, 'top'), '', 0.0).command == Twist2D()
    assert access.needs.doors == {'ward_door'}
    assert access.let(SkillStep(WALK), Pose2D(3, 0, 0.0, 'top'), '', 1.0).command == WALK


def test_a_door_on_another_level_is_left_alone(access):
    access.status.is_door_open['ward_door'] = False
    step = SkillStep(WALK, path=(Pose2D(0, 0, 0, 'ground'),))
    assert access.let(step, Pose2D(3, 0, 3.1, 'ground'), '', 0.0) == step
    assert access.needs == Needs()
