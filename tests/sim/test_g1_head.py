# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the lidar and the depth camera of a simulated G1 hit."""

from dataclasses import replace

import numpy as np
import pytest

from muster.runtime.files.world_file import Person, Place, World
from muster_sim.sensors.g1_head import CAMERA, IMU, OPTICAL, WAIST, G1Head, pose_of, with_torso
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

pytestmark = pytest.mark.physics

HALL = World(
    name='hall',
    bounds=(-8, -8, 8, 8),
    places={'here': Place(x=1.5, y=0.0), 'there': Place(x=6.0, y=0.0)},
    lanes=(('here', 'there'),),
    people=(Person(places=('here', 'there')),),
)
STARTS = RobotStart('a', (0, 0, 0), tier='kinematic'), RobotStart('b', (0, 2, 0), tier='kinematic')


@pytest.fixture(scope='module')
def state():
    return SimulatedWorld(Setup(HALL, STARTS)).snapshot()


def in_world(points, mount, state):
    pose = pose_of(mount, state, 0)
    return points @ pose[:3, :3].T + pose[:3, 3]


def count_at(points, x, y):
    return ((np.hypot(points[:, 0] - x, points[:, 1] - y) < 0.3) & (points[:, 2] > 0.2)).sum()


def test_the_lidar_hangs_upside_down_and_shows_the_floor_from_a_metre_on(state):
    head = G1Head(HALL, 2)
    cloud = head.lidar(0, state)
    assert np.median(cloud[:, 2]) > 1.0, 'the floor is above it, in its own frame'
    seen = in_world(cloud, IMU, state)
    floor = seen[np.abs(seen[:, 2]) < 0.05]
    assert 0.8 < np.hypot(floor[:, 0], floor[:, 1]).min() < 1.1
    assert count_at(seen, 1.5, 0) > 50 and count_at(seen, 0, 2) > 50
    assert (np.linalg.norm(cloud, axis=1) < 0.06).sum() > 500, 'rays without a return'
    assert not np.array_equal(cloud, head.lidar(0, state))


def test_the_depth_camera_shows_the_near_floor_and_only_what_is_ahead(state):
    seen = in_world(G1Head(HALL, 2).depth(0, state), CAMERA @ OPTICAL, state)
    assert 0.2 < seen[:, 0].min() < 0.5
    assert count_at(seen, 1.5, 0) > 50 and not count_at(seen, 0, 2)


def test_the_waist_turns_both_sensors(state):
    turned = with_torso(replace(state, angles=np.array([[np.pi / 2, 0, 0]] * 2)), 0, WAIST)
    seen = in_world(G1Head(HALL, 2).depth(0, turned), CAMERA @ OPTICAL, turned)
    assert count_at(seen, 0, 2) > 20 and not count_at(seen, 1.5, 0)
