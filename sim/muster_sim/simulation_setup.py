# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All that a simulated run depends on: the same setup and the same commands give the same run."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Literal

from muster.core.floor.people import PeopleConfig
from muster.core.types import ConfigurationError
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits
from muster.extensions.vehicles.simulation.wire import Identity
from muster.runtime.files.gait_file import GaitFile
from muster.runtime.files.robots.battery_traits import (
    BatteryTraits,
)
from muster.runtime.files.robots.handling import Handling
from muster.runtime.files.team_file import SimulatedCamera
from muster.runtime.files.world_file import World
from muster.runtime.simulators import PYBULLET
from muster_sim.bodies.battery import PowerModel
from muster_sim.bodies.robot_model import model_of
from muster_sim.scene.levels import LevelLayout

FLEET = 32
"""Robots beyond which the team is told of in arrays, instead of in topics of each."""
COMMAND_TIMEOUT_S = 0.5
"""[s] the longest that a robot obeys a velocity command."""


@dataclass(frozen=True)
class RobotStart:
    """One robot at the start."""

    name: str
    start: tuple[float, float, float]
    """x [m], y [m], yaw [rad]."""
    charge: float = 1.0
    model: str = 'unitree_g1'
    """The name or the path of its robot model file."""
    tier: Literal['dynamic', 'kinematic'] = 'dynamic'
    """Whether it walks on its own feet, or its base just follows the commands."""
    battery_j: float | None = None
    charge_w: float | None = None
    """Its own, where they are not those of the setup."""
    level: str = ''
    policy_address: str = ''
    """Of the robot's own process that runs its walking policy; empty: the simulator runs it. That
    process's latency is real, so runs with one are not reproducible."""
    gait: GaitFile | None = None
    """The interface of that process's policy; None: that of the model's included policy."""
    ladder: str = ''
    """The name of that process's ladder, for events."""
    most_loads: int = 1
    swap_s: float = 0.0
    """[s] after which a dock has swapped its battery; 0: docks charge it."""
    battery: BatteryTraits = field(default_factory=BatteryTraits)
    camera: SimulatedCamera = field(default_factory=SimulatedCamera)
    has_ladders: bool = False
    """It has an inference node."""
    camera_topics: frozenset[str] = frozenset()
    """Those of `neighbours` and `sightings` that its camera ladders feed. With the first, the
    simulator tells it of no people; with the second, of no sightings."""
    has_lidar: bool = False
    """It gets `scan` in place of `neighbours`."""
    has_stock_drivers: bool = False
    """It gets only what the drivers of a real G1 publish."""

    def __post_init__(self) -> None:
        if self.gait is not None and not self.policy_address:
            raise ConfigurationError(f'{self.name} has a gait; give it a `policy_address` too')
        model = model_of(self.model)
        has_policy = self.gait or model.networks or (self.policy_address and model.gait)
        if self.tier == 'dynamic' and not has_policy:
            raise ConfigurationError(
                f'{self.name} has no walking policy; give its model `gait` and `policies`, or '
                'give the robot `tier: kinematic`'
            )


@dataclass(frozen=True)
class VehicleStart:
    """One wheeled vehicle at the start."""

    name: str
    start: tuple[float, float, float]
    """x [m], y [m], yaw [rad]."""
    traits: VehicleTraits = field(default_factory=VehicleTraits)
    identity: Identity = field(default_factory=Identity)
    level: str = ''


@dataclass(frozen=True)
class Setup:
    """A world, its robots, and the constants of the run."""

    world: World
    robots: tuple[RobotStart, ...]
    seed: int = 0
    battery_j: float = 3.0e6
    power: PowerModel = field(default_factory=PowerModel)
    charge_w: float = 0.0
    """[W] that flows into the battery of a robot that stands at a dock of the world."""
    hoist_after_s: float = 8.0
    """[s] that a fallen robot lies before it is hoisted upright; 0 = it is left where it is."""
    hoist_needs_company: bool = False
    """It is hoisted only while another robot stands by."""
    with_window: bool = False
    site: World | None = None
    """The world as it was given, if it has levels or maps. `world` and the robots' starts are
    then laid out on one floor: see levels.py."""
    layout: LevelLayout = field(default_factory=LevelLayout)
    command_timeout_s: float = COMMAND_TIMEOUT_S
    """[s] without a velocity command after which a robot brakes."""
    vehicles: tuple[VehicleStart, ...] = ()
    handling: Handling = field(default_factory=Handling)
    people: PeopleConfig | None = None
    """With it, robots are told of people on a topic of their own, and only of those in sight."""
    simulator: str = PYBULLET
    """The engine that does the physics. Only PyBullet's runs are reproducible."""
    scene: Path | None = None
    """An SDF world that takes the place of the world's floor, walls and boxes in Gazebo."""
    allows_network: bool = False
    """Gazebo's own topics may reach other computers."""

    def __post_init__(self) -> None:
        if not (self.world.levels or self.world.maps):
            return
        layout = LevelLayout.of(self.world)
        robots, vehicles = (
            tuple(
                replace(x, start=(x.start[0] + layout.offset(x.level), *x.start[1:]), level='')
                for x in starts
            )
            for starts in (self.robots, self.vehicles)
        )
        flat = {'site': self.world, 'layout': layout, 'world': layout.flatten(self.world)}
        for name, value in {**flat, 'robots': robots, 'vehicles': vehicles}.items():
            object.__setattr__(self, name, value)

    def gliding(self) -> Setup:
        """The same with kinematic robots, except those whose own process runs their policy."""
        robots = (x if x.policy_address else replace(x, tier='kinematic') for x in self.robots)
        return replace(self, robots=tuple(robots))

    def battery_j_of(self, robot: int) -> float:
        """[J] in one robot's full battery."""
        own = self.robots[robot].battery_j
        return self.battery_j if own is None else own

    def charge_w_of(self, robot: int) -> float:
        """[W] that flows into one robot's battery at a dock."""
        own = self.robots[robot].charge_w
        return self.charge_w if own is None else own
