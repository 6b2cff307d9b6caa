# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads in PyBullet: people bring them, walls hide them, and hands are slow and clumsy."""

import pytest

from muster.core.types import Pose2D
from muster.runtime.files.robots.handling import Handling
from muster.runtime.files.world_file import Parcel
from muster.runtime.files.world_file import World as Site
from muster_sim.requests import Grip, PutLoad
from muster_sim.ros.conversions import objects
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

pytestmark = pytest.mark.physics
SITE = Site(
    name='hall',
    bounds=(-9, -9, 9, 9),
    places={'middle': {'x': 0, 'y': 0}},
    walls=[{'start': (-1, 1.5), 'end': (1, 1.5)}],
)


def world_with(loads, most_loads=1, **handling):
    robot = RobotStart('r', (0, 0, 0), most_loads=most_loads)
    world = World(Setup(SITE, (robot,), handling=Handling(**handling)))
    for name, at in loads.items():
        world.submit(0, PutLoad(name, Pose2D(*at)))
    return world


def held_after(world, seconds, request=None, speed=0.0):
    if request is not None:
        world.submit(0, request)
    for _ in range(round(10 * seconds)):
        world.command(0, speed, 0.0, 0.0)
        world.step(5)
    return {name for name, load in world.loads().items() if load.carriers}


def seen(world):
    return {one.name for one in objects(world.snapshot(), 0, (), world.setup).objects}


def test_sight_has_a_range_and_ends_at_walls():
    world = world_with({'near': (3, 0), 'far': (5, 0), 'hidden': (0, 3)}, sight_m=4)
    assert seen(world) == {'near'}
    world.submit(0, PutLoad('far', Pose2D(-2, 0)))
    world.submit(0, PutLoad('near', None))
    assert seen(world) == {'far'}


@pytest.mark.parametrize(
    ('flaw', 'caught'), [({}, {'b'}), ({'failed_grasps': 1}, set()), ({'wrong_grasps': 1}, {'a'})]
)
def test_a_grasp_takes_time_and_may_go_wrong(flaw, caught):
    world = world_with({'a': (0.5, 0), 'b': (0.5, 0)}, grasp_s=1, **flaw)
    assert not held_after(world, 0.8, Grip(0, True, 'b'))
    assert held_after(world, 0.4) == caught


@pytest.mark.parametrize(('taken', 'other'), ['ab', 'ba'])
def test_the_rest_of_a_stack_stays_behind(taken, other):
    site = SITE.model_copy(update={'parcels': [Parcel(name=x, place='middle') for x in 'ab']})
    world = World(Setup(site, (RobotStart('r', (-0.5, 0, 0)),)))
    held_after(world, 1)
    held_after(world, 1.2, Grip(0, True, taken))
    assert held_after(world, 4, speed=0.5) == {taken}
    assert world.loads()[other].pose.x < 0.4 < 1 < world.loads()[taken].pose.x


def test_a_load_slips_on_the_way():
    world = world_with({'a': (0.5, 0)}, slips_per_m=1)
    assert held_after(world, 1, Grip(0, True)) == {'a'}
    assert not held_after(world, 10, speed=0.5) and not world.is_down[0]


def test_a_robot_holds_as_many_loads_as_it_states_and_sets_one_down():
    world = world_with(dict.fromkeys('abc', (0.5, 0)), most_loads=2)
    assert [held_after(world, 1.2, Grip(0, True, name)) for name in 'abc'][-1] == {'a', 'b'}
    assert held_after(world, 1.2, Grip(0, False, 'a')) == {'b'}
    assert seen(world) == {'a', 'b', 'c', 'held b'}


def test_loads_that_were_brought_are_saved_and_reset():
    world = world_with({'a': (0.5, 0), 'b': (2, 0)})
    held_after(world, 1.2, Grip(0, True))
    saved, loads = world.save(), world.loads()
    world.reset()
    assert not world.loads()
    world.restore(saved)
    assert world.loads() == loads and held_after(world, 0.5) == {'a'}
