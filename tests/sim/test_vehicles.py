# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle's body in PyBullet: its deck and its bumper."""

import math
from pathlib import Path

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import read_world
from muster.runtime.processes.mosquitto import broker_spec
from muster_sim.requests import Grip
from muster_sim.simulation_setup import RobotStart, Setup, VehicleStart
from muster_sim.vehicles.bodies import DECK_M
from muster_sim.world import World

pytestmark = pytest.mark.physics
DISPATCH = read_world(find_config('dispatch', 'worlds'))
"""Its parcel lies at (-5, 1)."""


def stand(world: World, seconds: float) -> None:
    for _ in range(round(seconds * world.ticks_per_second)):
        world.command_all([(0.0, 0.0, 0.0)] * len(world.names))
        world.step()


def test_a_parcel_goes_from_hands_to_a_deck_and_on_to_other_hands() -> None:
    robots = (
        RobotStart('loader', (-5.0, 1.4, -math.pi / 2)),
        RobotStart('unloader', (-2.0, -1.7, math.pi / 2)),
    )
    world = World(Setup(DISPATCH, robots, vehicles=(VehicleStart('cart', (-5.0, 0.0, 0.0)),)))
    for closes in (True, False):
        world.submit(1, Grip(0, closes))
        stand(world, 1.5)
    world.vehicles.drive(0, -2.0, 0.0, 2.0)
    stand(world, 2.0)
    x, y, z = world.snapshot().parcel_position[0]
    assert (x, y) == pytest.approx((-2.0, 0.0), abs=0.01)
    assert z > DECK_M
    world.submit(2, Grip(1, True))
    stand(world, 3.0)
    state = world.snapshot()
    assert state.is_holding.tolist() == [False, True]
    assert math.dist(state.parcel_position[0, :2], state.position[1, :2]) < 0.5
    assert not state.is_fallen.any()
    assert not state.vehicles_touched.any()


@pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
def test_a_vehicle_that_touches_a_robot_stops(tier: str) -> None:
    robots = (RobotStart('robot', (0.0, -2.0, 0.0), tier=tier),)
    world = World(Setup(DISPATCH, robots, vehicles=(VehicleStart('cart', (-1.5, -2.0, 0.0)),)))
    world.vehicles.drive(0, 3.0, -2.0, 1.0)
    stand(world, 3.0)
    state = world.snapshot()
    assert state.vehicles_touched[0]
    assert state.vehicles[0, 0] < 0.5


def test_a_missing_broker_is_told_by_its_package(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr('shutil.which', lambda *_, **__: None)
    with pytest.raises(ConfigurationError, match='apt install mosquitto'):
        broker_spec(tmp_path)
