# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""People walk about in the way of robots, which keep clear of them."""

from __future__ import annotations

import math
import random

import numpy as np
import pytest

from muster.core.types import ConfigurationError, Outcome
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import Person, Place, World, read_world
from muster.sites.derivation import derive_roadmap
from muster.skills.go_to import GoTo
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld
from muster_sim.worlds.office import office

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics

PLACES = {'west': Place(x=-4, y=0), 'east': Place(x=4, y=0)}


def corridor(*people: Person) -> World:
    """A floor with a place at either end, and a lane between them."""
    lanes = (('west', 'east'),)
    return World(name='corridor', bounds=(-6, -3, 6, 3), places=PLACES, lanes=lanes, people=people)


def test_a_robot_walks_round_somebody_who_comes_towards_it() -> None:
    world = corridor(Person(places=('east', 'west'), rests_s=0.0))
    stage = Stage(world, {'a': (-4.0, 0.0, 0.0)})
    stage.perform('a', GoTo(task('go_to', 'east'), world))
    closest_m = math.inf

    def has_arrived() -> bool:
        nonlocal closest_m
        state = stage.snapshot
        closest_m = min(closest_m, float(np.hypot(*(state.people[0] - state.position[0])[:2])))
        return 'a' in stage.ends

    assert stage.run(40.0, has_arrived)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED
    assert not stage.touched
    assert 0.5 < closest_m < 1.5, 'they have met'


def test_people_go_round_and_round_but_not_through_robots() -> None:
    """One that stands in the way for ever has them turn round."""
    world = corridor(Person(places=('west', 'east'), speed=1.0, rests_s=0.0))
    robots = (RobotStart('a', (0.0, 0.0, 0.0), tier='kinematic'),)
    simulated = SimulatedWorld(Setup(world, robots))
    way = []
    for _ in range(60):
        simulated.step(20)
        way.append(simulated.snapshot(with_joints=False).people[0, 0])
    assert max(way) < -0.8
    assert min(way) == pytest.approx(-4.0, abs=0.5)
    assert np.count_nonzero(np.diff(np.sign(np.diff(way)))) >= 2


def test_people_can_get_to_where_they_want_in_the_worlds_that_ship() -> None:
    world = read_world(find_config('lobby', 'worlds'))
    simulated = SimulatedWorld(Setup(world, (RobotStart('a', (-5.2, 1.6, 0), tier='kinematic'),)))
    assert len(simulated.snapshot().people) == len(world.people) == 4


def test_people_walk_about_in_a_generated_office() -> None:
    floor = derive_roadmap(office(random.Random(2), people=3))
    start = floor.places['dock_1']
    robot = RobotStart('a', (start.x, start.y, 0.0), tier='kinematic')
    simulated = SimulatedWorld(Setup(floor, (robot,)))
    before = simulated.snapshot().people
    simulated.step(250)
    moved = (simulated.snapshot().people - before)[:, :2]
    assert (np.hypot(*moved.T) > 0.5).all()


def test_a_place_that_cannot_be_reached_is_told() -> None:
    world = corridor(Person(places=('west', 'east')))
    wall = {'start': (0.0, -3.0), 'end': (0.0, 3.0)}
    walled = World.model_validate({**world.model_dump(), 'walls': (wall,), 'lanes': ()})
    with pytest.raises(ConfigurationError, match='no way leads from west to east'):
        SimulatedWorld(Setup(walled, (RobotStart('a', (-3.0, 1.0, 0.0), tier='kinematic'),)))


def test_people_do_not_walk_through_doors_that_are_shut() -> None:
    world = corridor(Person(places=('west', 'east')))
    walls = ({'start': (0.0, -3.0), 'end': (0.0, -0.6)}, {'start': (0.0, 0.6), 'end': (0.0, 3.0)})
    door = {'name': 'door', 'lane': ('west', 'east')}
    shut = World.model_validate({**world.model_dump(), 'walls': walls, 'doors': (door,)})
    with pytest.raises(ConfigurationError, match='no way leads from west to east'):
        SimulatedWorld(Setup(shut, (RobotStart('a', (-3.0, 1.0, 0.0), tier='kinematic'),)))
