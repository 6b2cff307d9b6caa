# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The body of campaigns answers commands as the G1 in PyBullet does."""

import math

import pytest

from muster.core.types import Pose2D
from muster.execution.skills import TOP_SPEED, Twist2D
from muster.runtime.files.world_file import World as Site
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.legs import KinematicLegs
from muster.simulation.bodies.physique import G1
from muster.simulation.bodies.terrain import Terrain
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

pytestmark = pytest.mark.physics

FLOOR = Site.model_validate(
    {
        'name': 'floor',
        'bounds': [-20, -20, 20, 20],
        'places': {'here': {'x': 0.5, 'y': 0}},
        'parcels': [{'name': 'box', 'place': 'here'}],
    }
)


@pytest.fixture
def world():
    made = World(Setup(FLOOR, (RobotStart('g1', (0.0, 0.0, 0.0)),)))
    made.step(100)
    yield made
    made.close()


def covered(step, start, command, seconds):
    """[m] and [rad] during one command."""
    pose, turned = start, 0.0
    for _ in range(round(10 * seconds)):
        before, pose = pose, step(pose, command)
        turned += math.remainder(pose.yaw - before.yaw, math.tau)
    return math.hypot(pose.x - start.x, pose.y - start.y), turned


def test_it_covers_the_same_distances_and_angles(world):
    legs = KinematicLegs(Terrain(FLOOR, Agenda()), G1.top_speed(0.5), G1)

    def physical(pose, command):
        world.command(0, command.vx, command.vy, command.wz)
        world.step(5)
        return world.pose(0)

    def virtual(pose, command):
        legs.command(command)
        return legs.advance(pose, 0.1)

    def responses(step, pose):
        found = []
        for command in (Twist2D(TOP_SPEED), Twist2D(wz=0.8), Twist2D(wz=-0.8)):
            for one in (command, Twist2D()):
                found.append(covered(step, pose(), one, 4.0))
        return found[0][0], found[1][0], found[2][1] - found[4][1]

    walked, coasted, turned = responses(physical, lambda: world.pose(0))
    assert responses(virtual, lambda: Pose2D(0.0, 0.0)) == (
        pytest.approx(walked, rel=0.03),
        pytest.approx(coasted, abs=0.08),
        pytest.approx(turned, rel=0.03),
    )


def test_it_takes_as_long_to_set_a_parcel_down(world):
    world.command(0, 0.0, 0.0, 0.0)  # or it sets the parcel down by itself
    assert world.hands.take(0) == 'box'
    world.step(75)
    began_s = world.time_s
    assert world.hands.set_down(0) == 'box'
    while world.hands.holders:
        world.step()
    assert G1.lowering_s == pytest.approx(world.time_s - began_s, abs=0.05)
