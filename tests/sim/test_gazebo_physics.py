# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The world that the other tests step in PyBullet, with a real Gazebo doing the physics."""

import math
import os
import signal
from contextlib import ExitStack, closing

import numpy as np
import psutil
import pytest

from muster.core.types import Pose2D
from muster.runtime.faults.failures import Failure
from muster.runtime.files.world_file import World as Site
from muster.runtime.processes.gazebo import ADVICE, find_python
from muster_sim.physics.engine import EngineEndedError
from muster_sim.requests import Grip, Moment, Obstruct, PutLoad, Sit
from muster_sim.simulation_setup import RobotStart, Setup, VehicleStart
from muster_sim.timeline import Timeline
from muster_sim.world import World

pytestmark = [pytest.mark.soak, pytest.mark.physics]
PLACES = {'here': {'x': 0, 'y': 0, 'kind': 'seat'}, 'ahead': {'x': 0.5, 'y': 0}}
ROBOT = RobotStart('r', (0.0, 0.0, 0.0))
TOTE = {'parcels': [{'name': 'tote', 'place': 'ahead'}]}


@pytest.fixture
def world_of():
    if find_python(os.environ) is None:
        pytest.skip(f'Gazebo is not installed; {ADVICE}')
    with ExitStack() as stack:

        def made(*robots, site=(), simulator='gazebo', **options):
            hall = Site(name='hall', bounds=(-6, -6, 6, 6), **{'places': PLACES, **dict(site)})
            setup = Setup(hall, robots or (ROBOT,), simulator=simulator, **options)
            return stack.enter_context(closing(World(setup)))

        yield made


def run(world, seconds, request=None, speed=0.0):
    if request is not None:
        world.submit(0, request)
    for _ in range(round(10 * seconds)):
        world.command_all([(speed, 0.0, 0.0)] * len(world.names))
        world.step(5)
    return world.snapshot()


def server():
    (found,) = (x for x in psutil.Process().children() if 'server.py' in ' '.join(x.cmdline()))
    return found


@pytest.mark.parametrize('model', ['unitree_g1', 'booster_t1'])
def test_a_robot_walks_as_in_pybullet(world_of, model):
    robot = RobotStart('r', (0.0, 0.0, 0.0), model=model)
    here, there = (run(world_of(robot, simulator=x), 4, speed=0.5) for x in ('gazebo', 'pybullet'))
    assert here.position[0, 0] > 1.5
    assert here.position == pytest.approx(there.position, abs=0.15)


def test_a_hard_push_fells_a_robot_and_the_hoist_lifts_it(world_of):
    world = world_of(hoist_after_s=2.0)
    assert not run(world, 3, Failure('r', 'push', 12.0)).is_fallen.any()
    state = run(world, 7, Failure('r', 'push', 150.0))
    assert [verdict.has_bitten for _, verdict in world.verdicts()] == [True, True]
    assert [event.kind for event in world.events()] == ['fell', 'is_lifted', 'stands']
    assert state.position[0, 2] > 0.7


@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_a_load_is_carried_and_set_down(world_of, tier):
    world = world_of(RobotStart('r', (0.0, 0.0, 0.0), tier=tier), site=TOTE)
    run(world, 1.5, Grip(0, True))
    assert run(world, 3, speed=0.4).parcel_position[0, 2] > 0.6
    run(world, 0.5)
    state = run(world, 2, Grip(0, False))
    assert state.parcel_position[0, 0] > 1.2 and state.parcel_position[0, 2] < 0.15
    assert not state.is_fallen.any()


def test_two_robots_carry_a_beam(world_of):
    beam = {'name': 'beam', 'place': 'here', 'size': (2.0, 0.1, 0.1), 'mass_kg': 8, 'carriers': 2}
    robots = RobotStart('a', (-0.9, 0.2, 0.0)), RobotStart('b', (0.9, 0.2, 0.0))
    world = world_of(*robots, site={'parcels': [beam]})
    world.submit(0, Grip(1, True))
    run(world, 2.5, Grip(0, True))
    state = run(world, 3, speed=0.4)
    assert state.parcel_position[0, 0] > 0.7 and state.parcel_position[0, 2] > 1.0
    assert not state.is_fallen.any()


def test_loads_that_people_bring_rest_where_they_are_put(world_of):
    world = world_of(RobotStart('r', (0.0, 0.0, 0.0), tier='kinematic'))
    world.submit(0, PutLoad('a', Pose2D(2.0, 1.0)))
    run(world, 0.5, PutLoad('b', Pose2D(2.0, 1.0, 1.0)))
    assert [one.pose.x for one in world.loads().values()] == pytest.approx([2.0, 2.0], abs=0.01)
    assert world.hands.poses()[0][:, 2] == pytest.approx([0.1, 0.1], abs=0.01)


