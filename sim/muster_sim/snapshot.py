# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What there is to see of a simulated world at one moment."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property
from itertools import starmap

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster.core.types import Pose2D
from muster.invariants.deliveries import LoadState
from muster_sim import rotations
from muster_sim.sensors.fault import SensorFault, Shows

Array = NDArray[np.float64]

BODY_ENDS_M = 0.55
"""[m] from the base to the head, and to the shins."""

OBSTACLE_POINTS = 16
"""Crates that there are to show obstacles with, one for each point."""


@dataclass(frozen=True)
class Whereabouts:
    """Where the robots are at one moment: as much as every simulator knows."""

    time_s: float
    position: Array
    """(n, 3) [m] in the map frame."""


@dataclass(frozen=True)
class Snapshot(Whereabouts):
    """The state of the world after a tick; row i is robot i. Velocities are in the base link
    frames."""

    orientation: Array
    velocity: Array
    rotation_rate: Array
    acceleration: Array
    """(n, 3) [m/s^2] specific force, as an accelerometer in the base feels it."""
    angles: Array
    speeds: Array
    torque: Array
    charge: Array
    power: Array
    is_fallen: NDArray[np.bool_]
    is_holding: NDArray[np.bool_]
    parcel_position: Array
    parcel_orientation: Array
    voltage: Array
    current: Array
    """(n,) [A] drawn from the battery; negative while charging."""
    temperature_c: Array
    """(n,) of the battery."""
    computer_c: Array
    """(n,) [C] of the robots' own computers."""
    foot_force: Array
    """(n, 2) [N] left and right, from the floor."""
    sensor_faults: tuple[SensorFault, ...] = ()
    """Sensors that are broken; `SensorSuite` shows what they show."""
    handicaps: tuple[tuple[int, Handicap], ...] = ()
    """What the monitors of bodies say, by robot."""
    obstacles: Array = field(default_factory=lambda: np.empty((0, 2)))
    """(k, 2) [m] points of what suddenly stands in the way."""
    is_sitting: NDArray[np.bool_] = field(default_factory=lambda: np.empty(0, bool))
    doors: Array = field(default_factory=lambda: np.empty(0))
    """(k,) [0..1] how far the doors of the world are open."""
    people: Array = field(default_factory=lambda: np.empty((0, 3)))
    """(k, 3) x, y [m] and yaw [rad] of who walks about."""
    dead_reckoning: Array | None = None
    """(n, 3) x, y [m], yaw [rad] from counted steps alone; sensors add it."""
    lifts_open_at: tuple[str, ...] = ()
    """For each lift the level at which it stands open, or ''."""
    vehicles: Array = field(default_factory=lambda: np.empty((0, 3)))
    """(k, 3) x, y [m] and yaw [rad] of the wheeled vehicles."""
    vehicles_touched: NDArray[np.bool_] = field(default_factory=lambda: np.empty(0, bool))
    command_ages: Array = field(default_factory=lambda: np.empty((0, 2)))
    """(n, 2) [s] since a body got its last command, and its last command to move."""
    loads: dict[str, LoadState] = field(default_factory=dict)
    """All parcels on the site, in the world file's coordinates. Unlike `parcel_position`, it
    includes those that were brought during the run."""
    brought: Array = field(default_factory=lambda: np.empty((0, 7)))
    """(k, 7) the position [m] and the orientation of each parcel that the world file lacks."""

    def is_silent(self, robot: int, sensor: str) -> bool:
        """Whether a sensor tells nothing."""
        return any(
            one.shows is Shows.NOTHING and (one.robot, one.sensor) == (robot, sensor)
            for one in self.sensor_faults
        )

    @cached_property
    def poses(self) -> tuple[Pose2D, ...]:
        """Where the robots stand, and which way they face."""
        turns = rotations.yaw(self.orientation)
        return tuple(starmap(Pose2D, np.column_stack((self.position[:, :2], turns)).tolist()))

    def pose(self, robot: int) -> Pose2D:
        """That of one."""
        return self.poses[robot]

    def outline(self, robot: int) -> tuple[Pose2D, ...]:
        """Points that others should keep away from: one for a robot on its feet, three along one
        that lies."""
        pose = self.pose(robot)
        if not self.is_fallen[robot]:
            return (pose,)
        up = rotations.rotate(self.orientation[robot : robot + 1], np.array([[0.0, 0.0, 1.0]]))[0]
        offsets = [(BODY_ENDS_M * up[0] * end, BODY_ENDS_M * up[1] * end) for end in (-1, 0, 1)]
        return tuple(Pose2D(pose.x + dx, pose.y + dy, pose.yaw) for dx, dy in offsets)


@dataclass(frozen=True)
class Contact:
    """A robot touches something that is not the floor."""

    robot: int
    link: str
    """Part of the robot that touches."""
    what: str
    """Name of a box, `wall 0`, `robot 1`, ..."""
