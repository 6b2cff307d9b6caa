# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bodies of vehicles, and the parcels on their decks.

A vehicle is a cylinder that is moved, not simulated: like a wall it moves robots, and not the
other way round. It stops for good when it touches one, as a bumper would stop it.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.extensions.vehicles.simulation.wire import HEIGHT_M
from muster.simulation.bodies.parcels import is_reached_over
from muster_sim import rotations
from muster_sim.colors import VEHICLE_COLOR
from muster_sim.physics.engine import ORIGIN, Engine, Part, Role, Solid
from muster_sim.simulation_setup import VehicleStart

Array = NDArray[np.float64]

DECK_M = HEIGHT_M
"""[m] of the deck above the floor."""
LOAD_S = 1.0
"""[s] in which a parcel moves from a robot's hands to the deck."""
NEAR_M = 2.0
"""[m] from a vehicle's side beyond which no robot's base can have a limb on it."""


@dataclass
class _Ride:
    """A parcel on a deck, or on its way there."""

    vehicle: int
    start: Array
    height_m: float
    elapsed_s: float = 0.0


def build_vehicle(engine: Engine, radius_m: float) -> int:
    """A vehicle's body, which only robots touch. It looks like a cart within its circle."""
    along, across, wheel = 0.8 * radius_m, 0.6 * radius_m, 0.2 * DECK_M
    wheels = [(0.6 * along * x, across * y, wheel - DECK_M / 2) for x in (-1, 1) for y in (-1, 1)]
    cart = Part(False, (along, across, (DECK_M - wheel) / 2), (0.0, 0.0, wheel / 2))
    parts = (cart, *(Part(True, (wheel,) * 3, at) for at in wheels))
    size = radius_m, DECK_M
    return engine.add(Solid(Role.MOVED, size, ORIGIN, 0.0, VEHICLE_COLOR, 'cylinder', parts=parts))


def place_vehicle(engine: Engine, body: int, pose: Sequence[float]) -> None:
    """Put a vehicle's body at x, y [m] and yaw [rad]."""
    x, y, yaw = pose
    turn = rotations.upright(yaw).tolist()
    engine.place(body, (x, y, DECK_M / 2), turn)


class Vehicles:
    """All of a world, by their numbers in the setup. Parcels and robots are engine bodies."""

    def __init__(self, engine: Engine, starts: Sequence[VehicleStart]) -> None:
        self._engine = engine
        self._radii = [one.traits.radius_m for one in starts]
        self._bodies = [build_vehicle(engine, radius_m) for radius_m in self._radii]
        self.names = {body: one.name for body, one in zip(self._bodies, starts, strict=True)}
        self.poses = np.array([one.start for one in starts], float).reshape(-1, 3)
        self.has_touched = np.zeros(len(starts), bool)
        self._goals: dict[int, tuple[float, float, float]] = {}
        self._rides: dict[int, _Ride] = {}
        for body, pose in zip(self._bodies, self.poses.tolist(), strict=True):
            place_vehicle(engine, body, pose)

    def drive(self, vehicle: int, x: float, y: float, speed: float) -> None:
        """Have a vehicle drive straight to a point, and stop there."""
        self._goals[vehicle] = (x, y, speed)

    def load(self, parcel: int, half_height_m: float, robot: Pose2D) -> bool:
        """Put a parcel on the vehicle that a robot reaches over; False if there is none."""
        for vehicle, (x, y, _) in enumerate(self.poses.tolist()):
            if is_reached_over(robot, Pose2D(x, y)):
                at, _ = self._engine.pose(parcel)
                self._rides[parcel] = _Ride(vehicle, np.array(at), DECK_M + half_height_m)
                return True
        return False

    def within_reach(self, robot: Pose2D) -> Collection[int]:
        """The parcels on the vehicles that a robot reaches over."""
        return [
            parcel
            for parcel, ride in self._rides.items()
            if is_reached_over(robot, Pose2D(*self.poses[ride.vehicle, :2].tolist()))
        ]

    def unload(self, parcel: int) -> None:
        """A robot has taken a parcel, from a deck or from anywhere else."""
        self._rides.pop(parcel, None)

    def tick(self, period_s: float, robots: Sequence[int], positions: Array) -> None:
        """Move vehicles and their parcels; `positions` (n, 3) are those of `robots`."""
        for vehicle, body in enumerate(self._bodies):
            pose = self.poses[vehicle]
            x, y, speed = self._goals.get(vehicle, (0.0, 0.0, 0.0))
            metres = math.hypot(x - pose[0], y - pose[1])
            if speed and metres > 1e-6 and not self.has_touched[vehicle]:
                pose[2] = math.atan2(y - pose[1], x - pose[0])
                pose[:2] += min(1.0, speed * period_s / metres) * ((x, y) - pose[:2])
                place_vehicle(self._engine, body, pose.tolist())
            is_near = np.hypot(*(positions[:, :2] - pose[:2]).T) < self._radii[vehicle] + NEAR_M
            self.has_touched[vehicle] |= any(
                self._engine.touches(body, robots[near])
                for near in np.flatnonzero(is_near).tolist()
            )
        for parcel, ride in self._rides.items():
            ride.elapsed_s += period_s
            x, y, yaw = self.poses[ride.vehicle].tolist()
            share = min(1.0, ride.elapsed_s / LOAD_S)
            at = ride.start + share * ((x, y, ride.height_m) - ride.start)
            self._engine.place(parcel, at.tolist(), rotations.upright(yaw).tolist())
