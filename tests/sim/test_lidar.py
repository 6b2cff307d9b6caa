# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulated lidar measures the first thing on each beam."""

import math
from contextlib import closing
from dataclasses import replace

import numpy as np
import pytest

from muster.execution.senses.scans import Scan, ScanReader
from muster.runtime.files.world_file import Place, Wall, World
from muster_sim.sensors.lidar import ANGLES, BEAMS, FAR_M, NEAR_M, ROUND_M, Lidar
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

pytestmark = pytest.mark.physics

ROOM = World(
    name='room',
    bounds=(-9, -9, 9, 9),
    places={'middle': Place(x=0, y=0)},
    walls=(Wall(start=(-1, 3), end=(1, 3), thickness=0.2),),
)
BEHIND, RIGHT, AHEAD, LEFT = range(0, BEAMS, BEAMS // 4)


@pytest.fixture(scope='module')
def state():
    """A robot faces the wall, and has another robot 2 m to its left."""
    starts = {'a': (0.0, 0.0, math.pi / 2), 'b': (-2.0, 0.0, 0.0)}
    robots = tuple(RobotStart(name, at, tier='kinematic') for name, at in starts.items())
    with closing(SimulatedWorld(Setup(ROOM, robots))) as world:
        return world.snapshot()


def test_walls_and_robots_are_measured_from_the_heading(state):
    metres = Lidar(ROOM).ranges(state, 0)
    assert metres[[AHEAD, LEFT]] == pytest.approx([2.9, 2 - ROUND_M], abs=0.08)
    assert metres[BEHIND] == metres[RIGHT] == math.inf


def test_the_edge_of_the_floor_ends_a_beam(state):
    metres = Lidar(ROOM.model_copy(update={'bounds': (-9, -4, 5, 9)})).ranges(state, 0)
    assert metres[[BEHIND, RIGHT]] == pytest.approx([4, 5], abs=0.08)


def test_a_person_hides_the_wall_and_the_wall_hides_a_person(state):
    for y, expected in ((1.5, 1.5 - ROUND_M), (4.0, 2.9)):
        metres = Lidar(ROOM).ranges(replace(state, people=np.array([[0.0, y, 0.0]])), 0)
        assert metres[AHEAD] == pytest.approx(expected, abs=0.08)


def test_a_robot_reads_the_scan_as_points_in_its_own_frame(state):
    scan = Scan(Lidar(ROOM).ranges(state, 0), ANGLES[0], math.tau / BEAMS, NEAR_M, FAR_M)
    points, is_near = ScanReader().read(scan)
    on_wall = np.abs(points[:, 0] - 2.9) < 0.2
    on_robot = np.hypot(points[:, 0], points[:, 1] - 2) < ROUND_M + 0.1
    assert on_wall.any() and on_robot.any() and (on_wall | on_robot).all() and not is_near.any()
