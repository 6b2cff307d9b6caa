# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots see with their head cameras."""

from __future__ import annotations

from contextlib import closing
from dataclasses import replace

import numpy as np
import pytest

from muster.runtime.files.world_file import Parcel, Person, Place, World
from muster_sim.bodies.head_camera import HeadCamera
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

pytestmark = pytest.mark.physics

FAR = np.array((1000.0, 0.0, 0.0))


def test_a_robot_sees_people_robots_parcels_and_what_blocks_its_way() -> None:
    """Each as far ahead as it is."""
    places = {'here': Place(x=2, y=0), 'there': Place(x=5, y=0)}
    floor = World(
        name='studio',
        bounds=(-8, -8, 8, 8),
        places=places,
        parcels=(Parcel(name='crate', place='here', size=(0.5, 0.5, 1.0)),),
        people=(Person(places=('there', 'here')),),
    )
    robots = (RobotStart('a', (0.0, 0.0, 0.0)), RobotStart('b', (4.0, 0.0, 0.0)))
    world = SimulatedWorld(Setup(floor, robots))
    state = world.snapshot()
    world.close()
    moved = {
        'position': np.array((state.position[0], state.position[1] + FAR)),
        'parcel_position': state.parcel_position + FAR,
        'people': state.people + FAR,
    }
    empty = replace(state, **moved)
    camera = HeadCamera(floor, robots=2)

    nothing = camera.look(0, empty).depth

    def seen_at_m(**there: np.ndarray) -> float:
        """How far away something is that was not there before."""
        depth = camera.look(0, replace(empty, **there)).depth
        is_new = depth < 0.9 * nothing
        assert is_new.sum() > 50
        return float(depth[is_new].min())

    assert seen_at_m(position=state.position) == pytest.approx(4.0, abs=0.4)
    assert seen_at_m(parcel_position=state.parcel_position) == pytest.approx(1.8, abs=0.4)
    assert seen_at_m(people=state.people) == pytest.approx(2.0, abs=0.4)
    assert seen_at_m(obstacles=np.array([(3.0, 0.0)])) == pytest.approx(2.7, abs=0.4)
    camera.close()


def test_a_parcel_that_is_brought_later_is_in_the_picture() -> None:
    floor = World(name='studio', bounds=(-8, -8, 8, 8), places={'here': Place(x=2, y=0)})
    with closing(SimulatedWorld(Setup(floor, (RobotStart('a', (0.0, 0.0, 0.0)),)))) as world:
        before = world.snapshot()
        world.hands.put('tote', floor.pose_of('here'), 0.0)
        after = world.snapshot()
    with closing(HeadCamera(floor, robots=1)) as camera:
        empty, brought, restored = (camera.look(0, one).color for one in (before, after, before))
    assert (empty != brought).any(axis=2).sum() > 50 and (empty == restored).all()