def test_a_robot_sits_down_and_gets_up(world_of):
    world = world_of()
    standing = run(world, 0.5).position[0, 2]
    assert run(world, 4, Sit(0, True)).position[0, 2] == pytest.approx(standing - 0.26, abs=0.06)
    state = run(world, 5, speed=0.4)
    assert state.position[0, 0] > 0.3 and not state.is_fallen.any()


def test_an_obstacle_that_is_put_in_the_way_stops_a_robot(world_of):
    state = run(world_of(), 5, Obstruct('blocked_aisle', Pose2D(1.0, 0.0)), speed=0.4)
    assert 0.3 < state.position[0, 0] < 0.9


def test_a_person_walks_up_to_a_robot_and_goes_back(world_of):
    places = {'west': {'x': -2, 'y': 0}, 'east': {'x': 3, 'y': 0}}
    people = [{'places': ['east', 'west'], 'rests_s': 0}]
    world = world_of(site={'places': places, 'lanes': [['west', 'east']], 'people': people})
    xs = [run(world, 0.2).people[0, 0] for _ in range(40)]
    nearest = int(np.argmin(xs))
    assert 0.5 < xs[nearest] < 1.5 < max(xs[nearest:])
    assert world.snapshot().position[0, :2] == pytest.approx((0.0, 0.0), abs=0.1)


@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_a_lift_takes_a_robot_and_its_load_to_another_level(world_of, tier):
    below = {'here': {'x': 0, 'y': 0}, 'ahead': {'x': 0.5, 'y': 0}, 'hall': {'x': -4, 'y': 0}}
    above = {'above': {'x': 0, 'y': 0, 'level': 'top'}, 'ward': {'x': -4, 'y': 0, 'level': 'top'}}
    house = {
        **TOTE,
        'lanes': [('hall', 'here'), ('above', 'ward')],
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': below | above,
        'lifts': {'lift': {'places': ('here', 'above'), 'wait_s': 1, 'travel_s': 1}},
    }
    world = world_of(RobotStart('r', (0.0, 0.0, 0.0), tier=tier), site=house)
    run(world, 1.5, Grip(0, True))
    world.use_building((), 'lift', 'top')
    state = run(world, 4)
    for x, y, z in (state.position[0], state.parcel_position[0]):
        assert world.setup.layout.in_site(Pose2D(x, y)).level == 'top' and z > 0.6


def test_a_locked_joint_does_not_move(world_of):
    world = world_of()
    run(world, 3, Failure('r', 'locked_joint'), speed=0.4)
    assert [verdict.has_bitten for _, verdict in world.verdicts()] == [True]


def test_a_vehicle_takes_a_load_along_and_stops_at_a_robot(world_of):
    other = RobotStart('other', (1.3, 3.0, 0.0))
    world = world_of(ROBOT, other, site=TOTE, vehicles=(VehicleStart('cart', (1.3, 0.0, 0.0)),))
    for closes in (True, False):
        run(world, 1.5, Grip(0, closes))
    world.vehicles.drive(0, 1.3, 5.0, 1.0)
    state = run(world, 3.5)
    assert state.vehicles_touched[0] and 2.0 < state.vehicles[0, 1] < 3.0
    assert math.dist(state.parcel_position[0, :2], state.vehicles[0, :2]) < 0.01


def test_gazebo_waits_however_long_muster_takes(world_of):
    """One world stands still in mid-stride for as long as the other takes to start and walk."""
    waiting = world_of()
    run(waiting, 1.3, speed=0.6)
    steady = run(world_of(), 3.0, speed=0.6)
    assert np.allclose(run(waiting, 1.7, speed=0.6).position, steady.position, atol=0.01)
    assert steady.position[0, 0] > 1.0


def test_the_walls_of_an_own_scene_are_solid(world_of, tmp_path):
    def box(name, pose, size):
        shape = (
            f'<collision name="c"><geometry><box><size>{size}</size></box></geometry></collision>'
        )
        link = f'<link name="l">{shape}</link>'
        return f'<model name="{name}"><static>1</static><pose>{pose} 0 0 0</pose>{link}</model>'

    models = box('floor', '0 0 -0.5', '9 9 1') + box('wall', '1 0 1', '0.2 6 2')
    scene = tmp_path / 'own.sdf'
    scene.write_text(f'<sdf version="1.9"><world name="own">{models}</world></sdf>')
    x, _, z = run(world_of(scene=scene), 4, speed=0.4).position[0]
    assert 0.3 < x < 1.0 and z > 0.0


def test_what_gazebo_lacks_is_refused(world_of):
    timeline = Timeline(world_of())
    timeline.submit(1, Moment.SAVE)
    timeline.submit(2, Failure('r', 'slippery_floor'))
    details = [verdict.detail for _, verdict in timeline.answers() + timeline.verdicts()]
    assert [one.startswith('Gazebo does not support') for one in details] == [True, True]


def test_the_end_of_gazebo_is_reported(world_of):
    world = world_of()
    assert server().environ()['GZ_PARTITION']
    server().send_signal(signal.SIGKILL)
    with pytest.raises(EngineEndedError, match='Gazebo has ended'):
        world.step(2)
